#include "tools/deploy/executor/examination.h"

#include "compiler/support/base/text.h"
#include "tools/deploy/executor/display/renderer.h"
#include "tools/deploy/executor/queries.h"
#include "tools/deploy/executor/rollout/progress.h"
#include "tools/deploy/executor/waits/wait.h"

namespace herdc::deploy {
namespace {

constexpr std::chrono::seconds pause_between_examinations(2);

Scope scope_of_selection(const Scope& scope) {
  Scope selection{.cluster = scope.cluster, .hosts = scope.hosts, .only = scope.only};
  std::erase_if(selection.hosts, [&](const auto& host) { return scope.cluster.is_retired(host); });
  return selection;
}

/// Returns the hosts that can report on the services, jobs and apps with these `names`.
Names hosts_reporting(const Deployment& cluster, const Names& names) {
  Names hosts;
  for (const auto& service : cluster.services) {
    if (names.contains(service.name)) hosts.insert(service.hosts.begin(), service.hosts.end());
  }
  for (const auto& launcher : cluster.launchers) {
    const auto has_workload = [&](const auto& name) { return launcher.workloads.contains(name); };
    if (std::ranges::any_of(names, has_workload)) hosts.insert(launcher.hosts.begin(), launcher.hosts.end());
  }
  return hosts;
}

/// It keeps the selected hosts, because a proxy's servers count only on the hosts of the scope.
Scope scope_of_dependents(const Hosts& hosts, KnownHosts& known) {
  auto scope = scope_of_selection(hosts.scope);
  scope.only = dependents_of(hosts.scope);
  const auto wanted = hosts_reporting(scope.cluster, scope.only);
  Names machines;
  for (const auto& host : wanted) {
    (hosts.is_machine(host) ? machines : scope.hosts).insert(host);
  }
  scope.hosts.merge(known.find_reachable(machines));
  return scope;
}

/// Returns "waiting for the recovery of web on ops1; db on ops2", for the failures that may still end.
std::string describe_recovery(const Judgement& judgement) {
  std::map<std::string, Words> hosts;  // by service
  for (const auto& problem : judgement.problems) {
    if (problem.may_recover && !problem.is_warning) hosts[problem.service].push_back(problem.host);
  }
  Words parts;
  for (const auto& [service, its_hosts] : hosts) parts.push_back(service + " on " + list_hosts(its_hosts));
  return "waiting for the recovery of " + join(parts, "; ");
}

}  // namespace

Examination::Examination(const Hosts& hosts, KnownHosts& known, const HostReports& reports)
    : hosts_(hosts),
      selection_(scope_of_selection(hosts.scope)),
      dependents_(scope_of_dependents(hosts, known)) {
  for (const auto& host : selection_.hosts) {
    std::ranges::move(status_rows(selection_, host, reports.at(host)), std::back_inserter(before_));
  }
  add_dependents(before_);
}

Examination::Examination(const Hosts& hosts, KnownHosts& known)
    : hosts_(hosts),
      selection_(scope_of_selection(hosts.scope)),
      dependents_(scope_of_dependents(hosts, known)),
      is_maintenance_(true),
      before_(query_status(selected_hosts_)) {
  add_dependents(before_);
}

/// Replaces the rows about the dependents, on which the probe of the selection does not report.
void Examination::add_dependents(std::vector<StatusRow>& rows) const {
  if (dependents_.only.empty()) return;
  const auto is_dependent = [&](const StatusRow& row) { return dependents_.only.contains(row.declaration); };
  std::erase_if(rows, is_dependent);
  std::ranges::copy_if(query_status(Hosts(hosts_, dependents_)), std::back_inserter(rows), is_dependent);
}

Judgement Examination::judge_unchanged() const {
  return judge(hosts_.scope, before_, before_);
}

ReportAnswer Examination::examine_finally(const std::string& host) {
  auto answer = HostClient(selected_hosts_, host).probe(HostClient::ProbeMode::checks);
  const std::lock_guard lock(mutex_);
  final_answers_.insert_or_assign(host, answer);
  return answer;
}

std::optional<Judgement> Examination::judge_changed(const EventSink& emit) {
  using Clock = std::chrono::steady_clock;
  const auto deadline = Clock::now() + std::chrono::seconds(hosts_.settings.wait_seconds);
  emit(Event::phase("Check the result"));
  Wait wait(emit, "", "");
  for (bool is_first = true;; is_first = false) {
    auto after = query_status(selected_hosts_, {.answers = std::exchange(final_answers_, {})});
    add_dependents(after);
    if (was_interrupted()) return std::nullopt;

    auto judgement = is_maintenance_ ? judge_maintenance(hosts_.scope, before_, after)
                                     : judge(hosts_.scope, before_, after);
    if (!judgement.may_improve() || Clock::now() >= deadline) return judgement;
    if (is_first) emit(Event::phase("Wait until all services and routes are healthy"));
    wait.set_activity(describe_recovery(judgement));
    platform::pause(pause_between_examinations);
  }
}

}  // namespace herdc::deploy
