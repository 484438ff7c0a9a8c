#include "compiler/deploy/executor/outcomes.h"

#include <fmt/format.h>

#include <ranges>

#include "compiler/deploy/planner/failed_checks.h"

namespace herdc::deploy {
namespace {

/// Returns a message for each check of a service that has failed, or for the reason why none has run.
Words problems_of(const Scope& scope, const ReportAnswer& answer, const std::string& service) {
  if (!answer.ok()) return {"cannot run its checks: " + answer.reason()};
  Words problems;
  if (const auto* line = answer.report.find<ServiceReport>(service); line && !line->error.empty()) {
    problems.push_back("cannot run its checks: " + line->error);
  }
  for (const auto& check : failed_checks(scope, answer.report, service)) {
    problems.push_back(fmt::format("check `{}` failed: {}", check.name, check.summary));
  }
  return problems;
}

}  // namespace

bool check_outcomes(const Plan& plan, const Hosts& hosts, const EventSink& emit) {
  Names changed_hosts;
  std::map<std::string, Names> changed_services;
  for (const auto& step : plan.stages | std::views::join) {
    if (!step.is<UpdateService>()) continue;
    changed_hosts.insert(step.host);
    changed_services[step.host].insert(step.name());
  }

  const auto check = [&](const HostClient& host) { return host.check(changed_services.at(host.name())); };
  bool has_passed = true;
  for (const auto& [host, answer] : on_each(hosts, changed_hosts, check)) {
    for (const auto& service : changed_services.at(host)) {
      for (const auto& problem : problems_of(hosts.scope, answer, service)) {
        emit(Event::error(problem).on(host).about(service));
        has_passed = false;
      }
    }
  }
  return has_passed;
}

}  // namespace herdc::deploy
