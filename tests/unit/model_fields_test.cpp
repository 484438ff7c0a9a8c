// Compares the fields of a declaration with a map, after random changes.
#include <map>
#include <random>

#include "compiler/model/fields.h"
#include "tests/unit/catch.h"

namespace herdc::model {
namespace {

TEST_CASE("fields stay in schema order, and the last value of each one counts") {
  std::mt19937 random(1);  // NOLINT: the same changes in every run
  Fields fields;
  std::map<schema::FieldId, std::int64_t> expected;
  for (std::int64_t step = 0; step < 400; ++step) {
    const auto field = schema::all_fields()[random() % schema::field_count].id;
    fields.set({field, Value{step, {}}});
    expected[field] = step;
  }

  using Entries = std::vector<std::pair<schema::FieldId, std::int64_t>>;
  Entries listed;
  for (const auto& entry : fields) listed.emplace_back(entry.field, *entry.value.get<std::int64_t>());
  CHECK(listed == Entries(expected.begin(), expected.end()));

  Entries found;
  for (const auto& row : schema::all_fields()) {
    if (const auto* entry = fields.find(row.id)) {
      found.emplace_back(row.id, *entry->value.get<std::int64_t>());
    }
  }
  CHECK(found == listed);
}

}  // namespace
}  // namespace herdc::model
