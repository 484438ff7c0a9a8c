#include "compiler/model/topology/servers.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/host_layout.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {
namespace {

using model::Declaration;
using model::DeclId;
using model::make_shared_value;
using model::Model;
using model::Value;
using schema::BlockType;

// The interface of stdlib/pull/pull.sh.
constexpr std::string_view pull_program = "/usr/local/bin/herd-pull";
constexpr std::string_view delivered_directory = "/etc/herd/delivered";
constexpr std::string_view state_directory = "/var/lib/herd";

Span derived_span(ProvenanceGraph* provenance, Span span, const std::vector<Span>& inputs) {
  return provenance == nullptr ? span : provenance->derive(span, inputs);
}

/// Returns the entry of a field that the three kinds share, or null if it is absent.
const model::FieldValue* shared_field(const Declaration& block, std::string_view name) {
  return block.fields.find(*schema::find_field(block.kind, name));
}

Value server_ports(const ServerSpec& spec, DeclId owner, Span span) {
  namespace port = schema::field::port;
  model::Map ports;
  for (const auto& [name, number, protocol, number_span] : spec.ports) {
    const Value value{number, number_span.known() ? number_span : span};
    model::Record record{
        BlockType::port,
        {{port::listen, value}, {port::host_port, value}, {port::protocol, Value{protocol, span}}},
        owner,
        name};
    ports[name] = make_shared_value(std::move(record), value.span);
  }
  return make_shared_value(std::move(ports), span);
}

Value server_environment(const Model& model, const Declaration& block, model::Map env,
                         ProvenanceGraph* provenance) {
  const auto on = model::host_list(block);
  model::PerHost names, addresses;
  for (const auto id : on) {
    const auto& host = model.hosts[*id];
    const auto span = derived_span(provenance, on.span(), {host.span});
    names.values.emplace_back(*id, Value{host.name, span});
    addresses.values.emplace_back(*id, Value{host.address, span});
  }
  env["HOST_NAME"] = make_shared_value(std::move(names), on.span());
  env["HOST_ADDRESS"] = make_shared_value(std::move(addresses), on.span());
  if (const auto* source = shared_field(block, "source")) {
    const model::ServiceView mirror(model[*source->value.get<DeclId>()]);
    for (const std::string name : {"SIGNERS", "DIRECTORY"}) {  // the interface of stdlib/nginx/git.sh
      if (const auto value = mirror.env()[name].as_string()) {
        env["PULL_" + name] = Value{*value, derived_span(provenance, value.span(), {source->value.span})};
      }
    }
    std::vector<std::string> urls;
    std::vector<Span> spans;
    for (const auto& url : source_urls(model, mirror, provenance)) {
      urls.push_back(*url.get<std::string>());
      spans.push_back(url.span);
    }
    const auto& refresh = shared_field(block, "refresh")->value;
    const auto seconds = std::max<std::int64_t>(1, refresh.get<model::Duration>()->milliseconds / 1000);
    env["PULL_URLS"] = Value{join(urls, " "), derived_span(provenance, source->value.span, spans)};
    env["PULL_INTERVAL"] = Value{seconds, derived_span(provenance, refresh.span, {source->value.span})};
  }
  return make_shared_value(std::move(env), block.span);
}

Value added_capabilities(const std::vector<std::string>& names, Span span) {
  model::List list;
  for (const auto& name : names) list.push_back(Value{name, span});
  return make_shared_value(
      model::Record{BlockType::capabilities,
                    {{schema::field::capabilities::add, make_shared_value(std::move(list), span)}},
                    {},
                    ""},
      span);
}

}  // namespace

DeclId add_state_volume(Model& model, const Declaration& block, const std::string& suffix, Span span) {
  Declaration volume;
  volume.kind = BlockType::volume;
  volume.name = block.name + suffix + "-state";
  volume.path = block.path + suffix + ".state";
  volume.span = span;
  volume.fields.set(
      {schema::field::volume::host_path, Value{model::server_storage(block.name + suffix), span}, true});
  return model.declarations.push(std::move(volume));
}

