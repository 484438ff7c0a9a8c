#include "compiler/format/format.h"

#include <algorithm>

#include "compiler/format/layout.h"
#include "compiler/format/write.h"
#include "compiler/syntax/dump.h"
#include "compiler/syntax/parse.h"

namespace herdc::format {
namespace {

std::string lay_out_anew(const SourceMap& sources, FileId file) {
  auto pieces = read_pieces(sources, file);
  auto places = lay_out(pieces);
  align(pieces, places);
  return write(pieces, places);
}

bool same_comments(const ast::File& before, const SourceMap& sources, const ast::File& after,
                   const SourceMap& new_sources) {
  return std::equal(before.comments.begin(), before.comments.end(), after.comments.begin(),
                    after.comments.end(), [&](const auto& left, const auto& right) {
                      return sources.text(left.span).starts_with(new_sources.text(right.span));
                    });
}

/// Whoever reads the new text reads the same file.
bool means_the_same(const ast::File& before, const SourceMap& sources, const std::string& text,
                    syntax::ParseCache& shapes) {
  SourceMap new_sources;
  DiagnosticSink sink;
  const auto after = syntax::parse(new_sources, new_sources.add("formatted", text), sink, {}, shapes);
  return !sink.has_errors() && syntax::dump(before) == syntax::dump(after) &&
         same_comments(before, sources, after, new_sources);
}

}  // namespace

std::optional<Formatted> format(const SourceMap& sources, FileId file, DiagnosticSink& sink,
                                syntax::ParseCache& shapes) {
  const auto parsed = syntax::parse(sources, file, sink, {}, shapes);
  if (parsed.broken || sink.has_errors()) return std::nullopt;
  Formatted result{lay_out_anew(sources, file)};
  result.valid = result.text == sources[file].text || means_the_same(parsed, sources, result.text, shapes);
  return result;
}

}  // namespace herdc::format
