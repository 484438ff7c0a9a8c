#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/views.h"

namespace herdc::topology {

/// Returns all maps in the `kubernetes` block of an app or a job, at any depth. The result is empty for other
/// declarations.
std::vector<model::MapView<model::AnyView>> raw_kubernetes_maps(const model::Declaration& workload);

/// Converts a name of herdc to a DNS label by replacing `_` and `.`.
std::string dns_label(std::string_view name);

/// Returns the numbers on which the pods of an app listen, by the names of its `ports`. A port without
/// `listen` and `host_port` gets the first free number from 8080.
std::map<std::string, std::int64_t> pod_ports(model::MapView<model::PortView> ports);

/// Returns the number of a port in a pod, or an absent view if `pod_ports` assigns one.
inline model::Typed<std::int64_t> fixed_pod_port(model::PortView port) {
  return port.listen() ? port.listen() : port.host_port();
}

}  // namespace herdc::topology