Value mount_of(DeclId volume, Span span, bool is_read_only) {
  model::Record mount{BlockType::mount, {{schema::field::mount::volume, Value{volume, span}}}, {}, ""};
  if (is_read_only) mount.fields.emplace_back(schema::field::mount::read_only, Value{true, span});
  return make_shared_value(std::move(mount), span);
}

model::Typed<DeclId> os_of(const Declaration& group) {
  const auto pool = model::as<model::SlavesView>(group);
  return pool ? pool.os() : model::as<model::MachinesView>(group).os();
}

std::string publisher_name(const Model& model, DeclId image) {
  return server_block<model::PxeView>(model)->name + "-" + model[image].name;
}

bool is_publisher(const Model& model, DeclId service) {
  return is_server(model, service) && model[model.runners.at(service)].name != model[service].name;
}

bool is_server(const Model& model, DeclId service) {
  const auto runner = model.runners.find(service);
  return runner != model.runners.end() && model[runner->second].kind != BlockType::proxy;
}

std::vector<Value> source_urls(const Model& model, model::ServiceView source, ProvenanceGraph* provenance) {
  const auto port = source.ports()["http"];
  if (!source || !source->valid || !port) return {};
  const auto number = port.host_port() ? port.host_port() : port.listen();
  std::vector<Value> urls;
  for (const auto id : source.on()) {
    const auto& host = model.hosts[*id];
    const auto published = port.address().at(*id);
    urls.push_back(
        {fmt::format("http://{}:{}", published && *published != "0.0.0.0" ? *published : host.address,
                     *number),
         derived_span(provenance, source.on().span(), {host.span, number.span(), published.span()})});
  }
  return urls;
}

void add_server_service(Model& model, DeclId id, ServerSpec spec, ProvenanceGraph* provenance) {
  namespace field = schema::field::service;
  const Declaration block = model[id];  // Adding declarations invalidates references into the model.
  if (!block.valid) return;
  const auto span = block.span;
  spec.mounts[std::string(state_directory)] = mount_of(add_state_volume(model, block, "", span), span);
  const DeclId runner{static_cast<std::uint32_t>(model.declarations.size())};

  Declaration service;
  service.kind = BlockType::service;
  service.name = block.name;
  service.path = block.path;
  service.span = span;
  service.owner = block.owner;
  service.fields = {
      {field::restart, Value{std::string("always"), span}, true},
      // DHCP relies on broadcasts, TFTP on ephemeral ports, and BIND's access rules on client addresses.
      {field::network, Value{std::string("host"), span}, true},
      {field::pids, Value{std::int64_t{4096}, span}, true},
      {field::stop_timeout, Value{model::Duration{10'000}, span}, true},
      {field::ports, server_ports(spec, runner, span), true},
      {field::mounts, make_shared_value(std::move(spec.mounts), span), true},
      {field::env, server_environment(model, block, std::move(spec.env), provenance), true},
  };
  if (!spec.capabilities.empty()) {
    service.fields.set({field::capabilities, added_capabilities(spec.capabilities, span), true});
  }
  for (const auto* name : {"image", "on", "memory", "cpus", "log", "docker_flags"}) {
    if (const auto* entry = shared_field(block, name)) {
      service.fields.set({*schema::find_field(BlockType::service, name), entry->value, entry->is_default});
    }
  }
  model.declarations.push(std::move(service));

  const std::string program(pull_program);
  model.runners[runner] = id;
  model.configurations[runner] = {std::move(spec.files),
                                  std::string(delivered_directory),
                                  {program, "check"},
                                  {program, "verify"},
                                  "SIGHUP",
                                  span};
  for (auto& edge : model.edges) {
    if (edge.from == id) edge.from = runner;
  }
  model::sort_edges(model);
}

}  // namespace herdc::topology
