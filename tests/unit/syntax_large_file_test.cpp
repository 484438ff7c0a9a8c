#include "syntax_source.h"
#include "tests/unit/catch.h"

namespace {

std::string many_apps() {
  std::string text;
  for (int i = 0; i < 3000; ++i) {
    text += "app web-" + std::to_string(i) +
            " {  # one of many\n  cpus = 0.25\n  args = [\n\"at the margin\", \"\\(name)\"\n]\n}\n";
  }
  return text;
}

}  // namespace

TEST_CASE("an error at the end of a large file does not change the earlier declarations") {
  const ParsedSource valid(many_apps());
  const ParsedSource invalid(many_apps() + "app {\n");
  REQUIRE(valid.codes().empty());
  REQUIRE(invalid.codes().size() == 1);
  REQUIRE(valid.file.items.size() == 3000);
  REQUIRE(invalid.file.items.size() == 3001);
  CHECK(valid.file.comments.size() == 3000);
  CHECK(invalid.tree().starts_with(valid.tree()));
}

TEST_CASE("an error near the start or the end of a large file is reported once") {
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

TEST_CASE("a string, a block or a sum may span thousands of unindented lines") {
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
