#include "tools/deploy/planner/routes/route_names.h"

#include <fmt/format.h>

#include "compiler/support/base/text.h"

namespace herdc::deploy {

std::string describe_route(const std::string& backend) {
  auto label = replace_all(replace_all(backend, "_::7e", "~"), "_::40", "@");
  if (label.starts_with("path:")) {
    label = replace_all(label.substr(label.find(':') + 1), ":", "/");
  } else if (label.starts_with("port:")) {
    label.erase(0, label.find(':'));
  }
  const auto host = label.substr(0, label.find('/'));
  return fmt::format("route {}{}", replace_all(host, "_", "*"), label.substr(host.size()));
}

std::string describe_server(const std::string& server, const std::string& proxy_host) {
  const auto parts = split(server, "/");
  if (parts.size() != 3) return server;  // a host may report anything
  const auto target_and_host = split(parts[2], ":");
  auto place = target_and_host.back() == "local" ? proxy_host : target_and_host.back();
  if (target_and_host.size() > 1) {
    const auto& target = target_and_host.front();  // SERVICE.PORT
    place = target.substr(0, target.rfind('.')) + " on " + place;
  }
  return fmt::format("{} in {} of proxy {}", place, describe_route(parts[1]), parts[0]);
}

}  // namespace herdc::deploy
