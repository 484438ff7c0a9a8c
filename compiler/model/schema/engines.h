#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "compiler/model/schema/schema.h"

namespace herdc::schema {

/// The properties of a scheduler that matter outside its backend. Other code tests these instead of a name.
struct EngineTraits {
  std::string_view name;  ///< of the program, of its backend, and of its `provides`
  std::string_view title;
  BlockType scheduler;  ///< the kind of block that declares one
  bool runs_apps = false, runs_jobs = false;
  /// It runs the apps that have no `on`, and the pools without a scheduler as `masters`, even if the cluster
  /// does not declare it.
  bool is_default = false;
  /// Its tasks run on Mesos. Their secrets and logs are on the agents, and its launcher has neither.
  bool uses_mesos = false;
  /// Its nodes are not in the source. They pull with the launcher's logins, and volumes move between them.
  bool has_own_nodes = false;
  /// Each task has an address, on which it listens without port mapping, and each app has a DNS name.
  bool has_task_network = false;
  /// It may place all tasks of an app on one host, and applies `one_per_host` only within one version.
  bool packs_tasks = false;
  /// It rejects an external volume that two tasks would share, which its backend reports.
  bool guards_external_volumes = false;
};

inline constexpr std::array engines = {
    EngineTraits{.name = "marathon",
                 .title = "Marathon",
                 .scheduler = BlockType::service,
                 .runs_apps = true,
                 .is_default = true,
                 .uses_mesos = true,
                 .packs_tasks = true,
                 .guards_external_volumes = true},
    EngineTraits{.name = "chronos",
                 .title = "Chronos",
                 .scheduler = BlockType::app,
                 .runs_jobs = true,
                 .uses_mesos = true},
    EngineTraits{.name = "nomad",
                 .title = "Nomad",
                 .scheduler = BlockType::service,
                 .runs_apps = true,
                 .runs_jobs = true},
    EngineTraits{.name = "kubernetes",
                 .title = "Kubernetes",
                 .scheduler = BlockType::kubernetes,
                 .runs_apps = true,
                 .runs_jobs = true,
                 .has_own_nodes = true,
                 .has_task_network = true},
};

inline constexpr std::string_view default_engine =
    std::ranges::find_if(engines, &EngineTraits::is_default)->name;

/// Returns the traits of the engine `name`. For any other name, such as "", all flags are false.
inline EngineTraits traits_of(std::string_view name) {
  const auto found = std::ranges::find(engines, name, &EngineTraits::name);
  return found == engines.end() ? EngineTraits{"", "", BlockType::cluster} : *found;
}

}  // namespace herdc::schema
