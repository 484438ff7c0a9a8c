#pragma once

#include <string>
#include <vector>

#include "compiler/model/relocations.h"
#include "compiler/model/topology/engines/launchers.h"
#include "compiler/model/views.h"

/// Where the apps and jobs on schedulers keep their data. runtime/launcher/mounts.sh derives the same facts
/// from the definitions that a scheduler has.
namespace herdc::topology {

/// A volume that an app or a job on a scheduler mounts.
struct ScheduledMount {
  model::VolumeView volume;
  std::string container;  ///< the path in the container
  /// The `host_path`, or DRIVER/NAME for an `external` volume. Empty for a volume with a `size`, which
  /// belongs to its app.
  std::string source;
  bool holds_data = false;  ///< it is writable, and not a socket
  Span span;
};

/// Returns the mounts of an app, or of a job on a scheduler.
std::vector<ScheduledMount> scheduled_mounts(const model::Model& model, const model::Declaration& workload);

/// Returns the host name or the pattern of the first constraint that ties an app to certain hosts, or "".
std::string pinned_hosts(const model::Declaration& workload);

/// Returns whether a task would lack the data of a `host_path` on another host.
bool needs_its_host(const model::Model& model, const model::Declaration& workload,
                    const ScheduledMount& mount);

/// Describes where a launcher puts its workloads: "scheduler NAME", or the namespace and the context on
/// Kubernetes, which stay the same if its block is renamed.
std::string site_of(const model::Model& model, const Launcher& launcher);

/// Returns the sources of the values in `site_of`, apart from the scheduler's name.
std::vector<Span> site_spans(const model::Model& model, const Launcher& launcher);

/// Returns the location of a mount as a `previous` block names it. Its host is the scheduler.
model::DataLocation location_of(const Launcher& launcher, const model::Declaration& workload,
                                const ScheduledMount& mount);

}  // namespace herdc::topology
