#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/model.h"
#include "compiler/model/schema/engines.h"

/// The calls of ENGINE/launch.sh with which herdc deploys, examines and runs the apps and jobs on schedulers.
/// docs/reference/launchers.md describes the interface that all of these scripts have.
namespace herdc::topology {

/// The launcher of one scheduler.
struct Launcher {
  std::string name;  ///< of the scheduler
  std::string_view engine;
  model::DeclId scheduler;  ///< invalid for a Marathon that the cluster does not declare
  /// The hosts that can run it, by their names in Ansible's inventory. If it `is_local`, this is one name
  /// that no machine has.
  std::vector<std::string> hosts = {};
  bool is_local = false;                      ///< it runs on the deploying machine
  std::vector<std::string> arguments = {};    ///< the options that select the scheduler
  std::vector<model::DeclId> workloads = {};  ///< the apps and jobs
  Span span = {};  ///< of the scheduler's `provides`, or else of the scheduler or the cluster
  Span hosts_span = {};
};

/// Returns whether the agents of `pool` run the tasks that `launcher` launches.
bool has_pool(const model::Model& model, const Launcher& launcher, model::DeclId pool);

/// Returns whether `engine` needs a launcher even without apps and jobs, to remove the last ones. That is the
/// case if the cluster declares one of its schedulers.
bool keeps_launcher(const model::Model& model, std::string_view engine);

/// Returns the launchers in launch order: those of Marathon, which runs Chronos, and then the others.
std::vector<Launcher> launchers_of(const model::Model& model);

/// Returns whether the cluster has anything to deploy to: a host, or a launcher that needs none.
bool is_deployable(const model::Model& model);

/// Returns the jobs of `engine`, each after those that it waits for, and otherwise by name.
std::vector<model::DeclId> ordered_jobs(const model::Model& model, std::string_view engine);

}  // namespace herdc::topology
