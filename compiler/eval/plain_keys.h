#pragma once

#include "compiler/eval/writes.h"

/// What can be told of the keys of a map without evaluating any.
namespace herdc::sema {

inline const std::string* listed_key(const ast::Item& item) {
  if (const auto* field = std::get_if<ast::Field>(&item.node)) return constant_key(field->key);
  const auto* block = std::get_if<ast::Block>(&item.node);
  return block != nullptr && !block->condition ? &block->kind.text : nullptr;
}

inline const std::string* listed_key(const ast::MapEntry& entry) {
  return constant_key(entry.key);
}

/// What a constant key stands for among a few; nothing when a key has to be computed.
template <class Listed>
std::optional<const Listed*> find_among_few(const std::vector<Listed>& list, const std::string& key) {
  const Listed* found = nullptr;
  for (const auto& entry : list) {
    const auto* name = listed_key(entry);
    if (name == nullptr) return std::nullopt;
    if (found == nullptr && *name == key) found = &entry;
  }
  return found;
}

/// The keys of a few entries, if each is constant and stands there once.
template <class Listed>
std::optional<model::Map> plain_keys(const std::vector<Listed>& list) {
  model::Map keys;
  std::uint32_t next = 0;
  if (list.size() > few) return std::nullopt;
  for (const auto& entry : list) {
    const auto* key = listed_key(entry);
    if (key == nullptr || keys.contains(*key)) return std::nullopt;
    model::set_entry(keys, *key, {}, next);
  }
  return keys;
}

/// Of one block or literal that says all.
inline std::optional<model::Map> plain_keys(const std::vector<Write>& writes) {
  if (writes.size() != 1) return std::nullopt;
  const auto& write = writes.front();
  if (const auto* literal = map_literal(write)) return plain_keys(literal->entries);
  return is_unconditional_block(write) ? plain_keys(write.body->items) : std::nullopt;
}

/// What one block or literal says without a name in it.
inline bool is_constant_entry(const std::vector<Write>& writes, const std::string& key) {
  const auto among = [&](const auto& list) {
    const auto found = list.size() <= few ? find_among_few(list, key) : std::nullopt;
    return found && *found != nullptr && is_constant(**found);
  };
  if (writes.size() != 1) return false;
  if (const auto* literal = map_literal(writes.front())) return among(literal->entries);
  return is_unconditional_block(writes.front()) && among(writes.front().body->items);
}

}  // namespace herdc::sema
