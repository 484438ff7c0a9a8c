#include <functional>

#include "tests/unit/catch.h"
#include "tools/fix/fix_resolver.h"

namespace herdc::tools {
namespace {

using diagnostics::Fix;

/// Applies a fix at the position of `mark`. Returns "no place" if it cannot be resolved.
std::string after(std::string text, std::string_view mark, const std::function<Fix(Span)>& make) {
  const auto begin = static_cast<std::uint32_t>(text.find(mark));
  SourceMap sources;
  const auto file = sources.add("cluster.herd", text);
  const auto edits =
      FixResolver(sources)(make({file, begin, begin + static_cast<std::uint32_t>(mark.size())}));
  return edits ? diagnostics::edited(text, *edits) : "no place";
}

std::string without(std::string text, std::string_view mark) {
  return after(std::move(text), mark, [](Span place) { return diagnostics::removal_fix(place); });
}

std::string with(std::string text, std::string_view mark, std::string item) {
  return after(std::move(text), mark, [&](Span place) { return diagnostics::insertion_fix(place, item); });
}

}  // namespace

TEST_CASE("a whole item is removed") {
  CHECK(without("a {\n  b = 1\n  c = [2, 3]  # why\n}\n", "c") == "a {\n  b = 1\n}\n");
  CHECK(without("a {\n  b = 1\n  c = [2, 3]\n}\n", "[2") == "a {\n  b = 1\n}\n");
  CHECK(without("a {\n  env {\n    X = 1\n  }\n  b = 2\n}\n", "env") == "a {\n  b = 2\n}\n");
}

TEST_CASE("an item is removed with its comma") {
  CHECK(without("a { b = 1, c = 2, d = 3 }\n", "b") == "a { c = 2, d = 3 }\n");
  CHECK(without("a { b = 1, c = 2, d = 3 }\n", "3") == "a { b = 1, c = 2 }\n");
  CHECK(without("a { b = [\"x\", \"y\\(z)\", \"x\"] }\n", "\"y") == "a { b = [\"x\", \"x\"] }\n");
  CHECK(without("a { b = 1 }\n", "b") == "a {  }\n");
}

TEST_CASE("an inserted item matches the layout of its block") {
  CHECK(with("a b {\n    c = 1\n}\n", "b", "d = 2") == "a b {\n    d = 2\n    c = 1\n}\n");
  CHECK(with("a b { c = 1 }\n", "b", "d = 2") == "a b { d = 2, c = 1 }\n");
  CHECK(with("a b { }\n", "b", "d = 2") == "a b { d = 2 }\n");
  CHECK(with("a b for c, d in e {\n}\n", "b", "d = 2") == "a b for c, d in e {\n  d = 2\n}\n");
  CHECK(with("a b\n", "b", "d = 2") == "no place");
}

TEST_CASE("an existing field is replaced") {
  CHECK(with("a b {\n  c = 1\n  d = [1,\n    3]\n}\n", "b", "d = 2") == "a b {\n  c = 1\n  d = 2\n}\n");
  CHECK(with("a b { c = 1, d = 1 }\n", "b", "d = 2") == "a b { c = 1, d = 2 }\n");
}

TEST_CASE("a word is replaced only if it occurs once") {
  const auto fix = [](std::string word, std::string text) {
    return [=](Span place) { return Fix{"", true, {{place, text, word}}}; };
  };
  CHECK(after("a = \"x-y x\"", "\"x-y x\"", fix("x", "z")) == "a = \"x-y z\"");
  CHECK(after("a = \"x x\"", "\"x x\"", fix("x", "z")) == "no place");
  CHECK(after("a = \"sudo make\"", "\"sudo make\"", fix("sudo", "")) == "a = \"make\"");
}

TEST_CASE("the standard library is never edited") {
  SourceMap sources;
  const auto file = sources.add(std::string(standard_prefix) + "x.herd", "a = 1\n");
  CHECK_FALSE(FixResolver(sources)(diagnostics::removal_fix({file, 0, 1})));
}

}  // namespace herdc::tools
