#include "compiler/frontend/syntax/parse_cache.h"

#include <algorithm>

namespace herdc::syntax {
namespace {

constexpr std::size_t max_cache_entries = 1000;  // a few megabytes

/// Returns the tree at the start of `nodes`, and removes it from them.
antlr_adapter::Node take_tree(std::span<const FlatNode>& nodes) {
  const auto flat = nodes.front();
  nodes = nodes.subspan(1);
  antlr_adapter::Node node{.rule = flat.rule, .begin = flat.begin, .end = flat.end, .children = {}};
  node.children.reserve(flat.child_count);
  while (node.children.size() < flat.child_count) node.children.push_back(take_tree(nodes));
  return node;
}

}  // namespace

const antlr_adapter::ParseResult& ParseCache::parse(const std::vector<Token>& tokens) {
  std::string kinds(tokens.size(), '\0');
  std::ranges::transform(tokens, kinds.begin(),
                         [](const Token& token) { return static_cast<char>(token.kind); });
  const auto known = trees_.find(kinds);
  if (known != trees_.end()) return known->second;
  if (trees_.size() == max_cache_entries) trees_.clear();

  antlr_adapter::ParseResult parsed;
  const auto prebuilt =
      std::ranges::lower_bound(prebuilt_, std::string_view(kinds), {}, &PrebuiltTree::kinds);
  if (prebuilt != prebuilt_.end() && prebuilt->kinds == kinds) {
    auto nodes = prebuilt->nodes;
    parsed.file = take_tree(nodes);
  } else {
    parsed = antlr_adapter::parse_tokens(tokens);
  }
  return trees_.emplace(std::move(kinds), std::move(parsed)).first->second;
}

}  // namespace herdc::syntax
