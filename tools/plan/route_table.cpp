#include "tools/plan/route_table.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "compiler/model/topology/routes.h"
#include "compiler/model/validation/http_types.h"
#include "compiler/support/base/text.h"

namespace herdc::diff {
namespace {

/// Limits the memory that a forged line can take.
constexpr std::size_t max_targets = 256;

bool is_listener(const std::string& host) {
  return host.starts_with(':');
}

/// Returns `host` and the patterns that also match its requests, the most specific one first.
std::vector<std::string> matching_hosts(const std::string& host) {
  if (is_listener(host) || host == topology::any_host) return {host};
  std::vector hosts{host};
  if (const auto dot = host.find('.'); dot != std::string::npos && !host.starts_with('*')) {
    hosts.push_back("*" + host.substr(dot));
  }
  hosts.emplace_back(topology::any_host);
  return hosts;
}

/// Returns the elements of `all` that have a host pattern.
auto with_host(const std::set<Requests>& all, const std::string& host) {
  return std::ranges::subrange(all.lower_bound({host, ""}), all.lower_bound({host + '\0', ""}));
}

/// Escapes a host name or a path. A backslash would need further escaping in HAProxy's runtime API.
std::string escaped(std::string_view text) {
  return replace_all(text, ".", "[.]");
}

std::string host_regex(const std::string& host) {
  if (host == topology::any_host) return "[^:/]+";
  return host.starts_with('*') ? "[^.:/]+" + escaped(host.substr(1)) : escaped(host);
}

}  // namespace

RouteTable::RouteTable(const std::vector<std::string>& lines) {
  for (const auto& line : lines) {
    const auto words = split(line, " ");
    if (words.size() < 2 || words.size() > 2 + max_targets) continue;
    if (!sema::validate_route_pattern(words[0]).empty()) continue;
    const auto pattern = to_lower(words[0]);
    const auto host = pattern.substr(0, pattern.find('/'));
    routes_[{host, pattern.substr(host.size())}] = {words[1], {words.begin() + 2, words.end()}};
  }
}

Destination RouteTable::find(const Requests& requests) const {
  for (const auto& host : matching_hosts(requests.host)) {
    for (auto path = requests.path;; path.resize(path.rfind('/'))) {
      if (const auto found = routes_.find({host, path}); found != routes_.end()) return found->second;
      if (path.empty()) break;
    }
  }
  return {};
}

std::set<Requests> divide_requests(const RouteTable& one, const RouteTable& other) {
  std::set<Requests> declared;
  std::set<std::string> hosts;
  for (const auto* table : {&one, &other}) {
    for (const auto& requests : table->routes() | std::views::keys) {
      declared.insert(requests);
      hosts.insert(requests.host);
    }
  }
  // A host inherits the paths of the more general patterns.
  std::set<Requests> parts;
  for (const auto& host : hosts) {
    for (const auto& general : matching_hosts(host)) {
      for (const auto& requests : with_host(declared, general)) parts.insert({host, requests.path});
    }
  }
  return parts;
}

std::string pattern_of(const Requests& part, const std::set<Requests>& all) {
  if (is_listener(part.host)) return fmt::format("^{}$", part.host);
  std::set<std::string> other_hosts, other_paths;
  for (const auto& other : all) {
    if (other.host == part.host && other.path.starts_with(part.path + "/")) {
      other_paths.insert(escaped(other.path));
    } else if (part.host.starts_with('*') && other.host != part.host &&
               std::ranges::count(matching_hosts(other.host), part.host) > 0) {
      other_hosts.insert(host_regex(other.host));
    }
  }
  const auto unless = [](const std::set<std::string>& choices, std::string_view end) {
    return choices.empty() ? "" : fmt::format("(?!({}){})", fmt::join(choices, "|"), end);
  };
  return fmt::format("^{}{}(:[0-9]+)?{}{}(/|$)", unless(other_hosts, "[:/]"), host_regex(part.host),
                     unless(other_paths, "(/|$)"), escaped(part.path));
}

}  // namespace herdc::diff
