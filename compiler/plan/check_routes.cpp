#include "compiler/plan/check_routes.h"

#include <fmt/format.h>

#include "compiler/diagnostics/catalog_plan.h"
#include "compiler/plan/by_name.h"

namespace herdc::plan {
namespace {

/// Returns the `to` field of the route for `host` if it is a port of an app, and null otherwise.
const model::Value* routed_app_port(const model::Model& model, const model::Declaration& proxy,
                                    const std::string& host) {
  const auto& routes = model::map(proxy, schema::field::proxy::route);
  const auto route = routes.find(host);
  if (route == routes.end()) return nullptr;
  const auto* to = route->second.get<model::Record>()->find(schema::field::route::to);
  return to != nullptr && model[to->get<model::Record>()->owner].kind == schema::BlockType::app ? to
                                                                                                : nullptr;
}

}  // namespace

void check_routes(const Side& before, const Side& after, DiagnosticSink& sink) {
  for (const auto id : after.model.of_kind(schema::BlockType::proxy)) {
    const auto& proxy = after.model[id];
    const auto* old_proxy = find(before.model, schema::BlockType::proxy, proxy.name);
    if (old_proxy == nullptr) continue;
    for (const auto& [host, route] : model::map(proxy, schema::field::proxy::route)) {
      const auto* old_to = routed_app_port(before.model, *old_proxy, host);
      const auto* new_to = routed_app_port(after.model, proxy, host);
      if (old_to == nullptr || new_to == nullptr) continue;
      const auto& old_port = *old_to->get<model::Record>();
      const auto& new_port = *new_to->get<model::Record>();
      const auto& old_app = before.model[old_port.owner];
      const auto& new_app = after.model[new_port.owner];
      if (old_app.name != new_app.name ||
          model::map(old_app, schema::field::app::ports).contains(new_port.key) ||
          model::map(new_app, schema::field::app::ports).contains(old_port.key))
        continue;
      sink.report(catalog::renamed_routed_port, after.origins.plain(new_to->span),
                  fmt::format("route `{}`", host), new_app.name)
          .with_hint(fmt::format("running tasks have no port `{}`, and new tasks have no port `{}`; keep the "
                                 "old name, or deploy a version with both ports first",
                                 new_port.key, old_port.key));
    }
  }
}

}  // namespace herdc::plan
