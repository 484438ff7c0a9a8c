#include "compiler/syntax/parse.h"

#include <algorithm>
#include <exception>
#include <iterator>
#include <new>

#include "compiler/base/in_pieces.h"
#include "compiler/base/text.h"
#include "compiler/syntax/build.h"
#include "compiler/syntax/characters.h"
#include "compiler/syntax/declarations.h"
#include "compiler/syntax/explain.h"
#include "compiler/syntax/other_language.h"
#include "compiler/syntax/own_stack.h"
#include "compiler/syntax/scanner.h"
#include "compiler/syntax/shapes.h"

namespace herdc::syntax {
namespace {

/// For each level the parser and the functions behind it need 4.4 KiB of stack without optimisation and less
/// than 16 KiB with sanitizers. Pages that are not touched cost nothing.
constexpr std::size_t stack_per_level = 64u << 10;

bool check_size(Reporter& reporter) {
  const auto size = reporter.text().size();
  if (size <= max_file_bytes) return true;
  reporter.report(catalog::source_too_large, 0, 0, size, max_file_bytes)
      .with_hint("split it into files and `use` them");
  return false;
}

void parse_declaration(const std::vector<Token>& tokens, ParseCache& shapes, Reporter& reporter,
                       ast::File& file) {
  const auto& parsed = shapes.parse(tokens);
  if (!parsed.failure.empty()) {
    reporter.report(catalog::parser_failed, tokens.front(), parsed.failure);
    file.broken = true;
    return;
  }
  for (const auto& mistake : parsed.mistakes) explain(mistake, tokens, reporter);
  build(parsed.file, tokens, reporter, file);
}

void parse_list(std::span<const Token> list, ParseCache& shapes, Reporter& reporter, ast::File& file) {
  Declarations declarations(list, reporter);
  while (const auto tokens = declarations.next()) {
    if (reporter.flooded()) break;
    parse_declaration(*tokens, shapes, reporter, file);
  }
  if (declarations.repaired() || reporter.flooded()) file.broken = true;
  if (reporter.flooded()) file.items.clear();  // what later phases would say of the rest helps nobody
}

std::size_t stack_for(const Limits& limits) {
  return limits.nesting * stack_per_level + (1u << 20);
}

/// Some declarations of a long text, scanned and parsed by themselves.
struct Piece {
  std::size_t begin, end;
  ast::File file;
  std::size_t tokens = 0;
  bool fine = false;

  void parse(const SourceMap& sources, const Limits& limits, ParseCache& shapes) {
    DiagnosticSink unread;
    Reporter reporter(sources, file.id, unread, limits);
    auto list = scan_lines(reporter, begin, end);
    if (!list || reporter.count() > 0) return;
    tokens = list->tokens.size();
    file.comments = std::move(list->comments);
    parse_list(list->tokens, shapes, reporter, file);
    fine = reporter.count() == 0 && !file.broken;
  }
};

/// The first line from `at` on that begins with a word, or the end.
std::size_t next_beginning(std::string_view text, std::size_t at) {
  while (at < text.size() && !(text[at - 1] == '\n' && is_letter(text[at]))) ++at;
  return std::min(at, text.size());
}

std::vector<Piece> cut(std::string_view text, FileId id) {
  constexpr std::size_t bytes = 64u << 10;  // whose tokens stay in the processor's cache
  std::vector<Piece> pieces;
  for (std::size_t begin = 0; begin < text.size(); begin = pieces.back().end)
    pieces.push_back({begin, next_beginning(text, begin + bytes), {id, {}, {}}});
  return pieces;
}

/// False when they are not the whole.
bool put_together(std::vector<Piece>& pieces, ast::File& file) {
  if (!std::ranges::all_of(pieces, &Piece::fine)) return false;
  std::size_t items = 0;
  for (const auto& piece : pieces) items += piece.file.items.size();
  file.items.reserve(items);
  for (auto& piece : pieces) {
    std::ranges::move(piece.file.items, std::back_inserter(file.items));
    std::ranges::move(piece.file.comments, std::back_inserter(file.comments));
  }
  return true;
}

/// Pieces without a mistake are the whole without one: each text ends with its quotes, and each
/// declaration where its brackets do. False when there is but one or anything is wrong; then nothing
/// has been said.
bool parse_in_pieces(const SourceMap& sources, const Reporter& reporter, ParseCache& shapes,
                     ast::File& file) {
  auto pieces = cut(reporter.text(), file.id);
  if (pieces.size() < 2 || reporter.count() > 0) return false;
  Turns turns(pieces.size());
  std::atomic<std::size_t> tokens = 0;
  const auto work = [&](ParseCache& known) {
    turns.take([&](std::size_t i) {
      pieces[i].parse(sources, reporter.limits(), known);
      if (!pieces[i].fine || (tokens += pieces[i].tokens) > max_tokens) turns.end();
    });
  };
  ParseCache beside;
  both_with_stack(
      stack_for(reporter.limits()), [&] { work(shapes); }, [&] { work(beside); });
  return tokens <= max_tokens && put_together(pieces, file);
}

void parse_text(const SourceMap& sources, ParseCache& shapes, Reporter& reporter, ast::File& file) {
  const bool plain = is_plain_ascii(reporter.text());
  if (!check_size(reporter) || !(plain || check_encoding(reporter)) || is_other_language(reporter)) {
    file.broken = true;
    return;
  }
  if (!plain) check_characters(reporter);
  if (parse_in_pieces(sources, reporter, shapes, file)) return;
  auto list = scan(reporter);
  if (!list) {
    file.broken = true;
    return;
  }
  file.comments = std::move(list->comments);
  file.broken = list->incomplete;
  parse_list(list->tokens, shapes, reporter, file);
}

}  // namespace

ast::File parse(const SourceMap& sources, FileId id, DiagnosticSink& sink, const Limits& limits) {
  ParseCache shapes;
  return parse(sources, id, sink, limits, shapes);
}

ast::File parse(const SourceMap& sources, FileId id, DiagnosticSink& sink, const Limits& limits,
                ParseCache& shapes) {
  ast::File file;
  file.id = id;
  Reporter reporter(sources, id, sink, limits);
  const auto work = [&] {
    try {
      parse_text(sources, shapes, reporter, file);
    } catch (const std::bad_alloc&) {
      throw;  // there is no memory for a diagnostic either
    } catch (const std::exception& error) {
      reporter.report(catalog::parser_failed, 0, 0, error.what());
      file.broken = true;
    }
  };
  if (!run_on_own_stack(stack_for(limits), work)) {
    reporter.report(catalog::parser_failed, 0, 0, "no thread could be started");
    file.broken = true;
  }
  return file;
}

}  // namespace herdc::syntax
