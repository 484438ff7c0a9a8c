#include "compiler/frontend/syntax/scanner.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/frontend/syntax/characters.h"
#include "compiler/frontend/syntax/parse.h"
#include "compiler/frontend/syntax/recovery/delimiters.h"
#include "compiler/frontend/syntax/scanner_state.h"
#include "compiler/frontend/syntax/units.h"

namespace herdc::syntax {

using K = TokenKind;

namespace {

K next(K kind) {
  return static_cast<K>(static_cast<int>(kind) + 1);
}

/// Lookup tables for operators and punctuation, indexed by their last character.
struct PunctuationTable {
  std::array<K, 256> single_character;
  std::array<bool, 256> ends_pair = {};

  PunctuationTable() {
    single_character.fill(K::bad);
    for (auto kind = K::equals; kind <= K::greater_equal; kind = next(kind)) {
      const auto last = static_cast<unsigned char>(spelling(kind).back());
      if (spelling(kind).size() == 1) {
        single_character[last] = kind;
      } else {
        ends_pair[last] = true;
      }
    }
  }
};

}  // namespace

Scanner::Scanner(Reporter& reporter) : reporter_(reporter), text_(reporter.text()) {
  at_ = text_.starts_with(byte_order_mark) ? byte_order_mark.size() : 0;
}

std::optional<TokenList> Scanner::run() {
  list_.tokens.reserve(text_.size() / 3 + 1);
  while (at_ < text_.size() && !reporter_.limit_exceeded()) {
    scan_one();
    if (list_.tokens.size() > max_tokens) return std::nullopt;
  }
  while (!interpolations_.empty() && !reporter_.limit_exceeded()) abandon_string();
  push(K::end, at_);
  return std::move(list_);
}

std::optional<TokenList> Scanner::run_group(std::size_t begin) {
  at_ = begin;
  line_start_ = false;
  std::size_t depth = 0;
  while (at_ < text_.size() && !reporter_.limit_exceeded() && list_.tokens.size() <= max_tokens) {
    const char c = interpolations_.empty() ? peek() : '\0';
    scan_one();
    if (c == '(') ++depth;
    if (c == ')' && --depth == 0) return std::move(list_);
  }
  return std::nullopt;
}

void Scanner::scan_one() {
  const char c = peek();
  if (c == ' ' || c == '\t') {
    at_ = std::min(text_.find_first_not_of(c, at_), text_.size());
  } else if (c == '\n' || c == '\r') {
    scan_newline();
  } else if (c == '#') {
    scan_comment();
  } else if (is_letter(c) || c == '_') {
    scan_word();
  } else if (is_digit(c)) {
    scan_number();
  } else if (c == '"') {
    scan_quote();
  } else if (static_cast<unsigned char>(c) >= 0x80) {
    scan_non_ascii();
  } else if (c == '/' && (peek(1) == '/' || peek(1) == '*')) {
    scan_foreign_comment();
  } else {
    scan_punctuation();
  }
}

void Scanner::scan_newline() {
  if (!interpolations_.empty() && !interpolations_.back().block) abandon_string();
  const auto begin = at_;
  at_ += starts_with("\r\n") ? 2 : 1;
  const bool first = list_.tokens.empty() || list_.tokens.back().kind != K::newline;
  if (first && interpolations_.empty()) push(K::newline, begin);
  line_start_ = true;
}

std::size_t Scanner::line_end() const {
  return std::min(text_.find_first_of("\r\n", at_), text_.size());
}

void Scanner::scan_comment() {
  const auto begin = at_;
  at_ = line_end();
  list_.comments.push_back({reporter_.span(offset(begin), offset(at_))});
}

void Scanner::scan_word() {
  if (line_start_ && interpolations_.empty() && (scan_foreign_sections() || scan_dockerfile_lines())) return;
  const auto begin = at_;
  take_word();
  if (static_cast<unsigned char>(peek()) >= 0x80 && is_foreign_letter(at_)) return scan_foreign_word(begin);
  const auto word = text_.substr(begin, at_ - begin);
  if (!join_unit(word)) push(word_kind(word), begin);
}

void Scanner::take_word() {
  while (is_word_char(peek())) ++at_;
  while (peek() == '-' && is_word_char(peek(1))) {
    ++at_;
    while (is_word_char(peek())) ++at_;
  }
}

/// Reports the space in `2 GiB` and appends the unit to the number. Returns false if `word` is not such a
/// unit.
bool Scanner::join_unit(std::string_view word) {
  if (list_.tokens.empty() || line_start_) return false;
  Token& number = list_.tokens.back();
  if (number.kind != K::number || is_letter(text_[number.end - 1])) return false;
  if (!is_unit(word) && intended_units(word).empty()) return false;
  const auto next = text_.find_first_not_of(" \t", at_);
  if (next != std::string_view::npos && text_[next] == '=') return false;
  const auto digits = reporter_.text(number);
  const auto gap = reporter_.span(number.end, offset(at_ - word.size()));
  number.end = offset(at_);
  if (is_unit(word)) {  // `read_number` reports a misspelled unit
    reporter_.report(catalog::space_before_unit, offset(at_ - word.size()), offset(at_), word)
        .with_hint(fmt::format("write `{}{}`", digits, word))
        .with_safe_fix(fmt::format("write `{}{}`", digits, word), gap, "");
  }
  return true;
}

void Scanner::scan_number() {
  const auto begin = at_;
  const auto digits = [&] {
    while (is_digit(peek())) ++at_;
  };
  digits();
  if (peek() == '.' && is_digit(peek(1))) {
    ++at_;
    digits();
  }
  while (is_letter(peek())) ++at_;
  take_adjacent(begin);
  push(K::number, begin);
}

/// Includes adjacent characters in the number token, as in 10.0.0.1/16 or 1_000, so that `read_number` can
/// report the whole word.
void Scanner::take_adjacent(std::size_t begin) {
  while (is_word_char(peek()) || (peek() == '.' && is_word_char(peek(1)))) ++at_;
  const auto word = text_.substr(begin, at_ - begin);
  if (std::count(word.begin(), word.end(), '.') < 2 || peek() != '/' || !is_digit(peek(1))) return;
  ++at_;
  while (is_digit(peek())) ++at_;
}

void Scanner::scan_punctuation() {
  if (line_start_ && scan_conflict()) return;
  if (starts_with("<<") && scan_heredoc()) return;
  if (peek() == '(' && !interpolations_.empty()) ++interpolations_.back().parens;
  if (peek() == ')' && !interpolations_.empty() && interpolations_.back().parens-- == 0) {
    return close_interpolation();
  }
  if (peek(1) == ' ' && peek() == '=') return push_next(K::equals, 1);  // the most common case
  constexpr std::string_view foreign_beginnings = "=!&|<-:?*";
  if (foreign_beginnings.find(peek()) != std::string_view::npos && scan_foreign_operator()) return;
  for (std::size_t size : {2u, 1u}) {
    const auto sign = text_.substr(at_, size);  // shorter at the end of the file
    if (const auto kind = punctuation_kind(sign); kind != K::bad) return push_next(kind, sign.size());
  }
  if (peek() == ';') return scan_semicolon();
  if (peek() == '\'') return scan_foreign_quotes('\'', 1);
  scan_unknown();
}

K Scanner::punctuation_kind(std::string_view sign) {
  static const PunctuationTable table;
  const auto last = static_cast<unsigned char>(sign.back());
  if (sign.size() == 1) return table.single_character[last];
  if (!table.ends_pair[last]) return K::bad;
  for (auto kind = K::equals; kind <= K::greater_equal; kind = next(kind)) {
    if (spelling(kind) == sign) return kind;
  }
  return K::bad;
}

std::optional<TokenList> scan(Reporter& reporter) {
  auto list = Scanner(reporter).run();
  if (!list) {
    const auto size = static_cast<std::uint32_t>(reporter.text().size());
    reporter.report(catalog::too_many_tokens, size, size, max_tokens)
        .with_hint("split it into several files and load them with `use`");
  }
  return list;
}

std::optional<TokenList> scan_group(Reporter& reporter, std::size_t begin) {
  return Scanner(reporter).run_group(begin);
}

void Scanner::scan_quote() {
  const bool block = starts_with("\"\"\"");
  if (block && !interpolations_.empty() && interpolations_.back().block) return abandon_string();
  const Interpolation text{block && interpolations_.empty(), at_, list_.tokens.size(), 0};
  at_ += text.block ? 3 : 1;
  scan_string(text, at_ - (text.block ? 3 : 1), true);
}

/// Scans a string up to its closing quotes or its next interpolation.
void Scanner::scan_string(Interpolation text, std::size_t begin, bool first) {
  const std::string_view quotes = text.block ? "\"\"\"" : "\"";
  for (; at_ < text_.size(); ++at_) {
    if (!text.block && (peek() == '\n' || peek() == '\r')) break;
    if (peek() == '"' && starts_with(quotes)) {
      at_ += quotes.size();
      return push(first ? K::string : K::string_tail, begin);
    }
    if (peek() != '\\') continue;
    if (peek(1) == '(') return open_interpolation(text, begin, first);
    if (peek(1) != '\n' && peek(1) != '\r' && at_ + 1 < text_.size()) ++at_;
  }
  report_unterminated(text);
  replace_with_bad_token(text);
}

void Scanner::open_interpolation(Interpolation text, std::size_t begin, bool first) {
  text.begin = at_;
  text.parens = 0;
  at_ += 2;
  push(first ? K::string_head : K::string_mid, begin);
  interpolations_.push_back(text);
}

void Scanner::close_interpolation() {
  const auto begin = at_++;
  const Interpolation text = interpolations_.back();
  interpolations_.pop_back();
  scan_string(text, begin, false);
}

/// An unterminated string inside an interpolation, as in `"a \(b"`, is reported as an unclosed interpolation.
void Scanner::report_unterminated(const Interpolation& text) {
  if (text.block) {
    reporter_
        .report(catalog::unterminated_multiline_string, offset(text.string_begin),
                offset(text.string_begin + 3))
        .with_hint("add the closing `\"\"\"`; the rest of the file was read as part of the string")
        .with_fix(close_multiline_string_fix(reporter_, offset(text.string_begin)));
  } else if (!interpolations_.empty() && !interpolations_.back().block) {
    report_unclosed_interpolation(interpolations_.back());
  } else {
    const bool adjacent = text.string_begin > 0 && is_word_char(text_[text.string_begin - 1]);
    reporter_.report(catalog::unterminated_string, offset(text.string_begin), offset(text.string_begin + 1))
        .with_hint(adjacent ? "if this quote closes a string, the opening `\"` is missing"
                            : "add the closing `\"`, or use `\"\"\"` for a multi-line string")
        .with_fix(adjacent ? diagnostics::Fix{} : close_string_fix(reporter_, offset(text.string_begin)));
  }
}

void Scanner::report_unclosed_interpolation(const Interpolation& interpolation) {
  reporter_
      .report(catalog::unterminated_interpolation, offset(interpolation.begin),
              offset(interpolation.begin + 2))
      .with_hint(interpolation.block ? "add `)` before the end of the string"
                                     : "add `)` before the end of the string, on the same line")
      .with_fix(interpolation.block ? diagnostics::Fix{}
                                    : close_interpolation_fix(reporter_, offset(interpolation.begin)));
}

/// Reports the innermost interpolation as unclosed and discards its string.
void Scanner::abandon_string() {
  report_unclosed_interpolation(interpolations_.back());
  Interpolation text = interpolations_.back();
  interpolations_.pop_back();
  if (text.block && starts_with("\"\"\"")) at_ += 3;
  replace_with_bad_token(text);
}

/// Replaces the string, and any single-line strings that enclose it, with one bad token.
void Scanner::replace_with_bad_token(Interpolation text) {
  while (!text.block && !interpolations_.empty() && !interpolations_.back().block) {
    text = interpolations_.back();
    interpolations_.pop_back();
  }
  if (!text.block) at_ = line_end();
  const bool line_start =
      text.first_token < list_.tokens.size() ? list_.tokens[text.first_token].starts_line : line_start_;
  list_.tokens.resize(text.first_token);
  list_.tokens.push_back({K::bad, line_start, true, offset(text.string_begin), offset(at_)});
  line_start_ = false;
}

}  // namespace herdc::syntax
