#include "compiler/checks/alerts.h"

#include <fmt/format.h>

#include "compiler/checks/queries.h"
#include "compiler/checks/survival.h"
#include "compiler/model/alerts.h"

namespace herdc::checks {
namespace {

/// Returns the declaration that the user has written for the alerts of a service.
const Declaration& declaration_of_alerts(const Model& model, ServiceView evaluator) {
  return evaluator->owner.valid() ? model[evaluator->owner] : *evaluator;
}

}  // namespace

std::vector<DeclId> validate_alerts(const Model& model, DiagnosticSink& sink) {
  const auto first = model::evaluator_of(model);
  std::vector<DeclId> invalid;
  for (const auto service : all<ServiceView>(model)) {
    if (!service.alerts() || &*service == &*first) continue;
    sink.report(catalog::invalid_alerts, declaration_of_alerts(model, service).span,
                fmt::format("the cluster already has `{}`", declaration_of_alerts(model, first).path))
        .with_hint("declare the alerts once; their `settings` can route them to further receivers");
    invalid.push_back(model.id_of(*service));
    for (const auto other : {service.alerts().exporter(), service.alerts().notifier()}) {
      if (other) invalid.push_back(*other);
    }
  }
  return invalid;
}

void check_unreported_failures(const Model& model, DiagnosticSink& sink) {
  const auto evaluator = model::evaluator_of(model);
  const auto alerts = evaluator.alerts();
  if (!alerts || alerts.has_heartbeat().is_true()) return;
  const auto losses = find_losses(model, 1);
  if (!losses) return;

  const auto is_reporter = [&](const std::string& path) {
    return path == evaluator->path || path == model[*alerts.notifier()].path;
  };
  const auto is_workload = [&](const std::string& path) {
    return !is_reporter(path) && path != model[*alerts.exporter()].path;
  };
  for (const auto& loss : *losses) {
    if (std::ranges::none_of(loss.lost, is_reporter)) continue;
    for (const auto* affected : {&loss.lost, &loss.no_majority, &loss.cut_off}) {
      const auto workload = std::ranges::find_if(*affected, is_workload);
      if (workload == affected->end()) continue;
      const auto& declared = declaration_of_alerts(model, evaluator);
      const auto failure = loss.racks.empty() ? loss.machines.front() : "rack " + loss.racks.front();
      sink.report(catalog::unreported_failure, declared.span, failure, *workload, declared.path)
          .with_hint(
              "set `heartbeat` to the URL of a monitor outside the cluster, or add a host to `on` that does "
              "not fail with it");
      return;
    }
  }
}

}  // namespace herdc::checks
