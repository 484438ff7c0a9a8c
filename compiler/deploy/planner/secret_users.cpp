#include "compiler/deploy/planner/secret_users.h"

#include <fmt/format.h>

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

}  // namespace

std::map<std::string, std::vector<SecretCopy>> excluded_copies(const Scope& scope, const Names& delivered) {
  std::map<std::string, std::vector<SecretCopy>> copies;
  const auto add = [&](const std::string& host, const char* kind, const std::string& user,
                       const Names& secrets) {
    if (scope.cluster.unpinned.contains(user)) return;  // no selection could include it
    for (const auto& secret : secrets) {
      if (delivered.contains(secret)) copies[host].push_back({kind, user, secret});
    }
  };

  for (const auto& service : scope.cluster.services) {
    const bool is_included = scope.includes(service.name);
    for (const auto& host : service.hosts) {
      if (!is_included || !scope.hosts.contains(host)) add(host, "service", service.name, service.secrets);
    }
  }
  for (const auto& entry : scope.cluster.agent_secrets) {
    const bool is_included = scope.includes(entry.pool) || (!entry.app.empty() && scope.includes(entry.app));
    for (const auto& host : scope.cluster.hosts) {
      const bool has_copy = host.is_agent && !host.is_retired && host.group == entry.pool &&
                            (entry.hosts.empty() || entry.hosts.contains(host.name));
      if (!has_copy || (is_included && scope.hosts.contains(host.name))) continue;
      if (entry.app.empty()) {
        add(host.name, "agent", entry.pool, entry.secrets);
      } else {
        add(host.name, "app", entry.app, entry.secrets);
      }
    }
  }
  return copies;
}

void guard_secret_users(Draft& draft) {
  std::map<std::string, Names> users, hosts;  // by secret
  for (const auto& [host, report] : draft.reports) {
    for (const auto& copy : report.outdated_copies) {
      users[copy.secret].insert(copy.user);
      hosts[copy.secret].insert(host);
    }
  }
  for (const auto& [secret, names] : users) {
    draft.refuse(fmt::format("the secret {} has changed, but {} would keep its old value; add {}", secret,
                             fmt::join(names, ", "),
                             describe_additions(draft.scope, names, hosts.at(secret))));
  }
}

}  // namespace herdc::deploy
