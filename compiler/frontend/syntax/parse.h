#pragma once

#include <optional>

#include "compiler/frontend/syntax/ast.h"
#include "compiler/frontend/syntax/parse_cache.h"
#include "compiler/support/base/limits.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::syntax {

/// Limits on one source file, as documented in the language reference.
inline constexpr std::uint64_t max_file_bytes = 16u << 20;
inline constexpr std::size_t max_tokens = 5'000'000;

/// Parses one source file and reports its syntax errors to `sink`.
///
/// Each top-level declaration is parsed separately, so an error drops at most that declaration. Throws only
/// `std::bad_alloc`. The caller needs no particular stack size.
ast::File parse(const SourceMap& sources, FileId file, DiagnosticSink& sink, const Limits& limits = {});

/// Parses a file like the overload above, sharing `cache` with other files.
ast::File parse(const SourceMap& sources, FileId file, DiagnosticSink& sink, const Limits& limits,
                ParseCache& cache);

/// Parses the file of a `template` call as a string, in which only `\(…)` and its escape `\\(` are special.
///
/// Adds the modules of the standard library that it names to those of `caller`. Reports the first error and
/// returns std::nullopt if there is one.
std::optional<ast::Expr> parse_template(const SourceMap& sources, FileId file, ast::File& caller,
                                        DiagnosticSink& sink, const Limits& limits);

}  // namespace herdc::syntax
