#pragma once

#include <memory>
#include <utility>

#include "compiler/model/value.h"

namespace herdc::sema {

/// Copies of the parts of a container, changed by `change`.
template <class Change>
void change_parts(model::Value& value, const Change& change) {
  if (const auto* list = value.get<model::List>()) {
    model::List parts = *list;
    for (auto& part : parts) change(part);
    value.data = std::make_shared<const model::List>(std::move(parts));
  } else if (const auto* map = value.get<model::Map>()) {
    model::Map parts = *map;
    for (auto& [key, part] : parts) change(part);
    value.data = std::make_shared<const model::Map>(std::move(parts));
  } else if (const auto* record = value.get<model::Record>()) {
    model::Record parts = *record;
    for (auto& [field, part] : parts.fields) change(part);
    value.data = std::make_shared<const model::Record>(std::move(parts));
  }
}

}  // namespace herdc::sema
