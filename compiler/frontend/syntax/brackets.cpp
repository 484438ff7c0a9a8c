#include "compiler/frontend/syntax/brackets.h"

#include <algorithm>
#include <optional>

namespace herdc::syntax {
namespace {

using K = TokenKind;

/// Returns whether a `{` after `kind` starts a map rather than a block body.
bool before_value(K kind) {
  return kind == K::equals || kind == K::append || kind == K::colon || kind == K::then || kind == K::else_ ||
         is_infix(kind);
}

/// Returns whether `kind` can be part of a block header: a kind, a name or a component path.
bool is_header_word(K kind) {
  return kind == K::identifier || kind == K::dot || kind == K::component || kind == K::change ||
         kind == K::every;
}
bool begins_clause(K kind) {
  return kind == K::for_ || kind == K::if_ || kind == K::from;
}

/// A counter of the parser's recursion depth: brackets, interpolations, prefix `-` and `not`, and nested `if`
/// expressions.
class NestingCounter {
 public:
  /// Updates the depth for the next token. `previous` is the kind of the token before it.
  void pass(TokenKind kind, TokenKind previous);
  std::size_t depth() const { return depth_; }

 private:
  struct Level {
    std::size_t conditionals = 0;  // `if` since the last separator
    std::size_t prefixes = 0;      // `-` and `not` since the last operand
  };
  void open();
  void close();
  void end_operand();
  void separate();

  std::vector<Level> levels_{Level{}};
  std::size_t depth_ = 0;
};

void NestingCounter::open() {
  levels_.push_back({});
  ++depth_;
}

void NestingCounter::close() {
  if (levels_.size() == 1) return;
  depth_ -= 1 + levels_.back().conditionals + levels_.back().prefixes;
  levels_.pop_back();
}

void NestingCounter::end_operand() {
  depth_ -= levels_.back().prefixes;
  levels_.back().prefixes = 0;
}

void NestingCounter::separate() {
  end_operand();
  depth_ -= levels_.back().conditionals;
  levels_.back().conditionals = 0;
}

void NestingCounter::pass(TokenKind kind, TokenKind previous) {
  if (kind == K::identifier || kind == K::string || kind == K::number) {
    return end_operand();  // the common case
  }
  if (kind == K::equals || kind == K::dot) return;
  if (closes(kind)) close();
  if (ends_operand(kind)) end_operand();
  if (kind == K::newline || kind == K::comma) separate();
  const bool at_operand = !ends_operand(previous);
  if (kind == K::not_ || (kind == K::minus && at_operand)) ++depth_, ++levels_.back().prefixes;
  if (kind == K::if_ && at_operand) ++depth_, ++levels_.back().conditionals;
  if (opens(kind)) open();
}

class BracketMatcher {
 public:
  BracketMatcher(std::span<const Token> raw, std::size_t begin, std::string_view text, MatchMode mode,
                 std::size_t max_nesting)
      : raw_(raw), text_(text), mode_(mode), max_nesting_(max_nesting), at_(begin) {}

  MatchedDeclaration run() {
    result_.tokens.reserve(128);  // enough for most declarations
    while (!done_) step();
    result_.tokens.push_back({K::end, false, false, end_offset(), end_offset()});
    result_.end = at_;
    return std::move(result_);
  }

 private:
  struct Open {
    Token token;
    bool newlines;  // newlines separate the contents
  };

  const Token& here() const { return raw_[at_]; }
  /// Returns the index of the first token at or after `at` that is not a newline.
  std::size_t skip_newlines(std::size_t at) const {
    while (raw_[at].kind == K::newline) ++at;
    return at;
  }
  K previous() const { return result_.tokens.empty() ? K::newline : result_.tokens.back().kind; }
  std::uint32_t end_offset() const {
    return result_.tokens.empty() ? here().begin : result_.tokens.back().end;
  }

  void emit(const Token& token) {
    nesting_.pass(token.kind, previous());
    if (nesting_.depth() > max_nesting_ && !result_.too_deep) {
      result_.too_deep = true;
      result_.errors.push_back({BracketError::too_deep, token, {}});
    }
    if (result_.too_deep) result_.tokens.clear();  // the declaration will not be parsed
    result_.swallowed_line = result_.swallowed_line || token.swallowed_line;
    result_.tokens.push_back(token);
  }

