#pragma once

#include <map>
#include <vector>

#include "compiler/backend/mesos/agent_pool.h"

namespace herdc::mesos {

/// Returns the isolators of an agent whose pool sets none. ClusterD aborts with its own default.
constexpr std::string_view default_isolation(bool is_clusterd) {
  return is_clusterd ? "cgroups/cpu,cgroups/mem" : "posix/cpu,posix/mem";
}

/// Returns the flags that each host of `pool` needs for the apps that it can run, unless it sets them itself.
std::map<model::HostId, std::vector<FlagFile>> flags_for_apps(const model::Model& model,
                                                              model::SlavesView pool);

}  // namespace herdc::mesos
