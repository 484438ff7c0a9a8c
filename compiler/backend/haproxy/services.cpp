#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/backend/api/route_table_file.h"
#include "compiler/backend/haproxy/app_targets.h"
#include "compiler/backend/haproxy/backend.h"
#include "compiler/backend/haproxy/certificates.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/topology/servers.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::haproxy {
namespace {

using model::Declaration;
using model::DeclId;
using model::Model;
using model::ProxyView;
using model::Value;
using schema::BlockType;
namespace service = schema::field::service;

// The interface of the image in stdlib/haproxy.
constexpr std::string_view proxy_program = "/usr/local/bin/haproxy-start";
constexpr std::string_view proxy_config_directory = "/etc/haproxy/herd";
constexpr std::string_view proxy_state_directory = "/var/lib/haproxy";
constexpr std::string_view proxy_reload_signal = "SIGUSR2";

Span derive_span(ProvenanceGraph* provenance, Span span, std::initializer_list<Span> inputs) {
  return provenance == nullptr ? span : provenance->derive(span, {inputs.begin(), inputs.size()});
}

/// Creates a service for `proxy` whose name and path end with `suffix`.
Declaration generated_service(const Declaration& proxy, std::string_view suffix, Span span,
                              model::Fields fields) {
  Declaration result;
  result.kind = BlockType::service;
  result.name = proxy.name + std::string(suffix);
  result.path = proxy.path + std::string(suffix);
  result.span = span;
  result.owner = proxy.owner;
  result.valid = proxy.valid;
  result.fields = std::move(fields);
  return result;
}

// The proxy's own service

/// Returns the address on which a bridged proxy publishes its routes, or `none` for the default. It is all
/// addresses if there is a virtual IP, which moves between machines, or a public address, which a provider
/// may translate instead of assigning it to an interface.
Value published_address(const Model& model, ProxyView proxy) {
  const std::string everywhere(model::everywhere);
  if (proxy.network() != "bridge") return {};
  if (proxy.vip().is_set()) return {everywhere, proxy.vip().span()};
  model::PerHost addresses;
  std::size_t public_hosts = 0;
  Span span;
  for (const auto id : proxy.on()) {
    const auto& host = model.hosts[*id];
    addresses.values.emplace_back(*id,
                                  Value{host.public_address.empty() ? host.address : everywhere, host.span});
    if (!host.public_address.empty()) ++public_hosts, span = host.span;
  }
  if (public_hosts == 0) return {};
  return public_hosts == proxy.on().size() ? Value{everywhere, span}
                                           : model::make_shared_value(std::move(addresses), span);
}

Value published_port(const Value& address, const Value& number, DeclId owner, std::string name,
                     topology::Clients allow_from = {}) {
  namespace port = schema::field::port;
  model::Record record{BlockType::port,
                       {{port::listen, number},
                        {port::host_port, number},
                        {port::protocol, Value{std::string("tcp"), number.span}}},
                       owner,
                       std::move(name)};
  // The statistics describe one host, and stay on its address.
  if (!address.is_none() && record.key != "stats") record.fields.push_back({port::address, address});
  // Only the firewall knows the cluster's present hosts, and which connections come from its own containers.
  if (topology::names_cluster(allow_from)) record.fields.emplace_back(port::allow_from, *allow_from.raw());
  return model::make_shared_value(std::move(record), number.span);
}

Value proxy_ports(const Model& model, ProxyView proxy, DeclId owner, ProvenanceGraph* provenance) {
  const auto address = published_address(model, proxy);
  model::Map ports;
  if (const auto http = proxy.port()) ports["http"] = published_port(address, *http.raw(), owner, "http");
  if (const auto https = proxy.tls().port()) {
    ports["https"] = published_port(
        address, {*https, derive_span(provenance, https.span(), {proxy.tls().span()})}, owner, "https");
  }
  for (const auto& [label, route] : proxy.route()) {
    for (const auto& pattern : topology::patterns_of(label, route)) {
      if (const auto name = fmt::format("route-{}", pattern.port); pattern.port != 0) {
        ports[name] = published_port(address, {pattern.port, pattern.span}, owner, name, route.allow_from());
      }
    }
  }
  if (const auto stats = proxy.stats().port()) {
    ports["stats"] = published_port(
        address, {*stats, derive_span(provenance, stats.span(), {proxy.stats().span()})}, owner, "stats");
  }
  return model::make_shared_value(std::move(ports), proxy.port().span());
}

/// What the refresher in a proxy's container needs to poll the schedulers.
struct Polling {
  bool is_needed = false;
  std::map<std::string, Value> secrets;  ///< by name
};

Polling polling_of(const Model& model, const backend::Engines& engines, ProxyView proxy) {
  Polling polling;
  if (!model.cluster.valid()) return polling;
  std::set<DeclId> seen;
  for (const auto& [label, route] : proxy.route()) {
    for (const auto& target : topology::targets_of(route)) {
      const auto app = target.port ? model::as<model::AppView>(model[target.port->owner]) : model::AppView();
      polling.is_needed |= app && !app.on();  // it runs on Marathon
      for (const auto entry : app.on()) {
        if (target.on.value_or(*entry) != *entry || model::engine_of(model[*entry]).empty() ||
            !seen.insert(*entry).second) {
          continue;
        }
        const auto discovery = discover(model, engines, *entry, target.port);
        polling.is_needed |= !discovery.is_static;
        if (!discovery.tls) continue;
        for (const auto secret : {discovery.tls->ca, discovery.tls->certificate}) {
          if (secret) polling.secrets.emplace(secret->name, Value{model.id_of(secret), entry.span()});
        }
      }
    }
  }
  return polling;
}

/// Returns the secrets that the proxy uses, sorted by name and unique.
Value proxy_secrets(const Model& model, ProxyView proxy, const Polling& polling) {
  auto secrets = polling.secrets;
  for (const auto certificate : proxy.tls().certificates()) {
    secrets.emplace(model[*certificate].name, *certificate.raw());
  }
  for (const auto& [domain, route] : proxy.route()) {
    for (const auto& secret : {route.auth(), route.backend_tls().ca()}) {
      if (secret) secrets.emplace(model[*secret].name, *secret.raw());
    }
  }
  for (const auto secret : proxy.haproxy().secrets()) secrets.emplace(model[*secret].name, *secret.raw());
  const auto acme = proxy.tls().acme();
  for (const auto secret : {acme.account_key(), acme.ca(), topology::marathon_login(model, proxy)}) {
    if (secret) secrets.emplace(model[*secret].name, *secret.raw());
  }
  model::List list;
  for (auto& [name, value] : secrets) list.push_back(std::move(value));
  return model::make_shared_value(std::move(list), proxy->span);
}

/// Creates the volume that keeps the last known servers of apps, so that a new container has them even if the
/// scheduler is down.
Declaration state_volume(const Declaration& proxy) {
  Declaration volume;
  volume.kind = BlockType::volume;
  volume.name = proxy.name + "-servers";
  volume.path = proxy.path + ".servers";
  volume.span = proxy.span;
  volume.fields.set(
      {schema::field::volume::host_path, Value{"/var/lib/herd/data/" + proxy.name, proxy.span}, true});
  return volume;
}

Value state_mounts(DeclId volume, Span span, bool is_read_only = false) {
  model::Map mounts;
  mounts[std::string(proxy_state_directory)] = topology::mount_of(volume, span, is_read_only);
  return model::make_shared_value(std::move(mounts), span);
}

/// Creates the service that runs `proxy`. `id` is the id that the service will have.
Declaration proxy_service(const Model& model, ProxyView proxy, DeclId id, DeclId volume,
                          const Polling& polling, ProvenanceGraph* provenance) {
  const auto span = proxy->span;
  model::Fields fields{
      {service::restart, Value{std::string("always"), span}, true},
      {service::pids, Value{std::int64_t{4096}, span}, true},
      {service::stop_timeout, Value{model::Duration{60'000}, span},
       true},  // lets requests in progress finish
      {service::ports, proxy_ports(model, proxy, id, provenance), true},
      {service::mounts, state_mounts(volume, span), true},
      {service::secrets, proxy_secrets(model, proxy, polling), true},
  };
  const auto copy = [&](schema::FieldId field, const auto& value) {
    if (value.exists()) fields.set({field, *value.raw(), !value.is_set()});
  };
  copy(service::image, proxy.image());
  copy(service::on, proxy.on());
  copy(service::memory, proxy.memory());
  copy(service::cpus, proxy.cpus());
  copy(service::network, proxy.network());
  return generated_service(proxy, "", span, std::move(fields));
}

model::Configuration proxy_configuration(const Model& model, ProxyView proxy, const Polling& polling) {
  std::vector<std::string> files{"haproxy/" + proxy->name + ".cfg", "haproxy/" + proxy->name + ".map",
                                 backend::route_table_path(proxy->name)};
  if (polling.is_needed) files.push_back("haproxy/" + proxy->name + ".apps");
  if (has_settings_file(model, proxy)) files.push_back("haproxy/" + proxy->name + ".settings");
  // The image's own script validates the files, because it also loads others, such as the user lists.
  const std::string program(proxy_program);
  return {std::move(files),
          std::string(proxy_config_directory),
          {program, "check"},
          {program, "check", "--running"},
          std::string(proxy_reload_signal),
          proxy.route().span()};
}

// The service that holds the virtual IP

/// Returns the capabilities for adding an address to an interface and for sending VRRP packets.
Value vip_capabilities(Span span) {
  const model::List names{Value{std::string("NET_ADMIN"), span}, Value{std::string("NET_RAW"), span}};
  return model::make_shared_value(
      model::Record{BlockType::capabilities,
                    {{schema::field::capabilities::add, model::make_shared_value(names, span)}},
                    {},
                    ""},
      span);
}

Value vip_environment(ProxyView proxy, ProvenanceGraph* provenance) {
  auto ports = std::to_string(*proxy.port());
  auto ports_span = proxy.port().span();
  if (const auto tls = proxy.tls()) {
    ports += "," + std::to_string(*tls.port());
    ports_span = derive_span(provenance, ports_span, {tls.span(), tls.port().span()});
  }
  model::Map env;
  env["ADDRESS"] = *proxy.vip().address().raw();
  env["CHECKS"] =
      Value{std::move(ports), ports_span};  // A machine holds the address only while these respond.
  if (const auto group = proxy.vip().group()) env["GROUP_ID"] = *group.raw();
  return model::make_shared_value(std::move(env), proxy.vip().span());
}

/// Creates the keepalived service, which reads the list of drained hosts from the proxy's `volume`.
Declaration vip_service(ProxyView proxy, DeclId volume, ProvenanceGraph* provenance) {
  const auto span = derive_span(provenance, proxy.vip().span(), {proxy->span});
  return generated_service(
      proxy, "-address", span,
      {
          {service::image, *proxy.vip().image().raw(), true},
          {service::on, *proxy.on().raw(), true},
          {service::memory, Value{model::Bytes{64 << 20}, span}, true},  // 5 MB were measured
          {service::cpus, Value{Decimal::from_millionths(100'000), span}, true},
          {service::restart, Value{std::string("always"), span}, true},
          {service::network, Value{std::string("host"), span}, true},
          {service::mounts, state_mounts(volume, span, true), true},
          {service::env, vip_environment(proxy, provenance), true},
          {service::pids, Value{std::int64_t{64}, span}, true},
          {service::stop_timeout, Value{model::Duration{10'000}, span}, true},
          {service::capabilities, vip_capabilities(span), true},
      });
}

void expand_proxy(Model& model, const backend::Engines& engines, DeclId id, ProvenanceGraph* provenance) {
  add_service_port_routes(model, id, provenance);
  const Declaration declaration = model[id];  // Adding declarations invalidates references into the model.
  const ProxyView proxy(declaration);
  const auto polling = polling_of(model, engines, proxy);
  const auto volume = model.declarations.push(state_volume(declaration));
  const DeclId runner{volume.index + 1};
  model.declarations.push(proxy_service(model, proxy, runner, volume, polling, provenance));
  model.runners[runner] = id;
  model.configurations[runner] = proxy_configuration(model, proxy, polling);
  for (auto& edge : model.edges) {
    if (edge.from == id && edge.kind != model::EdgeKind::routes) edge.from = runner;
  }

  if (!proxy.vip().is_set() || !declaration.valid) return;  // An invalid proxy may lack required fields.
  const auto holder = model.declarations.push(vip_service(proxy, volume, provenance));
  // A reload applies a new list of hosts without moving the address.
  model.configurations[holder] = {
      {"haproxy/" + proxy->name + ".peers"}, "/etc/keepalived/herd", {}, {}, "SIGHUP", proxy.vip().span()};
  for (auto& edge : model.edges) {
    if (edge.from == runner && edge.to == *proxy.vip().image() && edge.kind == model::EdgeKind::reads) {
      edge.from = holder;
      edge.kind = model::EdgeKind::builds;
    }
  }
}

}  // namespace

void add_services(Model& model, const backend::Engines& engines, ProvenanceGraph* provenance) {
  const auto count = model.declarations.size();
  for (DeclId id{0}; id.index < count; ++id.index) {
    if (model[id].kind == BlockType::proxy && model[id].in_use) expand_proxy(model, engines, id, provenance);
  }
  if (model.declarations.size() > count) model::sort_edges(model);
}

}  // namespace herdc::haproxy