  /// Returns whether a token of this kind can be copied without any checks.
  bool is_plain(K kind) const {
    return mode_ == MatchMode::strict && (kind == K::identifier || kind == K::equals || kind == K::string ||
                                          kind == K::number || kind == K::dot || kind == K::comma);
  }

  void step() {
    while (is_plain(here().kind)) emit(raw_[at_++]);
    if (const auto closer = find_field_list_end()) retype_as_map(*closer);
    const Token token = current_token();
    if (token.kind == K::end) return finish();
    if (token.kind == K::newline) return step_newline();
    if (mode_ == MatchMode::repair) {
      if (const auto closer = find_unopened_list_end(at_)) return open_list(*closer, at_);
      if (const auto closer = find_unopened_map_end(at_)) return open_map(*closer, at_);
    }
    if (token.kind == K::colon) close_before_colon();
    ++at_;
    if (closes(token.kind) && !step_closer(token)) return;
    const K before = previous();
    emit(token);
    if (token.kind == K::for_ && !open_.empty() && before == K::brace_open && open_.back().newlines &&
        value_brace_) {
      open_.back().newlines = false;
    }
    if (opens(token.kind)) {
      value_brace_ = token.kind == K::brace_open && (before_value(before) || before == K::paren_open ||
                                                     before == K::bracket_open || before == K::comma);
      open_.push_back({token, token.kind == K::brace_open});
    }
  }

  /// Finds the `]` of a list whose first element is a field, as in `env = [ A = "1" ]`.
  std::optional<std::size_t> find_field_list_end() const {
    if (here().kind != K::bracket_open || previous() != K::equals || is_retyped(at_)) return std::nullopt;
    const auto first = skip_newlines(at_ + 1);
    const bool field = looks_like_item(raw_, first) && raw_[first + 1].kind == K::equals;
    return field ? next_closer(at_ + 1) : std::nullopt;
  }
  void retype_as_map(std::size_t closer) {
    result_.errors.push_back({BracketError::fields_in_list, here(), raw_[closer]});
    retyped_.push_back({at_, K::brace_open});
    retyped_.push_back({closer, K::brace_close});
  }
  bool is_retyped(std::size_t at) const {
    return std::any_of(retyped_.begin(), retyped_.end(),
                       [&](const auto& taken) { return taken.first == at; });
  }
  Token current_token() const {
    Token token = here();
    for (const auto& [at, kind] : retyped_) {
      if (at == at_) token.kind = kind;
    }
    return token;
  }

  void step_newline() {
    const auto next = skip_newlines(at_);
    if (const auto closer = find_unopened_map_end(next)) return open_map(*closer, next);
    if (mode_ == MatchMode::repair && !open_.empty() && repair_at_line(next)) return;
    if (const auto header = find_header_without_brace(next)) return open_body(*header, next);
    if (const auto closer = find_unopened_list_end(next)) return open_list(*closer, next);
    const Token newline = here();
    at_ = next;
    if (continues(next)) return;
    if (open_.empty()) {
      done_ = true;
    } else if (open_.back().newlines && previous() != K::brace_open && raw_[next].kind != K::brace_close) {
      emit(newline);
    }
  }

  /// Finds a block header without its `{`: a line such as `service a` that is followed by indented items.
  /// Returns the index of the header's first output token.
  std::optional<std::size_t> find_header_without_brace(std::size_t next) const {
    if (!newlines_count() || !ends_operand(previous()) || !looks_like_item(raw_, next)) return std::nullopt;
    const auto& tokens = result_.tokens;
    auto at = tokens.size();
    bool header = true;
    while (at > 0 && tokens[at - 1].kind != K::newline && tokens[at - 1].kind != K::brace_open) {
      const K kind = tokens[--at].kind;
      if (kind == K::equals || kind == K::append || kind == K::brace_close) return std::nullopt;
      header = begins_clause(kind) || (header && is_header_word(kind));
    }
    if (!header || at == tokens.size() || !tokens[at].starts_line) return std::nullopt;
    const bool deeper = line_indentation(raw_[next]) > line_indentation(tokens[at]);
    return deeper ? std::optional(at) : std::nullopt;
  }
  void open_body(std::size_t header, std::size_t next) {
    result_.errors.push_back({BracketError::unopened, result_.tokens[header], result_.tokens.back()});
    const Token brace{K::brace_open, false, false, end_offset(), end_offset()};
    emit(brace);
    open_.push_back({brace, true});
    value_brace_ = false;
    at_ = next;
  }

