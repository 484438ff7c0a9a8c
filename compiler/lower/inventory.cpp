#include "compiler/lower/inventory.h"

#include <algorithm>
#include <set>

#include "compiler/base/text.h"
#include "compiler/eval/hosts.h"
#include "compiler/model/views.h"

namespace herdc::sema {
namespace {

using model::make_shared_value;
using model::Model;

void set_field(model::Declaration& group, schema::FieldId field, Value value) {
  std::erase_if(group.fields, [&](const auto& entry) { return entry.field == field; });
  group.fields.insert(std::ranges::upper_bound(group.fields, field, {}, &model::FieldValue::field),
                      {field, std::move(value)});
}

/// Copies `value`, which may be null, to `member` of a host that has no value of its own.
void fill(Evaluator& ev, model::Host& host, std::string model::Host::*member, const Value* value) {
  if (!(host.*member).empty()) return;
  const auto* text = value == nullptr ? nullptr : value->get<std::string>();
  if (text == nullptr) return;
  host.*member = *text;
  host.span = ev.provenance().derive(host.span, {value->span});
}

void override_field(Model& model, DeclId id, const std::vector<HostId>& hosts, schema::FieldId field) {
  const std::string name(schema::info(field).name);
  const auto has_own = [&](HostId host) {
    const auto own = model.hosts[host].fields.find(name);
    return own != model.hosts[host].fields.end() && !own->second.is_none();
  };
  // Backends read the address and the MAC address from the host.
  if (name == "address" || name == "mac" || std::ranges::none_of(hosts, has_own)) return;
  auto& group = model.declarations[id];
  const auto* shared = group.find(field);
  const auto span = model::host_list(group).span();
  model::PerHost table;
  for (const auto host : hosts) {
    auto value = has_own(host)       ? model.hosts[host].fields.at(name)
                 : shared != nullptr ? model::for_host(*shared, host)
                                     : Value{};
    if (!value.span.known()) value.span = model.hosts[host].span;
    table.values.emplace_back(host, std::move(value));
  }
  set_field(group, field, make_shared_value(std::move(table), span));
}

/// Returns `attributes`, which is absent, a map or a string in Mesos syntax, with the rack of `host`.
Value with_rack(Evaluator& ev, const Value* attributes, const model::Host& host) {
  const auto span = attributes == nullptr ? host.span : ev.provenance().derive(attributes->span, {host.span});
  const model::AnyView view(attributes);
  if (host.rack.empty()) return attributes == nullptr ? Value{} : *attributes;
  if (const auto text = view.as_string())
    return (";" + *text).find(";rack:") == std::string::npos ? Value{*text + ";rack:" + host.rack, span}
                                                             : *attributes;
  if (view && !view.as_map()) return *attributes;  // The Mesos backend reports the type.
  auto entries = view.as_map().items();
  Value rack{host.rack, host.span};
  rack.position = static_cast<std::uint32_t>(entries.size());
  return entries.emplace("rack", std::move(rack)).second ? make_shared_value(std::move(entries), span)
                                                         : *attributes;
}

void add_rack_attributes(Evaluator& ev, Model& model, DeclId id, const std::vector<HostId>& hosts) {
  if (std::ranges::all_of(hosts, [&](HostId host) { return model.hosts[host].rack.empty(); })) return;
  auto& pool = model.declarations[id];
  const auto flags = model::SlavesView(pool).flags();
  const auto span = flags.span().known() ? flags.span() : model::host_list(pool).span();
  const auto attributes_of = [&](HostId host) {
    return with_rack(ev, flags.at(host)["attributes"].at(host).raw(), model.hosts[host]);
  };
  const auto with_attributes = [&](model::Map all, Value attributes) {
    if (const auto written = all.find("attributes"); written != all.end())
      attributes.key = written->second.key;
    if (!attributes.is_none()) all["attributes"] = std::move(attributes);
    return make_shared_value(std::move(all), span);
  };
  model::PerHost table;
  for (const auto host : hosts)
    table.values.emplace_back(host, flags.varies()
                                        ? with_attributes(flags.at(host).items(), attributes_of(host))
                                        : attributes_of(host));
  auto value = make_shared_value(std::move(table), span);
  if (!flags.varies()) value = with_attributes(flags.uniform().items(), std::move(value));
  set_field(pool, schema::field::slaves::flags, std::move(value));
}

}  // namespace

void add_hosts(Evaluator& ev, Model& model) {
  model.hosts = ev.hosts().all();
  std::set<DeclId> failed;  // An invalid address is reported once for each `machines` block.
  for (HostId id{0}; id.index < model.hosts.size(); ++id.index) {
    auto& host = model.hosts[id];
    if (host.address.empty() && !failed.contains(host.machines)) {
      if (const auto address = host_address(ev, id); !address)
        failed.insert(host.machines);
      else
        fill(ev, host, &model::Host::address, &*address);
    }
    const auto& group = model[host.machines];
    if (const auto* mac = group.find(*schema::find_field(group.kind, "mac")))
      fill(ev, host, &model::Host::mac, model::AnyView(mac).at(id).raw());
    host.mac = to_lower(host.mac);
  }
  for (DeclId id{0}; id.index < model.declarations.size(); ++id.index) {
    if (!schema::defines_hosts(model[id].kind) || !model[id].valid) continue;
    const auto hosts = model.hosts_of(id);
    for (const auto field : schema::info(model[id].kind).fields) override_field(model, id, hosts, field);
    if (model[id].kind == schema::BlockType::slaves) add_rack_attributes(ev, model, id, hosts);
  }
}

}  // namespace herdc::sema
