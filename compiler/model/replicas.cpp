#include "compiler/model/replicas.h"

#include <algorithm>
#include <map>

#include "compiler/model/views.h"

namespace herdc::model {
namespace {

/// Returns `ports` for the replica `owner`. Each published port is `offset` higher on the host.
Value ports_of_replica(MapView<PortView> ports, DeclId owner, std::int64_t offset) {
  constexpr auto host_port = schema::field::port::host_port;
  auto result = ports.items();
  for (const auto& [name, port] : ports) {
    auto record = *port;
    record.owner = owner;
    if (port.publish().value_or(true) && port.listen()) {
      std::erase_if(record.fields, [](const auto& field) { return field.first == host_port; });
      record.fields.emplace_back(host_port,
                                 Value{port.host_port().value_or(*port.listen()) + offset, port.span()});
      std::ranges::sort(record.fields, {}, [](const auto& field) { return field.first; });
    }
    result.at(name).data = std::make_shared<const Record>(std::move(record));
  }
  return make_shared_value(std::move(result), ports.span());
}

void add_replica(Model& model, DeclId original, std::int64_t number, const std::vector<Edge>& edges) {
  const ServiceView service(model[original]);
  const DeclId id{static_cast<std::uint32_t>(model.declarations.size())};
  auto replica = *service;
  replica.name = replica_name(replica.name, number);
  replica.path = replica_name(replica.path, number);
  if (replica.find(schema::field::service::ports) != nullptr) {
    replica.fields.at(schema::field::service::ports) = ports_of_replica(service.ports(), id, number - 1);
  }
  model.declarations.push(std::move(replica));
  model.replicas[id] = original;
  for (const auto& edge : edges) model.edges.emplace_back(edge).from = id;
}

}  // namespace

std::string replica_name(const std::string& service, std::int64_t number) {
  return number == 1 ? service : service + "-" + std::to_string(number);
}

void expand_replicas(Model& model) {
  std::map<DeclId, std::vector<Edge>> edges;  // copies, because each replica adds to the model's edges
  for (const auto& edge : model.edges) {
    if (as<ServiceView>(model[edge.from]).replicas().value_or(1) > 1) edges[edge.from].push_back(edge);
  }
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    for (std::int64_t number = 2; number <= ServiceView(model[id]).replicas().value_or(1); ++number) {
      add_replica(model, id, number, edges[id]);
    }
  }
  if (model.replicas.empty()) return;
  sort_edges(model);
  mark_finished(model);
}

}  // namespace herdc::model
