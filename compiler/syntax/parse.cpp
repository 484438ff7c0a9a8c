#include "compiler/syntax/parse.h"

#include <algorithm>
#include <exception>
#include <iterator>
#include <new>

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

void parse_declaration(const std::vector<Token>& tokens, Shapes& shapes, Reporter& reporter,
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

void parse_list(std::span<const Token> list, Shapes& shapes, Reporter& reporter, ast::File& file) {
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

/// Where the second half of a long text can begin: at a line that begins with a word.
std::optional<std::size_t> find_middle(std::string_view text) {
  constexpr std::size_t long_text = 128u << 10;  // a millisecond or two
  if (text.size() < long_text) return std::nullopt;
  for (auto at = text.size() / 2; at < text.size(); ++at)
    if (text[at - 1] == '\n' && is_letter(text[at])) return at;
  return std::nullopt;
}

/// One of two halves, scanned and parsed by itself.
struct Half {
  std::size_t begin, end;
  ast::File file;
  std::size_t tokens = 0;
  bool fine = false;

  void parse(const SourceMap& sources, const Limits& limits, Shapes& shapes) {
    Sink unread;
    Reporter reporter(sources, file.id, unread, limits);
    auto list = scan_lines(reporter, begin, end);
    if (!list || reporter.count() > 0) return;
    tokens = list->tokens.size();
    file.comments = std::move(list->comments);
    parse_list(list->tokens, shapes, reporter, file);
    fine = reporter.count() == 0 && !file.broken;
  }
};

template <class T>
std::vector<T> together(std::vector<T>&& first, std::vector<T>&& second) {
  first.insert(first.end(), std::move_iterator(second.begin()), std::move_iterator(second.end()));
  return std::move(first);
}

/// Two halves without a mistake are the whole without one: each text ends with its quotes, and each
/// declaration where its brackets do. False when there is no other half or anything is wrong; then nothing
/// has been said.
bool parse_in_two(const SourceMap& sources, const Reporter& reporter, Shapes& shapes, ast::File& file) {
  const auto middle = find_middle(reporter.text());
  if (!middle || reporter.count() > 0) return false;
  const auto& limits = reporter.limits();
  Half first{0, *middle, {file.id, {}, {}}}, second{*middle, reporter.text().size(), {file.id, {}, {}}};
  Shapes of_second;
  both_with_stack(
      stack_for(limits), [&] { first.parse(sources, limits, shapes); },
      [&] { second.parse(sources, limits, of_second); });
  if (!first.fine || !second.fine || first.tokens + second.tokens > max_tokens) return false;
  file.items = together(std::move(first.file.items), std::move(second.file.items));
  file.comments = together(std::move(first.file.comments), std::move(second.file.comments));
  return true;
}

void parse_text(const SourceMap& sources, Shapes& shapes, Reporter& reporter, ast::File& file) {
  const bool plain = is_plain_ascii(reporter.text());
  if (!check_size(reporter) || !(plain || check_encoding(reporter)) || is_other_language(reporter)) {
    file.broken = true;
    return;
  }
  if (!plain) check_characters(reporter);
  if (parse_in_two(sources, reporter, shapes, file)) return;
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

ast::File parse(const SourceMap& sources, FileId id, Sink& sink, const Limits& limits) {
  Shapes shapes;
  return parse(sources, id, sink, limits, shapes);
}

ast::File parse(const SourceMap& sources, FileId id, Sink& sink, const Limits& limits, Shapes& shapes) {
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
