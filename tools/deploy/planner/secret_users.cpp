#include "tools/deploy/planner/secret_users.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "compiler/model/schema/engines.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

/// Returns the additions to --only and --limit that select `users` on `hosts`.
std::string describe_additions(const Scope& scope, Names users, Names hosts) {
  std::erase_if(users, [&](const auto& user) { return scope.includes(user); });
  std::erase_if(hosts, [&](const auto& host) { return scope.hosts.contains(host); });
  std::vector<std::string> additions;
  if (!users.empty()) additions.push_back(fmt::format("{} to --only", fmt::join(users, ",")));
  if (!hosts.empty()) additions.push_back(fmt::format("{} to --limit", fmt::join(hosts, ",")));
  return join(additions, " and ");
}

/// The users of a secret, and the hosts through which a deployment reaches them.
struct SecretUsers {
  Names names, hosts;
};

/// Returns the apps and jobs that `scope` does not launch, by the secrets that their schedulers store.
///
/// Comparing those copies would need all secrets of these users, on a host that may be excluded. So they
/// count as outdated whenever the secret changes for another user.
std::map<std::string, SecretUsers> excluded_workloads(const Scope& scope) {
  std::map<std::string, SecretUsers> users;
  for (const auto& launcher : scope.cluster.launchers) {
    if (schema::traits_of(launcher.engine).uses_mesos) continue;  // the agents have the copies
    if (launcher.hosts.empty() || scope.cluster.unpinned.contains(launcher.name)) continue;
    const auto selected_host =
        std::ranges::find_if(launcher.hosts, [&](const auto& host) { return scope.hosts.contains(host); });
    const bool has_selected_host = selected_host != launcher.hosts.end();
    for (const auto& [name, workload] : launcher.workloads) {
      if (scope.cluster.unpinned.contains(name) || (has_selected_host && scope.includes(name))) continue;
      for (const auto& secret : workload.secrets) {
        users[secret].names.insert(name);
        users[secret].hosts.insert(has_selected_host ? *selected_host : launcher.hosts.front());
      }
    }
  }
  return users;
}

}  // namespace

std::map<std::string, std::vector<SecretCopy>> copies_to_compare(const Scope& scope, const Names& delivered) {
  const auto in_schedulers = excluded_workloads(scope);
  std::map<std::string, std::vector<SecretCopy>> copies;
  const auto add = [&](const std::string& host, const char* kind, const std::string& user,
                       const Names& secrets, bool is_included) {
    if (scope.cluster.unpinned.contains(user)) return;  // no selection could include it
    const bool is_selected = is_included && scope.hosts.contains(host);
    for (const auto& secret : secrets) {
      if (delivered.contains(secret) && (!is_selected || in_schedulers.contains(secret))) {
        copies[host].push_back({kind, user, secret, is_selected});
      }
    }
  };

  for (const auto& service : scope.cluster.services) {
    const bool is_included = scope.includes(service.name);
    for (const auto& host : service.hosts) add(host, "service", service.name, service.secrets, is_included);
  }
  for (const auto& entry : scope.cluster.agent_secrets) {
    const bool is_included = scope.includes(entry.pool) || (!entry.app.empty() && scope.includes(entry.app));
    for (const auto& host : scope.cluster.hosts) {
      const bool has_copy = host.is_agent && !host.is_retired && host.group == entry.pool &&
                            (entry.hosts.empty() || entry.hosts.contains(host.name));
      if (!has_copy) continue;
      if (entry.app.empty()) {
        add(host.name, "agent", entry.pool, entry.secrets, is_included);
      } else {
        add(host.name, "app", entry.app, entry.secrets, is_included);
      }
    }
  }
  return copies;
}

void guard_secret_users(Draft& draft) {
  Names changed;
  std::map<std::string, SecretUsers> outdated;  // by secret
  for (const auto& [host, report] : draft.reports) {
    for (const auto& copy : report.outdated_copies) {
      changed.insert(copy.secret);
      if (copy.is_selected) continue;
      outdated[copy.secret].names.insert(copy.user);
      outdated[copy.secret].hosts.insert(host);
    }
    for (const auto* line : report.all<WorkloadReport>()) {
      changed.insert(line->changed_secrets.begin(), line->changed_secrets.end());
    }
  }
  for (auto& [secret, users] : excluded_workloads(draft.scope)) {
    if (!changed.contains(secret)) continue;
    outdated[secret].names.merge(users.names);
    outdated[secret].hosts.merge(users.hosts);
  }

  for (const auto& [secret, users] : outdated) {
    draft.refuse(fmt::format("the secret {} has changed, but {} would keep its old value; add {}", secret,
                             fmt::join(users.names, ", "),
                             describe_additions(draft.scope, users.names, users.hosts)));
  }
}

}  // namespace herdc::deploy
