#include "compiler/backend/marathon/launch_script.h"

#include <fmt/format.h>
#include <herdc/embedded_marathon_scripts.h>

#include <algorithm>

#include "compiler/backend/image/contexts.h"
#include "compiler/backend/image/quoting.h"
#include "compiler/model/topology/marathons.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/catalog_marathon.h"

namespace herdc::marathon {
namespace {

using model::DeclId;

/// Returns the port called `http`, or else the only port.
model::PortView http_port(model::ServiceView service) {
  const auto ports = service.ports();
  return ports.size() == 1 ? (*ports.begin()).second : ports["http"];
}

/// Appends scripts/NAME.sh without its first line, which is a shellcheck directive.
void add_part(artifact::Lines& lines, std::string_view name) {
  const auto& files = embedded::marathon_scripts;
  const auto path = std::string(name) + ".sh";
  const auto file = std::find_if(files.begin(), files.end(), [&](const auto& f) { return f.path == path; });
  auto text = file->bytes.substr(file->bytes.find('\n') + 1);
  while (text.ends_with('\n')) text.remove_suffix(1);
  lines.add("").add(text);
}

void add_head(artifact::Lines& lines, const LaunchPlan& launch) {
  lines.add("#!/usr/bin/env bash").add(image::banner).add("#");
  lines.add(fmt::format("# Launches the apps of cluster {} on Marathon. See --help.", launch.cluster));
  lines.add("# shellcheck disable=SC2034 # these variables are read by the shared code below");
  lines.add("set -euo pipefail").add("");
  lines.add("cluster=" + image::posix_word(launch.cluster), launch.span);
}

void add_tables(artifact::Lines& lines, const LaunchPlan& launch) {
  lines.add("").add("# Marathon services: name and URLs.").add("marathons=(");
  for (const auto& marathon : launch.marathons)
    lines.add("  " + image::posix_word(marathon.name + " " + join(marathon.addresses, " ")),
              marathon.origins);
  lines.add(")").add("");
  lines.add("# Apps in launch order: name, ID and Marathon service.").add("apps=(");
  for (const auto& app : launch.apps)
    lines.add("  " + image::posix_word(app.name + " " + app.id + " " + app.marathon), app.origins);
  lines.add(")");
}

}  // namespace

Marathon marathon_endpoints(const model::Model& model, DeclId id, DiagnosticSink& sink) {
  const model::ServiceView service(model[id]);
  Marathon marathon{service->name,
                    {},
                    {service->span, service.ports().span(), service.on().span(), service.name().span(),
                     service.provides().span()}};
  const auto port = http_port(service);
  const auto number = port.host_port() ? port.host_port() : port.listen();
  if (!number) {
    sink.report(catalog::not_a_marathon, service->span, service->name,
                "its API port is unknown; name that port `http`");
    return marathon;
  }
  if (port.publish() == false)
    sink.report(catalog::private_port, port.publish().span(), port->key, service->path,
                "launch.sh cannot reach Marathon's API")
        .with_hint("replace `publish = false` with `allow_from = \"cluster\"`");
  for (const auto host : model.hosts_of(id)) {
    marathon.addresses.push_back(fmt::format("http://{}:{}", model.hosts[host].address, *number));
    marathon.origins.push_back(model.hosts[host].span);
  }
  return marathon;
}

void check_dependencies(const model::Model& model, const std::vector<DeclId>& all, DeclId app,
                        DiagnosticSink& sink) {
  for (const auto value : model::AppView(model[app]).after()) {
    const auto other = *value;
    if (topology::marathon_of(model, all, app) != topology::marathon_of(model, all, other))
      sink.report(catalog::app_of_another_marathon, value.span(), model[app].name, model[other].name)
          .with_hint("remove the dependency; a Marathon can order only its own apps");
  }
}

artifact::Lines launch_script(const LaunchPlan& launch) {
  artifact::Lines lines(launch.span);
  add_head(lines, launch);
  add_tables(lines, launch);
  image::add_missing_pins(lines, launch.blocked);
  for (const auto* part : {"log", "api", "normal", "launch", "commands", "options"}) add_part(lines, part);
  image::add_require_pins(lines);
  lines.add("").add("launch_main \"$@\"");
  return lines;
}

}  // namespace herdc::marathon
