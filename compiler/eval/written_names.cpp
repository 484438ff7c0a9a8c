#include "compiler/eval/written_names.h"

namespace herdc::sema {

void WrittenNames::add(schema::BlockType kind, std::string_view name, const ast::Item* item,
                       bool is_default) {
  const auto id = schema::find_field(kind, name);
  if (!id) return;
  auto& field = fields_[static_cast<std::size_t>(*id)];
  field = {item, field.times + !is_default, true};
}

const ast::Item* WrittenNames::only_item(schema::FieldId id) const {
  const auto& field = fields_[static_cast<std::size_t>(id)];
  return field.times <= 1 ? field.last : nullptr;
}

void WrittenNames::add(schema::BlockType kind, const ast::Body& body, bool is_default) {
  for (const auto& item : body.items) {
    if (const auto* field = std::get_if<ast::Field>(&item.node))
      if (const auto* key = std::get_if<ast::Name>(&field->key.value))
        add(kind, key->text, &item, is_default);
    if (const auto* block = std::get_if<ast::Block>(&item.node))
      add(kind, block->kind.text, &item, is_default);
  }
}

const WrittenNames& WrittenNames::of(DeclId id, const Instance& declaration, const ast::Body* defaults) {
  if (id_ == id && layers_ == declaration.layers.size()) return *this;
  id_ = id;
  layers_ = declaration.layers.size();
  const auto kind = declaration.blueprint->kind;
  for (const auto field : schema::info(kind).fields) fields_[static_cast<std::size_t>(field)] = {};
  if (defaults != nullptr) add(kind, *defaults, true);
  for (const auto& layer : declaration.layers) {
    add(kind, *layer.blueprint->body, false);
    for (const auto& removal : layer.blueprint->removals) add(kind, removal.target.field, nullptr, false);
  }
  return *this;
}

}  // namespace herdc::sema
