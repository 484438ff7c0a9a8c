#include "compiler/syntax/brackets.h"

#include <algorithm>
#include <optional>

#include "compiler/syntax/lines.h"

namespace herdc::syntax {
namespace {

using K = TokenKind;

/// A `{` behind these begins a map, behind anything else a block's body.
bool before_value(K kind) {
  return kind == K::equals || kind == K::append || kind == K::colon || kind == K::then || kind == K::else_ ||
         is_infix(kind);
}

/// Of a header without its body: a kind, a name, the path of a component.
bool is_header_word(K kind) {
  return kind == K::identifier || kind == K::dot || kind == K::component || kind == K::change ||
         kind == K::every;
}
bool begins_clause(K kind) {
  return kind == K::for_ || kind == K::if_ || kind == K::from;
}

class Walker {
 public:
  Walker(std::span<const Token> raw, std::size_t begin, std::string_view text, Brackets mode,
         std::size_t max_nesting)
      : raw_(raw), text_(text), mode_(mode), max_nesting_(max_nesting), at_(begin) {}

  Walk run() {
    result_.tokens.reserve(128);  // of most declarations all
    while (!done_) step();
    result_.tokens.push_back({K::end, false, false, end_offset(), end_offset()});
    result_.end = at_;
    return std::move(result_);
  }

 private:
  struct Open {
    Token token;
    bool newlines;  // separate what stands inside
  };

  const Token& here() const { return raw_[at_]; }
  /// The first token behind `at` that is no newline.
  std::size_t behind_newlines(std::size_t at) const {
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
      result_.mistakes.push_back({BracketMistake::too_deep, token, {}});
    }
    if (result_.too_deep) result_.tokens.clear();  // nobody will parse them
    result_.took_line = result_.took_line || token.took_line;
    result_.tokens.push_back(token);
  }

  /// Neither a bracket nor what one could be missed at, unless they are being repaired.
  bool is_plain(K kind) const {
    return mode_ == Brackets::strict && (kind == K::identifier || kind == K::equals || kind == K::text ||
                                         kind == K::number || kind == K::dot || kind == K::comma);
  }

  void step() {
    while (is_plain(here().kind)) emit(raw_[at_++]);
    if (const auto closer = closer_of_fields()) take_as_map(*closer);
    const Token token = here_as_taken();
    if (token.kind == K::end) return finish();
    if (token.kind == K::newline) return step_newline();
    if (mode_ == Brackets::repair) {
      if (const auto closer = closer_of_unopened_list(at_)) return open_list(*closer, at_);
      if (const auto closer = closer_of_unopened_map(at_)) return open_map(*closer, at_);
    }
    if (token.kind == K::colon) close_before_colon();
    ++at_;
    if (closes(token.kind) && !step_closer(token)) return;
    const K before = previous();
    emit(token);
    if (token.kind == K::for_ && !open_.empty() && before == K::brace_open && open_.back().newlines &&
        value_brace_)
      open_.back().newlines = false;
    if (opens(token.kind)) {
      value_brace_ = token.kind == K::brace_open && (before_value(before) || before == K::paren_open ||
                                                     before == K::bracket_open || before == K::comma);
      open_.push_back({token, token.kind == K::brace_open});
    }
  }

  /// `env = [ A = "1" ]`: what closes a list whose first element is a field.
  std::optional<std::size_t> closer_of_fields() const {
    if (here().kind != K::bracket_open || previous() != K::equals || is_taken(at_)) return std::nullopt;
    const auto first = behind_newlines(at_ + 1);
    const bool field = looks_like_item(raw_, first) && raw_[first + 1].kind == K::equals;
    return field ? next_closer(at_ + 1) : std::nullopt;
  }
  void take_as_map(std::size_t closer) {
    result_.mistakes.push_back({BracketMistake::fields_in_list, here(), raw_[closer]});
    taken_.push_back({at_, K::brace_open});
    taken_.push_back({closer, K::brace_close});
  }
  bool is_taken(std::size_t at) const {
    return std::any_of(taken_.begin(), taken_.end(), [&](const auto& taken) { return taken.first == at; });
  }
  Token here_as_taken() const {
    Token token = here();
    for (const auto& [at, kind] : taken_)
      if (at == at_) token.kind = kind;
    return token;
  }

