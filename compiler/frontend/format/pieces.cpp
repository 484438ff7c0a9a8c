#include "compiler/frontend/format/pieces.h"

#include "compiler/frontend/syntax/declarations.h"
#include "compiler/frontend/syntax/scanner.h"
#include "compiler/support/base/utf8.h"

namespace herdc::format {
namespace {

using K = TokenKind;
using syntax::Token;

std::size_t count_line_ends(std::string_view gap) {
  std::size_t count = 0;
  for (std::size_t i = 0; i < gap.size(); ++i) {
    count += gap[i] == '\n' || (gap[i] == '\r' && gap.substr(i + 1, 1) != "\n");
  }
  return count;
}

std::string_view trim_end(std::string_view text) {
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

/// Returns the indentation of the line that contains a string's closing quotes.
std::string_view margin_before(std::string_view source, std::size_t end) {
  const auto line = source.find_last_of("\r\n", end - 1) + 1;  // 0 on the first line
  return source.substr(line, source.find_first_not_of(" \t", line) - line);
}

/// `quorum(`, `every(`, `list(`
bool is_call(const Piece& before, const Piece& piece) {
  return piece.kind == K::paren_open && (before.kind == K::identifier || before.kind == K::every);
}

/// Returns whether no space may follow `before`.
bool no_space_after(const Piece& before) {
  switch (before.kind) {
    case K::paren_open:
    case K::bracket_open:
    case K::string_head:
    case K::string_mid:
    case K::dot:
    case K::range:
      return true;
    default:
      return before.kind == K::minus && !before.infix;
  }
}

bool no_space_before(const Piece& piece) {
  switch (piece.kind) {
    case K::paren_close:
    case K::bracket_close:
    case K::string_mid:
    case K::string_tail:
    case K::dot:
    case K::range:
    case K::comma:
      return true;
    default:
      return piece.index;
  }
}

/// Returns whether `sign` is a binary operator when it follows `before`.
bool is_infix_after(K sign, const Piece& before) {
  return syntax::is_infix(sign) && (sign != K::minus || syntax::ends_operand(before.kind));
}

/// Returns whether a space separates two pieces on one line: `{ a = 1 }`, but `{}` and `{for x in xs: x =
/// 1}`. `around` is the enclosing bracket, or null.
bool space_between(const Piece& before, const Piece& piece, const Piece* around) {
  if (no_space_after(before) || no_space_before(piece) || is_call(before, piece)) return false;
  const bool in_comprehension = around != nullptr && around->comprehension;
  if (before.kind == K::brace_open || piece.kind == K::brace_close) {
    return !in_comprehension && !(before.kind == K::brace_open && piece.kind == K::brace_close);
  }
  return piece.kind != K::colon || !in_comprehension;
}

class PieceReader {
 public:
  PieceReader(std::string_view source, const std::vector<ast::Comment>& comments)
      : source_(source), comments_(comments) {
    result_.list.reserve(source.size() / 5 + 1);
  }

  void read(const std::vector<Token>& declaration) {
    separated_ = true;
    for (std::size_t at = 0; declaration[at].kind != K::end; ++at) {
      const auto& token = declaration[at];
      if (separates(token)) {
        separated_ = true;
      } else if (token.kind == K::string_head) {
        at = read_string_head(declaration, at);
      } else if (token.kind != K::newline) {
        read_token(token);
      }
    }
  }

  Pieces finish() {
    separated_ = true;
    const auto end = static_cast<std::uint32_t>(source_.size());
    add(K::end, end, end);
    return std::move(result_);
  }

 private:
  std::vector<Piece>& list() { return result_.list; }

  /// The newline after the `:` of `require` and the comma in `for key, value` are not separators.
  bool separates(const Token& token) {
    const auto size = list().size();
    if (token.kind == K::newline) return size == 0 || list().back().kind != K::colon;
    return token.kind == K::comma && (size < 2 || list()[size - 2].kind != K::for_);
  }

  void read_token(const Token& token) {
    auto& piece = add(token.kind, token.begin, token.end);
    if (token.kind == K::string && piece.multiline) reindent_with(piece, margin_before(source_, token.end));
    if (token.kind == K::string_mid || token.kind == K::string_tail) reindent_with(piece, margins_.back());
    if (token.kind == K::string_tail) margins_.pop_back();
  }

  static void reindent_with(Piece& piece, std::string_view margin) {
    piece.margin = margin;
    piece.reindented = true;
  }

  /// A string with a multi-line interpolation is kept verbatim, as one piece.
  std::size_t read_string_head(const std::vector<Token>& declaration, std::size_t at) {
    const auto head = declaration[at];
    auto tail = at;
    bool spans_lines = false;
    for (int depth = 1; depth > 0;) {
      const auto& token = declaration[++tail];
      spans_lines = spans_lines || token.starts_line;
      depth += (token.kind == K::string_head) - (token.kind == K::string_tail);
    }
    if (spans_lines) {
      add(K::string, head.begin, declaration[tail].end);
      return tail;
    }
    const auto margin = margin_before(source_, declaration[tail].end);
    reindent_with(add(head.kind, head.begin, head.end), margin);
    margins_.push_back(margin);
    return at;
  }

  Piece& add(K kind, std::uint32_t begin, std::uint32_t end) {
    Piece piece;
    piece.kind = kind;
    piece.text = source_.substr(begin, end - begin);
    piece.in_interpolation = !margins_.empty();
    take_comments(piece, begin);
    place(piece);
    measure(piece);
    at_ = end;
    separated_ = false;
    const auto index = static_cast<std::uint32_t>(list().size());
    if (is_opening_bracket(kind)) open_.push_back(index);
    if (is_closing_bracket(kind)) {
      list()[piece.bracket].closer = index;
      open_.pop_back();
    }
    return list().emplace_back(piece);
  }

  void take_comments(Piece& piece, std::uint32_t begin) {
    piece.first_comment = static_cast<std::uint32_t>(result_.comments.size());
    for (; next_comment_ < comments_.size() && comments_[next_comment_].span.begin < begin; ++next_comment_) {
      const auto span = comments_[next_comment_].span;
      if (span.begin < at_) continue;  // inside a verbatim string
      const auto lines = count_line_ends(source_.substr(at_, span.begin - at_));
      const auto text = trim_end(source_.substr(span.begin, span.end - span.begin));
      const bool trailing = lines == 0 && !list().empty();
      const bool continuation =
          lines == 1 && at_ == open_comment_end_ && column_of(span.begin) == comment_column_;
      result_.comments.push_back({text, trailing, lines > 1, continuation});
      at_ = span.end;
      open_comment_end_ = trailing || continuation ? at_ : no_index;
      comment_column_ = column_of(span.begin);
    }
    piece.end_comment = static_cast<std::uint32_t>(result_.comments.size());
    const auto lines = count_line_ends(source_.substr(at_, begin - at_));
    piece.breaks = lines > 0;
    piece.blank_before = lines > 1;
  }

  std::size_t column_of(std::uint32_t at) const {
    const auto before = source_.substr(0, at);
    return utf8::length(before.substr(before.find_last_of("\r\n") + 1));
  }

  /// Sets the piece's relation to its enclosing bracket.
  void place(Piece& piece) {
    if (!open_.empty()) piece.bracket = open_.back();
    piece.first = !open_.empty() && open_.back() + 1 == list().size();
    piece.element = (separated_ || piece.first) && !is_closing_bracket(piece.kind);
    if (piece.bracket == no_index) return connect(piece, nullptr);
    auto& around = list()[piece.bracket];
    around.has_several_elements = around.has_several_elements || (piece.element && !piece.first);
    around.comprehension = around.comprehension || (piece.first && piece.kind == K::for_);
    connect(piece, &around);
  }

  /// Sets the piece's relation to the previous piece.
  void connect(Piece& piece, const Piece* around) {
    if (list().empty() || (piece.element && !piece.first)) return;
    const auto& before = list().back();
    piece.infix = is_infix_after(piece.kind, before);
    piece.index = piece.kind == K::bracket_open && syntax::ends_operand(before.kind);
    piece.spaced = space_between(before, piece, around);
    const bool of_param = list().size() > 1 && list()[list().size() - 2].kind == K::param;
    piece.breakable = piece.kind == K::colon && around != nullptr && !of_param && !piece.in_interpolation;
  }

  void measure(Piece& piece) {
    const auto line = piece.text.substr(0, piece.text.find_first_of("\r\n"));
    piece.multiline = line.size() < piece.text.size();
    if (!list().empty()) piece.begin = list().back().end + (piece.element && !piece.first ? 2 : piece.spaced);
    piece.end = piece.begin + static_cast<std::uint32_t>(utf8::length(line));
  }

  std::string_view source_;
  const std::vector<ast::Comment>& comments_;
  std::size_t next_comment_ = 0;
  std::uint32_t at_ = 0;                       // offset of the first unread byte
  std::uint32_t open_comment_end_ = no_index;  // end of the last comment, if the next line can continue it
  std::size_t comment_column_ = 0;
  bool separated_ = true;
  std::vector<std::uint32_t> open_;        // brackets, innermost last
  std::vector<std::string_view> margins_;  // of the strings with an open interpolation
  Pieces result_;
};

}  // namespace

Pieces read_pieces(const SourceMap& sources, FileId file) {
  DiagnosticSink unused;
  syntax::Reporter reporter(sources, file, unused);
  const auto tokens = syntax::scan(reporter);
  PieceReader reader(reporter.text(), tokens->comments);
  syntax::DeclarationSplitter declarations(tokens->tokens, reporter);
  while (const auto declaration = declarations.next()) reader.read(*declaration);
  return reader.finish();
}

bool hugs(const std::vector<Piece>& list, std::uint32_t bracket) {
  const auto& opener = list[bracket];
  if (opener.kind != K::bracket_open || opener.index) return opener.kind != K::brace_open;
  const auto& inner = list[bracket + 1];
  return inner.closer != no_index && inner.closer + 1 == opener.closer;
}

bool is_opening_bracket(K kind) {
  return kind == K::brace_open || kind == K::bracket_open || kind == K::paren_open;
}
bool is_closing_bracket(K kind) {
  return kind == K::brace_close || kind == K::bracket_close || kind == K::paren_close;
}

}  // namespace herdc::format
