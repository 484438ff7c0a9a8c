#include "tools/plan/suppressions.h"

#include <algorithm>

namespace herdc::diff {
namespace {

/// Matches by name if possible, because the span may be in a component or a `let` that declarations share.
bool applies_to(const model::PlanSuppression& suppression, const diagnostics::Diagnostic& found) {
  if (suppression.is_expired || suppression.code != code_text(found.code)) return false;
  if (found.subjects.empty()) return diagnostics::covers({found.code, suppression.region, {}}, found);
  return std::ranges::count(found.subjects, suppression.declaration) > 0;
}

}  // namespace

void apply_suppressions(const model::Model& model, const std::vector<model::PlanSuppression>& used,
                        std::size_t mark, DiagnosticSink& sink) {
  const auto is_used = [&](const model::PlanSuppression& suppression) {
    return std::ranges::any_of(used, [&](const auto& old) {
      return old.code == suppression.code && old.reason == suppression.reason &&
             old.declaration == suppression.declaration;
    });
  };
  for (auto& found : sink.take_since(mark)) {
    auto matching = model.plan_suppressions;
    std::erase_if(matching, [&](const auto& one) { return !applies_to(one, found); });
    if (!std::ranges::all_of(matching, is_used)) continue;

    if (!matching.empty()) {
      found.with_hint(
          fmt::format("the `allow {}` in `{}` is from an earlier change; if this one is intended too, give "
                      "it a new reason",
                      code_text(found.code), matching.front().declaration));
    } else if (is_error(found.code.severity) && !found.subjects.empty()) {
      found.with_hint(fmt::format("if this is intended, add `allow {} because \"…\"` to `{}`",
                                  code_text(found.code), found.subjects.back()));
    }
    sink.add(std::move(found));
  }
}

}  // namespace herdc::diff
