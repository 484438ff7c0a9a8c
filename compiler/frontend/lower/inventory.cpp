#include "compiler/frontend/lower/inventory.h"

#include <algorithm>
#include <set>

#include "compiler/frontend/eval/hosts.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

using model::make_shared_value;
using model::Model;

/// Copies `value`, which may be null, to `member` of a host that has no value of its own.
void fill(Evaluator& ev, model::Host& host, std::string model::Host::* member, const Value* value) {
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
  // Backends read the addresses from the host.
  if (name.ends_with("address") || name == "mac" || std::ranges::none_of(hosts, has_own)) return;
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
  group.fields.set({field, make_shared_value(std::move(table), span)});
}

/// Returns `flag`, which is absent, a map or a string in Mesos syntax, with the entries of `added` that it
/// lacks.
Value with_entries(Evaluator& ev, const Value* flag, const model::Map& added) {
  if (added.empty()) return flag == nullptr ? Value{} : *flag;
  const model::AnyView view(flag);
  auto span = flag == nullptr ? added.begin()->second.span : flag->span;
  for (const auto& [name, value] : added) span = ev.provenance().derive(span, {value.span});
  if (const auto written = view.as_string()) {
    auto text = *written;
    for (const auto& [name, value] : added) {
      if ((";" + *written).find(";" + name + ":") == std::string::npos) {
        text += ";" + name + ":" + model::AnyView(value).text().value_or("");
      }
    }
    return text == *written ? *flag : Value{text, span};
  }
  if (view && !view.as_map()) return *flag;  // The Mesos backend reports the type.
  auto entries = view.as_map().items();
  const auto before = entries.size();
  for (auto [name, value] : added) {
    value.position = static_cast<std::uint32_t>(entries.size());
    entries.emplace(name, std::move(value));
  }
  return entries.size() == before ? *flag : make_shared_value(std::move(entries), span);
}

/// Adds the racks and the `attributes` of Mesos agents to their flag `attributes`.
void add_attribute_flag(Evaluator& ev, Model& model, DeclId id, const std::vector<HostId>& hosts) {
  auto& pool = model.declarations[id];
  if (!model::SlavesView(pool).attributes() &&
      std::ranges::all_of(hosts, [&](HostId host) { return model.hosts[host].rack.empty(); })) {
    return;
  }
  const auto flags = model::SlavesView(pool).flags();
  const auto span = flags.span().known() ? flags.span() : model::host_list(pool).span();
  const auto attributes_of = [&](HostId host) {
    return with_entries(ev, flags.at(host)["attributes"].at(host).raw(),
                        model::host_attributes(model, model::SlavesView(pool), host));
  };
  const auto with_attributes = [&](model::Map all, Value attributes) {
    if (const auto written = all.find("attributes"); written != all.end()) {
      attributes.key = written->second.key;
    }
    if (!attributes.is_none()) all["attributes"] = std::move(attributes);
    return make_shared_value(std::move(all), span);
  };
  model::PerHost table;
  for (const auto host : hosts) {
    table.values.emplace_back(host, flags.varies()
                                        ? with_attributes(flags.at(host).items(), attributes_of(host))
                                        : attributes_of(host));
  }
  auto value = make_shared_value(std::move(table), span);
  if (!flags.varies()) value = with_attributes(flags.uniform().items(), std::move(value));
  pool.fields.set({schema::field::slaves::flags, std::move(value)});
}

}  // namespace

void add_hosts(Evaluator& ev, Model& model) {
  model.hosts = ev.hosts().all();
  std::set<DeclId> failed;  // An invalid address is reported once for each `machines` block.
  for (HostId id{0}; id.index < model.hosts.size(); ++id.index) {
    auto& host = model.hosts[id];
    for (const auto& [field, member] :
         {std::pair{"address", &model::Host::address}, {"public_address", &model::Host::public_address}}) {
      if (failed.contains(host.machines) && !host.fields.contains(field)) continue;
      (host.*member).clear();  // It may be a DNS name.
      if (const auto address = host_address(ev, id, field)) {
        fill(ev, host, member, &*address);
      } else if (ev.sink().find(catalog::unresolved_host.code) == nullptr) {  // `herdc lock` needs all names
        failed.insert(host.machines);
      }
    }
    if (host.is_retired) {
      for (const auto* field : {"ssh", "connection"}) {
        if (schema::find_field(model[host.machines].kind, field)) {
          host.fields[field] = host_field(ev, id, field).value_or(Value{});
        }
      }
    }
    const auto& group = model[host.machines];
    if (const auto* mac = group.find(*schema::find_field(group.kind, "mac"))) {
      fill(ev, host, &model::Host::mac, model::AnyView(mac).at(id).raw());
    }
    host.mac = to_lower(host.mac);
  }
  for (DeclId id{0}; id.index < model.declarations.size(); ++id.index) {
    if (!schema::defines_hosts(model[id].kind) || !model[id].valid) continue;
    const auto hosts = model.hosts_of(id);
    for (const auto field : schema::info(model[id].kind).fields) override_field(model, id, hosts, field);
    if (!hosts.empty() && model::engine_with(model, model[id], &schema::EngineTraits::uses_mesos)) {
      add_attribute_flag(ev, model, id, hosts);
    }
  }
}

}  // namespace herdc::sema
