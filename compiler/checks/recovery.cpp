#include "compiler/checks/recovery.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/formats/dockerfile/git_ignore.h"
#include "compiler/model/jobs.h"
#include "compiler/model/stored_secrets.h"
#include "compiler/support/base/text.h"
#include "compiler/support/source/source_map.h"

namespace herdc::checks {
namespace {

/// Finds the volumes with data, and the jobs that have backups of them.
class BackupCoverage {
 public:
  explicit BackupCoverage(const model::Model& model) : model_(model) {
    for (const auto service : model::all<model::ServiceView>(model)) {
      const auto id = model.id_of(service);
      if (const auto job = model::job_of(model, service)) {
        add_job(id, job);
      } else if (!model.runners.contains(id)) {  // a proxy or a DNS server recreates its state
        add_writer(id, service);
      }
    }
    for (const auto app : model::all<model::AppView>(model)) add_writer(model.id_of(app), app);
    for (const auto job : model::all<model::JobView>(model)) add_job(model.id_of(job), job);
  }

  /// Returns why the data of `volume` could be lost with a host, or "".
  std::string risk_of(model::VolumeView volume) const {
    const auto id = model_.id_of(volume);
    if (!hosts_.contains(id) || volume.type().value_or("directory") == "socket") return "";
    // These are the destinations and the work directories of a component's backups.
    if (volume->owner.valid() && of_backups_.contains(id) && !restored_.contains(id)) return "";
    if (!backups_.contains(id)) return "it has no backup";

    std::string risk;
    auto uncovered = hosts_.at(id);
    for (const auto& backup : backups_.at(id)) {
      if (auto found = risk_of_destination(backup, hosts_.at(id)); !found.empty()) {
        risk = std::move(found);
        continue;
      }
      for (const auto host : model_.hosts_of(backup.id)) uncovered.erase(host);
      if (backup.covers_service || uncovered.empty()) return "";
    }
    std::vector<std::string> names;
    for (const auto host : uncovered) names.push_back(model_.hosts[host].name);
    return risk.empty() ? "it has no backup on " + enumerate(names) : risk;
  }

 private:
  using HostSet = std::set<model::HostId>;

  struct Backup {
    model::DeclId id;
    model::JobView job;
    bool covers_service;  ///< otherwise, it covers only the volume on the job's host
  };

  template <class View>
  static std::vector<model::DeclId> writable_volumes(View workload) {
    std::vector<model::DeclId> volumes;
    for (const auto& [path, mount] : workload.mounts()) {
      if (!mount.read_only().is_true()) volumes.push_back(*mount.volume());
    }
    return volumes;
  }

  template <class View>
  void add_writer(model::DeclId id, View workload) {
    const auto hosts = model_.hosts_of(id);
    for (const auto volume : writable_volumes(workload)) hosts_[volume].insert(hosts.begin(), hosts.end());
  }

  void add_job(model::DeclId id, model::JobView job) {
    if (job.backs_up().empty() && job.restores().empty() && job.guards().empty()) return add_writer(id, job);
    for (const auto& [path, mount] : job.mounts()) of_backups_.insert(*mount.volume());
    for (const auto volume : job.restores()) {
      restored_.insert(*volume);
      backups_[*volume].push_back({id, job, false});
    }
    if (model::mode_of(job) != model::JobMode::scheduled) return;
    for (const auto service : job.backs_up()) {
      for (const auto volume : writable_volumes(model::ServiceView(model_[*service]))) {
        backups_[volume].push_back({id, job, true});
      }
    }
  }

  /// Returns why a backup may be on the `hosts` of the data, or "". The variables are those of
  /// `std.backup.destination`.
  std::string risk_of_destination(const Backup& backup, const HostSet& hosts) const {
    const auto variable = [&](std::string_view name) {
      return backup.job.env()[name].as_string().value_or("");
    };
    const auto server = variable("BACKUP_HOST");
    const auto own_hosts = model_.hosts_of(backup.id);
    const auto has_backup = [&](model::HostId id) {
      if (server.empty()) return std::ranges::count(own_hosts, id) > 0;
      const auto& host = model_.hosts[id];
      return server == host.address || server == host.public_address || server == host.name ||
             server.starts_with(host.name + ".");
    };
    if (std::ranges::none_of(hosts, has_backup)) return "";
    if (!server.empty() || variable("BACKUP_TYPE") == "local") return "its backup is on the same host";
    return fmt::format("job {} may keep its backup on the same host", backup.job->name);
  }

  const model::Model& model_;
  std::map<model::DeclId, HostSet> hosts_;                ///< of the writers, by volume
  std::map<model::DeclId, std::vector<Backup>> backups_;  ///< by volume
  std::set<model::DeclId> of_backups_;                    ///< the volumes that those jobs mount
  std::set<model::DeclId> restored_;
};

/// Returns why a clone and the key do not have the value of `secret`, or "".
std::string risk_of_secret(const model::Model& model, model::SecretView secret) {
  if (secret.file()) return "it was placed on the hosts manually, in " + *secret.file();
  if (secret.marathon()) return "it was placed in Marathon's secret store manually";
  if (secret.from_env()) return "it comes from the variable " + *secret.from_env();
  if (secret.command()) return fmt::format("it comes from `{}`", join(secret.command().to_vector(), " "));
  if (secret.vault()) return "it needs the password of " + secret.vault().file()->path;
  if (model.secret_versions.contains(secret->name)) return "";
  return "it has no value in " + model::secrets_file_name(model.environment);
}

std::vector<std::string> ignored_inputs(const model::Model& model, const FileSystem& project) {
  std::set<std::string> paths;
  if (!model.secret_versions.empty()) paths.insert(model::secrets_file_name(model.environment));
  for (const auto& file : model.files) {
    if (!file.path.starts_with(standard_prefix)) paths.insert(file.path);
  }
  return dockerfile::git_ignored_files(project, {paths.begin(), paths.end()});
}

}  // namespace

std::vector<Unrecoverable> find_unrecoverable(const model::Model& model, const FileSystem& project) {
  std::vector<Unrecoverable> found;
  const BackupCoverage backups(model);
  for (const auto volume : model::all<model::VolumeView>(model)) {
    found.push_back({"volume", volume->name, backups.risk_of(volume)});
  }
  for (const auto secret : model::all<model::SecretView>(model)) {
    found.push_back({"secret", secret->name, risk_of_secret(model, secret)});
  }
  for (const auto& path : ignored_inputs(model, project)) found.push_back({"file", path, "git ignores it"});
  std::erase_if(found, [](const Unrecoverable& entry) { return entry.reason.empty(); });
  return found;
}

}  // namespace herdc::checks
