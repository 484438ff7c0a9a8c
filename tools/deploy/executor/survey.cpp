#include "tools/deploy/executor/survey.h"

#include <fmt/format.h>

#include "tools/deploy/planner/routes/route_moves.h"
#include "tools/deploy/planner/secret_users.h"

namespace herdc::deploy {

Survey::Survey(const Hosts& hosts, KnownHosts& known, const EventSink& emit)
    : hosts_(hosts), known_(known), emit_(emit) {
  for (const auto& [host, identity] : known.all()) reports_[host].lines.emplace_back(identity);
}

bool Survey::add(const std::map<std::string, ReportAnswer>& answers) {
  for (const auto& [host, answer] : answers) {
    if (answer.ok()) reports_[host].append(answer.report);
  }
  return require_all(answers, emit_);
}

bool Survey::probe(ClusterLock& lock, HostClient::ProbeMode mode) {
  const auto answers = lock.lock_and_probe(hosts_, mode);
  for (const auto* job : excluded_jobs(hosts_.scope)) {
    const auto& host = job->hosts.front();
    reports_[host].append(HostClient(hosts_, host).probe_services({job->name}).report);
  }
  return add(answers);
}

void Survey::find_unrecorded_data(const Record& record) {
  const auto& scope = hosts_.scope;
  const auto may_be_elsewhere = [&](const Deployment::Service& service) {
    if (!scope.includes(service.name)) return false;
    if (service.keeps_data && ledger::find_workload(record.ledger, service.name) == nullptr) return true;
    const auto starts_on = [&](const std::string& host) {
      if (!scope.hosts.contains(host)) return false;
      const auto* line = reports_[host].find<ServiceReport>(service.name);
      return line == nullptr || !line->running;
    };
    return !service.job && (service.keeps_data || ledger::is_single(scope.cluster.ledger, service.name)) &&
           std::ranges::any_of(service.hosts, starts_on);
  };
  if (std::ranges::none_of(scope.cluster.services, may_be_elsewhere)) return;
  auto others = known_.other_machines();
  std::erase_if(others, [&](const auto& host) { return scope.absent.contains(host); });
  for (const auto& [host, answer] : on_each(hosts_, others, &HostClient::list_containers)) {
    if (answer.ok()) {
      reports_[host].append(answer.report);
    } else {
      emit_(warning_about(host, "cannot look for data on " + host, answer));
    }
  }
}

bool Survey::find_relocated_data() {
  std::map<std::string, Names> storage;  // by host
  for (const auto& relocation : hosts_.scope.intent.relocations) {
    if (relocation.action == model::Relocation::Action::leave) continue;
    for (const auto& old : relocation.from) storage[old.host].insert(old.storage);
    for (const auto& now : relocation.to) storage[now.host].insert(now.storage);
  }
  auto asked = hosts_.scope.hosts;
  std::erase_if(asked, [&](const auto& host) { return !storage.contains(host) || !hosts_.is_machine(host); });
  const auto answers = on_each(
      hosts_, asked, [&](const HostClient& host) { return host.find_filled(storage.at(host.name())); });
  for (const auto& [host, answer] : answers) reports_[host].filled_storage = answer.names;
  return require_all(answers, emit_);
}

template <class Kind>
void Survey::add_optional(const std::map<std::string, ReportAnswer>& answers, std::string_view subject) {
  for (const auto& [host, answer] : answers) {
    if (!answer.ok()) {
      emit_(warning_about(host, fmt::format("cannot examine {} on {}", subject, host), answer));
      continue;
    }
    for (const auto* line : answer.report.template all<Kind>()) reports_[host].lines.emplace_back(*line);
  }
}

void Survey::find_excluded_parties() {
  const auto proxy_hosts = excluded_proxy_hosts(hosts_.scope, reports_);
  add_optional<RouteTableReport>(on_each(hosts_, proxy_hosts, &HostClient::list_containers), "the routes");

  const auto targets = excluded_targets(hosts_.scope, reports_);
  Names target_hosts;
  for (const auto& [host, names] : targets) target_hosts.insert(host);
  const auto probe = [&](const HostClient& host) { return host.probe_services(targets.at(host.name())); };
  add_optional<ServiceReport>(on_each(hosts_, target_hosts, probe), "the new targets of routes");
}

bool Survey::find_outdated_secrets() {
  Names delivered, holders;
  for (const auto& [name, source] : needed_secrets(hosts_.scope)) delivered.insert(name);
  const auto copies = copies_to_compare(hosts_.scope, delivered);
  for (const auto& [host, own_copies] : copies) holders.insert(host);

  const auto compare = [&](const HostClient& host) { return host.find_outdated(copies.at(host.name())); };
  const auto answers = on_each(hosts_, known_.find_reachable(holders), compare);
  for (const auto& [host, answer] : answers) {
    if (!answer.copies.empty()) reports_[host].outdated_copies = answer.copies;
  }
  return require_all(answers, emit_);
}

void Survey::find_firewalls() {
  const bool has_new_host = std::ranges::any_of(known_.all(), [&](const auto& entry) {
    return entry.second.is_new && hosts_.scope.hosts.contains(entry.first);
  });
  const auto& scope = hosts_.scope;
  const bool has_new_peer =
      scope.cluster.encryption && std::ranges::any_of(scope.hosts, [&](const auto& host) {
        const auto* tunnel = reports_[host].template find<TunnelReport>();
        return hosts_.is_machine(host) &&
               (tunnel == nullptr || !tunnel->is_enforced() || tunnel->key.empty());
      });
  if (!has_new_host && !has_new_peer) return;
  auto others = known_.other_machines();
  for (const auto& host : scope.cluster.hosts) {
    if (has_new_peer && host.is_agent && !host.is_retired && !scope.hosts.contains(host.name)) {
      others.insert(host.name);
    }
  }
  known_.identify(others);
  for (const auto& host : others) {
    if (const auto* identity = known_.find(host)) reports_[host].lines.emplace_back(*identity);
  }
}

bool Survey::check_reinstallation(Names targets) {
  std::erase_if(targets, [&](const auto& host) { return !hosts_[host].os; });
  return add(on_each(hosts_, targets, &HostClient::check_reinstallation));
}

}  // namespace herdc::deploy
