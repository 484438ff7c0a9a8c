#include "tools/fix/fix_resolver.h"

#include <algorithm>

#include "compiler/frontend/syntax/scanner.h"
#include "compiler/support/base/text.h"

namespace herdc::tools {
namespace {

using diagnostics::Edit;
using syntax::Token;
using syntax::TokenKind;

bool is_part_of_word(std::string_view text, std::size_t at) {
  return at < text.size() &&
         (is_letter(text[at]) || is_digit(text[at]) || text[at] == '_' || text[at] == '-');
}

/// Finds `word` as a whole word, starting at `begin`. Punctuation at either end of `word` needs no boundary.
std::size_t find_word(std::string_view text, std::string_view word, std::size_t begin) {
  const bool opens = is_part_of_word(word, 0), closes = is_part_of_word(word, word.size() - 1);
  for (auto at = text.find(word, begin); at != std::string_view::npos; at = text.find(word, at + 1)) {
    if (!(opens && at > 0 && is_part_of_word(text, at - 1)) &&
        !(closes && is_part_of_word(text, at + word.size()))) {
      return at;
    }
  }
  return std::string_view::npos;
}

std::optional<Edit> word_in(const Edit& edit, std::string_view text) {
  const auto at = find_word(text, edit.word, 0);
  if (at == std::string_view::npos || find_word(text, edit.word, at + 1) != std::string_view::npos) {
    return std::nullopt;
  }
  const auto end = at + edit.word.size();
  // Remove the space with the word.
  const bool blank = edit.text.empty() && end < text.size() && text[end] == ' ';
  return Edit{{edit.span.file, edit.span.begin + static_cast<std::uint32_t>(at),
               edit.span.begin + static_cast<std::uint32_t>(end + (blank ? 1 : 0))},
              edit.text};
}

/// Returns true for tokens that separate items.
bool separates(const Token& token) {
  return token.kind == TokenKind::newline || token.kind == TokenKind::comma || token.kind == TokenKind::end;
}

std::size_t token_at(const std::vector<Token>& tokens, std::uint32_t place) {
  const auto found = std::partition_point(tokens.begin(), tokens.end() - 1,
                                          [&](const Token& token) { return token.end <= place; });
  return static_cast<std::size_t>(found - tokens.begin());
}

/// Returns true if the expression continues after the separator at `at`.
bool continues(const std::vector<Token>& tokens, std::size_t at) {
  const auto before = at == 0 ? TokenKind::newline : tokens[at - 1].kind;
  const auto after = tokens[at].kind == TokenKind::newline ? tokens[at + 1].kind : TokenKind::end;
  return syntax::is_infix(before) || before == TokenKind::then || before == TokenKind::else_ ||
         before == TokenKind::equals || after == TokenKind::then || after == TokenKind::else_;
}

/// Returns the first token of the item that contains `at`.
std::size_t first_of_item(const std::vector<Token>& tokens, std::size_t at) {
  for (int depth = 0; at > 0; --at) {
    const auto& before = tokens[at - 1];
    if (depth == 0 && ((separates(before) && !continues(tokens, at - 1)) || opens(before.kind))) break;
    depth += (closes(before.kind) ? 1 : 0) - (opens(before.kind) ? 1 : 0);
  }
  return at;
}

/// Returns the token after the item that contains `at`.
std::size_t end_of_item(const std::vector<Token>& tokens, std::size_t at) {
  for (int depth = 0; tokens[at].kind != TokenKind::end; ++at) {
    if (depth == 0 && ((separates(tokens[at]) && !continues(tokens, at)) || closes(tokens[at].kind))) break;
    depth += (opens(tokens[at].kind) ? 1 : 0) - (closes(tokens[at].kind) ? 1 : 0);
  }
  return at;
}

std::uint32_t line_end(std::string_view text, std::uint32_t at) {
  return static_cast<std::uint32_t>(std::min(text.find('\n', at), text.size() - 1) + 1);
}

std::uint32_t line_begin(std::string_view text, std::uint32_t at) {
  return at == 0 ? 0 : static_cast<std::uint32_t>(text.rfind('\n', at - 1) + 1);
}

/// Removes an item with its comma, or with its lines if it is alone on them.
Edit remove_item(const Edit& edit, const std::vector<Token>& tokens, std::string_view text) {
  const auto at = token_at(tokens, edit.span.begin);
  const auto first = first_of_item(tokens, at);
  const auto behind = end_of_item(tokens, at);
  auto begin = tokens[first].begin;
  auto end = tokens[behind - 1].end;
  if (tokens[behind].kind == TokenKind::comma) {
    end = tokens[behind + 1].kind == TokenKind::newline ? tokens[behind].end : tokens[behind + 1].begin;
  } else if (first > 0 && tokens[first - 1].kind == TokenKind::comma) {
    begin = tokens[first - 1].begin;
  } else if (tokens[first].starts_line && separates(tokens[behind])) {
    begin = line_begin(text, begin), end = line_end(text, end);
  }
  return {{edit.span.file, begin, end}, ""};
}

/// Replaces the item with the same key in the block at `brace`, because a field may be set only once.
std::optional<Edit> replace_item(const Edit& edit, const std::vector<Token>& tokens, std::size_t brace,
                                 std::string_view text) {
  const auto name = std::string_view(edit.text).substr(0, edit.text.find(' '));
  for (auto at = brace + 1; !closes(tokens[at].kind) && tokens[at].kind != TokenKind::end;) {
    const auto end = end_of_item(tokens, at);
    if (end > at && text.substr(tokens[at].begin, tokens[at].end - tokens[at].begin) == name) {
      return Edit{{edit.span.file, tokens[at].begin, tokens[end - 1].end}, edit.text};
    }
    at = tokens[end].kind != TokenKind::end && separates(tokens[end]) ? end + 1 : end;
  }
  return std::nullopt;
}

/// Inserts an item at the start of a block, matching the existing indentation.
std::optional<Edit> insert_item(const Edit& edit, const std::vector<Token>& tokens, std::string_view text) {
  auto at = token_at(tokens, edit.span.begin);
  while (tokens[at].kind != TokenKind::brace_open && tokens[at].kind != TokenKind::newline &&
         tokens[at].kind != TokenKind::end) {
    ++at;
  }
  if (tokens[at].kind != TokenKind::brace_open) return std::nullopt;
  if (const auto there = replace_item(edit, tokens, at, text)) return there;
  const auto& next = tokens[at + 1];
  if (next.kind != TokenKind::newline) {
    const bool empty = next.kind == TokenKind::brace_close;
    const Span place{edit.span.file, tokens[at].end, empty ? next.begin : tokens[at].end};
    return Edit{place, empty ? " " + edit.text + " " : " " + edit.text + ","};
  }
  const auto& item = tokens[at + 2];
  const bool empty = item.kind == TokenKind::brace_close;
  const auto begin = line_begin(text, item.begin);
  const auto indentation = std::string(text.substr(begin, item.begin - begin)) + (empty ? "  " : "");
  const auto place = line_end(text, tokens[at].end);
  return Edit{{edit.span.file, place, place}, indentation + edit.text + "\n"};
}

}  // namespace

const std::vector<Token>& FixResolver::tokens(FileId file) const {
  auto& known = tokens_[file];
  if (!known.empty()) return known;
  DiagnosticSink ignored;  // the parser has already reported any errors
  syntax::Reporter reporter(sources_, file, ignored);
  if (auto list = syntax::scan(reporter)) known = std::move(list->tokens);
  if (known.empty()) known.emplace_back();
  return known;
}

std::optional<Edit> FixResolver::exact(const Edit& edit) const {
  if (!edit.span.known() || sources_[edit.span.file].path.starts_with(standard_prefix)) return std::nullopt;
  if (edit.form == Edit::Form::replace) {
    return edit.word.empty() ? edit : word_in(edit, sources_.text(edit.span));
  }
  const auto& tokens = this->tokens(edit.span.file);
  const auto& text = sources_[edit.span.file].text;
  if (edit.form == Edit::Form::insert_item) return insert_item(edit, tokens, text);
  return separates(tokens[token_at(tokens, edit.span.begin)])
             ? std::nullopt
             : std::optional(remove_item(edit, tokens, text));
}

std::optional<std::vector<Edit>> FixResolver::operator()(const diagnostics::Fix& fix) const {
  std::vector<Edit> edits;
  for (const auto& edit : fix.edits) {
    auto place = exact(edit);
    if (!place) return std::nullopt;
    edits.push_back(std::move(*place));
  }
  std::sort(edits.begin(), edits.end(), [](const Edit& a, const Edit& b) { return a.span < b.span; });
  for (std::size_t i = 1; i < edits.size(); ++i) {
    if (edits[i - 1].span.file == edits[i].span.file && edits[i - 1].span.end > edits[i].span.begin) {
      return std::nullopt;
    }
  }
  return edits;
}

}  // namespace herdc::tools
