#include "tools/deploy/planner/judgement.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

/// Returns the services, jobs, agent pools and apps that `scope` deploys on at least one host.
Names selection_of(const Scope& scope) {
  Names selected;
  for (const auto& host : scope.cluster.hosts) {
    if (!scope.hosts.contains(host.name)) continue;
    for (const auto* service : scope.services_on(host.name)) selected.insert(service->name);
    if (host.is_agent && scope.includes(host.group)) selected.insert(host.group);
  }
  for (const auto& launcher : scope.cluster.launchers) {
    if (scope.host_of(launcher).empty()) continue;
    std::ranges::copy(scope.workloads_of(launcher), std::inserter(selected, selected.end()));
  }
  return selected;
}

/// Returns whether a row is about something that is not meant to run yet, or that the user has stopped.
bool is_idle(const StatusRow& row) {
  return row.health == "absent" || row.health == "stopped";
}

/// Finds the problems in the rows of one examination.
class ProblemFinder {
 public:
  ProblemFinder(const Scope& scope, const std::vector<StatusRow>& rows)
      : scope_(scope), rows_(rows), selected_(selection_of(scope)), dependents_(dependents_of(scope)) {
    for (const auto& row : rows) {
      if (is_judged(row) && !is_idle(row)) active_hosts_[row.declaration].insert(row.host);
    }
  }

  std::vector<Problem> find() && {
    for (const auto& row : rows_) {
      if (!is_judged(row)) continue;
      add_state(row);
      for (const auto& check : row.failed_checks) add_check(row, check);
      for (const auto& check : row.warnings) add(row, "warning", check.summary).is_warning = true;
    }
    return std::move(problems_);
  }

 private:
  bool is_selected(const StatusRow& row) const {
    return row.declaration == host_row || selected_.contains(row.declaration);
  }

  bool is_judged(const StatusRow& row) const {
    return is_selected(row) || (dependents_.contains(row.declaration) && !is_idle(row));
  }

  Problem& add(const StatusRow& row, std::string identity, std::string message) {
    return problems_.emplace_back(Problem{row.host, row.service, std::move(identity), std::move(message)});
  }

  /// A dependent is not deployed, so it may differ from the source, even so much that it cannot be examined.
  void add_state(const StatusRow& row) {
    const auto differences = join(row.drift, "; ");
    if (row.health == "unknown" || row.health == "unreachable") {
      add(row, "unknown", "it cannot be examined: " + differences).is_warning = !is_selected(row);
    } else if (!row.is_healthy && row.is_job && !is_idle(row)) {
      const auto message =
          artifact::advice("its state is `{0}`; see `herdc logs {1}`, and repeat it with `herdc run {1}`",
                           row.health, row.declaration);
      const auto* job = scope_.cluster.find_service(row.declaration);
      // The caller of a manual job has seen it fail, and it may never be meant to run again.
      add(row, "health", message).is_warning = job != nullptr && job->job == model::JobMode::manual;
    } else if (!row.is_healthy) {
      const auto message = fmt::format("its state is `{}`{}", row.health,
                                       differences.empty() || !is_selected(row) ? "" : ": " + differences);
      add(row, is_idle(row) ? "idle" : "health", message).may_recover = !is_idle(row);
    } else if (row.needs_deployment && is_selected(row)) {
      add(row, "drift", "it differs from the source: " + differences);
    }
  }

  void add_check(const StatusRow& row, const CheckReport& check) {
    auto& problem = add(row, fmt::format("check {} {}", check.name, check.subject),
                        fmt::format("check `{}` failed: {}", check.name, check.summary));
    problem.is_warning = check.is_forecast || is_about_others(row, check);
    problem.may_recover = is_route_check(check);
  }

  static bool is_route_check(const CheckReport& check) {
    return !check.subject.empty() && (check.name == "route" || check.name == "server");
  }

  /// Returns whether a check is about something that the user has left out of the deployment.
  bool is_about_others(const StatusRow& row, const CheckReport& check) const {
    if (row.declaration == host_row) {
      if (check.name == "isolation") return !scope_.includes(check.subject);
      return (check.name == "encryption" || check.name == "mtu") && !scope_.hosts.contains(check.subject);
    }
    if (is_route_check(check)) {
      return scope_.overrides.skipped_route_checks.contains(row.declaration) || !has_active_target(check);
    }
    const auto* service = scope_.cluster.find_service(row.declaration);
    return service != nullptr && service->peer_checks.contains(check.name) &&
           std::ranges::any_of(service->hosts,
                               [&](const auto& host) { return !scope_.hosts.contains(host); });
  }

  /// Returns whether the route or the server of a check leads to something that is judged and meant to run.
  bool has_active_target(const CheckReport& check) const {
    const auto parts = split(check.subject, "/");  // BACKEND, or BACKEND/[TARGET:]HOST
    const auto targets = scope_.cluster.backends.find({check.resource, parts.front()});
    if (targets == scope_.cluster.backends.end()) return false;
    return std::ranges::any_of(targets->second, [&](const auto& target) {
      const auto hosts = active_hosts_.find(target);
      if (hosts == active_hosts_.end()) return false;
      const bool names_host = check.name == "server" && scope_.cluster.find_service(target) != nullptr;
      const auto host = split(parts.back(), ":").back();
      return !names_host || host == "local" || hosts->second.contains(host);
    });
  }

  const Scope& scope_;
  const std::vector<StatusRow>& rows_;
  const Names selected_, dependents_;
  std::map<std::string, Names> active_hosts_;  ///< of the judged rows that are not idle, by declaration
  std::vector<Problem> problems_;
};

}  // namespace

Names dependents_of(const Scope& scope) {
  Digraph<std::string>::Arcs to_users;
  for (const auto& [name, users] : scope.cluster.dependents) {
    for (const auto& user : users) {
      if (!scope.cluster.unpinned.contains(user)) to_users.emplace_back(name, user);
    }
  }
  const auto selected = selection_of(scope);
  auto dependents = Digraph<std::string>(to_users).reachable_from(selected);
  for (const auto& name : selected) dependents.erase(name);
  return dependents;
}

bool Judgement::has_passed() const {
  return std::ranges::all_of(problems, &Problem::is_warning);
}

bool Judgement::may_improve() const {
  return std::ranges::any_of(problems,
                             [](const auto& problem) { return problem.may_recover && !problem.is_warning; });
}

Judgement judge(const Scope& scope, const std::vector<StatusRow>& before,
                const std::vector<StatusRow>& after) {
  std::set<std::tuple<std::string, std::string, std::string>> earlier;
  for (const auto& problem : ProblemFinder(scope, before).find()) {
    earlier.emplace(problem.host, problem.service, problem.identity);
  }
  Judgement judgement{ProblemFinder(scope, after).find()};
  for (auto& problem : judgement.problems) {
    problem.is_new = !earlier.contains({problem.host, problem.service, problem.identity});
  }
  return judgement;
}

Judgement judge_maintenance(const Scope& scope, const std::vector<StatusRow>& before,
                            std::vector<StatusRow> after) {
  Names jobs;
  for (auto& row : after) {
    row.needs_deployment = false;
    if (row.is_job) jobs.insert(row.service);
  }

  auto judgement = judge(scope, before, after);
  for (auto& problem : judgement.problems) {
    const bool is_lost_run = jobs.contains(problem.service) && problem.identity == "health";
    const bool is_unrelated = !problem.is_new && !scope.only.contains(problem.service);
    problem.is_warning |= is_unrelated || is_lost_run;
    problem.may_recover = true;  // a replica, for example, has to catch up after its downtime
  }
  return judgement;
}

}  // namespace herdc::deploy
