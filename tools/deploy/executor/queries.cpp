#include "tools/deploy/executor/queries.h"

#include "compiler/support/base/text.h"

namespace herdc::deploy {

std::vector<StatusRow> query_status(const Hosts& hosts, const StatusQuery& query) {
  auto answers = on_each(hosts, hosts.scope.hosts, [&](const HostClient& host) {
    const auto known = query.answers.find(host.name());
    auto answer = known == query.answers.end() ? host.probe(HostClient::ProbeMode::checks) : known->second;
    if (answer.ok() && query.measures_usage && hosts.is_machine(host.name())) {
      answer.report.append(host.measure().report);
    }
    return answer;
  });
  // If the first host of a launcher is down, the next one that is reachable reports its apps.
  auto reachable = hosts.scope;
  std::erase_if(reachable.hosts, [&](const auto& name) { return !answers.at(name).ok(); });
  for (const auto& launcher : reachable.cluster.launchers) {
    if (const auto host = reachable.host_of(launcher);
        !host.empty() && host != hosts.scope.host_of(launcher)) {
      answers.at(host).report.append(HostClient(hosts, host).probe_launcher(launcher).report);
    }
  }

  std::vector<StatusRow> rows;
  for (const auto& [host, answer] : answers) {
    if (answer.ok()) {
      std::ranges::move(status_rows(reachable, host, answer.report), std::back_inserter(rows));
    } else if (!hosts[host].is_retired) {
      rows.push_back({.host = host,
                      .service = host_row,
                      .health = answer.is_lost() ? "unreachable" : "unknown",
                      .drift = {answer.reason()},
                      .declaration = host_row});
    }
  }
  std::ranges::stable_sort(rows, NaturalLess(), &StatusRow::host);
  return rows;
}

Answer run_deployed_job(const Hosts& hosts, const HostClient::JobRun& run) {
  constexpr int status_not_started = 2;
  const auto& scope = hosts.scope;
  if (const auto* job = scope.cluster.find_service(run.name); job != nullptr && job->job) {
    if (!scope.hosts.contains(job->hosts.front())) return {status_not_started, "--limit excludes its host"};
    return HostClient(hosts, job->hosts.front()).run_job(run);
  }
  for (const auto& launcher : scope.cluster.launchers) {
    if (const auto host = scope.host_of(launcher); launcher.workloads.contains(run.name) && !host.empty()) {
      return HostClient(hosts, host).run_job(launcher, run);
    }
  }
  return {status_not_started, "no selected host can run the launcher of its scheduler"};
}

}  // namespace herdc::deploy
