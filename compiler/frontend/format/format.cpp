#include "compiler/frontend/format/format.h"

#include <algorithm>

#include "compiler/frontend/format/layout.h"
#include "compiler/frontend/syntax/dump.h"
#include "compiler/frontend/syntax/parse.h"

namespace herdc::format {
namespace {

std::string reformat(const SourceMap& sources, FileId file) {
  auto pieces = read_pieces(sources, file);
  auto placements = lay_out(pieces);
  align(pieces, placements);
  return write(pieces, placements);
}

bool same_comments(const ast::File& before, const SourceMap& sources, const ast::File& after,
                   const SourceMap& new_sources) {
  return std::equal(before.comments.begin(), before.comments.end(), after.comments.begin(),
                    after.comments.end(), [&](const auto& left, const auto& right) {
                      return sources.text(left.span).starts_with(new_sources.text(right.span));
                    });
}

/// Returns whether `text` has the same AST and comments as `before`.
bool is_equivalent(const ast::File& before, const SourceMap& sources, const std::string& text,
                   syntax::ParseCache& cache) {
  SourceMap new_sources;
  DiagnosticSink sink;
  const auto after = syntax::parse(new_sources, new_sources.add("formatted", text), sink, {}, cache);
  return !sink.has_errors() && syntax::dump(before) == syntax::dump(after) &&
         same_comments(before, sources, after, new_sources);
}

}  // namespace

std::optional<Formatted> format(const SourceMap& sources, FileId file, DiagnosticSink& sink,
                                syntax::ParseCache& cache) {
  const auto parsed = syntax::parse(sources, file, sink, {}, cache);
  if (parsed.broken || sink.has_errors()) return std::nullopt;
  Formatted result{reformat(sources, file)};
  result.valid = result.text == sources[file].text || is_equivalent(parsed, sources, result.text, cache);
  return result;
}

}  // namespace herdc::format
