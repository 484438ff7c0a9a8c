#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "compiler/model/views.h"

/// Who can connect to the ports of a service.
namespace herdc::topology {

/// The entry of `allow_from` that represents the addresses of the cluster's hosts.
inline constexpr std::string_view cluster_clients = "cluster";

/// Returns whether the port sets `publish = false`.
bool is_private(model::PortView port);
bool has_private_port(model::ServiceView service);

/// Returns the number at which other containers reach a port of a service. The Docker backend reports ports
/// that have none.
std::optional<std::int64_t> reachable_number(model::PortView port);

/// Returns whether the port's `allow_from` excludes any client.
bool is_restricted(model::PortView port);

/// Returns whether the port's `allow_from` lets `host`, a host of the cluster, connect.
bool admits(model::PortView port, const model::Host& host);

/// Returns whether an IPv4 address is outside the private, shared, loopback and link-local networks.
/// Source: RFC 1918, RFC 6598 and RFC 6890.
bool is_public_address(const std::string& address);

}  // namespace herdc::topology
