#include "tools/deploy/planner/data/migrations.h"

#include "compiler/formats/artifact/advice.h"

#include <fmt/format.h>

#include <algorithm>

namespace herdc::deploy {
namespace {

/// Returns the jobs without a schedule that are among `users`, or that start after one of them, directly or
/// indirectly.
std::vector<const Deployment::Service*> find_dependent_jobs(const Deployment& cluster, Names users) {
  std::vector<const Deployment::Service*> jobs;
  for (const auto& service : cluster.services) {  // in start order
    if (!service.guards.empty()) continue;
    if (std::ranges::any_of(service.after, [&](const auto& name) { return users.contains(name); })) {
      users.insert(service.name);
    }
    if (service.job == model::JobMode::once && users.contains(service.name)) jobs.push_back(&service);
  }
  return jobs;
}

/// Returns the step that updates a service on a host, or null.
Step* find_update_step(Draft& draft, const Deployment::Service& service, const std::string& host) {
  const auto step = std::ranges::find_if(draft.steps, [&](const Step& one) {
    return one.is<UpdateService>() && one.name() == service.name && one.host == host;
  });
  return step == draft.steps.end() ? nullptr : &*step;
}

/// Makes the plan name a job that has succeeded. `reason` completes "runs again".
void announce_migration(Draft& draft, const Deployment::Service& job, const std::string& reason) {
  const auto& host = job.hosts.front();
  if (!draft.scope.includes(job.name)) {
    draft.plan.notes.emplace_back(host,
                                  fmt::format("a later deployment runs job {} again {}", job.name, reason));
    return;
  }
  auto* step = find_update_step(draft, job, host);
  if (step == nullptr) step = &draft.steps.emplace_back(Step{UpdateService{&job}, host, "run"});
  step->details.push_back("runs again " + reason);
}

/// Returns the migrations of the data of `users` on the selected hosts, and announces them with `reason`.
std::vector<Migration> add_migrations(Draft& draft, const Names& users, const std::string& reason) {
  std::vector<Migration> migrations;
  for (const auto* job : find_dependent_jobs(draft.scope.cluster, users)) {
    const auto& host = job->hosts.front();
    if (!draft.scope.hosts.contains(host)) {
      draft.plan.notes.push_back(artifact::advice(
          "{0} is not selected, so its job {1} is not repeated; run `herdc run {1}` if it is a migration",
          host, job->name));
      continue;
    }
    const auto* line = draft.find<ServiceReport>(host, job->name);
    const auto* container = draft.find<ContainerReport>(host, job->name);  // also outside --only
    const auto last_success = line != nullptr        ? line->last_success
                              : container != nullptr ? container->last_success
                                                     : "";
    migrations.push_back({job, last_success});
    if (!last_success.empty()) announce_migration(draft, *job, reason);
  }
  return migrations;
}

/// Returns whether a service is running with files in a volume, at the path that the source declares.
bool is_in_use(const Draft& draft, const Deployment::Service& service, const std::string& host,
               const std::string& volume) {
  const auto* line = draft.find<ServiceReport>(host, service.name);
  const auto* container = draft.find<ContainerReport>(host, service.name);
  const auto* mount = draft.find<MountReport>(host, volume);
  return line != nullptr && line->running && container != nullptr && mount != nullptr &&
         container->has_files_in(volume) &&
         std::ranges::count(mounts_on(service, host), mount->storage, &Deployment::Mount::storage) > 0;
}

/// Returns whether --init-volume names one of the volumes of a service on each of its hosts. For a volume
/// that is in use, the option only accepts the present files, on which no job must run a second time.
bool starts_without_data(const Draft& draft, const Deployment::Service& service) {
  return std::ranges::any_of(service.volumes, [&](const auto& volume) {
    return std::ranges::all_of(service.hosts, [&](const auto& host) {
      return draft.scope.overrides.empty_volumes.contains({host, volume}) &&
             !is_in_use(draft, service, host, volume);
    });
  });
}

}  // namespace

void plan_migrations(Draft& draft) {
  for (auto& move : draft.moves) {
    if (!move.is_restore() || move.is_committed) continue;
    Names users;
    for (const auto* service : move.services) users.insert(service->name);
    move.migrations = add_migrations(draft, users, "if its last run is newer than the backup");
  }

  for (const auto& service : draft.scope.cluster.services) {
    if (service.job || service.hosts.empty() || !starts_without_data(draft, service)) continue;
    const auto& host = service.hosts.front();
    if (find_update_step(draft, service, host) == nullptr) continue;
    auto migrations = add_migrations(draft, {service.name}, "because " + service.name + " has lost its data");
    // The new steps may have moved that one.
    find_update_step(draft, service, host)->as<UpdateService>()->migrations = std::move(migrations);
  }
}

}  // namespace herdc::deploy
