#include "tools/deploy/planner/routes/handovers.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

class HandoverPlanner {
 public:
  explicit HandoverPlanner(Draft& draft) : draft_(draft), scope_(draft.scope), cluster_(scope_.cluster) {
    for (const auto& step : draft.steps) {
      auto names = changed_by(step, draft);
      if (!names.empty() && !step.is<Launch>()) changing_containers_.emplace(step.name(), step.host);
      changing_.merge(names);
    }
  }

  Handovers run() && {
    for (const auto& transfer : reported_transfers()) plan_transfer(transfer);
    for (const auto& succession : draft_.successions) {
      stop_first(succession.giver, succession.host);
      result_.transfers.push_back(succession);
    }
    for (const auto& proxy : cluster_.services) {
      if (proxy.is_proxy) plan_proxy(proxy);
    }
    return std::move(result_);
  }

 private:
  bool changes(const std::string& name, const std::string& host) const {
    return changing_containers_.contains({name, host});
  }

  bool is_selected(const std::string& name, const std::string& host) const {
    return scope_.includes(name) && scope_.hosts.contains(host);
  }

  void refuse(std::string reason) { draft_.refuse(std::move(reason)); }

  /// Returns how to make the deployment update or remove a service on a host.
  std::string hint_for(const std::string& name, const std::string& host) const {
    const auto* service = cluster_.find_service(name);
    if (cluster_.unpinned.contains(name)) return "run `herdc lock` to pin " + name;
    if (!scope_.includes(name)) return fmt::format("add {} to --only", name);
    if (!scope_.hosts.contains(host)) return fmt::format("add {} to --limit", host);
    return service != nullptr && service->runs_on(host) ? "deploy both" : "pass --prune to remove " + name;
  }

  /// Makes the removals of a service wait until the handovers are complete, because they cannot be undone.
  void postpone_removals(const std::string& name) {
    for (auto& step : draft_.steps) {
      if (step.is<RemoveService>() && step.name() == name) step.handover = HandoverRole::party;
    }
  }

  /// Stops a container that is removed later, so that a failure can still bring it back.
  void stop_first(const std::string& name, const std::string& host) {
    if (!stopped_.insert({name, host}).second) return;
    const auto* container = draft_.find<ContainerReport>(host, name);
    const bool was_running =
        container == nullptr || (container->health != "exited" && container->health != "created");
    draft_.steps.push_back({StopService{name, was_running}, host, "stop"});
    postpone_removals(name);
  }

  // --- Ports and volumes ---

  std::vector<Transfer> reported_transfers() const {
    std::vector<Transfer> transfers;
    for (const auto& step : draft_.steps) {
      const auto* line =
          step.is<UpdateService>() ? draft_.find<ServiceReport>(step.host, step.name()) : nullptr;
      if (line == nullptr || scope_.service(step.name()).job) continue;  // a job takes nothing over
      for (const auto& blocker : line->blockers) {
        const auto space = blocker.find(' ');
        transfers.push_back(
            {step.host, blocker.substr(0, space), step.host, step.name(), blocker.substr(space + 1)});
      }
    }
    return transfers;
  }

  void plan_transfer(const Transfer& transfer) {
    const auto& [host, giver, taker_host, taker, resource] = transfer;
    const auto* service = cluster_.find_service(giver);
    const bool stays = service != nullptr && service->runs_on(host);
    if (!changes(giver, host)) {
      if (stays && scope_.includes(giver)) return;  // it is up to date, so the source lets both have it
      return refuse(
          fmt::format("{} needs {}, which {} still has; {}", taker, resource, giver, hint_for(giver, host)));
    }
    // A gated service leaves only through its gate, in the stage of its update.
    if (!stays && (service == nullptr || !service->is_gated)) stop_first(giver, host);
    result_.transfers.push_back(transfer);
  }

  // --- Routes ---

  void plan_proxy(const Deployment::Service& proxy) {
    std::set<ProxyInstance> predecessors;
    Names vacating;
    bool has_transfer = false;
    for (const auto& transfer : result_.transfers) {
      has_transfer |= transfer.giver == proxy.name || transfer.taker == proxy.name;
      if (!stopped_.contains({transfer.giver, transfer.host})) continue;
      if (transfer.taker == proxy.name) predecessors.insert({transfer.giver, transfer.host});
      vacating.insert(transfer.giver);
    }
    const auto& change =
        result_.proxies.emplace_back(compare_routes(scope_, draft_.reports, proxy, predecessors, vacating));
    if (change.has_too_many_routes) {
      refuse(fmt::format("proxy {} loses too many routes at once; delete them in several deployments",
                         proxy.name));
    }

    bool has_loser = false;
    bool opens_address = false;
    for (const auto& move : change.moves) {
      has_loser |= plan_losers(move);
      opens_address |= plan_app_address(proxy, move);
      guard_gainers(proxy, move);
    }
    for (const auto& host : proxy.hosts) {
      const bool is_holding = change.held.contains(host);
      const bool needs_confirmation = has_loser || has_transfer || is_holding || opens_address;
      if (is_selected(proxy.name, host) && needs_confirmation) confirm(change, host);
      if (is_holding) guard_end_of_holds(proxy, host);
    }
  }

