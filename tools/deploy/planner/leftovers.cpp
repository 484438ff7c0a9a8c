#include "tools/deploy/planner/leftovers.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "compiler/formats/artifact/advice.h"

namespace herdc::deploy {
namespace {

/// Returns whether the report of a host has all of its containers, which may be none.
bool has_listed_containers(const Draft& draft, const std::string& host) {
  if (!draft.reports.contains(host)) return false;
  const auto& report = draft.reports.at(host);
  const auto has_error = [](const ContainerReport* line) { return !line->error.empty(); };
  if (report.find<FilesReport>() != nullptr) {
    return std::ranges::none_of(report.all<ContainerReport>(), has_error);
  }
  const auto* identity = report.find<IdentityReport>();
  return identity != nullptr && identity->is_new;
}

/// The start of one single service, or its continued operation.
class Succession {
 public:
  Succession(const Deployment::Service& service, Draft& draft)
      : service_(service), draft_(draft), scope_(draft.scope), host_(service.hosts.front()) {
    const auto* line = draft.find<ServiceReport>(host_, service.name);
    starts_ = (line == nullptr || !line->running) && !hosts_with<UpdateService>(draft, service.name).empty();
  }

  void run() {
    for (const auto& [name, host] : draft_.plan.leftovers) {
      if (!is_predecessor(name) || is_stopped_with_data(name, host)) continue;
      if (!has_listed_containers(draft_, host)) {
        guard_unexamined(name, host);
      } else if (may_run(name, host)) {
        plan_stop(name, host);
      }
    }
  }

 private:
  /// A single service that the source no longer has may have become any other one, even with another image.
  bool is_predecessor(const std::string& name) const {
    if (name == service_.name) return true;
    const auto& record = draft_.record;
    const bool was_single =
        ledger::is_single(record.ledger, name) || ledger::is_single(record.possible, name);
    return starts_ && was_single && ledger::find_workload(scope_.cluster.ledger, name) == nullptr;
  }

  /// A container that was stopped by hand starts again with its host.
  bool may_run(const std::string& name, const std::string& host) const {
    return std::ranges::any_of(draft_.reports.at(host).all<ContainerReport>(), [&](const auto* container) {
      return container->service == name &&
             (container->health == "running" || (starts_ && !container->is_kept_stopped));
    });
  }

  const RemoveService* find_removal(const std::string& name, const std::string& host) const {
    const auto found = std::ranges::find_if(draft_.steps, [&](const Step& step) {
      return step.is<RemoveService>() && step.host == host && step.name() == name;
    });
    return found == draft_.steps.end() ? nullptr : found->as<RemoveService>();
  }

  /// A move stops the old container itself, and so does the return of a host whose data was restored.
  bool is_stopped_with_data(const std::string& name, const std::string& host) const {
    const auto* removal = find_removal(name, host);
    return (removal != nullptr && removal->follows_data) ||
           std::ranges::any_of(draft_.steps, [&](const Step& step) {
             const auto* fence = step.as<FenceData>();
             return fence != nullptr && step.host == host &&
                    std::ranges::count(fence->move.stopped, name) > 0;
           });
  }

  /// A restore declares the old host of the data to be lost, as `retired` does.
  void guard_unexamined(const std::string& name, const std::string& host) {
    const auto is_restored = [&](const std::string& volume) { return draft_.moved[host].contains(volume); };
    if (!starts_ || scope_.cluster.is_retired(host) || std::ranges::any_of(service_.volumes, is_restored)) {
      return;
    }
    draft_.refuse(artifact::advice(
        "{0} may run only once, but {1} may still be running on {2}, which could not be examined\n"
        "If that host is dead, list it in `retired`. Otherwise deploy to it too, with `--prune`.",
        service_.name, name, host));
  }

  void plan_stop(const std::string& name, const std::string& host) {
    if (find_removal(name, host) != nullptr && draft_.may_remove_from(host)) {
      if (starts_) draft_.successions.push_back({host, name, host_, service_.name, "place"});
      return;
    }
    const auto* advice = !scope_.hosts.contains(host) ? "add that host to --limit, and pass --prune"
                         : !scope_.includes(name)     ? "add it to --only, and pass --prune"
                         : !scope_.only.empty() && scope_.cluster.is_retired(host)
                             ? "deploy without --only"
                             : "pass --prune to remove it";
    draft_.refuse(fmt::format("{} may run only once, but {} would keep running on {}; {}", service_.name,
                              name, host, advice));
  }

  const Deployment::Service& service_;
  Draft& draft_;
  const Scope& scope_;
  const std::string& host_;
  bool starts_ = false;
};

}  // namespace

Placements find_leftovers(const Draft& draft) {
  const auto& cluster = draft.scope.cluster;
  Placements found;
  for (const auto& [host, report] : draft.reports) {
    for (const auto* container : report.all<ContainerReport>()) {
      if (!container->service.empty()) found.emplace(container->service, host);
    }
  }

  Names unexamined;
  for (const auto& host : cluster.hosts) {
    if (!has_listed_containers(draft, host.name)) unexamined.insert(host.name);
  }
  for (const auto* entries : {&draft.record.ledger, &draft.record.possible}) {
    for (const auto& entry : *entries) {
      if (entry.kind == ledger::Kind::host && unexamined.contains(entry.host)) {
        found.emplace(entry.workload, entry.host);
      }
    }
  }
  std::erase_if(found, [&](const auto& one) {
    const auto* service = cluster.find_service(one.first);
    return service != nullptr && service->runs_on(one.second);
  });
  return found;
}

void plan_successions(Draft& draft) {
  const auto& scope = draft.scope;
  if (draft.plan.leftovers.empty()) return;
  for (const auto& service : scope.cluster.services) {
    if (ledger::is_single(scope.cluster.ledger, service.name) && scope.includes(service.name) &&
        scope.hosts.contains(service.hosts.front())) {
      Succession(service, draft).run();
    }
  }
}

}  // namespace herdc::deploy
