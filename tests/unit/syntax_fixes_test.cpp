#include "syntax_source.h"
#include "tests/unit/catch.h"

// Fixes for missing brackets and quotes. Each test compares the source after applying the suggested fix.

namespace {

std::string fixed(const std::string& text) {
  const auto found = ParsedSource(text).found();
  if (found.size() != 1 || found.front().fixes.size() != 1) return ParsedSource(text).messages();
  return herdc::diagnostics::edited(text, found.front().fixes.front().edits);
}

}  // namespace

TEST_CASE("a missing delimiter is inserted before a trailing comment") {
  CHECK(fixed("let a = [1, 2 # two\n") == "let a = [1, 2] # two\n");
  CHECK(fixed("let a = { b = 1 # one\n") == "let a = { b = 1 } # one\n");
  CHECK(fixed("let a = \"one # two\n") == "let a = \"one\" # two\n");
}

TEST_CASE("a missing delimiter is inserted before an outer closing bracket") {
  CHECK(fixed("let a = max([1, 2)\n") == "let a = max([1, 2])\n");
  CHECK(fixed("a { b { c = mib(d } }\n") == "a { b { c = mib(d) } }\n");
  CHECK(fixed("a { b = \"c }\n") == "a { b = \"c\" }\n");
  CHECK(fixed("a = [\"b\", \"(c) d]\n") == "a = [\"b\", \"(c) d\"]\n");
}

TEST_CASE("a comma is inserted between two lists") {
  CHECK(fixed("let a = [[\"b\", \"c\"] [\"d\", \"e\"]]\n") == "let a = [[\"b\", \"c\"], [\"d\", \"e\"]]\n");
}

TEST_CASE("a multi-line list is closed after its last element") {
  CHECK(fixed("a {\n  b = [\n    1,\n    2,\n  c = 3\n}\n") == "a {\n  b = [\n    1,\n    2],\n  c = 3\n}\n");
}

TEST_CASE("the missing brace of a map in a list is restored") {
  CHECK(fixed("let a = [\n  { b = 1 },\n    b = 2 },\n]\n") ==
        "let a = [\n  { b = 1 },\n    { b = 2 },\n]\n");
}

TEST_CASE("an unclosed call is closed before a comparison") {
  CHECK(fixed("require mod(a, 2 == 1 : \"odd\"\n") == "require mod(a, 2) == 1 : \"odd\"\n");
}

TEST_CASE("a JSON-style field is unquoted and gets `=`") {
  CHECK(fixed("a { \"b\": 1 }") == "a { b = 1 }");
  CHECK(fixed("a { \"b c\": 1 }") == "a { \"b c\" = 1 }");
}

TEST_CASE("a merge conflict has no fix") {
  const ParsedSource source(
      "<<<<<<< HEAD\nlet a = 1\n||||||| base\nlet a = 0\n=======\nlet a = 2\n>>>>>>> topic\nlet b = 3\n");
  REQUIRE(source.codes() == std::vector{1004});
  CHECK(source.found().front().fixes.empty());
  CHECK(source.tree() == "let a\n  number 1\nlet b\n  number 3\n");
}

TEST_CASE("a missing brace is inserted after the whole header") {
  CHECK(fixed("app b for c in [1]\n  d = c\n}\n") == "app b for c in [1] {\n  d = c\n}\n");
  CHECK(fixed("app b if c == 1\n  d = c\n}\n") == "app b if c == 1 {\n  d = c\n}\n");
  CHECK(fixed("environment a\n  change b { c = 1 }\n}\n") == "environment a {\n  change b { c = 1 }\n}\n");
  CHECK(fixed("environment a {\n  change b\n    c = 1\n  }\n}\n") ==
        "environment a {\n  change b {\n    c = 1\n  }\n}\n");
}
