#include "compiler/format/pieces.h"

#include "compiler/base/utf8.h"
#include "compiler/format/spacing.h"
#include "compiler/syntax/declarations.h"
#include "compiler/syntax/scanner.h"

namespace herdc::format {
namespace {

using K = TokenKind;
using syntax::Token;

std::size_t count_line_ends(std::string_view gap) {
  std::size_t count = 0;
  for (std::size_t i = 0; i < gap.size(); ++i)
    count += gap[i] == '\n' || (gap[i] == '\r' && gap.substr(i + 1, 1) != "\n");
  return count;
}

std::string_view without_blanks_behind(std::string_view text) {
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

/// The blanks that the line with a text's closing quotes begins with.
std::string_view margin_before(std::string_view source, std::size_t end) {
  const auto line = source.find_last_of("\r\n", end - 1) + 1;  // 0 on the first line
  return source.substr(line, source.find_first_not_of(" \t", line) - line);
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
      if (separates(token))
        separated_ = true;
      else if (token.kind == K::text_head)
        at = read_text_head(declaration, at);
      else if (token.kind != K::newline)
        read_token(token);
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

  /// The line end behind the `:` of `require` does not, nor the comma of `for key, value`.
  bool separates(const Token& token) {
    const auto size = list().size();
    if (token.kind == K::newline) return size == 0 || list().back().kind != K::colon;
    return token.kind == K::comma && (size < 2 || list()[size - 2].kind != K::for_);
  }

  void read_token(const Token& token) {
    auto& piece = add(token.kind, token.begin, token.end);
    if (token.kind == K::text && piece.tall) move_with(piece, margin_before(source_, token.end));
    if (token.kind == K::text_mid || token.kind == K::text_tail) move_with(piece, margins_.back());
    if (token.kind == K::text_tail) margins_.pop_back();
  }

  static void move_with(Piece& piece, std::string_view margin) {
    piece.margin = margin;
    piece.moves = true;
  }

  /// A text whose interpolations go over several lines stays as it is, to its last byte.
  std::size_t read_text_head(const std::vector<Token>& declaration, std::size_t at) {
    const auto head = declaration[at];
    auto tail = at;
    bool over_lines = false;
    for (int depth = 1; depth > 0;) {
      const auto& token = declaration[++tail];
      over_lines = over_lines || token.starts_line;
      depth += (token.kind == K::text_head) - (token.kind == K::text_tail);
    }
    if (over_lines) {
      add(K::text, head.begin, declaration[tail].end);
      return tail;
    }
    const auto margin = margin_before(source_, declaration[tail].end);
    move_with(add(head.kind, head.begin, head.end), margin);
    margins_.push_back(margin);
    return at;
  }

  Piece& add(K kind, std::uint32_t begin, std::uint32_t end) {
    Piece piece;
    piece.kind = kind;
    piece.text = source_.substr(begin, end - begin);
    piece.inside_text = !margins_.empty();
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
      if (span.begin < at_) continue;  // inside a text that stays as it is
      const auto lines = count_line_ends(source_.substr(at_, span.begin - at_));
      const auto text = without_blanks_behind(source_.substr(span.begin, span.end - span.begin));
      const bool trailing = lines == 0 && !list().empty();
      const bool goes_on = lines == 1 && at_ == open_comment_end_ && column_of(span.begin) == comment_column_;
      result_.comments.push_back({text, trailing, lines > 1, goes_on});
      at_ = span.end;
      open_comment_end_ = trailing || goes_on ? at_ : nowhere;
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

  /// What it is among the others.
  void place(Piece& piece) {
    if (!open_.empty()) piece.bracket = open_.back();
    piece.first = !open_.empty() && open_.back() + 1 == list().size();
    piece.element = (separated_ || piece.first) && !is_closing_bracket(piece.kind);
    if (piece.bracket == nowhere) return connect(piece, nullptr);
    auto& around = list()[piece.bracket];
    around.several = around.several || (piece.element && !piece.first);
    around.comprehension = around.comprehension || (piece.first && piece.kind == K::for_);
    connect(piece, &around);
  }

  /// What it is to the piece before it.
  void connect(Piece& piece, const Piece* around) {
    if (list().empty() || (piece.element && !piece.first)) return;
    const auto& before = list().back();
    piece.infix = is_infix_behind(piece.kind, before);
    piece.index = piece.kind == K::bracket_open && syntax::ends_operand(before.kind);
    piece.spaced = blank_between(before, piece, around);
    const bool of_param = list().size() > 1 && list()[list().size() - 2].kind == K::param;
    piece.loose = piece.kind == K::colon && around != nullptr && !of_param && !piece.inside_text;
  }

  void measure(Piece& piece) {
    const auto line = piece.text.substr(0, piece.text.find_first_of("\r\n"));
    piece.tall = line.size() < piece.text.size();
    if (!list().empty()) piece.begin = list().back().end + (piece.element && !piece.first ? 2 : piece.spaced);
    piece.end = piece.begin + static_cast<std::uint32_t>(utf8::length(line));
  }

  std::string_view source_;
  const std::vector<ast::Comment>& comments_;
  std::size_t next_comment_ = 0;
  std::uint32_t at_ = 0;                      // up to here the source is read
  std::uint32_t open_comment_end_ = nowhere;  // of the last comment, if a line below can go on with it
  std::size_t comment_column_ = 0;
  bool separated_ = true;
  std::vector<std::uint32_t> open_;        // brackets, innermost last
  std::vector<std::string_view> margins_;  // of texts with an open interpolation
  Pieces result_;
};

}  // namespace

Pieces read_pieces(const SourceMap& sources, FileId file) {
  DiagnosticSink unused;
  syntax::Reporter reporter(sources, file, unused);
  const auto tokens = syntax::scan(reporter);
  PieceReader reader(reporter.text(), tokens->comments);
  syntax::Declarations declarations(tokens->tokens, reporter);
  while (const auto declaration = declarations.next()) reader.read(*declaration);
  return reader.finish();
}

bool hugs(const std::vector<Piece>& list, std::uint32_t bracket) {
  const auto& opener = list[bracket];
  if (opener.kind != K::bracket_open || opener.index) return opener.kind != K::brace_open;
  const auto& inner = list[bracket + 1];
  return inner.closer != nowhere && inner.closer + 1 == opener.closer;
}

bool is_opening_bracket(K kind) {
  return kind == K::brace_open || kind == K::bracket_open || kind == K::paren_open;
}
bool is_closing_bracket(K kind) {
  return kind == K::brace_close || kind == K::bracket_close || kind == K::paren_close;
}

}  // namespace herdc::format
