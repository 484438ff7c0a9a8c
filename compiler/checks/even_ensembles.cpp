#include <fmt/format.h>

#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

std::string some(std::size_t count) {
  return count == 0 ? "none" : std::to_string(count);
}

}  // namespace

/// The member that makes their number even is one more that can fail, and none more that may. Those that
/// stand on the same machines are one case.
void even_ensembles(const model::Model& model, DiagnosticSink& sink) {
  using namespace schema::field;
  for (const auto& [hosts, ensembles] : ensembles_by_hosts(model)) {
    if (hosts.size() % 2 != 0) continue;
    const auto& first = model[ensembles.front()];
    auto& report = sink.report(catalog::even_ensemble, model::place(first, service::on), hosts.size(),
                               names_of(model, ensembles), some(hosts.size() / 2 - 1), hosts.size() - 1);
    for (const auto id : ensembles) report.with_note(model[id].span, "this one decides by majority");
    report.with_hint(
        fmt::format("leave `{}` out of `on`, or add one more machine", model.hosts[hosts.back()].name));
  }
}

}  // namespace herdc::checks