  /// Finds the `]` of a list that starts at `next` without its `[`, as in `args = "a", "b"]`.
  std::optional<std::size_t> find_unopened_list_end(std::size_t next) const {
    if (mode_ == MatchMode::strict || (previous() != K::equals && previous() != K::append)) {
      return std::nullopt;
    }
    bool several = here().kind == K::newline;
    std::size_t depth = 0, braces = 0;
    for (auto at = next; raw_[at].kind != K::end && depth <= max_nesting_; ++at) {
      const K kind = raw_[at].kind;
      if (depth == 0 && (kind == K::equals || (raw_[at].starts_line && looks_like_item(raw_, at)))) {
        return std::nullopt;
      }
      several = several || (depth == 0 && kind == K::comma);
      if (kind == K::brace_open) ++braces;
      if (kind == K::brace_close && braces-- == 0) return std::nullopt;  // a `{` is missing instead
      if (closes(kind) && depth-- == 0) {
        return several && kind == K::bracket_close ? std::optional(at) : std::nullopt;
      }
      if (opens(kind)) ++depth;
    }
    return std::nullopt;
  }
  void open_list(std::size_t closer, std::size_t next) {
    result_.errors.push_back({BracketError::unopened_list, result_.tokens.back(), raw_[closer]});
    const Token bracket{K::bracket_open, false, false, end_offset(), end_offset()};
    emit(bracket);
    open_.push_back({bracket, false});
    at_ = next;
  }

  /// Finds the closing bracket of the innermost bracket that is open at `at`, within a limited distance.
  std::optional<std::size_t> next_closer(std::size_t at) const {
    constexpr std::size_t near = 100;  // keeps repeated searches linear
    std::size_t depth = 0;
    for (const auto end = std::min(at + near, raw_.size()); at < end; ++at) {
      if (closes(raw_[at].kind) && depth-- == 0) return at;
      if (opens(raw_[at].kind)) ++depth;
    }
    return std::nullopt;
  }

  /// Finds the `}` of a map that starts at `next` without its `{`, as in `[{ a = 1 }, a = 2 }]`.
  std::optional<std::size_t> find_unopened_map_end(std::size_t next) const {
    if (mode_ == MatchMode::strict || open_.empty() || open_.back().token.kind != K::bracket_open) {
      return std::nullopt;
    }
    const auto size = result_.tokens.size();
    const bool behind_map =
        previous() == K::comma && size > 1 && result_.tokens[size - 2].kind == K::brace_close;
    if ((!behind_map && previous() != K::bracket_open) || !looks_like_item(raw_, next)) return std::nullopt;
    const auto closer = next_closer(next);
    if (!closer || raw_[*closer].kind != K::brace_close) return std::nullopt;
    const bool continued =
        raw_[*closer + 1].kind == K::comma || raw_[skip_newlines(*closer + 1)].kind == K::bracket_close;
    return continued ? closer : std::nullopt;
  }
  void open_map(std::size_t closer, std::size_t next) {
    result_.errors.push_back({BracketError::unopened_map, raw_[closer], raw_[next]});
    const Token brace{K::brace_open, false, false, raw_[next].begin, raw_[next].begin};
    emit(brace);
    open_.push_back({brace, true});
    at_ = next;
  }

  /// Closes open parentheses before a `:`, which they cannot contain: `require max(a, b : "why"`.
  void close_before_colon() {
    while (mode_ == MatchMode::repair && !open_.empty() && open_.back().token.kind == K::paren_open) {
      const auto closer = next_closer(at_);
      if (closer && raw_[*closer].kind == K::paren_close) return;
      close_call();
    }
  }
  void close_call() {
    auto& tokens = result_.tokens;
    const auto end = end_of_call();
    const auto offset = tokens[end - 1].end;
    result_.balanced = false;
    result_.errors.push_back({BracketError::unclosed, open_.back().token, tokens[end - 1]});
    open_.pop_back();
    nesting_.pass(K::paren_close, previous());
    tokens.insert(tokens.begin() + static_cast<std::ptrdiff_t>(end),
                  {K::paren_close, false, false, offset, offset});
  }
  /// Guesses where an unclosed call ends. In `mod(a, 2 == 1`, the call is more likely to be compared than its
  /// last argument.
  std::size_t end_of_call() const {
    const auto& tokens = result_.tokens;
    auto end = tokens.size(), at = tokens.size();
    for (std::size_t depth = 0; at-- > 1 && (depth > 0 || tokens[at].kind != K::paren_open);) {
      if (closes(tokens[at].kind)) ++depth;
      if (opens(tokens[at].kind) && depth > 0) --depth;
      if (depth == 0 && is_comparison(tokens[at].kind)) end = at;
    }
    return at > 0 && tokens[at - 1].kind == K::identifier ? end : tokens.size();
  }

