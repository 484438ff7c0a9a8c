#pragma once

#include "tools/deploy/planner/planner.h"

namespace herdc::deploy {

/// A cluster for the tests of the planner and the executor, with the reports of hosts that are up to date.
///
/// `db`, the job `migrate` and the proxy `edge` run on h1, and `web` on all hosts.
struct Shop {
  explicit Shop(int host_count = 3) {
    std::vector<std::string> all;
    for (int i = 1; i <= host_count; ++i) {
      cluster.hosts.push_back({all.emplace_back("h" + std::to_string(i)), "ops"});
    }
    cluster.services = {{.name = "db", .hosts = {"h1"}, .volumes = {"rows"}, .keeps_data = true},
                        {.name = "migrate", .hosts = {"h1"}, .job = model::JobMode::once, .before = {"web"}},
                        {.name = "edge", .hosts = {"h1"}, .is_proxy = true},
                        {.name = "web", .hosts = all, .routes = {{"edge", "edge/www/"}}}};
    cluster.backends = {{{"edge", "www"}, {"web"}}};
    scope.hosts = {all.begin(), all.end()};
    for (const auto& host : all) {
      add<SetupReport>(host);
      add<FilesReport>(host).linked = {"db", "migrate", "edge", "web"};
    }
    for (const auto& service : cluster.services) {
      for (const auto& host : service.hosts) report(host, service.name, Report::Action::keep);
    }
  }

  /// Adds a line to the report of a host, which overrides the earlier ones about the same resource.
  template <class Kind>
  Kind& add(const std::string& host, const std::string& resource = "",
            Report::Action action = Report::Action::keep) {
    auto& line = std::get<Kind>(reports[host].lines.emplace_back(Kind()));
    line.resource = resource;
    line.action = action;
    return line;
  }

  /// Overrides the report about a service. It is healthy unless it is to be added.
  ServiceReport& report(const std::string& host, const std::string& service, Report::Action action) {
    auto& line = add<ServiceReport>(host, service, action);
    if (action == Report::Action::add) return line;
    line.health = "healthy";
    line.running = true;
    line.image = "sha256:1";
    return line;
  }

  ContainerReport& report_container(const std::string& host, const std::string& service) {
    auto& line = add<ContainerReport>(host, service);
    line.service = service;
    return line;
  }

  void restart_web() {
    for (const auto& host : cluster.hosts) report(host.name, "web", Report::Action::restart);
  }

  Deployment::Service& service(const std::string& name) {
    return *std::ranges::find(cluster.services, name, &Deployment::Service::name);
  }
  Plan plan(const Record& record = {}) const {
    derive_ledger();
    return plan_deployment(scope, reports, record);
  }

  /// Returns the entries of a service, whose volumes are at /data and in /srv unless it has `mounts`.
  static ledger::Ledger entries_of(const Deployment::Service& service) {
    using ledger::Kind;
    ledger::Ledger entries = {{service.name, Kind::workload, service.job ? "job" : "service"}};
    if (service.is_replicated || service.is_gated) entries.insert({service.name, Kind::survivors, "one"});
    for (const auto& host : service.hosts) {
      entries.insert({.workload = service.name, .kind = Kind::host, .host = host});
      for (const auto& mount : mounts_on(service, host)) {
        entries.insert({service.name, Kind::data, mount.target, host, mount.storage, mount.volume});
      }
      for (const auto& volume : service.mounts.empty() ? service.volumes : Names()) {
        entries.insert({service.name, Kind::data, "/data", host, "/srv", volume});
      }
    }
    return entries;
  }

  static ledger::Ledger entries_of_db(const std::string& host) {
    return entries_of({.name = "db", .hosts = {host}, .volumes = {"rows"}});
  }

  /// Gives the cluster the ledger that the compiler would derive from its present services.
  void derive_ledger() const {
    cluster.ledger.clear();
    for (const auto& service : cluster.services) cluster.ledger.merge(entries_of(service));
    for (const auto& relocation : cluster.intent.relocations) {
      for (const auto& from : relocation.from) {
        cluster.ledger.insert(ledger::previous_entry(relocation, from));
      }
    }
  }

  mutable Deployment cluster;  ///< `plan` updates its ledger
  Scope scope{cluster, {}};
  HostReports reports;
};

}  // namespace herdc::deploy
