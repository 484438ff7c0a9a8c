#include "compiler/model/fields.h"

#include <algorithm>
#include <utility>

#include "compiler/support/base/assert.h"

namespace herdc::model {

Fields::Fields(std::vector<FieldValue> entries) {
  for (auto& entry : entries) set(std::move(entry));
}

Value& Fields::at(schema::FieldId field) {
  HERDC_ASSERT(find(field) != nullptr, "the field must be present");
  return entries_[position_of(field)].value;
}

void Fields::set(FieldValue entry) {
  const auto place = entries_.begin() + static_cast<std::ptrdiff_t>(position_of(entry.field));
  if (find(entry.field) != nullptr) {
    *place = std::move(entry);
  } else {
    present_.set(static_cast<std::size_t>(entry.field));
    entries_.insert(place, std::move(entry));
  }
}

std::size_t Fields::position_of(schema::FieldId field) const {
  const auto found = std::ranges::lower_bound(entries_, field, {}, &FieldValue::field);
  return static_cast<std::size_t>(found - entries_.begin());
}

}  // namespace herdc::model
