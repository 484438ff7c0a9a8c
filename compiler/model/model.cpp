#include "compiler/model/model.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "compiler/model/views.h"
#include "compiler/support/base/assert.h"

namespace herdc::model {

std::string_view to_text(EdgeKind kind) {
  switch (kind) {
    case EdgeKind::builds:
      return "builds";
    case EdgeKind::starts:
      return "starts";
    case EdgeKind::mounts:
      return "mounts";
    case EdgeKind::routes:
      return "routes";
    case EdgeKind::reads:
      return "reads";
  }
  HERDC_UNREACHABLE("every kind of edge must be handled");
}

bool Declaration::is_set(schema::FieldId field) const {
  const auto* entry = fields.find(field);
  return entry != nullptr && !entry->is_default;
}

DeclId Model::id_of(const Declaration& declaration) const {
  const auto* first = std::to_address(declarations.begin());
  HERDC_ASSERT(
      !std::less<>()(&declaration, first) && std::less<>()(&declaration, first + declarations.size()),
      "the declaration must belong to this model");
  return DeclId{static_cast<std::uint32_t>(&declaration - first)};
}

std::vector<DeclId> Model::of_kind(schema::BlockType kind) const {
  if (is_finished()) return by_kind[static_cast<std::size_t>(kind)];
  std::vector<DeclId> found;
  for (std::uint32_t i = 0; i < declarations.size(); ++i) {
    if (const auto& d = declarations[DeclId{i}]; d.kind == kind && d.in_use) found.push_back(DeclId{i});
  }
  const auto by_name = [&](DeclId a, DeclId b) {
    return natural_less(declarations[a].name, declarations[b].name);
  };
  // Long lists come from a `for` or a generator and are usually sorted already.
  if (!std::is_sorted(found.begin(), found.end(), by_name)) std::sort(found.begin(), found.end(), by_name);
  return found;
}

void mark_finished(Model& model) {
  model.tables = TableCache();
  model.by_kind.clear();
  std::vector<std::vector<DeclId>> by_kind;
  for (const auto& shape : schema::all_block_types()) {
    by_kind.push_back(shape.is_kind ? model.of_kind(shape.shape) : std::vector<DeclId>{});
  }
  model.by_kind = std::move(by_kind);
}

std::vector<HostId> Model::hosts_of(DeclId id) const {
  return host_list(declarations[id]).to_vector();
}

Span field_span(const Declaration& d, schema::FieldId field) {
  const auto* value = d.find(field);
  return value != nullptr && value->span.known() ? value->span : d.span;
}

Digraph<DeclId> dependencies(const Model& model, const EdgeFilter& filter) {
  Digraph<DeclId>::Arcs arcs;
  for (const auto& edge : model.edges) {
    if (filter(edge)) arcs.emplace_back(edge.from, edge.to);
  }
  return Digraph<DeclId>(arcs);
}

Digraph<DeclId> dependents(const Model& model, const EdgeFilter& filter) {
  Digraph<DeclId>::Arcs arcs;
  for (const auto& edge : model.edges) {
    if (filter(edge)) arcs.emplace_back(edge.to, edge.from);
  }
  return Digraph<DeclId>(arcs);
}

std::vector<DeclId> valid_of_kind(const Model& model, schema::BlockType kind) {
  if (std::ranges::all_of(model.declarations, &Declaration::valid)) return model.of_kind(kind);
  const auto users = dependents(model, [&](const Edge& edge) {
    return edge.kind == EdgeKind::builds || edge.kind == EdgeKind::mounts ||
           model[edge.to].kind == schema::BlockType::secret;
  });
  std::set<DeclId> with_errors;
  for (DeclId id{0}; id.index < model.declarations.size(); ++id.index) {
    if (!model[id].valid) with_errors.insert(id);
  }
  const auto invalid = users.reachable_from(with_errors);
  auto found = model.of_kind(kind);
  std::erase_if(found, [&](DeclId id) { return invalid.contains(id); });
  return found;
}

const Value& for_host(const Value& value, HostId host) {
  const auto* table = value.get<PerHost>();
  return table == nullptr ? value : table->at(host);
}

std::string word(const Model& model, const Value& value) {
  if (const auto* host = value.get<HostId>()) return model.hosts[*host].name;
  return scalar_text(value).value_or("");
}

void sort_edges(Model& model) {
  std::ranges::stable_sort(model.edges, {}, [&](const Edge& edge) {
    return std::tuple(std::string_view(model[edge.from].path), std::string_view(model[edge.to].path),
                      edge.kind, edge.span);
  });
}

}  // namespace herdc::model
