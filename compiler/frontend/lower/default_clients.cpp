#include "compiler/frontend/lower/default_clients.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/frontend/eval/merge.h"
#include "compiler/frontend/lower/keep_open.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/workloads.h"

namespace herdc::sema {
namespace {

using model::Declaration;

Value only_cluster(Span span, bool is_default) {
  auto clients = model::make_shared_value(model::List{{std::string(topology::cluster_clients), span}}, span);
  clients.is_default = is_default;
  return clients;
}

/// Values are immutable, so this replaces the record in `value` with a copy.
void set_record_field(Value& value, schema::FieldId field, Value field_value) {
  auto record = *value.get<model::Record>();
  set_field(record, field, std::move(field_value));
  value.data = std::make_shared<const model::Record>(std::move(record));
}

bool is_on_loopback(model::PortView port) {
  const auto is_loopback = [](auto address) { return address && address->starts_with("127."); };
  return port.address() && std::ranges::all_of(port.address().variants(), is_loopback);
}

class DefaultClients {
 public:
  DefaultClients(Evaluator& ev, model::Model& model) : ev_(ev), model_(model) {}

  void run() {
    for (DeclId id{0}; id.index < model_.declarations.size(); ++id.index) {
      const auto& declaration = model_[id];
      if (!declaration.in_use) continue;
      if (declaration.kind == schema::BlockType::service) restrict_ports(id);
      if (declaration.kind == schema::BlockType::proxy) restrict_service_ports(id);
      if (declaration.kind == schema::BlockType::slaves) restrict_tasks(id);
    }
  }

 private:
  void restrict_ports(DeclId id) {
    const model::ServiceView service(model_[id]);
    if (service.ports().empty()) return;
    const auto reason = model::unauthenticated(model_, *service);
    auto ports = service.ports().items();
    for (auto& [name, value] : ports) {
      const model::PortView port(&value);
      if (!port || port.allow_from() || topology::is_private(port)) continue;
      if (reason) {  // The image has named the clients, in every release.
        const auto span = ev_.provenance().derive(reason.span(), {service.image().span()});
        set_record_field(value, schema::field::port::allow_from, only_cluster(span, false));
      } else if (port.ipv6().is_true() || is_on_loopback(port)) {
        continue;
      } else if (ev_.lock().has_open_ports) {
        report(id, port.span(), fmt::format("port `{}` of `{}`", name, service->path), "allow_from",
               keep_port_open(ev_, id, name, port));
      } else {
        set_record_field(value, schema::field::port::allow_from, only_cluster(port.span(), true));
      }
    }
    model_.declarations[id].fields.at(schema::field::service::ports).data =
        std::make_shared<const model::Map>(std::move(ports));
  }

  void restrict_service_ports(DeclId id) {
    const auto selection = model::ProxyView(model_[id]).service_ports();
    if (!selection || selection.allow_from()) return;
    if (ev_.lock().has_open_ports) {
      return report(id, selection.span(), fmt::format("the service ports of `{}`", model_[id].path),
                    "allow_from", keep_service_ports_open(ev_, id, selection.span()));
    }
    set_record_field(model_.declarations[id].fields.at(schema::field::proxy::service_ports),
                     schema::field::service_ports::allow_from, only_cluster(selection.span(), true));
  }

  void restrict_tasks(DeclId id) {
    auto& pool = model_.declarations[id];
    if (model::SlavesView(pool).tasks_allow_from()) return;
    if (ev_.lock().has_open_ports) {
      return report(id, pool.span, fmt::format("the tasks on `{}`", pool.path), "tasks_allow_from",
                    keep_tasks_open(ev_, id));
    }
    pool.fields.set({schema::field::slaves::tasks_allow_from, only_cluster(pool.span, true), true});
  }

  void report(DeclId id, Span span, const std::string& subject, std::string_view field,
              diagnostics::Fix fix) {
    if (!model_[id].valid) return;  // the field may be missing because of its error
    auto& error = ev_.sink().report(catalog::unnamed_clients, span, subject);
    error.as_harm()
        .with_hint(
            fmt::format("write `{} = \"cluster\"` if only the cluster connects, or list the networks", field))
        .with_hint(fmt::format("`{} = \"{}\"` changes nothing", field, topology::all_clients))
        .with_fix(std::move(fix));
    ev_.instances().note_instance(id, span, error);
  }

  Evaluator& ev_;
  model::Model& model_;
};

}  // namespace

void add_default_clients(Evaluator& ev, model::Model& model) {
  DefaultClients(ev, model).run();
  model.guards_open_servers = !ev.lock().has_open_ports || !ev.sink().tolerates_harm();
}

}  // namespace herdc::sema
