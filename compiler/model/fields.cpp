#include "compiler/model/fields.h"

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
    present_[word_of(entry.field)] |= bit_of(entry.field);
    for (auto word = word_of(entry.field) + 1; word < word_count; ++word) ++in_earlier_words_[word];
    entries_.insert(place, std::move(entry));
  }
}

}  // namespace herdc::model
