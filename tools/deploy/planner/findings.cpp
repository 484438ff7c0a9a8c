#include "tools/deploy/planner/findings.h"

#include <algorithm>

#include "compiler/formats/artifact/advice.h"
#include "compiler/pipeline/presentation.h"

namespace herdc::deploy {

void add_findings(DiagnosticSink& sink, const pipeline::Compilation& compilation, const Target& target,
                  const Overrides& overrides, std::vector<Finding>& findings) {
  // This comes first, because `present` may merge the diagnostics of several services. HERD7036 has no
  // subject.
  for (auto& found : sink.take_since(0)) {
    if (!overrides.skips_check(found.code, found.subjects)) sink.add(std::move(found));
  }
  for (auto& found : pipeline::present(sink, compilation)) {
    // The planner hands a port over, or refuses the deployment.
    if (found.code.number == catalog::port_still_in_use.code.number) continue;
    if (is_error(found.code.severity) && !found.subjects.empty()) {
      found.with_hint(artifact::advice("to deploy anyway, pass `--skip-check {}={}`", found.subjects.front(),
                                       code_text(found.code)));
    }
    Finding finding{diagnostics::render_text(found, compilation.sources, target.style),
                    is_error(found.code.severity)};
    if (std::ranges::count(findings, finding) == 0) findings.push_back(std::move(finding));
  }
}

}  // namespace herdc::deploy
