#include "compiler/resolve/written_hosts.h"

#include <algorithm>

#include "compiler/base/limits.h"
#include "compiler/types/host_pattern.h"

namespace herdc::sema {
namespace {

bool makes(const ast::Text& pattern, std::string_view name) {
  const auto* text = pattern.constant();
  if (text == nullptr) return false;
  const auto hosts = expand_hosts(*text, Limits{}.hosts);
  return hosts && std::find(hosts->begin(), hosts->end(), name) != hosts->end();
}

bool makes(const ast::Expr& hosts, std::string_view name) {
  if (const auto* text = std::get_if<ast::Text>(&hosts.node)) return makes(*text, name);
  if (const auto* list = std::get_if<ast::List>(&hosts.node))
    return std::any_of(list->items.begin(), list->items.end(),
                       [&](const ast::Expr& item) { return makes(item, name); });
  const auto* map = std::get_if<ast::Map>(&hosts.node);
  return map != nullptr &&
         std::any_of(map->entries.begin(), map->entries.end(), [&](const ast::MapEntry& entry) {
           const auto* text = std::get_if<ast::Text>(&entry.key.value);
           return text != nullptr && makes(*text, name);
         });
}

bool is_hosts(const ast::Field& field) {
  const auto* key = std::get_if<ast::Name>(&field.key.value);
  return key != nullptr && key->text == "hosts";
}

}  // namespace

bool is_written_host(std::string_view name, const Module& home) {
  for (const auto& blueprint : home.blueprints)
    if (schema::defines_hosts(blueprint.kind) && blueprint.body != nullptr)
      for (const auto& item : blueprint.body->items)
        if (const auto* field = std::get_if<ast::Field>(&item.node);
            field != nullptr && is_hosts(*field) && makes(field->value, name))
          return true;
  return false;
}

}  // namespace herdc::sema
