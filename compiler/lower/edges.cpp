#include "compiler/lower/edges.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "compiler/dockerfile/parse.h"

namespace herdc::sema {
namespace {

using model::Edge;
using model::EdgeKind;
using model::Model;
using schema::BlockType;

class EdgeFinder {
 public:
  EdgeFinder(Evaluator& evaluator, Model& model) : evaluator_(evaluator), model_(model) {}

  void run() {
    for (std::uint32_t i = 0; i < model_.declarations.size(); ++i) add_reads(DeclId{i});
    add_dockerfile_edges();
    add_starts_through();
  }

 private:
  void add(DeclId from, DeclId to, EdgeKind kind, Span place, DeclId through = {}, bool in_after = false) {
    const auto before = known_.size();
    known_.emplace_hint(known_.end(), from, to, kind);  // most come in order
    if (known_.size() > before) model_.edges.push_back({from, to, kind, place, through, in_after});
  }

  void add_reads(DeclId from) {
    for (const auto& [field, read] : evaluator_.reads_of(from)) {
      const auto kind = edge_kind(from, read, field);
      const bool in_after = field == schema::field::service::after || field == schema::field::app::after;
      const bool names_itself = in_after || kind == EdgeKind::builds;
      if (!kind || (read.target == from && !names_itself)) continue;
      add(from, read.target, *kind, read.span, {}, in_after);
      if (!read.unordered && model_[read.target].kind == BlockType::service)
        services_read_.emplace(from, read);
    }
  }

  std::optional<EdgeKind> edge_kind(DeclId from, const Read& read, schema::FieldId field) const {
    const auto source = model_[from].kind, target = model_[read.target].kind;
    if (target == BlockType::cluster) return std::nullopt;
    namespace field_of = schema::field;
    const bool names_image = field == field_of::service::image || field == field_of::image::base ||
                             field == field_of::app::image || field == field_of::proxy::image ||
                             field == field_of::service::roll;
    if (names_image && (target == BlockType::image || target == BlockType::base)) return EdgeKind::builds;
    if (target == BlockType::volume) return EdgeKind::mounts;
    if (field == field_of::proxy::route && target != BlockType::secret) return EdgeKind::routes;
    if (field == field_of::app::after) return EdgeKind::starts;
    const bool services = source == BlockType::service && target == BlockType::service;
    return services && !read.unordered ? EdgeKind::starts : EdgeKind::reads;
  }

  /// What a Dockerfile of the user's own names in FROM or `COPY --from` is built first.
  void add_dockerfile_edges() {
    std::map<std::string, DeclId> known;
    for (std::uint32_t i = 0; i < model_.declarations.size(); ++i) {
      const auto& declaration = model_[DeclId{i}];
      if (declaration.kind != BlockType::base && declaration.kind != BlockType::image) continue;
      known[declaration.path] = DeclId{i};  // before any name, wherever that is declared
      if (!declaration.library) known.emplace(declaration.name, DeclId{i});
    }
    for (std::uint32_t i = 0; i < model_.declarations.size(); ++i)
      if (model_[DeclId{i}].kind == BlockType::image)
        if (const auto* value = model_[DeclId{i}].find(schema::field::image::dockerfile))
          add_references(DeclId{i}, *value->get<model::Files>(), known);
  }

  void add_references(DeclId image, const model::Files& context, const std::map<std::string, DeclId>& known) {
    for (const auto id : context.files) {
      const auto& file = model_.files[id];
      if (file.path != context.path) continue;
      for (const auto& reference : dockerfile::references(file.bytes)) {
        const auto target = reference.is_stage ? known.end() : known.find(reference.text);
        if (target == known.end()) continue;
        const Span place{file.source, static_cast<std::uint32_t>(reference.range.begin),
                         static_cast<std::uint32_t>(reference.range.end)};
        add(image, target->second, EdgeKind::builds, place);
      }
    }
  }

  /// A volume or image that reads a service's value: whoever uses it starts after that service.
  void add_starts_through() {
    if (services_read_.empty()) return;
    std::multimap<DeclId, DeclId> uses;
    for (const auto& edge : model_.edges)
      if (edge.kind == EdgeKind::builds || edge.kind == EdgeKind::mounts)
        uses.emplace_hint(uses.end(), edge.from, edge.to);
    for (std::uint32_t i = 0; i < model_.declarations.size(); ++i)
      if (model_[DeclId{i}].kind == BlockType::service)
        for (const auto& [path, id] : used_by(DeclId{i}, uses)) add_starts(DeclId{i}, id);
  }

  /// By path, so that the order of declarations does not show.
  std::map<std::string_view, DeclId> used_by(DeclId service,
                                             const std::multimap<DeclId, DeclId>& uses) const {
    std::map<std::string_view, DeclId> used;
    std::vector<DeclId> open{service};
    while (!open.empty()) {
      const auto at = open.back();
      open.pop_back();
      for (auto [use, last] = uses.equal_range(at); use != last; ++use)
        if (used.emplace(model_[use->second].path, use->second).second) open.push_back(use->second);
    }
    return used;
  }

  void add_starts(DeclId service, DeclId used) {
    if (evaluator_.budget().is_exhausted()) return;
    const auto before = model_.edges.size();
    for (auto [read, last] = services_read_.equal_range(used); read != last; ++read)
      if (read->second.target != service)
        add(service, read->second.target, EdgeKind::starts, read->second.span, used);
    if (!model_[service].library)
      evaluator_.budget().spend_edges(model_.edges.size() - before, model_[service].span);
  }

  Evaluator& evaluator_;
  Model& model_;
  std::set<std::tuple<DeclId, DeclId, EdgeKind>> known_;
  std::multimap<DeclId, Read> services_read_;  ///< by everything, with the reads that ask for an order
};

}  // namespace

void sort_edges(Model& model) {
  const auto key = [&](const Edge& edge) {
    return std::tuple(std::string_view(model[edge.from].path), std::string_view(model[edge.to].path),
                      edge.kind, edge.span);
  };
  std::stable_sort(model.edges.begin(), model.edges.end(),
                   [&](const Edge& a, const Edge& b) { return key(a) < key(b); });
}

std::size_t count_dependencies(const Evaluator& evaluator, DeclId id) {
  std::vector<DeclId> targets;
  for (const auto& [field, read] : evaluator.reads_of(id))
    if (read.target != id && evaluator.entity(read.target).blueprint->kind != BlockType::cluster)
      targets.push_back(read.target);
  std::sort(targets.begin(), targets.end());
  return static_cast<std::size_t>(std::unique(targets.begin(), targets.end()) - targets.begin());
}

void add_edges(Evaluator& evaluator, Model& model) {
  if (!evaluator.budget().is_exhausted()) EdgeFinder(evaluator, model).run();
  if (evaluator.budget().is_exhausted()) model.edges = {};  // compilation has failed; do not sort them
}

}  // namespace herdc::sema
