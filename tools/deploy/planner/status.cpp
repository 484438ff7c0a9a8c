#include "tools/deploy/planner/status.h"

#include <algorithm>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/planner/routes/route_names.h"

namespace herdc::deploy {
namespace {

/// Returns the differences from the source, of which there is at least one unless the action is `keep`.
std::vector<std::string> drift_of(const Report& line) {
  using enum Report::Action;
  if (!line.error.empty()) return {line.error};
  if (line.action == add) return {"not deployed"};
  auto drift = line.action == keep ? Report::Strings{} : line.changes;
  if (line.action != keep && drift.empty()) {
    drift.emplace_back(line.action == run ? "has not run yet" : "out of date");
  }
  return drift;
}

/// Returns the first digits of an image's ID, or "" for anything else.
std::string version_of(const std::string& image) {
  constexpr std::string_view prefix = "sha256:";
  return image.starts_with(prefix) ? image.substr(prefix.size(), 12) : "";
}

/// Returns whether a check is about a route that needs no server, or about a server outside `scope`.
bool may_be_down(const Scope& scope, const CheckReport& check) {
  if (check.subject.empty() || (check.name != "route" && check.name != "server")) return false;
  const auto parts = split(check.subject, "/");  // BACKEND, or BACKEND/[TARGET:]HOST
  if (!scope.cluster.needs_server(check.resource, parts.front())) return true;
  const auto host = split(parts.back(), ":").back();
  return check.name == "server" && !scope.hosts.contains(host) &&
         std::ranges::count(scope.cluster.hosts, host, &Deployment::Host::name) > 0;
}

/// Each overload copies the members that are specific to its kind of line into a row.
void add_details(const ServiceReport& line, StatusRow& row) {
  row.needs_deployment |= line.unfinished;
  if (line.unfinished) row.drift.emplace_back("the last update is unfinished");
  if (line.action == Report::Action::keep) {
    for (const auto& image : line.missing_images) row.drift.push_back("image " + image + " is missing");
  }
  row.version = version_of(line.image);
  row.last_run = line.last_run;
  row.next_run = line.next_run;
  row.last_success = line.last_success;
  row.last_backup = line.last_backup;
  row.restarts = line.restart_count;
}

void add_details(const WorkloadReport& line, StatusRow& row) {
  if (!line.summary.empty()) row.health = line.summary;
  row.drift.insert(row.drift.end(), line.drift.begin(), line.drift.end());
  row.last_run = line.last_run;
  row.next_run = line.next_run;
  if (line.health == "succeeded") row.last_success = line.last_run;  // a launcher reports only the last run
}

void add_details(const OsReport& line, StatusRow& row) {
  if (!line.summary.empty()) row.health = line.summary;
  row.drift.insert(row.drift.end(), line.drift.begin(), line.drift.end());
  row.version = version_of(line.image);
}

void add_details(const AgentReport&, StatusRow&) {}

class StatusTable {
 public:
  StatusTable(const Scope& scope, const std::string& host, const HostReport& report)
      : scope_(scope), cluster_(scope.cluster), host_(host), report_(report) {}

  std::vector<StatusRow> build() && {
    if (const auto host = std::ranges::find(cluster_.hosts, host_, &Deployment::Host::name);
        host != cluster_.hosts.end() && host->is_retired) {
      if (std::ranges::any_of(report_.all<ContainerReport>(),
                              [](const auto* line) { return !line->service.empty(); })) {
        add_problem("(host)", "retired", "it still has containers; `herdc deploy` removes them");
      }
    } else if (host != cluster_.hosts.end()) {
      for (const auto& service : cluster_.services) {
        if (service.runs_on(host_)) add_rows_of(service.name, [&] { add_service(service); });
      }
      add_strays(host->is_agent);
      if (host->is_agent) add_rows_of(host->group, [&] { add_agent(host->group); });
      add_rows_of(host_row, [&] { add_host(); });
      if (host->os) add_os(*host->os);
    }
    for (const auto& launcher : cluster_.launchers) {
      if (scope_.host_of(launcher) == host_) add_workloads(launcher);
    }
    return std::move(rows_);
  }

 private:
  /// Sets the `declaration` of the rows that `add_rows` adds.
  template <class Function>
  void add_rows_of(const std::string& declaration, const Function& add_rows) {
    const auto first = rows_.size();
    add_rows();
    for (auto i = first; i < rows_.size(); ++i) rows_[i].declaration = declaration;
  }

  StatusRow& add_problem(const std::string& name, const std::string& health, const std::string& problem) {
    return rows_.emplace_back(StatusRow{host_, name, health, {problem}});
  }

  template <class Kind>
  StatusRow& add(const std::string& name, const Kind* line) {
    if (line == nullptr || !line->error.empty()) {
      return add_problem(name, "unknown", line == nullptr ? "not reported" : line->error);
    }
    auto& row = rows_.emplace_back(StatusRow{host_, name, line->health, drift_of(*line)});
    row.is_healthy = line->is_healthy();
    row.needs_deployment = line->action != Report::Action::keep;
    add_details(*line, row);
    return row;
  }

  /// Adds the results of the checks and the usage of a service to its row, or those of the host if `service`
  /// is empty.
  void add_outcomes(const std::string& service, StatusRow& row) const {
    for (const auto* check : report_.all<CheckReport>()) {
      if (check->resource != service) continue;
      if (check->failed) {
        if (!may_be_down(scope_, *check)) row.failed_checks.push_back(*check);
      } else if (check->name == "connection") {
        if (!check->subject.empty()) row.unreferenced.push_back(*check);
      } else if (!check->summary.empty()) {
        row.warnings.push_back(*check);
      }
    }
    for (const auto* usage : report_.all<UsageReport>()) {
      if (usage->resource == service) row.usage.push_back(*usage);
    }
  }

