#include "compiler/plan/check_ports.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/base/text.h"
#include "compiler/diagnostics/catalog_plan.h"
#include "compiler/model/ports.h"
#include "compiler/plan/groups.h"

namespace herdc::plan {
namespace {

using Names = std::vector<std::string>;

struct Taken {
  std::string service;
  model::TakenPort port;
};

/// By the name of the machine.
std::map<std::string, std::vector<Taken>> taken_in(const model::Model& model) {
  std::map<std::string, std::vector<Taken>> taken;
  for (const auto id : model.of_kind(schema::BlockType::service))
    for (const auto& [name, entry] : model::map(model[id], schema::field::service::ports))
      for (const auto host : model.hosts_of(id))
        if (auto port = model::taken_port(model, model[id], entry, host))
          taken[model.hosts[host].name].push_back({model[id].name, std::move(*port)});
  return taken;
}

/// A service has the port now that another one had on the same machine.
struct Handover {
  std::string taker, owner;
  std::string port;  ///< "8001/tcp"
};

std::vector<Handover> handovers(const std::vector<Taken>& old, const std::vector<Taken>& now) {
  std::vector<Handover> all;
  for (const auto& before : old)
    for (const auto& after : now)
      if (before.service != after.service && model::meet(before.port, after.port))
        all.push_back(
            {after.service, before.service, fmt::format("{}/{}", after.port.number, after.port.protocol)});
  return all;
}

/// Takes out those that have to do with the last one: by its services, by their other ports, and so on.
std::vector<Handover> take_connected(std::vector<Handover>& all) {
  std::vector<Handover> connected = {all.back()};
  all.pop_back();
  for (std::size_t i = 0; i < connected.size(); ++i) {
    const std::set<std::string> names = {connected[i].taker, connected[i].owner};
    const auto others = std::stable_partition(all.begin(), all.end(), [&](const Handover& other) {
      return !names.contains(other.taker) && !names.contains(other.owner);
    });
    connected.insert(connected.end(), others, all.end());
    all.erase(others, all.end());
  }
  return connected;
}

/// The services of a cluster, and those that one machine has.
struct Services {
  std::map<std::string, std::size_t> turns;  ///< in the start order
  std::map<std::string, std::set<std::string>> by_host;

  explicit Services(const Side& side) {
    for (const auto id : side.graph.start_order) {
      turns.emplace(side.model[id].name, turns.size());
      for (const auto host : side.model.hosts_of(id))
        by_host[side.model.hosts[host].name].insert(side.model[id].name);
    }
  }
};

/// Ports that change hands on one machine. The scripts run in the start order. Each stops the old container
/// of its own service, and none stops what the source has no more there, unless it is told to.
class Exchange {
 public:
  Exchange(std::vector<Handover> all, const Services& services, const std::string& host)
      : all_(std::move(all)), turns_(services.turns), here_(services.by_host.at(host)) {
    std::sort(all_.begin(), all_.end(),
              [&](const Handover& a, const Handover& b) { return turns_.at(a.taker) < turns_.at(b.taker); });
  }

  /// The first that would fail; null for none.
  const Handover* problem() const {
    const auto found = std::find_if(all_.begin(), all_.end(), [&](const Handover& one) {
      return !here_.contains(one.owner) || turns_.at(one.owner) > turns_.at(one.taker);
    });
    return found == all_.end() ? nullptr : &*found;
  }

  /// An order in which each finds its port free. Where all wait for each other, one is stopped first.
  Names commands() const {
    Names commands;
    std::set<std::string> owners;
    for (const auto& one : all_)
      if (here_.contains(one.owner))
        owners.insert(one.owner);
      else if (const auto command = removal(one.owner); !contains(commands, command))
        commands.push_back(command);
    auto waiting = in_start_order();
    while (!waiting.empty()) {
      auto next = std::find_if(waiting.begin(), waiting.end(),
                               [&](const auto& service) { return owners_before(service, owners).empty(); });
      if (next == waiting.end()) {
        next = waiting.begin();
        for (const auto& owner : owners_before(*next, owners)) {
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
  static bool contains(const Names& names, const std::string& name) {
    return std::find(names.begin(), names.end(), name) != names.end();
  }

  /// What left the machine has a script that knows it; what is gone has none.
  std::string removal(const std::string& service) const {
    return turns_.contains(service) ? fmt::format("`core/{}.sh --leave`", service)
                                    : fmt::format("`docker stop {0} && docker rm {0}`", service);
  }

  Names in_start_order() const {
    std::set<std::string> services;
    for (const auto& one : all_)
      for (const auto& name : {one.taker, one.owner})
        if (here_.contains(name)) services.insert(name);
    Names sorted(services.begin(), services.end());
    std::sort(sorted.begin(), sorted.end(),
              [&](const auto& a, const auto& b) { return turns_.at(a) < turns_.at(b); });
    return sorted;
  }

  /// Those of the owners that still have a port of this service.
  std::set<std::string> owners_before(const std::string& service, const std::set<std::string>& owners) const {
    std::set<std::string> found;
    for (const auto& one : all_)
      if (one.taker == service && owners.contains(one.owner)) found.insert(one.owner);
    return found;
  }

  std::vector<Handover> all_;  ///< by the turns of those that take
  const std::map<std::string, std::size_t>& turns_;
  const std::set<std::string>& here_;
};

/// The same on several machines; what helps may differ.
struct Problem {
  std::string port;
  std::map<Names, Names> hosts;  ///< by the commands
};
using Problems = std::map<std::pair<std::string, std::string>, Problem>;  ///< by taker and owner

Problems find_problems(const Side& before, const Side& after, const Services& services) {
  Problems problems;
  const auto old = taken_in(before.model);
  for (const auto& [host, now] : taken_in(after.model)) {
    const auto known = old.find(host);
    if (known == old.end()) continue;
    for (auto all = handovers(known->second, now); !all.empty();) {
      const Exchange exchange(take_connected(all), services, host);
      const auto* first = exchange.problem();
      if (first == nullptr) continue;
      auto& problem =
          problems.try_emplace({first->taker, first->owner}, Problem{first->port, {}}).first->second;
      problem.hosts[exchange.commands()].push_back(host);
    }
  }
  return problems;
}

}  // namespace

void check_ports(const Side& before, const Side& after, DiagnosticSink& sink) {
  const Services old(before), now(after);
  for (const auto& [names, problem] : find_problems(before, after, now)) {
    const auto& [taker, owner] = names;
    const auto& service = after.model[after.graph.start_order[now.turns.at(taker)]];
    const bool is_renamed = !old.turns.contains(taker) && !now.turns.contains(owner);
    auto& found =
        sink.report(catalog::port_of_another, after.origins.plain(service.span), taker, owner, problem.port);
    for (const auto& [commands, hosts] : problem.hosts)
      found.with_hint(fmt::format("{}on {}{}: {}", is_renamed ? "keep the name; or, " : "",
                                  hosts.size() > 1 ? "each of " : "", hosts_text(hosts),
                                  join(commands, ", then ")));
  }
}

}  // namespace herdc::plan
