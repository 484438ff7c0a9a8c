#pragma once

#include <optional>
#include <set>

#include "tools/lsp/index.h"

namespace herdc::lsp {

/// What the schema and the components expect at a position in the body of a block.
struct FieldContext {
  const sema::BlockDecl* block = nullptr;  ///< null at the top level
  std::vector<std::string> path = {};  ///< the keys that lead from the block to the position: "env", "NAME"
  /// The record or map that has the last key of `path`. Empty if that key is directly in the block.
  std::optional<schema::Type> container = {};
  std::set<std::string> siblings = {};    ///< the keys that are written next to that key
  Span key = {};                          ///< that key, if the position is on it
  const ast::Expr* value = nullptr;       ///< the value of that key, if it has one
  std::optional<Symbol> symbol = {};      ///< the field or param that the key sets
  std::optional<schema::Type> type = {};  ///< of the value at the position, or of the key's value
};

/// Describes the position `point`, an empty span.
FieldContext field_context(const Index& index, Span point);

/// Returns the params that the body of `block` can set.
std::vector<Symbol> params_of(const Index& index, const sema::BlockDecl& block);

/// Returns the fields and params that a block of `kind` with these lower `layers` must set.
std::vector<std::string> required_keys(schema::BlockType kind,
                                       const std::vector<const sema::BlockDecl*>& layers);

}  // namespace herdc::lsp