  void add_unpinned(const std::string& name) {
    add_problem(name, "skipped", "herd.lock does not pin " + cluster_.unpinned.at(name));
  }

  void add_service(const Deployment::Service& service) {
    if (cluster_.unpinned.contains(service.name)) return add_unpinned(service.name);
    if (const auto* setup = report_.find<SetupReport>(); setup != nullptr && setup->needs_docker) {
      add_problem(service.name, "absent", "not deployed");
    } else {
      add(service.name, report_.find<ServiceReport>(service.name)).is_job = service.job.has_value();
    }
    rows_.back().backup = service.backup;
    rows_.back().backup_role = service.backup_role;
    add_outcomes(service.name, rows_.back());
    if (const auto* table = report_.find<RouteTableReport>(service.name); table && !table->held.empty()) {
      add_problem(service.name + " (routes)", "unhealthy",
                  "some answer 503 until a deployment has moved them");
    }
  }

  /// Adds the containers that the source does not declare on this host.
  void add_strays(bool may_lack_docker) {
    for (const auto* line : report_.all<ContainerReport>()) {
      if (may_lack_docker && !line->error.empty()) continue;
      const auto* service = cluster_.find_service(line->service);
      if (!line->error.empty()) {
        add_problem(line->resource, "unknown", line->error);
      } else if (line->service.empty()) {
        add_problem(line->resource, line->health, "not from herd.lock").version = line->image;
      } else if (service == nullptr || !service->runs_on(host_)) {
        add_problem(line->resource, line->health, "no longer declared");
      }
    }
  }

  /// An agent differs from the source until its manual steps, such as a reboot, are done.
  void add_agent(const std::string& pool) {
    if (cluster_.unpinned.contains(pool)) return add_unpinned(pool);
    const auto* line = report_.find<AgentReport>();
    auto& drift = add(pool, line).drift;
    if (line == nullptr) return;
    drift.insert(drift.end(), line->notes.begin(), line->notes.end());
    for (const auto& app : line->restarts) drift.push_back(app + " has not restarted with its new secrets");
  }

  void add_host() {
    const auto* setup = report_.find<SetupReport>();
    const auto* files = report_.find<FilesReport>();
    if (setup == nullptr || files == nullptr) {
      add_problem("(host)", "unknown", "not reported");
      return;
    }
    auto drift = drift_of(*setup);
    for (const auto& server : files->drained) {
      drift.push_back(describe_server(server, host_) + " is still drained");
    }
    if (const auto* tunnel = report_.find<TunnelReport>(); tunnel != nullptr && !cluster_.encryption) {
      drift.emplace_back("it still has the tunnel of `encryption`");
    } else if (tunnel != nullptr && (!tunnel->is_enforced() || tunnel->generation == 0)) {
      drift.emplace_back(tunnel->is_enforced() ? "it still uses its old key" : "it still accepts cleartext");
    }
    if (const auto* tunnel = report_.find<TunnelReport>()) {
      for (const auto& peer : tunnel->peers) {
        if (cluster_.is_retired(peer)) drift.push_back("the retired host " + peer + " is still a peer");
      }
    }
    if (files->action != Report::Action::keep) drift.emplace_back("the generated files differ");
    StatusRow row{host_, "(host)", files->is_drained ? "drained" : "", std::move(drift)};
    row.is_healthy = true;
    row.needs_deployment = setup->action != Report::Action::keep || files->action != Report::Action::keep ||
                           !files->drained.empty();
    add_outcomes("", row);
    if (!row.is_fine() || files->is_drained || !row.usage.empty()) rows_.push_back(std::move(row));
  }

  /// A host that was installed in another way has no image to compare.
  void add_os(const Deployment::OperatingSystem& os) {
    const auto* line = report_.find<OsReport>();
    if (line == nullptr) {
      rows_.push_back(
          {.host = host_, .service = "(os)", .health = "not installed by herdc", .is_healthy = true});
      return;
    }
    auto& row = add("(os)", line);
    row.is_healthy = true;
    if (line->image != os.id) {
      row.drift.push_back(artifact::advice("outdated; run `herdc reinstall {}`", host_));
    }
  }

  void add_workloads(const Deployment::Launcher& launcher) {
    std::map<std::string, const WorkloadReport*> lines;
    for (const auto* line : report_.workloads_on(launcher.name)) lines.emplace(line->resource, line);
    const auto* result = report_.find<LauncherReport>(launcher.name);
    std::string why_missing = "not launched from this host yet";
    if (result != nullptr) why_missing = result->error.empty() ? "not reported" : result->error;
    for (const auto& name : scope_.workloads_of(launcher)) {
      const auto* line = lines[name];
      auto& row = line != nullptr ? add(line->id, line) : add_problem(name, "unknown", why_missing);
      if (line != nullptr && !line->is_healthy()) {
        std::ranges::copy(line->notes, std::back_inserter(row.drift));
      }
      row.declaration = name;
      row.scheduler = launcher.name;
      row.is_job = launcher.workloads.at(name).is_job;
    }
  }

  const Scope& scope_;
  const Deployment& cluster_;
  const std::string& host_;
  const HostReport& report_;
  std::vector<StatusRow> rows_;
};

}  // namespace

std::vector<StatusRow> status_rows(const Scope& scope, const std::string& host, const HostReport& report) {
  return StatusTable(scope, host, report).build();
}

}  // namespace herdc::deploy
