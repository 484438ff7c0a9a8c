#pragma once

#include "compiler/frontend/syntax/scanner.h"
#include "compiler/support/base/text.h"

namespace herdc::syntax {

/// The scanner. Each `scan_` function consumes the construct at the current offset.
///
/// The functions that handle invalid input are defined in recovery/foreign_syntax.cpp.
class Scanner {
 public:
  explicit Scanner(Reporter& reporter);
  std::optional<TokenList> run();
  std::optional<TokenList> run_group(std::size_t begin);

 private:
  /// An open interpolation and the string that contains it.
  struct Interpolation {
    bool block;                // the string is triple-quoted
    std::size_t string_begin;  // offset of the opening quotes
    std::size_t first_token;
    std::size_t begin;  // offset of `\(`
    std::size_t parens = 0;
  };

  char peek(std::size_t ahead = 0) const { return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0'; }
  bool starts_with(std::string_view what) const { return text_.substr(at_).starts_with(what); }
  static std::uint32_t offset(std::size_t at) { return static_cast<std::uint32_t>(at); }
  /// Appends a token that extends from `begin` to the current offset.
  void push(TokenKind kind, std::size_t begin) {
    list_.tokens.emplace_back(kind, line_start_, false, offset(begin), offset(at_));
    line_start_ = false;
  }
  void push_next(TokenKind kind, std::size_t size) {
    const auto begin = at_;
    at_ += size;
    push(kind, begin);
  }

  void scan_one();
  void scan_newline();
  std::size_t line_end() const;
  void scan_comment();
  void scan_word();
  void take_word();
  bool join_unit(std::string_view word);
  void scan_number();
  void take_adjacent(std::size_t begin);
  void scan_punctuation();
  static TokenKind punctuation_kind(std::string_view sign);

  void scan_quote();
  void scan_string(Interpolation text, std::size_t begin, bool first);
  void open_interpolation(Interpolation text, std::size_t begin, bool first);
  void close_interpolation();
  void report_unterminated(const Interpolation& text);
  void report_unclosed_interpolation(const Interpolation& interpolation);
  void abandon_string();
  void replace_with_bad_token(Interpolation text);

  void scan_non_ascii();
  bool is_foreign_letter(std::size_t at) const;
  void scan_foreign_word(std::size_t begin);
  void scan_foreign_quotes(char32_t open, std::size_t size);
  void scan_foreign_comment();
  bool scan_foreign_operator();
  void scan_semicolon();
  void scan_unknown();

  // These return false, and consume nothing, if the construct is not at the current offset.
  bool scan_conflict();
  bool scan_foreign_sections();
  bool scan_dockerfile_lines();
  bool scan_heredoc();

  Reporter& reporter_;
  std::string_view text_;
  std::size_t at_ = 0;
  bool line_start_ = true;
  bool in_conflict_ = false;  ///< between merge conflict markers
  TokenList list_;
  std::vector<Interpolation> interpolations_;  ///< innermost last
};

inline bool is_word_char(char c) {
  return is_letter(c) || is_digit(c) || c == '_';
}

}  // namespace herdc::syntax
