#include <fmt/format.h>

#include <map>

#include "compiler/backend/marathon/rules.h"
#include "compiler/base/text.h"

namespace herdc::marathon {
namespace {

/// The member that holds the service port: portMappings say it in one of their own.
const Json* service_port(const Json& entry) {
  const auto* port = entry.find("servicePort");
  if (port == nullptr) port = entry.find("port");
  if (port == nullptr && entry.numeric() != nullptr) port = &entry;
  return port != nullptr && integer_of(*port) != 0 ? port : nullptr;
}

bool has_fixed_ports(const Draft& app) {
  const auto* required = app.document.find("requirePorts");
  return app.network == Network::host && required != nullptr && std::get<bool>(required->data);
}

std::string claimed(const Claim& claim) {
  return claim.fixed ? fmt::format("by `{}`, whose port of the machine is its service port too", claim.app)
                     : fmt::format("by `{}`", claim.app);
}

}  // namespace

std::vector<Claim> claims_of(const Draft& app) {
  std::vector<Claim> claims;
  for (const auto& entry : ports_of(app.document))
    if (const auto* port = service_port(entry))
      claims.push_back({integer_of(*port), app.app().name, has_fixed_ports(app), port->span});
  return claims;
}

/// A service port is one app's; tcp and udp alike, as Marathon assigns them. Two apps with the same port of
/// the machine ask for no load balancer: they only keep off each other's slaves.
void Together::add(const model::Declaration& app, const std::vector<Claim>& claims) {
  apps_.push_back(&app);
  for (const auto& own : claims) {
    const auto [earlier, fresh] = claims_.emplace(own.port, own);
    if (!fresh && !(own.fixed && earlier->second.fixed))
      sink_.report(catalog::service_port_taken, own.span, own.port)
          .with_label("wanted " + claimed(own))
          .with_note(earlier->second.span, "and here " + claimed(earlier->second))
          .with_hint("give one of them another number, or none: Marathon assigns one")
          .with_fix(diagnostics::removal_fix(own.span));
  }
}

/// "/retail" and "/retail/shop": Marathon has an app or a group of that id, not both.
void Together::check_groups() const {
  std::map<std::string, const model::Declaration*> groups;
  for (const auto* app : apps_) {
    auto id = app_id(*app);
    for (auto slash = id.rfind('/'); slash > 0; slash = id.rfind('/'))
      groups.emplace(id = id.substr(0, slash), app);
  }
  if (groups.empty()) return;
  for (const auto* app : apps_)
    if (const auto group = groups.find(app_id(*app)); group != groups.end())
      sink_.report(catalog::app_is_group, app->span, group->first)
          .with_note(group->second->span, "an app of that group")
          .with_hint("give the app or the group another name");
}

}  // namespace herdc::marathon
