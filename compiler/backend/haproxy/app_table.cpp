#include <fmt/format.h>

#include "compiler/backend/haproxy/text.h"
#include "compiler/image/contexts.h"

namespace herdc::haproxy {

// Words of this table are names, ids and addresses, none of which can hold a space.
artifact::Lines app_table(const Proxy& proxy) {
  artifact::Lines lines(proxy.routes_span);  // without a route to an app there is no such file
  lines.add(image::banner).add("#");
  lines.add(
      fmt::format("# What the refresher fills in for proxy {} of cluster {}.", proxy.name, proxy.cluster),
      {proxy.routes_span, proxy.cluster_span});
  lines.add("").add("# marathon NAME ADDRESS:PORT");
  for (const auto& [name, addresses] : proxy.marathons)
    for (const auto& address : addresses)
      lines.add(fmt::format("marathon {} {}", name, address.text),
                {address.span, address.machine, address.on, address.name, proxy.routes_span});
  lines.add("").add("# app BACKEND MARATHON APP-ID PORT-NAME SLOTS");
  for (const auto& route : proxy.routes) {
    if (!route.slots) continue;
    auto origins = route.slots->spans;
    origins.push_back(route.span);
    lines.add(fmt::format("app {} {} {} {} {}", route.domain, route.slots->marathon, route.slots->app,
                          route.slots->port, route.slots->count),
              origins);
  }
  lines.add("").add("# host NAME ADDRESS: machines that run tasks; others are looked up");
  for (const auto& [name, address] : proxy.hosts)
    lines.add(fmt::format("host {} {}", name, address.text), {address.span, proxy.routes_span});
  return lines;
}

}  // namespace herdc::haproxy
