#include "compiler/backend/nomad/clients.h"

#include <fmt/format.h>

#include "compiler/backend/nomad/client_pool.h"
#include "compiler/images/packages.h"
#include "compiler/linker/runtime.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::nomad {
namespace {

using artifact::Lines;
using runtime::literal;

/// Returns the pin of the clients' package, whose members are empty if herd.lock has none.
model::DebPin client_pin(const model::Model& model, const ClientPool& clients) {
  const auto* pin =
      image::ThirdPartyPackage{clients.package, {}, topology::architecture_of(*clients.pool)}.pin(model);
  return pin == nullptr ? model::DebPin{} : *pin;
}

void add_client_package(Lines& lines, const model::Model& model, const ClientPool& clients) {
  const auto pin = client_pin(model, clients);
  const auto& source = clients.package;
  lines.add("").add("# The package that contains the Nomad binary, as herd.lock pins it.");
  lines.add("package_name=" + literal(*source.name()), source.span());
  lines.add("package_version=" + literal(pin.version), source.span());
  lines.add("package_url=" + literal(pin.url), source.span());
  lines.add("package_sha256=" + literal(pin.digest.substr(pin.digest.find(':') + 1)), source.span());
}

void add_client_hosts(Lines& lines, const model::Model& model, model::SlavesView pool) {
  lines.add("").add("# For each host: its address (if set) and its own configuration.");
  std::vector<std::string> qualified;
  for (const auto id : pool.hosts()) {
    if (const auto& name = model.hosts[*id].name; name.find('.') != std::string::npos) {
      qualified.push_back(name);
    }
  }
  if (!qualified.empty()) lines.add("qualified_hosts=" + runtime::literals(qualified), pool.hosts().span());
  lines.add("at_host() {").add("  case $1 in");
  for (const auto id : pool.hosts()) {
    const auto& host = model.hosts[*id];
    const auto json = artifact::print_json(host_config(model, pool, *id)).finish("", "", false).bytes;
    lines.add(fmt::format("    {}) address={} host_config={} ;;", literal(host.name), literal(host.address),
                          literal(trim(json, "\n"))),
              {host.span, pool.attributes().span()});
  }
  lines.add("    *) return 1 ;;").add("  esac").add("}");
}

Lines client_script(const model::Model& model, const ClientPool& clients) {
  const auto& cluster = model[model.cluster];
  const auto pool = clients.pool;
  auto lines = runtime::script_head(
      fmt::format("Provisions a host of pool {} as a Nomad client of cluster {}.", pool->name, cluster.name),
      pool->span);
  runtime::add_import(lines, "nomad_client/provision", 2);
  lines.add("");
  lines.add("cluster=" + literal(cluster.name), cluster.span);
  lines.add("pool=" + literal(pool->name));
  const auto* port = clients.config.find("ports.http");
  lines.add(fmt::format("http_port={}", port == nullptr ? 4646 : artifact::integer_of(*port)),
            port == nullptr ? pool->span : port->span);
  lines.add("certificate=" + literal(clients.config.string_at("tls.cert_file")), pool.masters().span());

  lines.add("")
      .add("# Addresses of the servers. The route to them determines the client's IP address.")
      .add("masters=(");
  for (const auto& server : clients.servers) lines.add("  " + literal(server.address), server.origins);
  lines.add(")");
  add_client_package(lines, model, clients);
  lines.add("").add("# Directories that tasks mount, with their owners.");
  lines.add("directories=(");
  for (const auto& [path, own] : clients.directories) {
    lines.add(fmt::format("  {} {}", literal(path), literal(own.owner)), own.origins);
  }
  lines.add(")");
  backend::add_private_entries(lines, clients.private_entries);
  lines.append(runtime::login_table(model, model::logins_of(model, model.id_of(*pool))));
  add_client_hosts(lines, model, pool);
  lines.add("").add("provision_main \"$@\"");
  return lines;
}

void emit_keys_script(const model::Model& model, artifact::Tree& tree) {
  for (const auto service : model::all<model::ServiceView>(model)) {
    if (!topology::is_nomad(*service) || !topology::nomad_servers(model, model.id_of(*service)).ca) continue;
    Lines lines(service.provides().span());
    const auto text = trim(runtime::file("scripts/nomad_keys.sh"), "\n");
    const auto end_of_shebang = text.find('\n');
    lines.add(text.substr(0, end_of_shebang)).add(image::banner).add(text.substr(end_of_shebang + 1));
    tree.add(lines.finish("nomad/keys.sh", "cluster " + model[model.cluster].name, true));
    return;
  }
}

/// Reports the first app or job whose image herdc builds, if the clients have no registry to pull it from.
void check_client_registry(const model::Model& model, DiagnosticSink& sink) {
  const model::ClusterView cluster(model[model.cluster]);
  if (cluster.registry()) return;
  for (const auto kind : {schema::BlockType::app, schema::BlockType::job}) {
    for (const auto id : model::of_kind_on(model, kind, "nomad")) {
      const auto image = kind == schema::BlockType::app ? model::AppView(model[id]).image()
                                                        : model::JobView(model[id]).image();
      if (!image || model[*image].kind != schema::BlockType::image) continue;
      sink.report(catalog::agents_need_registry, cluster->span, model[id].path)
          .with_note(model[id].span, "herdc builds the image of this declaration")
          .with_hint("set `registry`");
      return;
    }
  }
}

/// Appends a property for each value in `config`, named by its dotted path.
void add_config_properties(const artifact::Document& config, const std::string& path,
                           std::vector<backend::Property>& properties) {
  if (const auto* object = config.as_object()) {
    for (const auto& [key, value] : *object) {
      add_config_properties(value, path.empty() ? key : path + "." + key, properties);
    }
    return;
  }
  auto value = config;
  value.on_one_line = true;
  const auto json = artifact::print_json(value).finish("", "", false).bytes;
  properties.push_back(backend::property(
      path, config.as_string() != nullptr ? *config.as_string() : std::string(trim(json, "\n")),
      backend::Effect::restart, config.origins()));
}

std::vector<backend::Property> shared_properties(const model::Model& model, const ClientPool& clients) {
  using backend::Effect;
  std::vector<backend::Property> properties{
      {"program", "nomad", Effect::restart, clients.pool.masters().span()},
      {"package", *clients.package.name() + " " + client_pin(model, clients).version, Effect::restart,
       clients.package.span()}};
  add_config_properties(clients.config, "", properties);
  for (const auto& [path, own] : clients.directories) {
    properties.push_back(
        backend::property("directory " + path, own.owner, Effect::update_in_place, own.origins));
    properties.back().stays = true;
  }
  backend::add_private_properties(clients.private_entries, "", properties);
  return properties;
}

}  // namespace

