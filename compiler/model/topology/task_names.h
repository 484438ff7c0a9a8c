#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/topology/links.h"
#include "compiler/model/views.h"

/// The names of hosts and services that resolve in the tasks of an app or of a job on a scheduler. A task is
/// on no network of the cluster and may not use its DNS servers, so each engine adds them to /etc/hosts.
namespace herdc::topology {

/// Returns whether `declaration` is an app, or a job on a scheduler.
bool has_tasks(const model::Declaration& declaration);

/// Returns whether the tasks of `workload` have an /etc/hosts to which their engine can add entries.
bool accepts_host_entries(const model::Declaration& workload);

/// Returns the services whose names `workload` or its images use. All of these links are `required`. There
/// are none unless it `accepts_host_entries`.
std::vector<Link> task_links_of(const model::Model& model, const model::Declaration& workload);

/// A line of /etc/hosts.
struct HostEntry {
  std::string name;
  std::string address;
  std::vector<Span> origins;  ///< The first is the use of the name.

  /// Returns the value of Docker's `--add-host`.
  std::string to_text() const { return name + ":" + address; }
};

/// Returns the entries that the tasks of `workload` need on `engine`, sorted by name: for the hosts that its
/// settings mention, for those of the services that its images read, and for its `task_links_of`.
std::vector<HostEntry> task_host_entries(const model::Model& model, const model::Declaration& workload,
                                         std::string_view engine);

}  // namespace herdc::topology
