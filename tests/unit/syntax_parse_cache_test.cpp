#include <algorithm>
#include <vector>

#include "compiler/frontend/load/program.h"
#include "compiler/frontend/syntax/parse.h"
#include "compiler/pipeline/compile.h"
#include "compiler/pipeline/library_trees.h"
#include "tests/unit/catch.h"

namespace herdc::syntax {
namespace {

TEST_CASE("each prebuilt tree equals that of the parser") {
  ParseCache cache(pipeline::library_trees);
  for (const auto& tree : pipeline::library_trees) {
    std::vector<Token> tokens;
    for (const char kind : tree.kinds) tokens.push_back({static_cast<TokenKind>(kind), false, false, 0, 0});
    const auto parsed = antlr_adapter::parse_tokens(tokens);
    CHECK(parsed.errors.empty());
    CHECK((cache.parse(tokens).file == parsed.file));
  }
}

TEST_CASE("each declaration of the standard library has a prebuilt tree") {
  SourceMap sources;
  DiagnosticSink sink;
  ParseCache cache;
  for (const auto& [name, files] : sema::load_standard(pipeline::standard_library(), sources, sink)) {
    for (const auto& file : files) parse(sources, file.id, sink, {}, cache);
  }
  REQUIRE_FALSE(cache.trees().empty());
  for (const auto& [kinds, parsed] : cache.trees()) {
    CHECK(std::ranges::binary_search(pipeline::library_trees, std::string_view(kinds), {},
                                     &PrebuiltTree::kinds));
  }
}

}  // namespace
}  // namespace herdc::syntax
