#include "compiler/frontend/syntax/recovery/delimiters.h"

#include <fmt/format.h>

#include <algorithm>

namespace herdc::syntax {
namespace {

using K = TokenKind;
using diagnostics::Fix;

/// Returns the end of the line's content, excluding trailing spaces, commas and comments.
std::uint32_t end_of_line(std::string_view text, std::uint32_t at) {
  auto line = text.substr(at, text.find_first_of("\r\n", at) - at);
  line = line.substr(0, line.find(" # "));
  return at + static_cast<std::uint32_t>(line.find_last_not_of(" \t,") + 1);
}

Fix insert_fix(const Reporter& reporter, std::uint32_t at, std::string text) {
  auto title = fmt::format("write `{}`", text);
  return {std::move(title), false, {{reporter.span(at, at), std::move(text)}}};
}

/// Returns the end of the last following line that is indented more than the line at `begin`.
std::size_t end_of_indented(std::string_view text, std::uint32_t begin) {
  const auto own = indentation(text, begin);
  auto end = std::min(text.find('\n', begin), text.size());
  for (auto at = end; at < text.size();) {
    const auto first = text.find_first_not_of(" \t\r\n", at);
    if (first == std::string_view::npos || indentation(text, static_cast<std::uint32_t>(first)) <= own) break;
    end = at = std::min(text.find('\n', first), text.size());
  }
  return end;
}

/// Returns whether `text` ends with a bracket that was opened before `text`.
bool closes_outside(std::string_view text) {
  constexpr std::string_view closers = "}])", openers = "{[(";
  const auto kind = closers.find(text.back());
  return kind != std::string_view::npos && std::count(text.begin(), text.end(), openers[kind]) <
                                               std::count(text.begin(), text.end(), closers[kind]);
}

/// Strips trailing brackets that were opened before `text`: `info }` becomes `info`.
std::string_view without_outer_brackets(std::string_view text) {
  auto inside = text;
  for (auto rest = text; !rest.empty();) {
    const bool between = rest.back() == ' ' || rest.back() == ',';
    if (!between && !closes_outside(rest)) break;
    rest.remove_suffix(1);
    if (!between) inside = rest.substr(0, rest.find_last_not_of(' ') + 1);
  }
  return inside;
}

/// Returns a fix that inserts `closer` after `last`. The `}` of a multi-line block goes after the block's
/// last indented line.
Fix close_bracket_fix(const Reporter& reporter, const Token& opener, const Token& last,
                      std::string_view closer) {
  const auto text = reporter.text();
  if (closer != "}") return insert_fix(reporter, last.end, std::string(closer));
  const auto inside = text.substr(opener.end, std::max(last.end, opener.end) - opener.end);
  if (!inside.empty() && inside.find('\n') == std::string_view::npos) {
    return insert_fix(reporter, last.end, " }");  // a block on one line
  }
  const auto at = static_cast<std::uint32_t>(end_of_indented(text, opener.begin));
  return {
      "write `}`",
      false,
      {{reporter.span(at, at), fmt::format("\n{}}}", std::string(indentation(text, opener.begin), ' '))}}};
}

std::string_view closing_spelling(K opener) {
  return opener == K::string_head || opener == K::string_mid ? ")" : spelling(closer_of(opener));
}
std::string_view opening_spelling(K opener) {
  return opener == K::string_head || opener == K::string_mid ? "\\(" : spelling(opener);
}

/// Narrows the token that opens an interpolation to its `\(`.
Token opening_part(Token token) {
  if (token.kind == K::string_head || token.kind == K::string_mid) token.begin = token.end - 2;
  return token;
}

/// Returns a fix that moves `brace` to the end of the previous line, unless that line has a comment.
diagnostics::Fix move_brace_fix(const Token& brace, const Reporter& reporter) {
  const auto before = reporter.text().substr(0, brace.begin);
  const auto end = before.find_last_not_of(" \t\r\n") + 1;
  const auto line = before.substr(0, end);
  if (line.substr(line.rfind('\n') + 1).find('#') != std::string_view::npos) return {};
  return {"move it to the previous line",
          true,
          {{reporter.span(static_cast<std::uint32_t>(end), brace.begin), " "}}};
}

/// Reports a list without `[`. Its first element follows `equals` on the same or the next line.
void report_unopened_list(Reporter& reporter, const Token& equals, const Token& closer) {
  const auto text = reporter.text();
  const auto first =
      static_cast<std::uint32_t>(std::min(text.find_first_not_of(" \t", equals.end), text.size()));
  if (first == closer.begin || text.find_first_of("\r\n#", first) == first) {
    reporter.report(catalog::missing_value, equals, reporter.text(equals))
        .with_note(reporter.span(closer), "this `]` has no matching `[`")
        .with_fix("write `[`", reporter.span(equals.end, equals.end), " [");
    return;
  }
  reporter.report(catalog::stray_bracket, closer, reporter.text(closer))
      .with_note(reporter.span(equals), "a `[` is missing after this `=`")
      .with_fix("write `[`", reporter.span(first, first), "[");
}

bool is_mismatch(const BracketError& error) {
  return error.kind != BracketError::on_next_line && error.kind != BracketError::unopened &&
         error.kind != BracketError::too_deep;
}

}  // namespace

void report_bracket_error(Reporter& reporter, const BracketError& error) {
  const Token at = opening_part(error.at), other = opening_part(error.other);
  switch (error.kind) {
    case BracketError::unclosed:
      reporter.report(catalog::unclosed_bracket, at, opening_spelling(at.kind))
          .with_hint(fmt::format("add the closing `{}`", closing_spelling(at.kind)))
          .with_fix(close_bracket_fix(reporter, at, error.other, closing_spelling(at.kind)));
      break;
    case BracketError::unopened:
      reporter
          .report(catalog::missing_body, at.begin, error.other.end,
                  reporter.text().substr(at.begin, error.other.end - at.begin))
          .with_hint("add `{` at the end of this line")
          .with_fix("write `{`", reporter.span(error.other.end, error.other.end), " {");
      break;
    case BracketError::unopened_list:
      report_unopened_list(reporter, at, other);
      break;
    case BracketError::unopened_map:
      reporter.report(catalog::stray_bracket, at, reporter.text(at))
          .with_note(reporter.span(other), "a `{` is missing before this")
          .with_fix("write `{`", reporter.span(other.begin, other.begin), "{ ");
      break;
    case BracketError::fields_in_list:
      reporter.report(catalog::fields_in_list, at)
          .with_hint("enclose fields in `{` and `}`")
          .with_fix({"write `{ }`", false, {{reporter.span(at), "{"}, {reporter.span(other), "}"}}});
      break;
    case BracketError::stray:
      reporter.report(catalog::stray_bracket, at, reporter.text(at))
          .with_hint("remove it")
          .with_fix({"remove it", false, {{reporter.span(at), ""}}});
      break;
    case BracketError::wrong:
      reporter.report(catalog::wrong_bracket, at, reporter.text(at), opening_spelling(other.kind))
          .with_note(reporter.span(other), "opened here")
          .with_hint(fmt::format("write `{}`", closing_spelling(other.kind)))
          .with_fix(fmt::format("write `{}`", closing_spelling(other.kind)),
                    std::string(closing_spelling(other.kind)));
      break;
    case BracketError::too_early:
      reporter.report(catalog::closed_too_early, at, reporter.text(at))
          .with_note(reporter.span(other), "as a result, this bracket is unmatched")
          .with_hint("remove one of the two brackets")
          .with_fix({"remove this bracket", false, {{reporter.span(at), ""}}});
      break;
    case BracketError::on_next_line:
      reporter.report(catalog::brace_on_next_line, at)
          .with_hint("move it to the end of the previous line; a newline ends an item")
          .with_fix(move_brace_fix(at, reporter));
      break;
    case BracketError::too_deep:
      reporter.report(catalog::nested_too_deep, at, reporter.limits().nesting)
          .with_hint("extract subexpressions with `let`; this declaration was skipped")
          .with_hint("use `--max nesting=N` to raise the limit");
      break;
  }
}

void report_bracket_errors(Reporter& reporter, const MatchedDeclaration& declaration) {
  for (const auto& error : declaration.errors) {
    if ((declaration.swallowed_line || declaration.too_deep) && is_mismatch(error)) continue;
    report_bracket_error(reporter, error);
  }
}

Fix close_string_fix(const Reporter& reporter, std::uint32_t begin) {
  const auto line = reporter.text().substr(begin + 1, end_of_line(reporter.text(), begin) - begin - 1);
  const auto length = static_cast<std::uint32_t>(without_outer_brackets(line).size());
  return insert_fix(reporter, begin + 1 + length, "\"");
}

Fix close_multiline_string_fix(const Reporter& reporter, std::uint32_t begin) {
  const auto end = end_of_line(reporter.text(), begin);
  if (end == begin + 3) return {};
  return {"use a single-line string",
          false,
          {{reporter.span(begin, begin + 3), "\""}, {reporter.span(end, end), "\""}}};
}

Fix close_interpolation_fix(const Reporter& reporter, std::uint32_t begin) {
  const auto quote = reporter.text().rfind('"', end_of_line(reporter.text(), begin));
  if (quote == std::string_view::npos || quote <= begin) return {};
  return insert_fix(reporter, static_cast<std::uint32_t>(quote), ")");
}

}  // namespace herdc::syntax
