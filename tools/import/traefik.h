#pragma once

#include "tools/import/draft.h"

/// The labels of Traefik's Docker provider, versions 2 and 3.
namespace herdc::importer {

struct TraefikRoute {
  std::vector<std::string> patterns;  ///< as in a `route`; empty if the router cannot be converted
  std::string port;                   ///< in the container; empty if the labels name none
  std::string source;
};

/// Returns whether a Compose service runs Traefik itself.
bool is_traefik(const Input& service);
bool has_routes(const Input& labels);

/// Returns one route for each HTTP router. A router with middlewares has no patterns, because they may
/// restrict access.
std::vector<TraefikRoute> traefik_routes(const Input& labels);

/// Adds the routes to `proxy`. `ports` has the names of the service's TCP ports, by number.
void add_routes(Draft& draft, Block& proxy, const Name& service, const Input& labels,
                const std::map<std::string, Name>& ports);

}  // namespace herdc::importer
