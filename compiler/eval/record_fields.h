#pragma once

#include <algorithm>

#include "compiler/model/value.h"

namespace herdc::sema {

/// Instead of the value that the field has, if any. Fields stand in the order of the schema.
inline void set_field(model::Record& record, schema::FieldId id, model::Value value) {
  auto& fields = record.fields;
  const auto place =
      std::find_if(fields.begin(), fields.end(), [&](const auto& field) { return field.first >= id; });
  if (place != fields.end() && place->first == id)
    place->second = std::move(value);
  else
    fields.emplace(place, id, std::move(value));
}

}  // namespace herdc::sema
