// The plan check for host ports that pass from one service to another.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/backend/api/deployment.h"
#include "compiler/backend/docker/plan_support.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

using NameList = std::vector<std::string>;

/// A port that `receiver` binds in the new revision and `owner` bound on the same host in the old one.
struct Handover {
  std::string receiver, owner;
  std::string port;  ///< "8001/tcp"
};

std::map<std::string, std::vector<Handover>> handovers_by_host(const backend::Transition& transition) {
  std::map<std::string, std::vector<Handover>> all;
  for (const auto& [given, taken] : ledger::handovers(transition.old_ledger, transition.new_ledger)) {
    if (taken->kind != ledger::Kind::port) continue;
    // Stopping a service that still gets requests is an outage. HERD7057 has the way without one.
    if (!ledger::runs_on(transition.new_ledger, given->workload, given->host) &&
        backend::has_route_to(transition.before.model, transition.before.tree, given->workload)) {
      continue;
    }
    all[taken->host].push_back({taken->workload, given->workload, taken->subject});
  }
  return all;
}

/// Removes and returns the last handover and all others that are transitively connected to it by a service.
std::vector<Handover> take_connected(std::vector<Handover>& all) {
  std::vector<Handover> connected = {all.back()};
  all.pop_back();
  for (std::size_t i = 0; i < connected.size(); ++i) {
    const std::set<std::string> names = {connected[i].receiver, connected[i].owner};
    const auto others = std::stable_partition(all.begin(), all.end(), [&](const Handover& other) {
      return !names.contains(other.receiver) && !names.contains(other.owner);
    });
    connected.insert(connected.end(), others, all.end());
    all.erase(others, all.end());
  }
  return connected;
}

/// The start order and the hosts of a cluster's services.
struct ServicePlacement {
  std::map<std::string, std::size_t> start_positions;  ///< by service name
  std::map<std::string, std::set<std::string>> by_host;

  explicit ServicePlacement(const backend::Revision& revision) {
    for (const auto id : revision.graph.start_order) {
      start_positions.emplace(revision.model[id].name, start_positions.size());
      for (const auto host : revision.model.hosts_of(id)) {
        by_host[revision.model.hosts[host].name].insert(revision.model[id].name);
      }
    }
  }
};

/// Connected handovers on one host.
///
/// The scripts run in start order, and each stops only the old container of its own service. A service that
/// left the host keeps running until the operator removes it.
class HandoverGroup {
 public:
  HandoverGroup(std::vector<Handover> all, const ServicePlacement& services, const std::string& host)
      : handovers_(std::move(all)),
        start_positions_(services.start_positions),
        on_host_(services.by_host.at(host)) {
    std::sort(handovers_.begin(), handovers_.end(), [&](const Handover& a, const Handover& b) {
      return start_positions_.at(a.receiver) < start_positions_.at(b.receiver);
    });
  }

  /// Returns the first handover that fails if the scripts run in start order, or null if all succeed.
  const Handover* conflict() const {
    const auto found = std::find_if(handovers_.begin(), handovers_.end(), [&](const Handover& one) {
      return !on_host_.contains(one.owner) ||
             start_positions_.at(one.owner) > start_positions_.at(one.receiver);
    });
    return found == handovers_.end() ? nullptr : &*found;
  }

  /// Returns what `herdc deploy` does instead of `commands`.
  std::string deploy_hint() const {
    const auto manual_steps = commands();
    const auto breaks_cycle = [&](const Handover& one) {
      return contains(manual_steps, fmt::format("`docker stop {}`", one.owner));
    };
    if (std::ranges::any_of(handovers_, breaks_cycle)) {
      return "`herdc deploy` refuses ports that pass in a cycle; move one service to a free port first";
    }
    const bool prunes =
        std::ranges::any_of(handovers_, [&](const Handover& one) { return !on_host_.contains(one.owner); });
    return fmt::format("`herdc deploy{}` hands the port over; the scripts need these steps",
                       prunes ? " --prune" : "");
  }

