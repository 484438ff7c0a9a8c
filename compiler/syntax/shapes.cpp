#include "compiler/syntax/shapes.h"

#include <algorithm>

namespace herdc::syntax {
namespace {

constexpr std::size_t most_shapes = 1000;  // a few megabytes

}  // namespace

const antlr_fence::Parsed& ParseCache::parse(const std::vector<Token>& tokens) {
  std::string kinds(tokens.size(), '\0');
  std::ranges::transform(tokens, kinds.begin(),
                         [](const Token& token) { return static_cast<char>(token.kind); });
  const auto known = known_.find(kinds);
  if (known != known_.end()) return known->second;
  if (known_.size() == most_shapes) known_.clear();
  return known_.emplace(std::move(kinds), antlr_fence::parse_tokens(tokens)).first->second;
}

}  // namespace herdc::syntax
