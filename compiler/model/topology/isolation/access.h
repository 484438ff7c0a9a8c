#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "compiler/model/views.h"

/// The ports in the cluster that the source of each container references. The firewall and `herdc plan` read
/// this. docs/concepts/isolation.md describes the rules.
namespace herdc::topology {

enum class Isolation { off, report, enforce };

Isolation isolation_of(const model::Model& model);

/// Returns whether the isolation is on, and `service` joins a Docker network that herdc manages.
bool is_isolated(const model::Model& model, model::ServiceView service);

/// A setting with which an isolated container can send packets that the firewall does not attribute to it.
struct Bypass {
  std::string reason;  ///< continues "because it": "is privileged"
  Span span;
};
std::vector<Bypass> bypasses_of(const model::Model& model, model::ServiceView service);

/// An entry of `host_links`.
struct HostLink {
  std::string address;  ///< empty for all hosts
  std::int64_t port;
};
/// Parses "PORT" or "ADDRESS:PORT". Returns std::nullopt for anything else.
std::optional<HostLink> parse_host_link(const std::string& text);

/// A range of ports, either in the containers of a service or on addresses of the hosts.
struct Socket {
  std::string protocol = "any";  ///< "tcp", "udp", or "any" for both
  std::int64_t first = 1, last = 65535;
  bool is_in_container = false;          ///< only a client on the same host and network can reach it
  std::set<std::string> addresses = {};  ///< empty if `is_in_container`
  /// The hosts that have it on all of their addresses: the `address` of each, or else its name.
  std::set<std::string> open_hosts = {};

  bool overlaps(const Socket& other) const;
};

/// Something that a container can be allowed to connect to.
struct Destination {
  model::DeclId service;     ///< invalid for ports that no service declares
  bool is_declared = false;  ///< it is an entry of the service's `ports`
  std::vector<Socket> sockets = {};
  Span span = {};  ///< of the port, or else of the first reference
};

struct AccessMatrix {
  /// The names of the destinations that one client may connect to, each with the reference that allows it.
  using Grants = std::map<std::string, Span, NaturalLess>;

  /// By name: "db:5432", "dns:53/udp", "db:*" for all ports of its containers, "*:22" for a port of all
  /// hosts, and "10.0.0.1:22" for that of one.
  std::map<std::string, Destination, NaturalLess> destinations;
  /// By the name of each service and job that the firewall identifies. Unless it `is_isolated`, it has only
  /// the grants that lead to a `guarded` destination.
  std::map<std::string, Grants> clients;
  std::set<std::string> addresses;  ///< the IPv4 addresses that the source gives the cluster

  /// The destinations without authentication, for which a container needs a grant even without isolation.
  std::set<std::string, NaturalLess> guarded;

  /// A service, an app or a job that references such a destination.
  struct GuardedClient {
    model::DeclId id;
    Grants grants;                   ///< only those that lead to one
    std::set<model::DeclId> groups;  ///< the pools and groups of machines where it can run
    /// It is on a bridge where the firewall cannot identify it, so its neighbors get its grants too.
    bool shares_grants = false;
  };
  std::vector<GuardedClient> guarded_clients;
};

/// Computes the matrix of a valid model, after the backends have added their services. It is empty if the
/// isolation is off and nothing is `guarded`.
AccessMatrix access_matrix(const model::Model& model);

/// Returns the pools and groups of machines on which a client of a `guarded` port of a proxy can run.
std::set<model::DeclId> groups_using(const model::Model& model, const AccessMatrix& matrix,
                                     model::ProxyView proxy, std::int64_t port);

/// Returns whether a destination belongs to `service` or to one of its replicas.
bool is_own(const model::Model& model, const Destination& destination, model::DeclId service);

}  // namespace herdc::topology