  /// Returns whether the item continues on the line that starts at `next`.
  bool continues(std::size_t next) {
    const K before = previous(), after = raw_[next].kind;
    if (after == K::then || after == K::else_ || starts_require_message(next)) return true;
    if (is_infix(before) || before == K::then || before == K::else_) {
      return (before != K::minus || infix_minus()) && !(newlines_count() && looks_like_item(raw_, next));
    }
    return after == K::brace_open && is_stray_brace(before, next);
  }
  /// Returns whether `next` starts the message of a top-level `require a == b :` on the previous line.
  bool starts_require_message(std::size_t next) const {
    return open_.empty() && previous() == K::colon && result_.tokens.front().kind == K::require &&
           !looks_like_item(raw_, next) && !looks_like_declaration(raw_, next);
  }
  bool newlines_count() const { return open_.empty() || open_.back().newlines; }
  /// Detects a `{` on the line after its header. Records the error and joins the two lines.
  bool is_stray_brace(K before, std::size_t next) {
    if (!ends_operand(before) || before == K::brace_close || !newlines_count()) return false;
    result_.errors.push_back({BracketError::on_next_line, raw_[next], {}});
    return true;
  }
  bool infix_minus() const {
    const auto size = result_.tokens.size();
    return size >= 2 && ends_operand(result_.tokens[size - 2].kind);
  }

  /// Handles a closing bracket. Returns whether to emit it.
  bool step_closer(const Token& token) {
    if (!open_.empty() && matches(open_.back(), token) &&
        !(mode_ == MatchMode::repair && closes_outer_block(token))) {
      open_.pop_back();
      return true;
    }
    if (mode_ == MatchMode::strict) return abort_matching(), false;
    return repair_closer(token);
  }
  static bool matches(const Open& open, const Token& closer) {
    const K wanted = closer_of(open.token.kind);
    return wanted == closer.kind || (wanted == K::string_tail && closer.kind == K::string_mid);
  }

  void abort_matching() {
    result_.balanced = false;
    done_ = true;
  }

  void finish() {
    done_ = true;
    if (open_.empty()) return;
    result_.balanced = false;
    if (mode_ == MatchMode::repair) close_all();
  }

  // Repairs.

  std::size_t line_indentation(const Token& token) const { return indentation(text_, token.begin); }

  void close_innermost() {
    const Token opener = open_.back().token;
    open_.pop_back();
    if (previous() == K::newline) result_.tokens.pop_back();
    emit({closer_of(opener.kind), false, false, end_offset(), end_offset()});
  }
  /// Records the innermost bracket as unclosed, and closes it.
  void close_missing() {
    result_.balanced = false;
    const auto& opener = open_.back().token;
    if (opener.begin < opener.end && text_.substr(opener.begin).starts_with("{{")) {
      return close_innermost();  // the parser reports the second `{`
    }
    result_.errors.push_back({BracketError::unclosed, open_.back().token, last_inside()});
    close_innermost();
  }
  /// Returns the last token that is not a separator. A missing bracket belongs after it.
  Token last_inside() const {
    auto at = result_.tokens.size() - 1;
    while (at > 0 && (result_.tokens[at].kind == K::newline || result_.tokens[at].kind == K::comma)) --at;
    return result_.tokens[at];
  }
  /// Closes all open brackets and records a single error.
  void close_all() {
    close_missing();
    while (!open_.empty()) close_innermost();
  }

