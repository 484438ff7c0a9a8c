#include "compiler/frontend/format/format.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/diagnostics/render_text.h"
#include "tests/fuzz/targets.h"

namespace herdc::fuzz {
namespace {

std::optional<format::Formatted> format_source(std::string_view text) {
  SourceMap sources;
  DiagnosticSink sink;
  syntax::ParseCache cache;
  auto formatted = format::format(sources, sources.add("input.herd", std::string(text)), sink, cache);
  HERDC_ASSERT(sink.find(catalog::parser_failed.code) == nullptr, "the parser must not throw");
  HERDC_ASSERT(formatted || sink.has_errors(), "a rejected file must have an error");
  diagnostics::render_text(sink.sorted(), sources, {.width = 80});
  return formatted;
}

}  // namespace

void formatter(std::string_view input) {
  const auto once = format_source(input);
  if (!once) return;
  HERDC_ASSERT(once->valid, "formatting must keep the AST and the comments");
  const auto twice = format_source(once->text);
  HERDC_ASSERT(twice && twice->text == once->text, "formatting must be idempotent");
}

}  // namespace herdc::fuzz