  void step_newline() {
    const auto next = behind_newlines(at_);
    if (const auto closer = closer_of_unopened_map(next)) return open_map(*closer, next);
    if (mode_ == Brackets::repair && !open_.empty() && repair_at_line(next)) return;
    if (const auto header = unopened_header(next)) return open_body(*header, next);
    if (const auto closer = closer_of_unopened_list(next)) return open_list(*closer, next);
    const Token newline = here();
    at_ = next;
    if (continues(next)) return;
    if (open_.empty()) {
      done_ = true;
    } else if (open_.back().newlines && previous() != K::brace_open && raw_[next].kind != K::brace_close) {
      emit(newline);
    }
  }

  /// `service a`, `env` or `app x for a in b` alone on a line, and items below it that are indented deeper:
  /// where that line begins among the tokens.
  std::optional<std::size_t> unopened_header(std::size_t next) const {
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
    result_.mistakes.push_back({BracketMistake::unopened, result_.tokens[header], result_.tokens.back()});
    const Token brace{K::brace_open, false, false, end_offset(), end_offset()};
    emit(brace);
    open_.push_back({brace, true});
    value_brace_ = false;
    at_ = next;
  }

  /// `args = "a", "b"]`, or `args =` alone on a line: the `]` of the list that begins at `next` without its
  /// `[`.
  std::optional<std::size_t> closer_of_unopened_list(std::size_t next) const {
    if (mode_ == Brackets::strict || (previous() != K::equals && previous() != K::append))
      return std::nullopt;
    bool several = here().kind == K::newline;
    std::size_t depth = 0, braces = 0;
    for (auto at = next; raw_[at].kind != K::end && depth <= max_nesting_; ++at) {
      const K kind = raw_[at].kind;
      if (depth == 0 && (kind == K::equals || (raw_[at].starts_line && looks_like_item(raw_, at))))
        return std::nullopt;
      several = several || (depth == 0 && kind == K::comma);
      if (kind == K::brace_open) ++braces;
      if (kind == K::brace_close && braces-- == 0) return std::nullopt;  // a `{` is missing instead
      if (closes(kind) && depth-- == 0)
        return several && kind == K::bracket_close ? std::optional(at) : std::nullopt;
      if (opens(kind)) ++depth;
    }
    return std::nullopt;
  }
  void open_list(std::size_t closer, std::size_t next) {
    result_.mistakes.push_back({BracketMistake::unopened_list, result_.tokens.back(), raw_[closer]});
    const Token bracket{K::bracket_open, false, false, end_offset(), end_offset()};
    emit(bracket);
    open_.push_back({bracket, false});
    at_ = next;
  }

  /// What closes the bracket that stands open before `at`, when that is near.
  std::optional<std::size_t> next_closer(std::size_t at) const {
    constexpr std::size_t near = 100;  // so that looking for it again and again stays linear
    std::size_t depth = 0;
    for (const auto end = std::min(at + near, raw_.size()); at < end; ++at) {
      if (closes(raw_[at].kind) && depth-- == 0) return at;
      if (opens(raw_[at].kind)) ++depth;
    }
    return std::nullopt;
  }

