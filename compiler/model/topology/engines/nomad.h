#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/secret_outputs.h"
#include "compiler/model/views.h"

/// How launchers, proxies and Nomad clients reach the servers of a service with `provides = "nomad"`.
namespace herdc::topology {

/// The name in the certificate of every server. Source: Nomad 1.11, `helper/tlsutil/config.go`.
inline constexpr std::string_view nomad_server_name = "server.global.nomad";

/// One port of one server.
struct NomadAddress {
  std::string address;
  std::int64_t port;
  std::vector<Span> origins;
};

/// The addresses and credentials of a Nomad service. Each certificate is a PEM file that includes its key.
struct NomadServers {
  std::vector<NomadAddress> http, rpc;     ///< one for each host, or none if the service lacks the port
  model::SecretOutput ca;                  ///< absent if the servers do not use TLS
  model::SecretOutput server_certificate;  ///< for the servers, and for the launcher on their hosts
  model::SecretOutput client_certificate;  ///< for Nomad clients
  model::SecretOutput reader_certificate;  ///< for proxies, which send no token
  model::SecretOutput token;               ///< the management token; absent if the servers do not use ACLs
};

/// Returns whether a declaration is a service with `provides = "nomad"`.
bool is_nomad(const model::Declaration& service);

/// Reads the ports `http` and `rpc` of `service`, and the outputs that are named like the secrets above. The
/// model may have errors.
NomadServers nomad_servers(const model::Model& model, model::DeclId service);

/// Returns the tasks that the `nomad` block of an app or a job describes: its own, and any sidecars.
std::vector<model::MapView<model::AnyView>> raw_nomad_tasks(const model::Declaration& workload);

}  // namespace herdc::topology
