#include "compiler/syntax/scanner.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/syntax/characters.h"
#include "compiler/syntax/parse.h"
#include "compiler/syntax/scanner_state.h"
#include "compiler/syntax/units.h"

namespace herdc::syntax {

using K = TokenKind;

namespace {

K next(K kind) {
  return static_cast<K>(static_cast<int>(kind) + 1);
}

/// The signs of the language by their last character.
struct Signs {
  std::array<K, 256> of_one;
  std::array<bool, 256> ends_two = {};

  Signs() {
    of_one.fill(K::bad);
    for (auto kind = K::equals; kind <= K::greater_equal; kind = next(kind)) {
      const auto last = static_cast<unsigned char>(spelling(kind).back());
      if (spelling(kind).size() == 1)
        of_one[last] = kind;
      else
        ends_two[last] = true;
    }
  }
};

}  // namespace

Scanner::Scanner(Reporter& reporter, std::size_t begin, std::size_t end)
    : reporter_(reporter), text_(reporter.text().substr(0, end)) {
  at_ = begin == 0 && text_.starts_with(byte_order_mark) ? byte_order_mark.size() : begin;
}

std::optional<TokenList> Scanner::run() {
  list_.tokens.reserve((text_.size() - at_) / 3 +
                       1);  // of most texts all, and nothing beyond that is touched
  while (at_ < text_.size() && !reporter_.flooded()) {
    scan_one();
    if (list_.tokens.size() > max_tokens) return std::nullopt;
  }
  while (!holes_.empty() && !reporter_.flooded()) give_up_text();
  push(K::end, at_);
  return std::move(list_);
}

void Scanner::scan_one() {
  const char c = peek();
  if (c == ' ' || c == '\t')
    at_ = std::min(text_.find_first_not_of(c, at_), text_.size());
  else if (c == '\n' || c == '\r')
    scan_newline();
  else if (c == '#')
    scan_comment();
  else if (is_letter(c) || c == '_')
    scan_word();
  else if (is_digit(c))
    scan_number();
  else if (c == '"')
    scan_quote();
  else if (static_cast<unsigned char>(c) >= 0x80)
    scan_wide();
  else if (c == '/' && (peek(1) == '/' || peek(1) == '*'))
    scan_foreign_comment();
  else
    scan_sign();
}

void Scanner::scan_newline() {
  if (!holes_.empty() && !holes_.back().block) give_up_text();
  const auto begin = at_;
  at_ += starts_with("\r\n") ? 2 : 1;
  const bool first = list_.tokens.empty() || list_.tokens.back().kind != K::newline;
  if (first && holes_.empty()) push(K::newline, begin);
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
  if (line_start_ && holes_.empty() && (scan_sections() || scan_instructions())) return;
  const auto begin = at_;
  take_word();
  if (static_cast<unsigned char>(peek()) >= 0x80 && is_foreign_letter(at_)) return scan_foreign_word(begin);
  const auto word = text_.substr(begin, at_ - begin);
  if (!joins_number(word)) push(word_kind(word), begin);
}

void Scanner::take_word() {
  while (is_word_char(peek())) ++at_;
  while (peek() == '-' && is_word_char(peek(1))) {
    ++at_;
    while (is_word_char(peek())) ++at_;
  }
}

/// `2 GiB`: the unit is reported and becomes part of the number.
bool Scanner::joins_number(std::string_view word) {
  if (list_.tokens.empty() || line_start_) return false;
  Token& number = list_.tokens.back();
  if (number.kind != K::number || is_letter(text_[number.end - 1])) return false;
  if (!is_unit(word) && intended_units(word).empty()) return false;
  const auto next = text_.find_first_not_of(" \t", at_);
  if (next != std::string_view::npos && text_[next] == '=') return false;
  const auto digits = reporter_.text(number);
  const auto gap = reporter_.span(number.end, offset(at_ - word.size()));
  number.end = offset(at_);
  if (is_unit(word))  // a wrong one is reported with its right spelling when the number is read
    reporter_.report(catalog::space_before_unit, offset(at_ - word.size()), offset(at_), word)
        .with_hint(fmt::format("write `{}{}`", digits, word))
        .with_safe_fix(fmt::format("write `{}{}`", digits, word), gap, "");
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
  take_glued(begin);
  push(K::number, begin);
}

/// What people write without a space after a number, as in 10.0.0.1/16 or 1_000, is one word; the parser
/// says why it is no number.
void Scanner::take_glued(std::size_t begin) {
  while (is_word_char(peek()) || (peek() == '.' && is_word_char(peek(1)))) ++at_;
  const auto word = text_.substr(begin, at_ - begin);
  if (std::count(word.begin(), word.end(), '.') < 2 || peek() != '/' || !is_digit(peek(1))) return;
  ++at_;
  while (is_digit(peek())) ++at_;
}

void Scanner::scan_sign() {
  if (line_start_ && scan_conflict()) return;
  if (starts_with("<<") && scan_heredoc()) return;
  if (peek() == '(' && !holes_.empty()) ++holes_.back().parens;
  if (peek() == ')' && !holes_.empty() && holes_.back().parens-- == 0) return close_hole();
  if (peek(1) == ' ' && peek() == '=') return push_next(K::equals, 1);  // every third sign
  constexpr std::string_view foreign_beginnings = "=!&|<-:?*";
  if (foreign_beginnings.find(peek()) != std::string_view::npos && scan_foreign_operator()) return;
  for (std::size_t size : {2u, 1u}) {
    const auto sign = text_.substr(at_, size);  // the last one of a file has no second character
    if (const auto kind = sign_kind(sign); kind != K::bad) return push_next(kind, sign.size());
  }
  if (peek() == ';') return scan_semicolon();
  if (peek() == '\'') return scan_foreign_quotes('\'', 1);
  scan_unknown();
}

K Scanner::sign_kind(std::string_view sign) {
  static const Signs signs;  // asked for every other token
  const auto last = static_cast<unsigned char>(sign.back());
  if (sign.size() == 1) return signs.of_one[last];
  if (!signs.ends_two[last]) return K::bad;
  for (auto kind = K::equals; kind <= K::greater_equal; kind = next(kind))
    if (spelling(kind) == sign) return kind;
  return K::bad;
}

std::optional<TokenList> scan_lines(Reporter& reporter, std::size_t begin, std::size_t end) {
  return Scanner(reporter, begin, end).run();
}

std::optional<TokenList> scan(Reporter& reporter) {
  auto list = scan_lines(reporter, 0, reporter.text().size());
  if (!list) {
    const auto size = static_cast<std::uint32_t>(reporter.text().size());
    reporter.report(catalog::too_many_tokens, size, size, max_tokens)
        .with_hint("split it into files and `use` them");
  }
  return list;
}

}  // namespace herdc::syntax
