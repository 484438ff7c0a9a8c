#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

/// Compares where two versions of a proxy send each request.
namespace herdc::diff {

/// The requests for a host pattern and a path prefix, except those that a more specific pattern matches.
struct Requests {
  std::string host;  ///< a name, "*.DOMAIN", "*" or ":PORT"
  std::string path;  ///< empty, or a lowercase prefix without a trailing slash

  std::string text() const { return host + path; }
  auto operator<=>(const Requests&) const = default;
};

/// Where a proxy sends some requests.
struct Destination {
  std::string backend;            ///< empty if no route matches
  std::set<std::string> targets;  ///< the declared services and apps behind it
};

/// The routes of one version of a proxy.
class RouteTable {
 public:
  /// Parses lines "PATTERN BACKEND TARGET...". They may come from a host, so invalid ones are ignored.
  explicit RouteTable(const std::vector<std::string>& lines);

  /// Returns the destination that the proxy selects, as backend/haproxy/route_map.cpp defines it.
  Destination find(const Requests& requests) const;
  const std::map<Requests, Destination>& routes() const { return routes_; }

 private:
  std::map<Requests, Destination> routes_;
};

/// Divides all requests that a route of either table matches, so that each part has one destination in each.
std::set<Requests> divide_requests(const RouteTable& one, const RouteTable& other);

/// Returns a regular expression that matches exactly one of `all` parts. It is for the lowercase
/// "HOST[:PORT]/PATH" of a request, or for the ":PORT" of a listener.
std::string pattern_of(const Requests& part, const std::set<Requests>& all);

}  // namespace herdc::diff
