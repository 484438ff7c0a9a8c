#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "compiler/model/validation/reported_name.h"
#include "compiler/support/base/result.h"

/// The lines of a script's report, with one type for each kind. docs/reference/host-reports.md describes
/// their members. Hosts are not trusted. Each name has a type of reported_name.h. A plain string may contain
/// anything, so it may only be shown, compared, or passed on as one argument.
namespace herdc::deploy {

/// The exit statuses of the host script that are not plain failures.
inline constexpr int status_waiting = 3, status_locked = 4;

/// The members that lines of all kinds have.
struct Report {
  enum class Action {
    keep,
    add,
    update,
    update_in_place,
    reload,
    restart,
    replace,
    run,
    remove,
    provision,
    take_over
  };
  using Strings = std::vector<std::string>;

  ReportedResource resource;
  Action action = Action::keep;
  Strings changes, notes;
  std::string health, waiting, error;

  /// Returns whether the resource is healthy. A job is unless its last run has failed.
  bool is_healthy() const;
};

/// The kind `host`.
struct IdentityReport : Report {
  std::string record, machine;
  ReportedName revision, architecture;
  ReportedReferences addresses;  ///< IPv4 and IPv6
  ReportedNames admits;
  bool is_drained = false, is_new = false, claimable = false;
};

/// The deployment that holds the lock of a host.
struct LockReport : Report {
  ReportedName token;
  std::string user, machine, pid, since;
};

/// Whether the host has the present release, and what is drained.
struct FilesReport : Report {
  ReportedNames linked;
  ReportedReferences drained;
  bool is_drained = false;
};

/// The operating system of a host that herdc has installed.
struct OsReport : Report {
  std::string summary;
  ReportedReference image;
  Strings drift;
};

/// The result of machines/GROUP/prepare.sh.
struct SetupReport : Report {
  bool needs_docker = false;
};

/// The WireGuard tunnel of a host. A host without one reports none.
struct TunnelReport : Report {
  std::string stage, key;
  std::int64_t port = 0;
  std::int64_t generation = 0;  ///< 0 while the host has not started to use its newest key
  ReportedNames peers, silent;

  bool is_enforced() const { return stage == "enforced"; }
};

/// The result of the script of a service or a job. `resource` is its name.
struct ServiceReport : Report {
  bool running = false, needs_image = false, unfinished = false, leader = false, adopts = false;
  bool broken = false;    ///< the container runs or keeps crashing, and will hardly recover by itself
  bool promoted = false;  ///< the update has made the surge container the service's own
  ReportedReference image;
  std::string restart_count;
  std::int64_t uptime_seconds = 0;  ///< of the container, after an update
  std::string last_run, last_success, last_backup, next_run;
  ReportedVolumes abandons, emptied;
  ReportedReferences endpoints, missing_images;
  Strings blockers;
  Strings changed_secrets;  ///< those that are new, changed or gone since it last loaded them
};

/// A container on the host, which need not be declared. `resource` is its name.
struct ContainerReport : Report {
  ReportedName service;
  ReportedReference image;
  std::string last_success;
  ReportedVolumes volumes, transient;  ///< the writable ones that have files; only the first hold data
  bool is_kept_stopped = false;