  /// Returns commands that free each port before it is needed. A cycle is broken by stopping a container.
  NameList commands() const {
    NameList commands;
    std::set<std::string> owners;
    for (const auto& one : handovers_) {
      if (on_host_.contains(one.owner)) {
        owners.insert(one.owner);
      } else if (const auto command = removal_command(one.owner); !contains(commands, command)) {
        commands.push_back(command);
      }
    }
    auto waiting = in_start_order();
    while (!waiting.empty()) {
      auto next = std::find_if(waiting.begin(), waiting.end(),
                               [&](const auto& service) { return blocking_owners(service, owners).empty(); });
      if (next == waiting.end()) {
        next = waiting.begin();
        for (const auto& owner : blocking_owners(*next, owners)) {
          commands.push_back(fmt::format("`docker stop {}`", owner));
          owners.erase(owner);
        }
      }
      commands.push_back(fmt::format("`core/{}.sh`", *next));
      owners.erase(*next);
      waiting.erase(next);
    }
    return commands;
  }

 private:
  static bool contains(const NameList& names, const std::string& name) {
    return std::find(names.begin(), names.end(), name) != names.end();
  }

  /// A service that only left this host still has a script; a deleted service does not.
  std::string removal_command(const std::string& service) const {
    return start_positions_.contains(service) ? fmt::format("`core/{}.sh --leave`", service)
                                              : fmt::format("`docker stop {0} && docker rm {0}`", service);
  }

  NameList in_start_order() const {
    std::set<std::string> services;
    for (const auto& one : handovers_) {
      for (const auto& name : {one.receiver, one.owner}) {
        if (on_host_.contains(name)) services.insert(name);
      }
    }
    NameList sorted(services.begin(), services.end());
    std::sort(sorted.begin(), sorted.end(),
              [&](const auto& a, const auto& b) { return start_positions_.at(a) < start_positions_.at(b); });
    return sorted;
  }

  /// Returns the `owners` that still hold a port which `service` needs.
  std::set<std::string> blocking_owners(const std::string& service,
                                        const std::set<std::string>& owners) const {
    std::set<std::string> found;
    for (const auto& one : handovers_) {
      if (one.receiver == service && owners.contains(one.owner)) found.insert(one.owner);
    }
    return found;
  }

  std::vector<Handover> handovers_;  ///< sorted by the start position of the receiver
  const std::map<std::string, std::size_t>& start_positions_;
  const std::set<std::string>& on_host_;
};

/// A failing handover and the hosts on which it occurs.
struct HandoverConflict {
  std::string port;
  std::string deploy_hint;
  std::map<NameList, NameList> hosts = {};  ///< keyed by the commands that resolve it there
};
using HandoverConflicts =
    std::map<std::pair<std::string, std::string>, HandoverConflict>;  ///< by receiver and owner

HandoverConflicts find_handover_conflicts(const backend::Transition& transition,
                                          const ServicePlacement& services) {
  HandoverConflicts conflicts;
  for (auto& [host, all] : handovers_by_host(transition)) {
    while (!all.empty()) {
      const HandoverGroup group(take_connected(all), services, host);
      const auto* first = group.conflict();
      if (first == nullptr) continue;
      auto& conflict = conflicts
                           .try_emplace({first->receiver, first->owner},
                                        HandoverConflict{first->port, group.deploy_hint()})
                           .first->second;
      conflict.hosts[group.commands()].push_back(host);
    }
  }
  return conflicts;
}

}  // namespace

void check_port_handovers(const backend::PlanContext& context) {
  const auto &before = context.before, &after = context.after;
  const ServicePlacement old(before), now(after);
  for (const auto& [names, conflict] : find_handover_conflicts(context, now)) {
    const auto& [receiver, owner] = names;
    const auto& service = after.model[after.graph.start_order[now.start_positions.at(receiver)]];
    const bool is_renamed = !old.start_positions.contains(receiver) && !now.start_positions.contains(owner);
    auto& found =
        context.sink.report(catalog::port_still_in_use, service.span, receiver, owner, conflict.port);
    found.with_hint(conflict.deploy_hint);
    for (const auto& [commands, hosts] : conflict.hosts) {
      found.with_hint(fmt::format("{}on {}{}: {}", is_renamed ? "keep the old name; or, " : "",
                                  hosts.size() > 1 ? "each of " : "", backend::describe_hosts(hosts),
                                  join(commands, ", then ")));
    }
  }
}

}  // namespace herdc::docker