void emit_clients(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  const auto& model = input.model;
  emit_keys_script(model, tree);
  const auto pools = model::of_kind_on(model, schema::BlockType::slaves, "nomad");
  for (const auto id : pools) {
    const auto clients = build_client_pool(model, id, sink);
    if (!clients.package) continue;
    const auto directory = "slaves/" + model[id].name + "/";
    const auto owner = "slaves " + model[id].path;
    tree.add(artifact::print_json(clients.config).finish(directory + "client.json", owner, false));
    tree.add(client_script(model, clients).finish(directory + "provision.sh", owner, true));
    runtime::add_module(tree, "nomad_client/provision", model[model.cluster]);
  }
  if (!pools.empty()) check_client_registry(model, sink);
}

void check_clients(const model::Model& model, DiagnosticSink& sink) {
  for (const auto id :
       model::only_on(model, model::valid_of_kind(model, schema::BlockType::slaves), "nomad")) {
    if (model[*model::SlavesView(model[id]).masters()].valid) build_client_pool(model, id, sink);
  }
}

void client_state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state) {
  const auto& model = input.model;
  DiagnosticSink ignored;  // `emit_clients` has already reported these
  for (const auto pool : model::all_on<model::SlavesView>(model, "nomad")) {
    const bool changed = compared.differs_below("slaves/" + pool->name + "/");
    const auto shared = changed
                            ? shared_properties(model, build_client_pool(model, model.id_of(*pool), ignored))
                            : std::vector<backend::Property>();
    for (const auto id : pool.hosts()) {
      const auto& host = model.hosts[*id];
      auto& client =
          state.emplace_back(backend::Resource{"slaves", pool->name, host.name, host.span, false, shared});
      if (!changed) continue;
      add_config_properties(host_config(model, pool, *id), "", client.properties);
      client.properties.push_back({"ip", host.address, backend::Effect::restart, pool.address().span()});
      client.properties.back().may_be_unknown = true;
    }
  }
}

}  // namespace herdc::nomad