  /// `[{ a = 1 }, a = 2 }]`: the `}` of the map that begins at `next` without its `{`.
  std::optional<std::size_t> closer_of_unopened_map(std::size_t next) const {
    if (mode_ == Brackets::strict || open_.empty() || open_.back().token.kind != K::bracket_open)
      return std::nullopt;
    const auto size = result_.tokens.size();
    const bool behind_map =
        previous() == K::comma && size > 1 && result_.tokens[size - 2].kind == K::brace_close;
    if ((!behind_map && previous() != K::bracket_open) || !looks_like_item(raw_, next)) return std::nullopt;
    const auto closer = next_closer(next);
    if (!closer || raw_[*closer].kind != K::brace_close) return std::nullopt;
    const bool goes_on =
        raw_[*closer + 1].kind == K::comma || raw_[behind_newlines(*closer + 1)].kind == K::bracket_close;
    return goes_on ? closer : std::nullopt;
  }
  void open_map(std::size_t closer, std::size_t next) {
    result_.mistakes.push_back({BracketMistake::unopened_map, raw_[closer], raw_[next]});
    const Token brace{K::brace_open, false, false, raw_[next].begin, raw_[next].begin};
    emit(brace);
    open_.push_back({brace, true});
    at_ = next;
  }

  /// `require max(a, b : "why"`: no `:` can stand between parentheses.
  void close_before_colon() {
    while (mode_ == Brackets::repair && !open_.empty() && open_.back().token.kind == K::paren_open) {
      const auto closer = next_closer(at_);
      if (closer && raw_[*closer].kind == K::paren_close) return;
      close_call();
    }
  }
  void close_call() {
    auto& tokens = result_.tokens;
    const auto end = end_of_call();
    const auto place = tokens[end - 1].end;
    result_.balanced = false;
    result_.mistakes.push_back({BracketMistake::unclosed, open_.back().token, tokens[end - 1]});
    open_.pop_back();
    nesting_.pass(K::paren_close, previous());
    tokens.insert(tokens.begin() + static_cast<std::ptrdiff_t>(end),
                  {K::paren_close, false, false, place, place});
  }
  /// `mod(a, 2 == 1`: what is compared is rather the call than its last argument.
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

  /// The line break before `next` does not separate anything.
  bool continues(std::size_t next) {
    const K before = previous(), after = raw_[next].kind;
    if (after == K::then || after == K::else_ || is_reason(next)) return true;
    if (is_infix(before) || before == K::then || before == K::else_)
      return (before != K::minus || infix_minus()) && !(newlines_count() && looks_like_item(raw_, next));
    return after == K::brace_open && is_stray_brace(before, next);
  }
  /// `require a == b :` and its reason on the next line, at top level.
  bool is_reason(std::size_t next) const {
    return open_.empty() && previous() == K::colon && result_.tokens.front().kind == K::require &&
           !looks_like_item(raw_, next) && !looks_like_declaration(raw_, next);
  }
  bool newlines_count() const { return open_.empty() || open_.back().newlines; }
  /// `service a` and `{` on the next line: reported, and taken as one line.
  bool is_stray_brace(K before, std::size_t next) {
    if (!ends_operand(before) || before == K::brace_close || !newlines_count()) return false;
    result_.mistakes.push_back({BracketMistake::on_next_line, raw_[next], {}});
    return true;
  }
  bool infix_minus() const {
    const auto size = result_.tokens.size();
    return size >= 2 && ends_operand(result_.tokens[size - 2].kind);
  }

  /// False when the token is not to be emitted.
  bool step_closer(const Token& token) {
    if (!open_.empty() && matches(open_.back(), token) &&
        !(mode_ == Brackets::repair && belongs_further_out(token))) {
      open_.pop_back();
      return true;
    }
    if (mode_ == Brackets::strict) return give_up(), false;
    return repair_closer(token);
  }
  static bool matches(const Open& open, const Token& closer) {
    const K wanted = closer_of(open.token.kind);
    return wanted == closer.kind || (wanted == K::text_tail && closer.kind == K::text_mid);
  }

  void give_up() {
    result_.balanced = false;
    done_ = true;
  }

  void finish() {
    done_ = true;
    if (open_.empty()) return;
    result_.balanced = false;
    if (mode_ == Brackets::repair) close_all();
  }

  // Repairs.

  std::size_t line_indentation(const Token& token) const { return indentation(text_, token.begin); }

