#include "compiler/frontend/format/format.h"
#include "tests/unit/catch.h"

/// The layout rules are tested in tests/cli/fmt/cases. These are the cases that need more than a pair of
/// files.
namespace herdc::format {
namespace {

std::optional<Formatted> format_text(std::string text, DiagnosticSink& sink) {
  SourceMap sources;
  syntax::ParseCache shapes;
  return format(sources, sources.add("test.herd", std::move(text)), sink, shapes);
}

std::string formatted(std::string text) {
  DiagnosticSink sink;
  const auto result = format_text(std::move(text), sink);
  REQUIRE(result);
  CHECK(result->valid);
  return result->text;
}

TEST_CASE("a file with a syntax error is reported and not formatted") {
  for (const char* text :
       {"service web {", "let a = 2 GiB", "let a = [1 2]", "let a = 'x'", "let a = 1;\n"}) {
    DiagnosticSink sink;
    CAPTURE(text);
    CHECK_FALSE(format_text(text, sink));
    CHECK(sink.errors() == 1);
  }
}

TEST_CASE("spacing within expressions") {
  const std::pair<const char*, const char*> values[] = {
      {"- 1", "-1"},
      {"a - 1", "a - 1"},
      {"[ - 1 ,-x ]", "[-1, -x]"},
      {"1 ..n", "1..n"},
      {"not( a )", "not (a)"},
      {"f ( a )", "f(a)"},
      {"every ( service )", "every(service)"},
      {"a in( b )", "a in (b)"},
      {"x [ 0 ] . y", "x[0].y"},
      {"{ }", "{}"},
      {"{a=1}", "{ a = 1 }"},
      {"{ for x in xs :x=1 }", "{for x in xs: x = 1}"},
      {"\"\\( a+\"\\( b )\" )\"", "\"\\(a + \"\\(b)\")\""},
  };
  for (const auto& [before, after] : values) {
    CAPTURE(before);
    CHECK(formatted("let v = " + std::string(before)) == "let v = " + std::string(after) + "\n");
  }
}

TEST_CASE("deep nesting and long lines are formatted quickly") {
  const std::size_t deep = 200;
  const auto nested = "let v = " + std::string(deep, '[') + std::string(deep, ']') + "\n";
  CHECK(formatted(nested) == nested);
  std::string list = "let v = [";
  for (int i = 0; i < 10'000; ++i) list += "[x],y,";
  const auto once = formatted(list + "]");
  CHECK(formatted(once) == once);
}

}  // namespace
}  // namespace herdc::format