  /// Returns whether a running proxy must open the address of an app before a launch. Refuses to deploy a
  /// client of that address without the proxy.
  bool plan_app_address(const Deployment::Service& proxy, const RouteMove& move) {
    const auto& host = move.instance.host;
    if (!move.opens_app_address || !proxy.runs_on(host)) return false;
    if (changes(proxy.name, host)) return std::ranges::any_of(draft_.steps, &Step::is<Launch>);
    for (const auto& client : proxy.app_listeners.at(move.route)) {
      if (!changing_.contains(client)) continue;
      refuse(fmt::format("{} connects to port {} of proxy {}, which does not listen on it yet on {}; {}",
                         client, move.route.substr(1), proxy.name, host, hint_for(proxy.name, host)));
    }
    return false;
  }

  /// Returns whether a service that loses a route changes. Refuses that unless the proxy changes too.
  bool plan_losers(const RouteMove& move) {
    auto losers = move.vacating;
    std::ranges::set_intersection(move.losers, changing_, std::inserter(losers, losers.end()));
    const auto& [proxy, host] = move.instance;
    for (const auto& loser : losers) {
      postpone_removals(loser);
      if (!changes(proxy, host)) {
        refuse(fmt::format("{} gives up route {}, but proxy {} on {} would keep sending requests there; {}",
                           loser, move.route, proxy, host, hint_for(proxy, host)));
      }
    }
    return !losers.empty();
  }

  /// The containers of a declared service that are out of date and outside the scope.
  struct Backlog {
    std::string running;      ///< a host on which one is running, if there is any
    std::string absent;       ///< a host on which one is not
    bool has_others = false;  ///< some container is up to date, is being deployed or could not be examined
  };

  Backlog backlog_of(const std::string& name) const {
    Backlog backlog;
    for (const auto& service : cluster_.services) {
      if (service.declared_name() != name) continue;
      for (const auto& host : service.hosts) {
        const auto* line = draft_.find<ServiceReport>(host, service.name);
        if (is_selected(service.name, host) || line == nullptr || !changes_version(*line)) {
          backlog.has_others = true;
        } else {
          (line->running ? backlog.running : backlog.absent) = host;
        }
      }
    }
    return backlog;
  }

  /// Refuses to move a route to a previous version, or to take it from its target for one that does not run.
  void guard_gainers(const Deployment::Service& proxy, const RouteMove& move) {
    if (!changing_.contains(proxy.name)) return;
    for (const auto& gainer : move.gainers) {
      const auto backlog = backlog_of(gainer);
      const bool would_be_down = !move.is_new && !backlog.has_others && !backlog.absent.empty();
      if (backlog.running.empty() && !would_be_down) continue;
      const auto& host = backlog.running.empty() ? backlog.absent : backlog.running;
      refuse(fmt::format("proxy {} would send route {} to {}, which is not up to date on {}; {}", proxy.name,
                         move.route, gainer, host, hint_for(gainer, host)));
    }
  }

  /// Refuses to resume the routes of an unfinished deployment while one of their targets may be outdated.
  void guard_end_of_holds(const Deployment::Service& proxy, const std::string& host) {
    if (!is_selected(proxy.name, host)) {
      return draft_.plan.notes.push_back(
          {host,
           fmt::format("proxy {} answers some routes with 503 until a deployment includes it", proxy.name)});
    }
    for (const auto& target : targets_of(proxy)) {
      if (const auto outdated = backlog_of(target).running; !outdated.empty()) {
        refuse(
            fmt::format("proxy {} holds the routes of an unfinished deployment, which may need {} on {}; {}",
                        proxy.name, target, outdated, hint_for(target, outdated)));
      }
    }
  }

  void confirm(const ProxyChange& change, const std::string& host) {
    ConfirmRoutes work{change.proxy, change.changed_backends};
    Names details;
    for (const auto& move : change.moves) {
      work.backends.insert(move.backend);
      if (!move.losers.empty() && !move.gainers.empty()) {
        details.insert(fmt::format("{} moves to {}", move.route, fmt::join(move.gainers, ", ")));
      }
    }
    if (const auto held = change.held.find(host); held != change.held.end()) {
      work.held.insert(held->second.begin(), held->second.end());
      details.insert("an unfinished deployment has left routes that answer 503");
    }
    draft_.steps.push_back({std::move(work), host, "confirm the routes", {details.begin(), details.end()}});
  }

  Draft& draft_;
  const Scope& scope_;
  const Deployment& cluster_;
  using Container = std::pair<std::string, std::string>;  ///< a service and a host
  Names changing_;                                        ///< the results of `changed_by`
  std::set<Container> changing_containers_;
  std::set<Container> stopped_;  ///< those with a step `StopService`
  Handovers result_;
};

Names launched_by(const Launch& launch, const std::string& host, const Draft& draft) {
  Names names(launch.restarts.begin(), launch.restarts.end());
  if (!draft.reports.contains(host)) return names;
  for (const auto* line : draft.reports.at(host).workloads_on(launch.launcher->name)) {
    if (line->action == Report::Action::add || line->action == Report::Action::update) {
      names.insert(line->resource);
    }
  }
  return names;
}

}  // namespace

Names changed_by(const Step& step, const Draft& draft) {
  if (const auto* launch = step.as<Launch>()) return launched_by(*launch, step.host, draft);
  if (step.is<StopService, RemoveService>()) return {step.name()};
  const auto* update = step.as<UpdateService>();
  if (update == nullptr || update->service->job) return {};
  const auto* line = draft.find<ServiceReport>(step.host, update->service->name);
  if (line != nullptr && !changes_version(*line)) return {};
  return {update->service->declared_name()};
}

Handovers plan_handovers(Draft& draft) {
  return HandoverPlanner(draft).run();
}

}  // namespace herdc::deploy
