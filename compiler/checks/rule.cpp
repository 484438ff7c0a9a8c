#include "compiler/checks/rule.h"

#include <algorithm>
#include <vector>

#include "compiler/support/base/parallel.h"

namespace herdc::checks {
namespace {

bool is_superseded(const Rule& rule, const diagnostics::Diagnostic& finding, DiagnosticSink& sink) {
  if (!rule.superseded_by) return false;
  const auto is_reported = [&](Span span) { return sink.find(*rule.superseded_by, span) != nullptr; };
  return is_reported(finding.span) || std::ranges::any_of(finding.fixes, [&](const auto& fix) {
           return is_reported(fix.edits.front().span);
         });
}

}  // namespace

void run_rules(std::span<const Rule> rules, const model::Model& model, DiagnosticSink& sink) {
  struct Entry {
    const Rule* rule;
    const diagnostics::Diagnostic* finding;
    bool superseded = false;
  };
  std::vector<DiagnosticSink> sinks(rules.size());
  parallel_for(rules.size(), [&](std::size_t i) { rules[i].run(model, sinks[i]); });
  const auto mark = sink.mark();
  std::vector<Entry> entries;
  for (std::size_t i = 0; i < rules.size(); ++i) {
    for (auto& finding : sinks[i].take_since(0)) {
      entries.push_back({&rules[i], &sink.add(std::move(finding))});
    }
  }
  // Decide while all findings are still in the sink, which knows the suppressed and the ignored ones.
  for (auto& entry : entries) entry.superseded = is_superseded(*entry.rule, *entry.finding, sink);
  auto findings = sink.take_since(mark);
  for (std::size_t i = 0; i < findings.size(); ++i) {
    auto& finding = findings[i];
    const bool repeated = entries[i].rule->once_per_span && sink.find(finding.code, finding.span) != nullptr;
    // The finding that takes the place of this one may be a mere warning.
    if (finding.is_harm || (!entries[i].superseded && !repeated)) sink.add(std::move(finding));
  }
}

}  // namespace herdc::checks
