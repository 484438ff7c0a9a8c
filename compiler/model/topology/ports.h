#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/views.h"

/// Who can connect to the ports of a service.
namespace herdc::topology {

/// The entry of `allow_from` that represents the cluster's hosts and the `kubernetes_nodes`.
inline constexpr std::string_view cluster_clients = "cluster";
/// The entry of `allow_from` that admits everyone.
inline constexpr std::string_view all_clients = "0.0.0.0/0";

/// Returns whether the port sets `publish = false`.
bool is_private(model::PortView port);
bool has_private_port(model::ServiceView service);

/// Returns the number at which other containers reach a port of a service. The Docker backend reports ports
/// that have none.
std::optional<std::int64_t> reachable_number(model::PortView port);

using Clients = model::ListView<model::Typed<std::string>>;

/// Returns whether an `allow_from` excludes any client.
bool is_restricted(Clients allow_from);

/// Returns whether an `allow_from` has the entry "cluster".
bool names_cluster(Clients allow_from);

/// Returns the `nodes` of all `kubernetes` blocks of the cluster.
std::vector<model::Typed<std::string>> kubernetes_nodes(const model::Model& model);

/// Returns whether `allow_from` admits a client that `other` excludes. Both have CIDR blocks, or are absent.
bool admits_others(Clients allow_from, Clients other);

/// Returns whether CIDR blocks together have at least as many public addresses as a /8, which is more than a
/// list of known clients needs.
bool is_open_to_the_public(Clients networks);

/// The port on which a Mesos agent takes commands without authentication.
struct AgentPort {
  std::int64_t number;
  Span span;                     ///< unknown for the default
  std::string_view unit_prefix;  ///< of the systemd unit that listens on it
};

/// Returns the port of the agent on `host`, or std::nullopt if `group` is not a pool of Mesos agents.
/// Source of the default: Mesos 1.11, `src/slave/flags.cpp`.
std::optional<AgentPort> agent_port(const model::Model& model, const model::Declaration& group,
                                    model::HostId host);

/// Returns whether an `allow_from` lets `host`, a host of the cluster, connect.
bool admits(Clients allow_from, const model::Host& host);

/// Returns whether an IPv4 address is outside the private, shared, loopback and link-local networks.
/// Source: RFC 1918, RFC 6598 and RFC 6890.
bool is_public_address(const std::string& address);

}  // namespace herdc::topology
