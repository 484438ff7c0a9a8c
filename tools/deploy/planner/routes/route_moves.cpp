#include "tools/deploy/planner/routes/route_moves.h"

#include <algorithm>
#include <ranges>

#include "tools/plan/route_table.h"

namespace herdc::deploy {
namespace {

using diff::RouteTable;

/// These limit the work that a forged report can cause.
constexpr std::size_t max_deleted_routes = 1000, max_deleted_parts = 4000;

Names difference(Names names, const Names& removed) {
  std::erase_if(names, [&](const auto& name) { return removed.contains(name); });
  return names;
}

class RouteComparison {
 public:
  RouteComparison(const Scope& scope, const Deployment::Service& proxy, const Names& vacating)
      : scope_(scope), vacating_(vacating), next_(proxy.route_table), change_{&proxy} {}

  void add_installed(const ProxyInstance& instance, const RouteTableReport& line) {
    is_installed_ = true;
    const RouteTable installed(line.routes);
    if (is_too_large(installed)) {
      change_.has_too_many_routes = true;
      return;
    }
    // A proxy whose servers are up to date no longer uses the addresses that are vacated.
    const bool has_old_servers = instance.name != change_.proxy->name || !line.changes.empty();
    add_moves(instance, installed, has_old_servers ? vacating_ : Names{});
    if (!line.held.empty()) change_.held[instance.host] = line.held;
    if (instance.name != change_.proxy->name) return add_all_backends();
    change_.changed_backends.insert(line.changes.begin(), line.changes.end());
  }

  ProxyChange finish() && {
    if (!is_installed_) add_moves({change_.proxy->name, ""}, RouteTable({}), {});
    for (const auto& destination : next_.routes() | std::views::values) {
      for (const auto& target : destination.targets) {
        // The configuration does not show how the tasks of an app are reached.
        const bool is_app = scope_.cluster.find_service(target) == nullptr;
        if (is_app || change_.changed_backends.contains(destination.backend)) change_.awaited.insert(target);
      }
    }
    return std::move(change_);
  }

 private:
  /// Each host inherits the paths of the wildcards, so a few routes can divide the requests into many parts.
  bool is_too_large(const RouteTable& installed) const {
    return installed.routes().size() > next_.routes().size() + max_deleted_routes ||
           divide_requests(installed, next_).size() >
               divide_requests(next_, next_).size() + max_deleted_parts;
  }

  void add_all_backends() {
    for (const auto& destination : next_.routes() | std::views::values) {
      change_.changed_backends.insert(destination.backend);
    }
  }

  void add_moves(const ProxyInstance& instance, const RouteTable& installed, const Names& vacating) {
    const auto parts = divide_requests(installed, next_);
    for (const auto& part : parts) {
      const auto before = installed.find(part);
      const auto after = next_.find(part);
      RouteMove move{instance, part.text(), "", after.backend, before.backend.empty()};
      move.opens_app_address = move.is_new && change_.proxy->app_listeners.contains(move.route);
      move.losers = difference(before.targets, after.targets);
      move.gainers = difference(after.targets, before.targets);
      std::ranges::set_intersection(before.targets, vacating,
                                    std::inserter(move.vacating, move.vacating.end()));
      if (move.losers.empty() && move.gainers.empty() && move.vacating.empty()) continue;
      move.pattern = pattern_of(part, parts);
      change_.moves.push_back(std::move(move));
    }
  }

  const Scope& scope_;
  const Names& vacating_;
  const RouteTable next_;
  ProxyChange change_;
  bool is_installed_ = false;
};

/// Returns the services that must be up to date before the proxy is updated or resumes routes in the scope.
Names required_targets(const Scope& scope, const ProxyChange& change) {
  const auto is_selected = [&](const std::string& host) {
    return host.empty() || scope.hosts.contains(host);
  };
  if (std::ranges::any_of(change.held | std::views::keys, is_selected)) return targets_of(*change.proxy);
  Names names;
  for (const auto& move : change.moves) names.insert(move.gainers.begin(), move.gainers.end());
  return names;
}

}  // namespace

ProxyChange compare_routes(const Scope& scope, const HostReports& reports, const Deployment::Service& proxy,
                           const std::set<ProxyInstance>& predecessors, const Names& vacating) {
  RouteComparison comparison(scope, proxy, vacating);
  auto instances = predecessors;
  for (const auto& host : reports | std::views::keys) instances.insert({proxy.name, host});
  for (const auto& instance : instances) {
    if (const auto* line = reports.at(instance.host).find<RouteTableReport>(instance.name)) {
      comparison.add_installed(instance, *line);
    }
  }
  return std::move(comparison).finish();
}

Names targets_of(const Deployment::Service& proxy) {
  const RouteTable table(proxy.route_table);
  Names names;
  for (const auto& destination : table.routes() | std::views::values) {
    names.insert(destination.targets.begin(), destination.targets.end());
  }
  return names;
}

bool changes_version(const ServiceReport& line) {
  return line.unfinished ||
         (line.action != Report::Action::keep && line.action != Report::Action::update_in_place);
}

Names excluded_proxy_hosts(const Scope& scope, const HostReports& reports) {
  Names hosts;
  for (const auto& proxy : scope.cluster.services) {
    if (!proxy.is_proxy) continue;
    std::ranges::copy(difference({proxy.hosts.begin(), proxy.hosts.end()}, scope.hosts),
                      std::inserter(hosts, hosts.end()));
  }
  const auto has_change = [&](const HostReport& report) {
    const auto is_changing = [](const ServiceReport* line) { return changes_version(*line); };
    const auto is_pending = [](const WorkloadReport* line) { return line->action != Report::Action::keep; };
    return std::ranges::any_of(report.all<ServiceReport>(), is_changing) ||
           std::ranges::any_of(report.all<WorkloadReport>(), is_pending);
  };
  return scope.prune || std::ranges::any_of(reports | std::views::values, has_change) ? hosts : Names{};
}

std::map<std::string, Names> excluded_targets(const Scope& scope, const HostReports& reports) {
  Names required;
  for (const auto& proxy : scope.cluster.services) {
    const auto is_selected = [&](const auto& host) { return scope.hosts.contains(host); };
    if (proxy.is_proxy && scope.includes(proxy.name) && std::ranges::any_of(proxy.hosts, is_selected)) {
      required.merge(required_targets(scope, compare_routes(scope, reports, proxy)));
    }
  }
  std::map<std::string, Names> excluded;
  for (const auto& service : scope.cluster.services) {
    if (!required.contains(service.declared_name()) || scope.cluster.unpinned.contains(service.name)) {
      continue;
    }
    for (const auto& host : service.hosts) {
      if (!scope.includes(service.name) || !scope.hosts.contains(host)) excluded[host].insert(service.name);
    }
  }
  return excluded;
}

}  // namespace herdc::deploy
