#include "compiler/model/topology/engines/nomad.h"

namespace herdc::topology {
namespace {

std::vector<NomadAddress> addresses_of(const model::Model& model, model::ServiceView service,
                                       std::string_view name) {
  std::vector<NomadAddress> addresses;
  const auto port = service.ports()[name];
  const auto number = port.host_port() ? port.host_port() : port.listen();
  if (!number) return addresses;
  for (const auto id : service.on()) {
    const auto& host = model.hosts[*id];
    const auto own = port.address().at(*id);
    addresses.push_back({own && *own != "0.0.0.0" ? *own : host.address, *number, {host.span, port.span()}});
  }
  return addresses;
}

}  // namespace

bool is_nomad(const model::Declaration& service) {
  return model::as<model::ServiceView>(service).provides() == "nomad";
}

NomadServers nomad_servers(const model::Model& model, model::DeclId id) {
  const auto service = model::as<model::ServiceView>(model[id]);
  return {.http = addresses_of(model, service, "http"),
          .rpc = addresses_of(model, service, "rpc"),
          .ca = model::secret_output(model, id, "ca"),
          .server_certificate = model::secret_output(model, id, "server_certificate"),
          .client_certificate = model::secret_output(model, id, "client_certificate"),
          .reader_certificate = model::secret_output(model, id, "reader_certificate"),
          .token = model::secret_output(model, id, "token")};
}

std::vector<model::MapView<model::AnyView>> raw_nomad_tasks(const model::Declaration& workload) {
  const auto app = model::as<model::AppView>(workload);
  const auto raw = app ? app.nomad() : model::as<model::JobView>(workload).nomad();
  std::vector<model::MapView<model::AnyView>> tasks;
  if (raw.task()) tasks.push_back(raw.task());
  for (const auto sidecar : raw.group()["Tasks"].as_list()) tasks.push_back(sidecar.as_map());
  return tasks;
}

}  // namespace herdc::topology
