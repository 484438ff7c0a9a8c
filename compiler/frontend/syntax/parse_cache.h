#pragma once

#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "compiler/frontend/syntax/antlr/tree.h"

namespace herdc::syntax {

/// A parse tree node in a list in preorder, where its children follow it.
struct FlatNode {
  antlr_adapter::Rule rule;
  std::uint32_t begin;
  std::uint32_t end;
  std::uint32_t child_count;
};

/// The parse tree of a declaration without errors, computed when herdc was built.
struct PrebuiltTree {
  std::string_view kinds;  ///< one byte for each token
  std::span<const FlatNode> nodes;
};

/// A cache of parse trees, keyed by the sequence of token kinds.
///
/// The grammar sees only token kinds, so declarations with the same structure share one parse tree.
class ParseCache {
 public:
  using Trees = std::unordered_map<std::string, antlr_adapter::ParseResult>;

  ParseCache() = default;
  /// `prebuilt` must be sorted by `kinds`, and outlive the cache.
  explicit ParseCache(std::span<const PrebuiltTree> prebuilt) : prebuilt_(prebuilt) {}

  /// Returns the parse tree of one declaration. The reference is valid until the next call.
  const antlr_adapter::ParseResult& parse(const std::vector<Token>& tokens);

  const Trees& trees() const { return trees_; }

 private:
  std::span<const PrebuiltTree> prebuilt_;
  Trees trees_;
};

}  // namespace herdc::syntax
