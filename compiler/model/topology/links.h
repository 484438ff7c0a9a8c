#pragma once

#include <vector>

#include "compiler/model/views.h"

/// The service names that resolve in a container. docs/concepts/networking.md describes the rules.
namespace herdc::topology {

/// A service whose name resolves in the containers of another service, its client.
struct Link {
  model::ServiceView target;
  Span span;  ///< The use of the name, or else the entry of `after`.
  /// Whether the client is known to use the name, so that it must resolve on all of the client's hosts.
  /// Otherwise only `after` lists the target, and the name resolves where it leads to a container.
  bool required = false;
};

/// Returns the links of `client`, ordered like the edges. Reading only the hosts of a service makes no link.
std::vector<Link> links_of(const model::Model& model, model::ServiceView client);

/// The name of the cluster's own Docker network in `networks`.
inline constexpr std::string_view default_network = "default";

/// Returns the Docker networks that `service` joins, in the order of the source. There are none unless it has
/// a bridge network.
std::vector<std::string> networks_of(model::ServiceView service);

bool have_common_network(model::ServiceView client, model::ServiceView target);

/// Returns whether the name of `target` leads to its container on the hosts that it shares with `client`. On
/// all other hosts, and if the result is false, the name leads to the addresses of the target's hosts.
bool shares_network(const model::Model& model, model::ServiceView client, model::ServiceView target);

}  // namespace herdc::topology