  void close_innermost() {
    const Token opener = open_.back().token;
    open_.pop_back();
    if (previous() == K::newline) result_.tokens.pop_back();
    emit({closer_of(opener.kind), false, false, end_offset(), end_offset()});
  }
  /// Closes the innermost bracket, as the one that was forgotten.
  void close_forgotten() {
    result_.balanced = false;
    const auto& opener = open_.back().token;
    if (opener.begin < opener.end && text_.substr(opener.begin).starts_with("{{"))
      return close_innermost();  // the second one is reported, since no item begins so
    result_.mistakes.push_back({BracketMistake::unclosed, open_.back().token, last_inside()});
    close_innermost();
  }
  /// The last token that separates nothing: a lost bracket belongs behind it.
  Token last_inside() const {
    auto at = result_.tokens.size() - 1;
    while (at > 0 && (result_.tokens[at].kind == K::newline || result_.tokens[at].kind == K::comma)) --at;
    return result_.tokens[at];
  }
  /// One mistake, whatever stood open around it.
  void close_all() {
    close_forgotten();
    while (!open_.empty()) close_innermost();
  }

  /// What the indentation of the next line says about brackets that should be closed by now.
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
    while (!open_.empty() && should_be_closed(next, column)) close_forgotten();
    return false;
  }
  bool should_be_closed(std::size_t next, std::size_t column) const {
    if (!looks_like_item(raw_, next)) return false;
    const auto& inner = open_.back();
    if (inner.token.kind != K::brace_open) return true;  // `name =` or `name {` cannot stand there
    return open_.size() > 1 && column > 0 && column <= line_indentation(inner.token);
  }
  /// A `}` on a line of its own, indented as an outer block: the inner one lacks its own.
  bool belongs_further_out(const Token& closer) const {
    if (!closer.starts_line || closer.kind != K::brace_close || open_.size() < 2) return false;
    const auto column = line_indentation(closer);
    if (line_indentation(open_.back().token) <= column) return false;
    return std::any_of(open_.begin(), open_.end() - 1, [&](const Open& outer) {
      return outer.token.kind == K::brace_open && line_indentation(outer.token) == column;
    });
  }

  /// One of the brackets that stand open is closed by `token`; an interpolation is a wall.
  bool opened_around(const Token& token) const {
    for (auto open = open_.rbegin(); open != open_.rend(); ++open) {
      if (matches(*open, token)) return true;
      if (closer_of(open->token.kind) == K::text_tail) return false;
    }
    return false;
  }

  /// `cpus = 16)` on a line of its own: the block goes on below.
  bool ends_line_of_block(const Token& token) const {
    const auto& opener = open_.back().token;
    return opener.kind == K::brace_open && token.kind != K::brace_close && raw_[at_].kind == K::newline &&
           text_.substr(opener.begin, token.begin - opener.begin).find('\n') != std::string_view::npos;
  }

  bool repair_closer(const Token& token) {
    result_.balanced = false;
    const bool outer = opened_around(token);
    if (outer) {
      do close_forgotten();
      while (!matches(open_.back(), token) || belongs_further_out(token));
      open_.pop_back();
      return true;
    }
    const K next = raw_[behind_newlines(at_)].kind;
    const bool stray =
        open_.empty() || next == closer_of(open_.back().token.kind) || ends_line_of_block(token);
    if (stray) {
      result_.mistakes.push_back({BracketMistake::stray, token, {}});
      return false;
    }
    result_.mistakes.push_back({BracketMistake::wrong, token, open_.back().token});
    close_innermost();
    return false;
  }

  const std::span<const Token> raw_;
  std::string_view text_;
  Brackets mode_;
  std::size_t max_nesting_;
  std::size_t at_;
  bool done_ = false;
  bool value_brace_ = false;  // the last bracket opened is that of a map
  std::vector<Open> open_;
  std::vector<std::pair<std::size_t, K>> taken_;  // brackets read as others, by their index
  Nesting nesting_;
  Walk result_;
};

}  // namespace

Walk walk(std::span<const Token> raw, std::size_t begin, std::string_view text, Brackets mode,
          std::size_t max_nesting) {
  return Walker(raw, begin, text, mode, max_nesting).run();
}

}  // namespace herdc::syntax