  /// Closes the brackets that should be closed according to the next line's indentation. Returns true if that
  /// line starts a new declaration.
  bool repair_at_line(std::size_t next) {
    const Token& first = raw_[next];
    if (first.kind == K::end || closes(first.kind)) return false;
    const auto column = line_indentation(first);
    if (column == 0 && first.starts_line && looks_like_declaration(raw_, next)) {
      close_all();
      at_ = next;
      done_ = true;
      return true;
    }
    while (!open_.empty() && should_be_closed(next, column)) close_missing();
    return false;
  }
  bool should_be_closed(std::size_t next, std::size_t column) const {
    if (!looks_like_item(raw_, next)) return false;
    const auto& inner = open_.back();
    if (inner.token.kind != K::brace_open) return true;  // only braces can contain items
    return open_.size() > 1 && column > 0 && column <= line_indentation(inner.token);
  }
  /// Returns whether `closer` is indented like an outer block, which means that the inner block lacks its
  /// `}`.
  bool closes_outer_block(const Token& closer) const {
    if (!closer.starts_line || closer.kind != K::brace_close || open_.size() < 2) return false;
    const auto column = line_indentation(closer);
    if (line_indentation(open_.back().token) <= column) return false;
    return std::any_of(open_.begin(), open_.end() - 1, [&](const Open& outer) {
      return outer.token.kind == K::brace_open && line_indentation(outer.token) == column;
    });
  }

  /// Returns whether `token` matches any open bracket. The search stops at an interpolation.
  bool matches_any_open(const Token& token) const {
    for (auto open = open_.rbegin(); open != open_.rend(); ++open) {
      if (matches(*open, token)) return true;
      if (closer_of(open->token.kind) == K::string_tail) return false;
    }
    return false;
  }

  /// Returns whether `token` is a stray bracket at the end of a line of a multi-line block: `cpus = 16)`.
  bool ends_line_of_block(const Token& token) const {
    const auto& opener = open_.back().token;
    return opener.kind == K::brace_open && token.kind != K::brace_close && raw_[at_].kind == K::newline &&
           text_.substr(opener.begin, token.begin - opener.begin).find('\n') != std::string_view::npos;
  }

  bool repair_closer(const Token& token) {
    result_.balanced = false;
    const bool outer = matches_any_open(token);
    if (outer) {
      do close_missing();
      while (!matches(open_.back(), token) || closes_outer_block(token));
      open_.pop_back();
      return true;
    }
    const K next = raw_[skip_newlines(at_)].kind;
    const bool stray =
        open_.empty() || next == closer_of(open_.back().token.kind) || ends_line_of_block(token);
    if (stray) {
      result_.errors.push_back({BracketError::stray, token, {}});
      return false;
    }
    result_.errors.push_back({BracketError::wrong, token, open_.back().token});
    close_innermost();
    return false;
  }

  const std::span<const Token> raw_;
  std::string_view text_;
  MatchMode mode_;
  std::size_t max_nesting_;
  std::size_t at_;
  bool done_ = false;
  bool value_brace_ = false;  // the most recently opened bracket starts a map
  std::vector<Open> open_;
  std::vector<std::pair<std::size_t, K>>
      retyped_;  // brackets that are treated as another kind, by token index
  NestingCounter nesting_;
  MatchedDeclaration result_;
};

}  // namespace

MatchedDeclaration match_brackets(std::span<const Token> raw, std::size_t begin, std::string_view text,
                                  MatchMode mode, std::size_t max_nesting) {
  return BracketMatcher(raw, begin, text, mode, max_nesting).run();
}

namespace {

bool is_newline_or_end(K kind) {
  return kind == K::newline || kind == K::end;
}

}  // namespace

std::size_t indentation(std::string_view text, std::size_t offset) {
  const auto before = text.find_last_of("\r\n", offset == 0 ? 0 : offset - 1);
  const auto start = before == std::string_view::npos || offset == 0 ? 0 : before + 1;
  const auto first = text.find_first_not_of(" \t", start);
  return std::min(first, text.size()) - start;
}

bool looks_like_declaration(std::span<const Token> raw, std::size_t at) {
  const K first = raw[at].kind;
  if (first == K::component || first == K::param || first == K::let || first == K::use) return true;
  if (first != K::identifier) return false;
  const K second = raw[at + 1].kind;
  if (second != K::identifier && second != K::string && second != K::brace_open) return false;
  for (std::size_t i = at + 1; !is_newline_or_end(raw[i].kind); ++i) {
    if (raw[i].kind == K::brace_open) return true;
  }
  return false;
}

bool looks_like_item(std::span<const Token> raw, std::size_t at) {
  const K first = raw[at].kind, second = raw[at].kind == K::end ? K::end : raw[at + 1].kind;
  if (first == K::param || first == K::let || first == K::output || first == K::require ||
      first == K::allow || first == K::change || first == K::remove) {
    return true;
  }
  if (first == K::identifier && (second == K::brace_open || second == K::identifier)) return true;
  return (first == K::identifier || first == K::string) && (second == K::equals || second == K::append);
}

}  // namespace herdc::syntax
