#include "compiler/diff/suppressions.h"

#include <algorithm>

namespace herdc::diff {
namespace {

/// Matches by name if possible, because the span may be in a component or a `let` that declarations share.
bool applies_to(const model::PlanSuppression& suppression, const diagnostics::Diagnostic& found) {
  if (suppression.is_expired || suppression.code != code_text(found.code)) return false;
  if (found.subjects.empty()) return diagnostics::covers({found.code, suppression.region, {}}, found);
  return std::ranges::count(found.subjects, suppression.declaration) > 0;
}

bool is_in_baseline(const model::PlanSuppression& suppression, const backend::Transition& transition) {
  const auto& name = suppression.declaration;
  return std::ranges::any_of(transition.before.model.plan_suppressions, [&](const auto& old) {
    return old.code == suppression.code && old.reason == suppression.reason &&
           (old.declaration == name || old.declaration == transition.service_renames.old_name(name));
  });
}

}  // namespace

void apply_suppressions(const backend::Transition& transition, std::size_t mark, DiagnosticSink& sink) {
  for (auto& found : sink.take_since(mark)) {
    auto matching = transition.after.model.plan_suppressions;
    std::erase_if(matching, [&](const auto& one) { return !applies_to(one, found); });
    if (!std::ranges::all_of(matching, [&](const auto& one) { return is_in_baseline(one, transition); })) {
      continue;
    }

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
