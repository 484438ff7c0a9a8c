#include "compiler/backend/marathon/launch_script.h"

#include <fmt/format.h>

#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/views.h"

namespace herdc::marathon {
namespace {

using model::DeclId;

/// Returns the port called `http`, or else the only port.
model::PortView http_port(model::ServiceView service) {
  const auto ports = service.ports();
  return ports.size() == 1 ? (*ports.begin()).second : ports["http"];
}

/// Returns the row of a Marathon service: its name, its two logins and the URLs of its API.
runtime::Row scheduler_row(runtime::LaunchScript& script, const model::Model& model, DeclId id,
                           DiagnosticSink& sink) {
  const model::ServiceView service(model[id]);
  runtime::Row marathon{service->name, {service->span, service.ports().span()}};
  runtime::add_api_password(script, marathon, model, id);
  runtime::add_mesos_login(script, marathon, model, id);
  const auto port = http_port(service);
  const auto number = port.host_port() ? port.host_port() : port.listen();
  if (!number) {
    sink.report(catalog::not_a_marathon, service->span, service->name,
                "its API port is unknown; name that port `http`");
    return marathon;
  }
  if (port.publish() == false) {
    sink.report(catalog::private_port, port.publish().span(), port->key, service->path,
                "launch.sh cannot reach Marathon's API")
        .with_hint("replace `publish = false` with `allow_from = \"cluster\"`");
  }
  for (const auto host : model.hosts_of(id)) {
    marathon.text += fmt::format(" http://{}:{}", model.hosts[host].address, *number);
    marathon.origins.push_back(model.hosts[host].span);
  }
  return marathon;
}

}  // namespace

void check_dependencies(const model::Model& model, const std::vector<DeclId>& all, DeclId app,
                        DiagnosticSink& sink) {
  for (const auto value : model::AppView(model[app]).after()) {
    const auto other = *value;
    if (topology::marathon_of(model, all, app) != topology::marathon_of(model, all, other)) {
      sink.report(catalog::app_of_another_marathon, value.span(), model[app].name, model[other].name)
          .with_hint("remove the dependency; a Marathon can order only its own apps");
    }
  }
}

void add_launcher(const backend::Input& input, std::vector<runtime::Row> apps, artifact::Tree& tree,
                  DiagnosticSink& sink) {
  const auto& model = input.model;
  runtime::LaunchScript script{.engine = "marathon",
                               .marker = model[model.cluster].name,
                               .scheduler_columns = "secret for the API, login for Mesos, URLs",
                               .workloads = std::move(apps)};
  for (const auto id : topology::marathons_of(model)) {
    script.schedulers.push_back(scheduler_row(script, model, id, sink));
  }
  if (script.schedulers.empty()) script.schedulers.push_back({std::string(external_marathon) + " - -", {}});
  runtime::add_launch_script(script, model, input.images, tree);
}

}  // namespace herdc::marathon
