#pragma once

#include <string>

/// Translates HAProxy's names, which the hosts report, to those of the source.
/// The scripts find the same names in the route table.
namespace herdc::deploy {

/// Returns "route LABEL" for the result of `topology::backend_name`.
std::string describe_route(const std::string& backend);

/// Describes a server of the form PROXY/BACKEND/[TARGET:]HOST: "web on ops1 in route * of proxy edge".
/// `proxy_host` is the host on which that proxy runs.
std::string describe_server(const std::string& server, const std::string& proxy_host);

}  // namespace herdc::deploy
