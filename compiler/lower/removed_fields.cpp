#include "compiler/lower/removed_fields.h"

namespace herdc::sema {

std::vector<model::RemovedField> removed_fields(const Instance& entity) {
  std::vector<model::RemovedField> removed;
  for (const auto& layer : entity.layers)
    for (const auto& removal : layer.blueprint->removals)
      if (const auto field = schema::find_field(entity.blueprint->kind, removal.target.field))
        removed.push_back({entity.path, *field, removal.target.entry, removal.written->target.span});
  return removed;
}

}  // namespace herdc::sema
