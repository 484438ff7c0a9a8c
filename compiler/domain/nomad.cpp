#include "compiler/domain/nomad.h"

namespace herdc::domain {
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
    addresses.push_back({own && *own != "0.0.0.0" ? *own : host.address,
                         *number,
                         {host.span, service.on().span(), port.span(), number.span(), own.span()}});
  }
  return addresses;
}

NomadSecret secret_output(const model::Model& model, const model::Declaration& service,
                          const std::string& name) {
  const auto found = service.outputs.find(name);
  if (found == service.outputs.end()) return {};
  const auto secret = model::as<model::SecretView>(model, model::AnyView(found->second).as<model::DeclId>());
  if (!secret) return {};
  return {secret, {found->second.span, service.span, secret->span, secret.file().span()}};
}

}  // namespace

bool is_nomad(const model::Declaration& service) {
  return model::as<model::ServiceView>(service).provides() == "nomad";
}

NomadServers nomad_servers(const model::Model& model, model::DeclId id) {
  const auto service = model::as<model::ServiceView>(model[id]);
  return {.http = addresses_of(model, service, "http"),
          .rpc = addresses_of(model, service, "rpc"),
          .ca = secret_output(model, model[id], "ca"),
          .server_certificate = secret_output(model, model[id], "server_certificate"),
          .client_certificate = secret_output(model, model[id], "client_certificate"),
          .reader_certificate = secret_output(model, model[id], "reader_certificate"),
          .token = secret_output(model, model[id], "token")};
}

}  // namespace herdc::domain
