// Finds access rules that a client can avoid: by a narrower route, or by another route to the same server.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/backend/haproxy/route_builder.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::haproxy {
namespace {

using topology::RoutePattern;

/// Returns the field that restricts the clients of `route`, or "" if there is none.
std::string restriction_of(const Route& route) {
  if (route.source.auth()) return "auth";
  return topology::is_restricted(route.source.allow_from()) ? "allow_from" : "";
}

/// Returns whether `route` forwards the requests of a client to whom `wider` shows its maintenance page.
bool lifts_maintenance(model::RouteView route, model::RouteView wider) {
  if (!wider.maintenance().enabled().is_true()) return false;
  const auto maintainers = wider.maintenance().allow_from();
  const auto admits_others = [&](topology::Clients clients) {
    return maintainers.empty() || topology::admits_others(clients, maintainers);
  };
  if (!admits_others(route.allow_from())) return false;
  const auto own = route.maintenance();
  return !own.enabled().is_true() || (!own.allow_from().empty() && admits_others(own.allow_from()));
}

/// Returns the access rule of `wider` that `route` does not mention, or "" if there is none. A route that
/// sets another value has not overlooked it.
std::string dropped_restriction(model::RouteView route, model::RouteView wider) {
  if (wider.auth() && !route.auth()) return "auth";
  return topology::is_restricted(wider.allow_from()) && !route.allow_from() ? "allow_from" : "";
}

/// Returns the field of `wider` that rejects a client whom `route` admits, or "" if there is none. The users
/// in a secret are not known, so another secret may admit other users.
std::string lifted_restriction(model::RouteView route, model::RouteView wider) {
  if (wider.auth() && (!route.auth() || *route.auth() != *wider.auth())) return "auth";
  if (topology::admits_others(route.allow_from(), wider.allow_from())) return "allow_from";
  return lifts_maintenance(route, wider) ? "maintenance" : "";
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

/// Returns the host patterns that match the requests for `host`, the most specific one first.
std::vector<std::string> matching_hosts(const std::string& host) {
  return {host, "*" + host.substr(std::min(host.find('.'), host.size())), std::string(topology::any_host)};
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
  BypassCheck(const model::Model& model, const Proxy& proxy, model::ServicePortsView service_ports,
              DiagnosticSink& sink)
      : model_(model), proxy_(proxy), service_ports_(service_ports), sink_(sink) {}

  void run() {
    for (const auto& route : proxy_.routes) {
      // The default of a service port says nothing about who may use the app.
      const bool is_default = route.source.allow_from() && !route.source.allow_from().is_set();
      if (route.valid && !is_default && !restriction_of(route).empty()) add_restricted(route);
      for (const auto& pattern : route.patterns) {
        if (pattern.port == 0) routes_[pattern.host].emplace(to_lower(pattern.path), &route);
      }
    }
    for (const auto& route : proxy_.routes) {
      // Each route is reported once, so the errors come first.
      if (!route.valid || check_wider_routes(route, true)) continue;
      if (!restriction_of(route).empty() || !check_open(route)) check_wider_routes(route, false);
    }
  }

 private:
  /// Returns the route that receives a request, or would receive it without the route `absent`. Returns null
  /// if there is none.
  const Route* route_for(const std::string& host, const std::string& path,
                         const Route* absent = nullptr) const {
    for (const auto& general : matching_hosts(host)) {
      const auto site = routes_.find(general);
      if (site == routes_.end()) continue;
      for (auto prefix = to_lower(path);; prefix.erase(prefix.rfind('/'))) {
        const auto found = site->second.find(prefix);
        if (found != site->second.end() && found->second != absent) return found->second;
        if (prefix.empty()) break;
      }
    }
    return nullptr;
  }

  /// Returns the path of `pattern`, and those below it at which another route may take over.
  std::set<std::string> paths_within(const RoutePattern& pattern) const {
    const auto own = to_lower(pattern.path);
    std::set paths{own};
    for (const auto& general : matching_hosts(pattern.host)) {
      if (general == pattern.host || !routes_.contains(general)) continue;
      for (const auto& [path, route] : routes_.at(general)) {
        if (is_below(path, own)) paths.insert(path);
      }
    }
    return paths;
  }

  /// Reports the first restriction that would apply to requests of `route` if that did not exist. Returns
  /// whether there is one. With `as_error`, it considers only those whose loss is known to be harmful.
  bool check_wider_routes(const Route& route, bool as_error) {
    return std::ranges::any_of(route.patterns, [&](const RoutePattern& pattern) {
      return pattern.port != 0 ? check_service_port(route, pattern, as_error)
                               : check_wider_routes(route, pattern, as_error);
    });
  }

  bool check_wider_routes(const Route& route, const RoutePattern& pattern, bool as_error) {
    for (const auto& path : paths_within(pattern)) {
      const auto* wider = route_for(pattern.host, path, &route);
      if (wider == nullptr || route_for(pattern.host, path) != &route) continue;
      if (as_error && !serves_same_site(route, pattern, *wider)) continue;
      const auto field = (as_error ? dropped_restriction : lifted_restriction)(route.source, wider->source);
      if (field.empty()) continue;
      const auto url = pattern.host + pattern.path + path.substr(pattern.path.size());
      report_lifted(pattern, url, field, fmt::format("route `{}`", wider->label), as_error);
      return true;
    }
    return false;
  }

  /// Returns whether `route` forwards a part of the site of `wider`. A redirect shows nothing, and a host
  /// name below a wildcard that has a server of its own is another site.
  bool serves_same_site(const Route& route, const RoutePattern& pattern, const Route& wider) const {
    if (route.source.redirect()) return false;
    const auto others = destinations_of(model_, wider);
    return std::ranges::count(wider.patterns, pattern.host, &RoutePattern::host) > 0 ||
           std::ranges::any_of(destinations_of(model_, route),
                               [&](const auto& name) { return std::ranges::count(others, name) > 0; });
  }

  /// A route for a port replaces the one that `service_ports` would add.
  bool check_service_port(const Route& route, const RoutePattern& pattern, bool as_error) {
    if ((as_error && route.source.allow_from()) ||
        !topology::admits_others(route.source.allow_from(), service_ports_.allow_from()) ||
        !service_ports_.allow_from().is_set() || !is_service_port(model_, service_ports_, pattern.port)) {
      return false;
    }
    report_lifted(pattern, pattern.text, "allow_from", "`service_ports`", as_error);
    return true;
  }

  void report_lifted(const RoutePattern& pattern, const std::string& url, const std::string& field,
                     const std::string& wider, bool as_error) {
    sink_.report(catalog::route_bypassed, pattern.span, url, field, wider)
        .as_harm(as_error)
        .with_hint(fmt::format("routes inherit nothing; repeat the `{}` in this route", field))
        .with_hint(as_error ? ""
                            : "if it is meant to be more open, add `allow HERD6448 because \"…\"` to it");
  }

  void add_restricted(const Route& route) {
    for (const auto& name : destinations_of(model_, route)) {
      auto& restricted = restricted_.try_emplace(name, Restricted{&route, {}}).first->second;
      for (const auto& pattern : route.patterns) {
        if (!pattern.path.empty()) restricted.paths.emplace(forwarded_path({&route, &pattern}), &route);
      }
    }
  }

  /// Reports at most one bypass through `route`. Returns whether there is one.
  bool check_open(const Route& route) {
    for (const auto& name : destinations_of(model_, route)) {
      if (const auto found = restricted_.find(name); found != restricted_.end()) {
        for (const auto& pattern : route.patterns) {
          if (pattern.port != 0 ? report_port(pattern, *found->second.first)
                                : check_paths(route, pattern, found->second)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  bool report_port(const RoutePattern& pattern, const Route& restricted) {
    report(pattern, pattern.text, restricted)
        .with_hint(fmt::format("set `allow_from` in `service_ports` or in a route \"{}\"", pattern.text));
    return true;
  }

  bool check_paths(const Route& route, const RoutePattern& pattern, const Restricted& restricted) {
    for (const auto& [forwarded, owner] : restricted.paths) {
      const auto path = route.source.strip_prefix().value_or("") + forwarded;
      if (route_for(pattern.host, path) != &route) continue;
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
        .report(catalog::route_bypassed, pattern.span, url, restriction_of(restricted),
                fmt::format("route `{}`", restricted.label))
        .as_harm()
        .with_note(restricted.span, "this route has the same destination");
  }

  const model::Model& model_;
  const Proxy& proxy_;
  const model::ServicePortsView service_ports_;
  DiagnosticSink& sink_;
  std::map<std::string, Restricted> restricted_;  ///< by destination
  /// By host pattern and path. The paths are lowercase, because some servers ignore letter case.
  std::map<std::string, std::map<std::string, const Route*>> routes_;
};

}  // namespace

void check_bypasses(const model::Model& model, const Proxy& proxy, model::ServicePortsView service_ports,
                    DiagnosticSink& sink) {
  BypassCheck(model, proxy, service_ports, sink).run();
}

}  // namespace herdc::haproxy
