#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "compiler/syntax/antlr/tree.h"

namespace herdc::syntax {

/// The parser sees kinds of tokens and nothing else, so that a declaration which is laid out like an earlier
/// one has its tree: of a thousand apps, most are parsed by a look.
class ParseCache {
 public:
  const antlr_fence::Parsed& parse(const std::vector<Token>& tokens);

 private:
  std::unordered_map<std::string, antlr_fence::Parsed> known_;
};

}  // namespace herdc::syntax
