#include "compiler/lower/clusters.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <iterator>
#include <map>
#include <set>

#include "compiler/lower/edges.h"
#include "compiler/lower/proxy_services.h"
#include "compiler/types/wording.h"

namespace herdc::sema {
namespace {

using model::Model;
using schema::BlockType;

constexpr std::array shared_kinds = {BlockType::cluster, BlockType::image,  BlockType::base,
                                     BlockType::secret,  BlockType::policy, BlockType::test};

/// What the cluster owns, and from there along the edges what belongs to no cluster.
void mark_use(Model& view, DeclId cluster, const Evaluator& evaluator) {
  std::multimap<DeclId, DeclId> needs;
  for (const auto& edge : view.edges) needs.emplace(edge.from, edge.to);
  std::vector<DeclId> open;
  for (std::uint32_t i = 0; i < view.declarations.size(); ++i) {
    auto& declaration = view.declarations[DeclId{i}];
    declaration.in_use = declaration.in_use && evaluator.cluster_around(DeclId{i}) == cluster;
    if (declaration.in_use) open.push_back(DeclId{i});
  }
  while (!open.empty()) {
    const auto id = open.back();
    open.pop_back();
    for (auto [need, last] = needs.equal_range(id); need != last; ++need) {
      auto& target = view.declarations[need->second];
      if (target.in_use || evaluator.cluster_around(need->second).valid()) continue;
      target.in_use = true;
      open.push_back(need->second);
    }
  }
}

}  // namespace

Model cluster_view(Model view, DeclId cluster, const Evaluator& evaluator) {
  view.cluster = cluster;
  mark_use(view, cluster, evaluator);
  const auto is_outside = [&](const model::Edge& edge) { return !view[edge.from].in_use; };
  std::ranges::copy_if(view.edges, std::back_inserter(view.outside_edges), is_outside);
  std::erase_if(view.edges, is_outside);
  for (auto& edge : view.edges)
    if (!view[edge.to].in_use) edge.kind = model::EdgeKind::reads;
  for (const auto& [service, numbers] : evaluator.ordinals())
    if (!evaluator.is_trial(service) && view[service].in_use) view.ordinals[view[service].name] = numbers;
  add_proxy_services(view, evaluator.readings());
  sort_edges(view);
  return view;
}

namespace {

/// The declarations that a value names: a host is its machines. A port of an app is the app, since where it
/// runs is known to the Marathon of its own cluster only; a service's port is an address.
void each_named(const model::Value& value, const Model& model, Span around,
                const std::function<void(DeclId, Span)>& use) {
  const auto place = value.span.known() ? value.span : around;
  if (const auto* id = value.get<DeclId>()) use(*id, place);
  if (const auto* host = value.get<HostId>()) use(model.hosts[*host].machines, place);
  if (const auto* list = value.get<model::List>())
    for (const auto& item : *list) each_named(item, model, place, use);
  if (const auto* map = value.get<model::Map>())
    for (const auto& [key, item] : *map) each_named(item, model, place, use);
  const auto* record = value.get<model::Record>();
  if (record == nullptr) return;
  for (const auto& [field, item] : record->fields) each_named(item, model, place, use);
  if (record->owner.valid() && model[record->owner].kind == BlockType::app) use(record->owner, place);
}

std::string cluster_title(const Model& model, DeclId cluster) {
  return cluster.valid() ? fmt::format("the cluster `{}`", model[cluster].path) : "none of the clusters";
}

void refuse_other(const Model& model, DeclId user, const Evaluator& evaluator, DiagnosticSink& sink) {
  const auto own = evaluator.cluster_around(user);
  std::set<DeclId> said;
  for (const auto& entry : model[user].fields)
    each_named(entry.value, model, entry.value.span, [&](DeclId used, Span place) {
      const auto other = evaluator.cluster_around(used);
      if (!other.valid() || other == own || !said.insert(used).second) return;
      sink.report(catalog::other_cluster, place, model[used].path, cluster_title(model, other),
                  model[user].path, cluster_title(model, own))
          .with_note(model[used].span, "it is declared here")
          .with_hint(std::find(shared_kinds.begin(), shared_kinds.end(), model[used].kind) ==
                             shared_kinds.end()
                         ? "each cluster declares its own; values of another cluster can be read"
                         : "write it beside the clusters, and all of them can use it");
    });
}

}  // namespace

void refuse_other_clusters(const Model& whole, const Evaluator& evaluator, DiagnosticSink& sink) {
  for (std::uint32_t i = 0; i < whole.declarations.size(); ++i)
    if (whole[DeclId{i}].in_use) refuse_other(whole, DeclId{i}, evaluator, sink);
}

void refuse_homeless(const SymbolTable& outline, DiagnosticSink& sink) {
  constexpr std::size_t shown = 4;
  std::vector<const BlockDecl*> clusters, homeless;
  for (const auto* blueprint : outline.project->declarations) {
    if (blueprint->kind == BlockType::cluster) clusters.push_back(blueprint);
    if (std::find(shared_kinds.begin(), shared_kinds.end(), blueprint->kind) == shared_kinds.end())
      homeless.push_back(blueprint);
  }
  if (homeless.empty()) return;
  const auto& first = *homeless.front();
  auto& diagnostic = sink.report(catalog::no_home, first.name.span, first.name.text);
  for (std::size_t i = 1; i < std::min(homeless.size(), shown); ++i)
    diagnostic.with_note(homeless[i]->name.span, "this belongs to none, either");
  if (homeless.size() > shown)
    diagnostic.with_hint(fmt::format("{} more belong to none", homeless.size() - shown));
  if (clusters.size() > 1) diagnostic.with_note(clusters[1]->name.span, "the second cluster");
  diagnostic.with_hint(fmt::format(
      "write the {} into the `cluster` block that it belongs to, or into the component that the clusters are "
      "made from",
      schema::info(first.kind).name));
}

}  // namespace herdc::sema
