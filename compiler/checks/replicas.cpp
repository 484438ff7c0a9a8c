#include "compiler/checks/kept_data.h"
#include "compiler/checks/rules.h"
#include "compiler/model/refusals.h"
#include "compiler/model/replication.h"

namespace herdc::checks {
namespace {

using model::DeclId;
using model::Model;
using ReplicationMode = model::Replication::Mode;
namespace field = schema::field;

std::int64_t count_replicas(const Model& model, DeclId id) {
  return model[id].kind == schema::BlockType::app ? model::integer(model[id], field::app::instances)
                                                  : std::ssize(model.hosts_of(id));
}

/// Refuses more than one instance of a service or an app whose `replication` is "single".
void check_scaled(const Model& model, DeclId id, DiagnosticSink& sink) {
  const auto& workload = model[id];
  const auto replication = model::replication_of(model, workload);
  if (replication.mode != ReplicationMode::single) return;
  const auto count = count_replicas(model, id);
  if (count <= 1) return;
  const bool is_app = workload.kind == schema::BlockType::app;
  const auto mark = sink.mark();
  sink.report(catalog::scaled_single_instance,
              model::place(workload, is_app ? field::app::instances : field::service::on), workload.path,
              count)
      .about(workload.span)
      .with_note(replication.span, "its instances do not share their state")
      .with_hint(is_app ? "set `instances = 1`" : "list one host in `on`");
  model::attach_owner(workload, mark, sink);
}

/// Warns about a route to several instances that store data, unless their `replication` is declared.
void check_balanced(const Model& model, const std::string& domain, const model::Value& to,
                    DiagnosticSink& sink) {
  const auto id = to.get<model::Record>()->owner;
  const auto& workload = model[id];
  const bool is_app = workload.kind == schema::BlockType::app;
  if (!is_app && workload.kind != schema::BlockType::service) return;
  const auto count = count_replicas(model, id);
  if (count <= 1 || model::replication_of(model, workload).mode != ReplicationMode::unknown ||
      !keeps_data(model, workload.find(is_app ? field::app::image : field::service::image)))
    return;
  sink.report(catalog::unknown_replication, to.span, domain, count, workload.path)
      .with_note(workload.span, "its image keeps data, and `replication` is not set")
      .with_hint(
          "run one instance, or set `replication` to \"replicated\" or \"stateless\" if any instance "
          "can answer any request");
}

}  // namespace

/// Checks the number of instances of each service and app against its `replication`.
void replicas(const Model& model, DiagnosticSink& sink) {
  for (const auto kind : {schema::BlockType::service, schema::BlockType::app})
    for (const auto id : model.of_kind(kind)) check_scaled(model, id, sink);
  for (const auto id : model.of_kind(schema::BlockType::proxy))
    for (const auto& [domain, value] : model::map(model[id], field::proxy::route)) {
      const auto& route = *value.get<model::Record>();
      const auto* to = route.find(field::route::to);
      if (to != nullptr && route.find(field::route::only) == nullptr)
        check_balanced(model, domain, *to, sink);
    }
}

}  // namespace herdc::checks
