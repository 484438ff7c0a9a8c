#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"
#include "compiler/support/diagnostics/render_text.h"
#include "tests/unit/catch.h"

namespace herdc::diagnostics {
namespace {

struct Shown {
  SourceMap sources;
  DiagnosticSink sink;
  FileId file;

  explicit Shown(const std::string& text, const std::string& path = "cluster.herd")
      : file(sources.add(path, text)) {}
  Span span(std::uint32_t begin, std::uint32_t end) const { return {file, begin, end}; }
  std::string text(bool color = false) const { return render_text(sink.sorted(), sources, {color}); }
};

bool has_control_character(std::string_view text) {
  return std::any_of(text.begin(), text.end(),
                     [](char c) { return (c >= 0 && c < 0x20 && c != '\n') || c == 0x7F; });
}

TEST_CASE("location, message, excerpt, notes and hints") {
  Shown shown("let a = 1\nlet bb = a\n");
  shown.sink.report(catalog::unknown_name, shown.span(14, 16), "bb")
      .with_label("here")
      .with_note(shown.span(4, 5), "and there")
      .with_note({}, "anywhere")
      .with_hint("do it")
      .with_hint("");
  CHECK(shown.text() ==
        "cluster.herd:2:5: error[HERD2002]: cannot find `bb` in this scope\n"
        " 2 | let bb = a\n"
        "   |     ^^ here\n"
        "  note: cluster.herd:1:5: and there\n"
        " 1 | let a = 1\n"
        "   |     -\n"
        "  note: anywhere\n"
        "  help: do it\n"
        "\n"
        "1 error; run `herdc explain HERD2002` for details\n");
}

TEST_CASE("the parts of a condition are aligned") {
  Shown shown("require a > b\n");
  shown.sink.report(catalog::unknown_name, shown.span(8, 13), "a").parts = {{"ä", "1"}, {"bbb", "\x1b"}};
  CHECK(shown.text().find("  where:\n"
                          "    ä   = 1\n"
                          "    bbb = \\u{1b}\n") != std::string::npos);
}

TEST_CASE("take_since removes the diagnostics after a mark") {
  Shown shown("let a = 1\n");
  shown.sink.report(catalog::unknown_name, shown.span(0, 1), "a");
  const auto mark = shown.sink.mark();
  shown.sink.report(catalog::unknown_name, shown.span(0, 1), "b");
  CHECK(shown.sink.take_since(mark).size() == 1);
  CHECK(shown.sink.sorted().size() == 1);
}

TEST_CASE("control characters in the input are escaped") {
  std::string evil;
  for (int byte = 0; byte < 256; ++byte) {
    if (byte != '\n') evil += static_cast<char>(byte);
  }
  evil += "\u202e\u2066\u009b";
  Shown shown("let a = \"" + evil + "\"\n", "evil\x1b]0;name\x07.herd");
  shown.sink.report(catalog::unknown_name, shown.span(8, 40), evil)
      .with_label(evil)
      .with_note(shown.span(0, 3), evil)
      .with_hint("say " + evil);
  CHECK_FALSE(has_control_character(shown.text()));
  CHECK(shown.text().find("\u202e") == std::string::npos);
  CHECK(shown.text().find("\u009b") == std::string::npos);
}

TEST_CASE("escape sequences appear only with color enabled") {
  Shown shown("let a = \x1b[31m\n");
  shown.sink.report(catalog::unknown_name, shown.span(8, 9), "x");
  CHECK(shown.text(true).find("\x1b[1;31m") != std::string::npos);
  CHECK(shown.text(true).find("\x1b[31m") == std::string::npos);
  CHECK_FALSE(has_control_character(shown.text(false)));
}

TEST_CASE("a long line is truncated around the span") {
  Shown shown(std::string(100'000, 'x') + "HERE" + std::string(100'000, 'y') + "\n");
  shown.sink.report(catalog::unknown_name, shown.span(100'000, 100'004), "HERE");
  CHECK(shown.text().size() < 1000);
  CHECK(shown.text().find("HERE") != std::string::npos);
}

TEST_CASE("output never exceeds the requested width") {
  const std::string word(70, 'w');
  for (const std::string before :
       {"", "a ", "0123456789012345678901234567890123456789012345678901234567890123"}) {
    Shown shown(before + "é\t" + word + word + " = 1\n");
    const auto begin = static_cast<std::uint32_t>(before.size());
    shown.sink.report(catalog::unknown_name, shown.span(begin, begin + 3 + 40), word + word + word)
        .with_label("a label that does not fit beside the place, and goes below it, in several lines at that")
        .with_note(shown.span(0, 1), "one two " + word)
        .with_hint("say `" + word + " " + word + "`, or `two words` at the end of a line that is full")
        .parts = {{"count", word}};
    const auto text = render_text(shown.sink.sorted(), shown.sources, {false, 80, "a/b/"});
    for (const auto& line : split(text, "\n")) CHECK(utf8::length(line) <= 80);
    for (const auto& line : split(text, "\n")) CHECK_FALSE(line.ends_with(": "));
    CHECK(text.find("`two words`") != std::string::npos);
  }
}

TEST_CASE("carets count columns, stop at the line's end and are at least one") {
  Shown shown("é漢 = 🐑\nnext\n");
  shown.sink.report(catalog::unknown_name, shown.span(0, 5), "a");
  shown.sink.report(catalog::unknown_name, shown.span(8, 14), "b");
  shown.sink.report(catalog::unknown_name, shown.span(17, 17), "c");
  const auto text = shown.text();
  CHECK(text.find("   | ^^^\n") != std::string::npos);
  CHECK(text.find("   |       ^^\n") != std::string::npos);
  CHECK(text.find("2:5:") != std::string::npos);
}

TEST_CASE("carets line up below wide characters") {
  Shown shown("日本 語\n");
  shown.sink.report(catalog::unknown_name, shown.span(7, 10), "x");
  CHECK(shown.text().find(" 1 | 日本 語\n   |      ^^\n") != std::string::npos);
}

TEST_CASE("a span at the end of the file, and an unknown span") {
  for (const std::string text : {"", "a", "a\n", "a\r\n", "a\r"}) {
    CAPTURE(text);
    Shown shown(text);
    shown.sink.report(catalog::no_cluster, shown.span(static_cast<std::uint32_t>(text.size()),
                                                      static_cast<std::uint32_t>(text.size())));
    CHECK(shown.text().starts_with("cluster.herd:"));
  }
  Shown nowhere("");
  nowhere.sink.report(catalog::cannot_read, Span{}, "cannot read it");
  CHECK(nowhere.text().starts_with("error[HERD0001]: cannot read it\n"));
}

TEST_CASE("diagnostics are sorted and deduplicated") {
  Shown shown("abc\n");
  const auto other = shown.sources.add("other.herd", "x\n");
  shown.sink.report(catalog::unknown_name, {other, 0, 1}, "x");
  shown.sink.report(catalog::duplicate_name, shown.span(1, 2), "b");
  shown.sink.report(catalog::unknown_name, shown.span(1, 2), "b");
  shown.sink.report(catalog::unknown_name, shown.span(0, 1), "a");
  shown.sink.report(catalog::unknown_name, shown.span(0, 1), "a");
  std::vector<std::string> order;
  for (const auto& d : shown.sink.sorted()) order.push_back(std::to_string(d.code.number) + d.message);
  REQUIRE(order.size() == 4);
  CHECK(order[0] == "2002cannot find `a` in this scope");
  CHECK(order[1].starts_with("2002"));
  CHECK(order[2].starts_with("2003"));
  CHECK(order[3] == "2002cannot find `x` in this scope");
}

TEST_CASE("codes") {
  CHECK(find_code("HERD3001")->name == "unknown_field");
  CHECK(find_code("herd3001")->number == 3001);
  for (const auto* text : {"", "HERD", "HERD300", "HERD30011", "3001", "HERD9999", "HERD3001x", "HERD-001"}) {
    CHECK_FALSE(find_code(text));
  }
  int last = 0;
  for (const auto& code : all_codes()) {
    CHECK(code.number > last);
    last = code.number;
    CHECK(find_code(code_text(code))->number == code.number);
  }
}

}  // namespace
}  // namespace herdc::diagnostics
