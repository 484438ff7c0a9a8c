#include "compiler/eval/compared_texts.h"

#include <fmt/format.h>

#include "compiler/diagnostics/replacing.h"

namespace herdc::sema {

void ComparedTexts::see(const ast::Expr& written, const std::string& found) {
  const auto* text = std::get_if<ast::Text>(&written.node);
  if (text == nullptr || text->constant() == nullptr) return;
  auto& comparison = comparisons_[&written];
  if (comparison.ever_equal) return;
  comparison.span = written.span;
  comparison.written = *text->constant();
  comparison.ever_equal = comparison.written == found;
  comparison.found.insert(found);
}

void ComparedTexts::add(const ComparedTexts& others) {
  for (const auto& [written, other] : others.comparisons_) {
    const auto [known, fresh] = comparisons_.emplace(written, other);
    if (fresh) continue;
    auto& comparison = known->second;
    comparison.found.insert(other.found.begin(), other.found.end());
    comparison.ever_equal |= other.ever_equal;
  }
}

void ComparedTexts::report_misspelt(DiagnosticSink& sink) const {
  for (const auto& [expr, comparison] : comparisons_) {
    if (comparison.ever_equal) continue;
    const auto near = did_you_mean(comparison.written, {comparison.found.begin(), comparison.found.end()});
    if (!near.sure) continue;
    sink.report(catalog::never_equal, comparison.span, "what the data has here",
                fmt::format("\"{}\"", comparison.written))
        .with_hint(near);
  }
}

}  // namespace herdc::sema