  bool has_files_in(const std::string& volume) const;
};

/// A container that a service has replaced with --adopt, and that --prune can remove.
struct AdoptedReport : Report {};

/// A volume of a container. `resource` is its name.
struct MountReport : Report {
  ReportedName service;
  ReportedVolume target, storage;
  bool is_writable = false;
};

/// The state of a volume whose data is moving or has moved. `resource` is its name.
struct VolumeReport : Report {
  ReportedName state, service;
  ReportedVolume storage, peer_storage;
  ReportedNames peers;
};

/// The result of a check of an outcome. `resource` is the service, or empty for the host itself.
struct CheckReport : Report {
  std::string name, subject, summary;
  bool failed = false;
  bool is_forecast = false;  ///< the failure only announces a future one, as a nearly full disk does
};

/// A measurement. `resource` is the service, or empty for the host itself.
struct UsageReport : Report {
  std::string name, subject;
  std::int64_t used = 0, limit = 0;  ///< in bytes or thousandths of a CPU; 0 means no limit
  bool is_hidden = false;            ///< a directory above the volume keeps other users out
  bool is_open = false;              ///< the mode of the volume itself does not
};

/// The members that must join or leave an ensemble.
struct MembersReport : Report {
  ReportedReferences joining, leaving;
};

/// The state of the running proxy `resource`.
struct RoutesReport : Report {
  ReportedNames drained;
};

/// The routes that the proxy `resource` has now.
struct RouteTableReport : Report {
  Strings routes, held;
};

/// An image that the host could not fetch. `resource` is its reference.
struct ImageReport : Report {
  std::string summary;
};

/// The result of slaves/POOL/provision.sh.
struct AgentReport : Report {
  Strings removals;
  ReportedNames restarts;
};

/// The last line of a launcher. It has an `error` if the scheduler `resource` could not be asked.
struct LauncherReport : Report {};

/// The kinds `app` and `job`.
struct WorkloadReport : Report {
  bool is_job = false, has_data = false;
  bool keeps_images = false;  ///< the launcher knows that none of the `changes` can start another image
  ReportedName scheduler;
  ReportedReference id;
  std::string summary;
  std::string last_run, next_run;
  Strings hosts, drift;
  ReportedNames changed_secrets;  ///< those of which the scheduler stores another value

  /// Returns the number of an app's tasks on an agent. A scheduler may know it by another name.
  std::size_t tasks_on(const std::string& name, const std::string& address) const;
};

using ReportLine = std::variant<IdentityReport, LockReport, FilesReport, OsReport, SetupReport, ServiceReport,
                                ContainerReport, AdoptedReport, MountReport, VolumeReport, CheckReport,
                                UsageReport, MembersReport, RoutesReport, RouteTableReport, ImageReport,
                                AgentReport, LauncherReport, WorkloadReport, TunnelReport>;

/// Returns the members of a line that do not depend on its kind.
const Report& common_part(const ReportLine& line);
Report& common_part(ReportLine& line);

/// The copy of a secret that one of its users has on a host.
struct SecretCopy {
  std::string kind;  ///< of the user: "service", "agent" or "app"
  std::string user, secret;
  bool is_selected = false;  ///< the deployment updates it
};

/// Everything that one host has reported.
struct HostReport {
  std::vector<ReportLine> lines;
  /// The directories and Docker volumes that hold valid data, among those of the pending `previous` blocks.
  std::set<std::string> filled_storage = {};
  /// Those of the `copies_to_compare` whose value differs from the one that the deployment delivers.
  std::vector<SecretCopy> outdated_copies = {};

  /// Returns the last line of a kind, about `resource` unless that is empty. Returns null if there is none.
  template <class Kind>
  const Kind* find(std::string_view resource = {}) const {
    for (auto line = lines.rbegin(); line != lines.rend(); ++line) {
      const auto* found = std::get_if<Kind>(&*line);
      if (found != nullptr && (resource.empty() || found->resource == resource)) return found;
    }
    return nullptr;
  }

  /// Returns all lines of a kind.
  template <class Kind>
  std::vector<const Kind*> all() const {
    std::vector<const Kind*> found;
    for (const auto& line : lines) {
      if (const auto* match = std::get_if<Kind>(&line)) found.push_back(match);
    }
    return found;
  }

  /// Returns the lines about the apps and jobs on a scheduler.
  std::vector<const WorkloadReport*> workloads_on(std::string_view scheduler) const;

  void append(const HostReport& other);
};

/// The reports by the name of their host.
using HostReports = std::map<std::string, HostReport>;

/// Returns the name of an action, such as "update in place".
std::string_view to_text(Report::Action action);

/// Parses JSON lines. Fails on anything that it cannot interpret, so that no change is overlooked, on an
/// invalid name, and on more than 100,000 lines and list items. Shortens each string to 8 KiB, and replaces
/// its NUL bytes.
Result<HostReport> parse_report(std::string_view text);

}  // namespace herdc::deploy
