#include "compiler/analysis/written_names.h"

namespace herdc::analysis {

void WrittenNames::add(schema::Shape kind, std::string_view name) {
  if (const auto field = schema::find_field(kind, name)) fields_[static_cast<std::size_t>(*field)] = true;
}

void WrittenNames::add(schema::Shape kind, const ast::Body& body) {
  for (const auto& item : body.items) {
    if (const auto* field = std::get_if<ast::Field>(&item.node))
      if (const auto* key = std::get_if<ast::Name>(&field->key.value)) add(kind, key->text);
    if (const auto* block = std::get_if<ast::Block>(&item.node)) add(kind, block->kind.text);
  }
}

const WrittenNames& WrittenNames::of(DeclId id, const Entity& declaration, const ast::Body* defaults) {
  if (id_ == id && layers_ == declaration.layers.size()) return *this;
  id_ = id;
  layers_ = declaration.layers.size();
  fields_.assign(schema::all_fields().size(), false);
  const auto kind = declaration.blueprint->kind;
  if (defaults != nullptr) add(kind, *defaults);
  for (const auto& layer : declaration.layers) {
    add(kind, *layer.blueprint->body);
    for (const auto& removal : layer.blueprint->removals) add(kind, removal.target.field);
  }
  return *this;
}

}  // namespace herdc::analysis
