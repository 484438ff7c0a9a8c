// Finds access rules that a client can avoid by using another route to the same server.

#include <fmt/format.h>

#include "compiler/backend/haproxy/route_builder.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/workloads.h"

namespace herdc::haproxy {
namespace {

using topology::RoutePattern;

/// Returns the field that restricts the clients of `route`, or "" if there is none.
std::string restriction_of(const Route& route) {
  if (route.source.auth()) return "auth";
  return topology::is_restricted(route.source.allow_from()) ? "allow_from" : "";
}

/// Returns a name for each destination of `route`. One without authentication is left out, because every
/// unrestricted route to it is reported as HERD4115.
std::vector<std::string> destinations_of(const model::Model& model, const Route& route) {
  std::vector<std::string> names;
  for (const auto port : topology::ports_of(route.source)) {
    if (!model::unauthenticated(model, model[port->owner])) {
      names.push_back(fmt::format("{}.{}", model[port->owner].path, port->key));
    }
  }
  for (const auto server : topology::servers_of(route.source)) names.push_back(*server);
  return names;
}

bool is_below(const std::string& path, const std::string& prefix) {
  return (path + "/").starts_with(prefix + "/");
}

/// Returns the prefix of the paths that a server receives through `entry`.
std::string forwarded_path(const SiteEntry& entry) {
  const auto& path = entry.pattern->path;
  const auto stripped = entry.route->source.strip_prefix().value_or("");
  return is_below(path, stripped) ? path.substr(stripped.size()) : path;
}

/// Returns the route with the longest prefix of `path`, or null.
const Route* route_for(const Site& site, std::string path) {
  while (!site.contains(path) && !path.empty()) path.erase(path.rfind('/'));
  return site.contains(path) ? site.at(path).route : nullptr;
}

/// The restricted routes of one destination.
struct Restricted {
  const Route* first = nullptr;
  /// The routes of paths, by the prefix that the server receives. A route for a whole host name is left out,
  /// because a server can tell its host names apart.
  std::map<std::string, const Route*> paths;
};

class BypassCheck {
 public:
  BypassCheck(const model::Model& model, const Proxy& proxy, DiagnosticSink& sink)
      : model_(model), proxy_(proxy), sink_(sink) {}

  void run() {
    for (const auto& route : proxy_.routes) {
      if (route.valid && !restriction_of(route).empty()) add_restricted(route);
    }
    if (restricted_.empty()) return;
    sites_ = sites_of(proxy_);
    for (const auto& route : proxy_.routes) {
      if (route.valid && restriction_of(route).empty()) check_open(route);
    }
  }

 private:
  void add_restricted(const Route& route) {
    for (const auto& name : destinations_of(model_, route)) {
      auto& restricted = restricted_.try_emplace(name, Restricted{&route, {}}).first->second;
      for (const auto& pattern : route.patterns) {
        if (!pattern.path.empty()) restricted.paths.emplace(forwarded_path({&route, &pattern}), &route);
      }
    }
  }

  /// Reports at most one bypass through `route`.
  void check_open(const Route& route) {
    for (const auto& name : destinations_of(model_, route)) {
      if (const auto found = restricted_.find(name); found != restricted_.end()) {
        for (const auto& pattern : route.patterns) {
          if (pattern.port != 0 ? report_port(pattern, *found->second.first)
                                : check_paths(route, pattern, found->second)) {
            return;
          }
        }
      }
    }
  }

  bool report_port(const RoutePattern& pattern, const Route& restricted) {
    report(pattern, pattern.text, restricted)
        .with_hint(fmt::format("set `allow_from` in `service_ports` or in a route \"{}\"", pattern.text));
    return true;
  }

  bool check_paths(const Route& route, const RoutePattern& pattern, const Restricted& restricted) {
    for (const auto& [forwarded, owner] : restricted.paths) {
      const auto path = route.source.strip_prefix().value_or("") + forwarded;
      if (route_for(sites_.at(pattern.host), path) != &route) continue;
      report(pattern, pattern.host + path, *owner)
          .with_hint(fmt::format("restrict \"{}{}\" too, for example by adding it to the `aliases` of `{}`",
                                 pattern.host, path, owner->label));
      return true;
    }
    return false;
  }

  diagnostics::Diagnostic& report(const RoutePattern& pattern, const std::string& url,
                                  const Route& restricted) {
    return sink_
        .report(catalog::route_bypassed, pattern.span, url, restriction_of(restricted), restricted.label)
        .with_note(restricted.span, "this route has the same destination");
  }

  const model::Model& model_;
  const Proxy& proxy_;
  DiagnosticSink& sink_;
  std::map<std::string, Restricted> restricted_;  ///< by destination
  std::map<std::string, Site> sites_;
};

}  // namespace

void check_bypasses(const model::Model& model, const Proxy& proxy, DiagnosticSink& sink) {
  BypassCheck(model, proxy, sink).run();
}

}  // namespace herdc::haproxy
