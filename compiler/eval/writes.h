#pragma once

#include <algorithm>

#include "compiler/eval/builtins/functions.h"
#include "compiler/eval/entity.h"

/// What can be told of a write without evaluating it.
namespace herdc::sema {

inline bool is_none_literal(const Write& write) {
  return write.kind == Write::Kind::set && std::holds_alternative<ast::None>(write.expr->node);
}

/// `env = { … }`, which replaces the whole map; null for everything else.
inline const ast::Map* map_literal(const Write& write) {
  return write.kind == Write::Kind::set ? std::get_if<ast::Map>(&write.expr->node) : nullptr;
}

/// Looking through so many parts costs less than keeping what was found.
constexpr std::size_t few = 8;

/// Null for a key that has to be computed.
inline const std::string* constant_key(const ast::Key& key) {
  if (const auto* name = std::get_if<ast::Name>(&key.value)) return &name->text;
  return std::get<ast::Text>(key.value).constant();
}

/// Without a name in it, that somebody would have to look up.
inline bool is_constant(const ast::Expr& expr) {
  if (const auto* text = std::get_if<ast::Text>(&expr.node)) return text->constant() != nullptr;
  if (const auto* list = std::get_if<ast::List>(&expr.node))
    return list->items.size() <= few && std::all_of(list->items.begin(), list->items.end(), is_constant);
  return std::holds_alternative<ast::Number>(expr.node) || std::holds_alternative<ast::Bool>(expr.node);
}
inline bool is_constant(const ast::Item& item) {
  const auto* field = std::get_if<ast::Field>(&item.node);
  return field != nullptr && !field->append && constant_key(field->key) != nullptr &&
         is_constant(field->value);
}
inline bool is_constant(const ast::MapEntry& entry) {
  return constant_key(entry.key) != nullptr && is_constant(entry.value);
}

/// `route "a.example.com" { … }` while another entry is wanted.
inline bool is_plainly_another(const Write& write, const std::string& key) {
  if (write.kind != Write::Kind::entries || write.block->for_clause || !write.block->label) return false;
  const auto* label = constant_key(*write.block->label);
  return label != nullptr && *label != key;
}

inline bool is_unconditional_block(const Write& write) {
  return write.kind == Write::Kind::merge && (write.block == nullptr || !write.block->condition);
}

/// `cpus = 2`, `env { LEVEL = "info" }`
inline bool is_constant(const Write& write) {
  if (write.kind == Write::Kind::set) return is_constant(*write.expr);
  const auto* items = is_unconditional_block(write) ? &write.body->items : nullptr;
  return items != nullptr && items->size() <= few &&
         std::all_of(items->begin(), items->end(), [](const ast::Item& item) { return is_constant(item); });
}

inline Span place_of(const Write& write) {
  if (write.kind == Write::Kind::remove) return write.removed;
  return write.expr != nullptr ? write.expr->span : write.body->span;
}

/// Of a field or a sub-block in a body.
inline Span key_span(const ast::Item& item) {
  if (const auto* field = std::get_if<ast::Field>(&item.node)) return field->key.span;
  return std::get<ast::Block>(item.node).kind.span;
}

/// The value, with the place of the key that it stands under.
inline EvalResult under_key(Span key, EvalResult value) {
  if (value) value->key = key;
  return value;
}

}  // namespace herdc::sema
