#include "compiler/deploy/planner/failed_checks.h"

#include <algorithm>

#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

/// Returns whether a check is about a route or a server of a proxy that may be down.
bool may_be_down(const Scope& scope, const CheckReport& check) {
  if (check.subject.empty() || (check.name != "route" && check.name != "server")) return false;
  const auto parts = split(check.subject, "/");  // BACKEND, or BACKEND/[TARGET:]HOST
  if (!scope.cluster.needs_server(check.resource, parts.front())) return true;
  const auto host = split(parts.back(), ":").back();
  return check.name == "server" && !scope.hosts.contains(host) &&
         std::ranges::count(scope.cluster.hosts, host, &Deployment::Host::name) > 0;
}

}  // namespace

std::vector<CheckReport> failed_checks(const Scope& scope, const HostReport& report,
                                       const std::string& service) {
  std::vector<CheckReport> failed;
  for (const auto* check : report.all<CheckReport>()) {
    if (check->resource == service && check->failed && !may_be_down(scope, *check)) failed.push_back(*check);
  }
  return failed;
}

}  // namespace herdc::deploy
