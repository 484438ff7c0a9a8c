#include "compiler/frontend/syntax/parse.h"

#include <algorithm>
#include <exception>
#include <new>

#include "compiler/frontend/syntax/ast_builder.h"
#include "compiler/frontend/syntax/characters.h"
#include "compiler/frontend/syntax/declarations.h"
#include "compiler/frontend/syntax/recovery/foreign_syntax.h"
#include "compiler/frontend/syntax/recovery/parse_errors.h"
#include "compiler/frontend/syntax/scanner.h"
#include "compiler/support/base/parallel.h"
#include "compiler/support/base/text.h"

namespace herdc::syntax {
namespace {

/// One nesting level needs 4.4 KiB of stack without optimization, and less than 16 KiB with sanitizers.
/// Untouched pages cost no memory.
constexpr std::size_t stack_per_level = 64u << 10;

/// Runs `work` with at least `bytes` of stack, on a new thread if necessary. Returns false if that fails.
bool run_with_stack(std::size_t bytes, const std::function<void()>& work) {
  if (stack_left() <= bytes) return run_on_new_thread(bytes, work);
  work();
  return true;
}

bool check_size(Reporter& reporter) {
  const auto size = reporter.text().size();
  if (size <= max_file_bytes) return true;
  reporter.report(catalog::source_too_large, 0, 0, size, max_file_bytes)
      .with_hint("split it into several files and load them with `use`");
  return false;
}

void parse_declaration(const std::vector<Token>& tokens, ParseCache& cache, Reporter& reporter,
                       ast::File& file) {
  const auto& parsed = cache.parse(tokens);
  if (!parsed.failure.empty()) {
    reporter.report(catalog::parser_failed, tokens.front(), parsed.failure);
    file.broken = true;
    return;
  }
  for (const auto& error : parsed.errors) report_parse_error(error, tokens, reporter);
  build_ast(parsed.file, tokens, reporter, file);
}

void parse_declarations(std::span<const Token> list, ParseCache& cache, Reporter& reporter, ast::File& file) {
  DeclarationSplitter declarations(list, reporter);
  while (const auto tokens = declarations.next()) {
    if (reporter.limit_exceeded()) break;
    parse_declaration(*tokens, cache, reporter, file);
  }
  if (declarations.repaired() || reporter.limit_exceeded()) file.broken = true;
  if (reporter.limit_exceeded()) file.items.clear();  // suppresses errors from later phases
}

std::size_t stack_for(const Limits& limits) {
  return limits.nesting * stack_per_level + (1u << 20);
}

void parse_source(ParseCache& cache, Reporter& reporter, ast::File& file) {
  const bool plain = is_plain_ascii(reporter.text());
  if (!check_size(reporter) || !(plain || check_encoding(reporter)) || report_other_language(reporter)) {
    file.broken = true;
    return;
  }
  if (!plain) check_characters(reporter);
  auto list = scan(reporter);
  if (!list) {
    file.broken = true;
    return;
  }
  file.comments = std::move(list->comments);
  file.broken = list->incomplete;
  for (const auto& token : list->tokens) {
    if (token.kind != TokenKind::identifier) continue;
    file.identifiers.insert(std::string(reporter.text().substr(token.begin, token.end - token.begin)));
  }
  parse_declarations(list->tokens, cache, reporter, file);
}

/// Parses the interpolation whose backslash is at offset `at`, and advances `at` past it. Returns
/// std::nullopt after an error.
std::optional<ast::Expr> parse_interpolation(std::uint32_t& at, ParseCache& cache, Reporter& reporter,
                                             ast::File& caller, DiagnosticSink& sink) {
  const auto mark = sink.mark();
  auto list = scan_group(reporter, at + 1);
  if (!list) {
    sink.take_since(mark);  // The scanner has read the rest of the template as an expression.
    sink.report(catalog::unterminated_interpolation, reporter.span(at, at + 2));
    return std::nullopt;
  }
  auto& tokens = list->tokens;
  const auto inner = reporter.span(tokens[1].begin, tokens[tokens.size() - 2].end);
  // The grammar has one entry point, so the expression is parsed as `let NAME = (…)`.
  tokens.insert(tokens.begin(), {{TokenKind::let, true, false, at, at},
                                 {TokenKind::identifier, false, false, at, at},
                                 {TokenKind::equals, false, false, at, at}});
  at = tokens.back().end;
  tokens.push_back({TokenKind::end, false, false, at, at});
  ast::File file;
  parse_declarations(tokens, cache, reporter, file);
  caller.standard_modules.merge(file.standard_modules);
  if (!file.templates.empty()) {
    sink.report(catalog::misplaced_item, file.templates.front()->path.span, "a template inside a template")
        .with_hint("name it in the source file with `let NAME = template(…)`, and write `\\(NAME)` here");
  }
  if (sink.mark() != mark || file.items.empty()) return std::nullopt;
  auto expr = std::move(std::get<ast::Binding>(file.items.front().node).value);
  expr.span = inner;
  return expr;
}

std::optional<ast::Expr> parse_template_text(Reporter& reporter, ast::File& caller, DiagnosticSink& sink) {
  if (!check_encoding(reporter)) return std::nullopt;
  const auto text = reporter.text();
  ParseCache cache;
  ast::String string;
  const auto add_literal = [&](std::uint32_t begin, std::size_t end) {
    if (begin < end) {
      string.parts.push_back({reporter.span(begin, static_cast<std::uint32_t>(end)),
                              replace_all(text.substr(begin, end - begin), "\\\\(", "\\("),
                              {}});
    }
  };
  std::uint32_t at = 0;
  for (auto found = text.find("\\("); found != std::string_view::npos; found = text.find("\\(", found)) {
    if (text.substr(0, found).ends_with('\\')) {
      found += 2;
      continue;
    }
    add_literal(at, found);
    at = static_cast<std::uint32_t>(found);
    auto expr = parse_interpolation(at, cache, reporter, caller, sink);
    if (!expr) return std::nullopt;
    string.parts.push_back({expr->span, {}, ast::Box(std::move(*expr))});
    found = at;
  }
  add_literal(at, text.size());
  return ast::Expr{reporter.span(0, static_cast<std::uint32_t>(text.size())), std::move(string)};
}

/// Runs `work` with enough stack for the nesting limit. Returns false after reporting an internal failure.
bool run_parser(Reporter& reporter, const std::function<void()>& work) {
  bool ok = true;
  const auto guarded = [&] {
    try {
      work();
    } catch (const std::bad_alloc&) {
      throw;  // there is no memory for a diagnostic either
    } catch (const std::exception& error) {
      reporter.report(catalog::parser_failed, 0, 0, error.what());
      ok = false;
    }
  };
  if (run_with_stack(stack_for(reporter.limits()), guarded)) return ok;
  reporter.report(catalog::parser_failed, 0, 0, "no thread could be started");
  return false;
}

}  // namespace

ast::File parse(const SourceMap& sources, FileId id, DiagnosticSink& sink, const Limits& limits) {
  ParseCache cache;
  return parse(sources, id, sink, limits, cache);
}

ast::File parse(const SourceMap& sources, FileId id, DiagnosticSink& sink, const Limits& limits,
                ParseCache& cache) {
  ast::File file;
  file.id = id;
  Reporter reporter(sources, id, sink, limits);
  if (!run_parser(reporter, [&] { parse_source(cache, reporter, file); })) file.broken = true;
  return file;
}

std::optional<ast::Expr> parse_template(const SourceMap& sources, FileId file, ast::File& caller,
                                        DiagnosticSink& sink, const Limits& limits) {
  const auto mark = sink.mark();
  Reporter reporter(sources, file, sink, limits);
  std::optional<ast::Expr> text;
  run_parser(reporter, [&] { text = parse_template_text(reporter, caller, sink); });
  auto errors = sink.take_since(mark);
  if (errors.empty()) return text;
  // The usual cause is a `\(` that is not meant as an interpolation, as in a regular expression.
  auto& first = sink.add(std::move(errors.front()));
  if (is_syntax_error(first.code) && first.code.number != catalog::invalid_utf8.code.number) {
    first.with_hint(
        "in a template, `\\(` starts an expression that ends at `)`; write `\\\\(` for a literal `\\(`");
  }
  return std::nullopt;
}

}  // namespace herdc::syntax
