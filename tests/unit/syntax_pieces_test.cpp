#include <catch2/catch.hpp>

#include "syntax_source.h"

namespace {

/// Long enough to be parsed in pieces.
std::string many_apps() {
  std::string text;
  for (int i = 0; i < 3000; ++i)
    text += "app web-" + std::to_string(i) +
            " {  # one of many\n  cpus = 0.25\n  args = [\n\"at the margin\", \"\\(name)\"\n]\n}\n";
  return text;
}

}  // namespace

TEST_CASE("a long file is the same tree in pieces as in one") {
  const ParsedSource pieces(many_apps());
  const ParsedSource whole(many_apps() +
                           "app {\n");  // a mistake: then the file is read from its beginning to its end
  REQUIRE(pieces.codes().empty());
  REQUIRE(whole.codes().size() == 1);
  REQUIRE(pieces.file.items.size() == 3000);
  REQUIRE(whole.file.items.size() == 3001);
  CHECK(pieces.file.comments.size() == 3000);
  CHECK(whole.tree().starts_with(pieces.tree()));
}

TEST_CASE("a mistake in the first or the last piece of a long file is told once") {
  for (const std::size_t app : {std::size_t{10}, std::size_t{2990}}) {
    auto text = many_apps();
    const auto at = text.find("app web-" + std::to_string(app) + " ");
    text.replace(text.find("0.25", at), 4, "0.2.5");
    const ParsedSource source(text);
    CAPTURE(app, source.messages());
    REQUIRE(source.codes().size() == 1);
    CHECK(source.found().front().span.begin == text.find("0.2.5"));
    CHECK(source.file.items.size() >= 2999);
  }
}

TEST_CASE("a cut in a long file may lie in a text, a block or a sum") {
  const auto around = [](std::string text, const std::string& line, const std::string& end) {
    for (int i = 0; i < 3000; ++i) text += line + "  # " + std::string(60, '.') + "\n";
    return text + end;
  };
  for (const auto& text : {around("let a = \"\"\"\n", "let b = 1", "\"\"\"\n"),
                           around("app a {\n", "let b = 1", "}\n"), around("let a = 1 +\n", "b +", "c\n")}) {
    const ParsedSource source(text);
    CHECK(source.codes().empty());
    CHECK(source.file.items.size() == 1);
  }
}
