#include "compiler/lower/lower.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "compiler/eval/requirements.h"
#include "compiler/lower/edges.h"
#include "compiler/lower/lower_declaration.h"

#include "compiler/types/declared_names.h"
#include "compiler/types/text_types.h"
#include "compiler/types/wording.h"

namespace herdc::sema {
namespace {

using model::Declaration;
using model::Model;
using schema::BlockType;

constexpr std::size_t longest_app_name = 200;  // it becomes a file name, which has at most 255 bytes

/// Turns what the evaluator made into the model, declaration by declaration.
class Lowering {
 public:
  /// Of the first `count` entities.
  Lowering(Evaluator& evaluator, std::size_t count, const SymbolTable& outline, DiagnosticSink& sink)
      : evaluator_(evaluator),
        count_(count),
        outline_(outline),
        sink_(sink),
        lowering_(evaluator, outline, sink) {}

  Model run() {
    add_declarations();
    report_missing_fields(evaluator_, count_, lowering_.lacking(), sink_);
    if (!evaluator_.clusters().empty()) model_.cluster = evaluator_.clusters().front();

    copy_new_files();
    add_edges(evaluator_, model_);
    read_other_clusters();
    add_hosts();
    mark_use();
    refuse_name_collisions();
    check_requirements(evaluator_, outline_, model_, sink_);

    copy_new_files();
    return std::move(model_);
  }

 private:
  void add_declarations() {
    model_.declarations.reserve(count_);
    for (DeclId id{0}; id.index < count_; ++id.index) model_.declarations.push(lowering_.lower(id));
  }

  /// Copies, since requirements and tests, which are evaluated over the finished model, read data files, too.
  void copy_new_files() {
    const auto& files = evaluator_.files().all();
    for (auto i = static_cast<std::uint32_t>(model_.files.size()); i < files.size(); ++i)
      model_.files.push(files[model::InputFileId{i}]);
  }

  /// Nobody waits for another cluster.
  void read_other_clusters() {
    for (auto& edge : model_.edges)
      if (edge.kind == model::EdgeKind::starts &&
          evaluator_.cluster_around(edge.from) != evaluator_.cluster_around(edge.to))
        edge.kind = model::EdgeKind::reads;
  }

  void add_hosts() {
    for (const auto& host : evaluator_.hosts().all()) model_.hosts.push(host);
    std::set<DeclId> failed;  // one message for all machines of a group
    for (auto& host : model_.hosts) {
      if (failed.contains(host.machines)) continue;
      const auto id = HostId{static_cast<std::uint32_t>(&host - &*model_.hosts.begin())};
      if (const auto address = evaluator_.host_address(id);
          address && address->get<std::string>() != nullptr) {
        host.address = *address->get<std::string>();
        host.span = evaluator_.readings().derive(host.span, {address->span});
      } else {
        failed.insert(host.machines);
      }
    }
  }

  /// Libraries are there for all; what nobody of the project reads is not part of this cluster.
  void mark_use() {
    for (auto& declaration : model_.declarations)
      declaration.in_use = !declaration.library || declaration.owner.valid();
    std::multimap<DeclId, DeclId> needs;  // of what may turn out to be used
    std::vector<DeclId> open;
    for (const auto& edge : model_.edges)
      if (model_[edge.from].in_use)
        open.push_back(edge.to);
      else
        needs.emplace(edge.from, edge.to);
    while (!open.empty()) {
      const auto id = open.back();
      open.pop_back();
      if (std::exchange(model_.declarations[id].in_use, true)) continue;
      for (auto [need, last] = needs.equal_range(id); need != last; ++need) open.push_back(need->second);
    }
    std::erase_if(model_.edges, [&](const auto& edge) { return !model_[edge.from].in_use; });
  }

  /// Names that are put together (`owner-name`, `collection-key`) can be wrong where their parts are right.
  void refuse_bad_name(DeclId id) {
    const auto& declaration = model_[id];
    const bool written = !declared_name_problem(evaluator_.entity(id).blueprint->name.text).empty();
    const bool is_app = declaration.kind == BlockType::app;
    const auto name = is_app && declaration.is_set(schema::field::app::group) ? evaluator_.emitted_name(id)
                                                                              : declaration.name;
    auto problem = is_app || owning_app(declaration) != nullptr
                       ? text_type_problem(schema::Scalar::app_name, name)
                       : declared_name_problem(name);
    if (problem.empty() && declaration.name.size() > longest_app_name)
      problem = fmt::format("with its group it is longer than {} characters", longest_app_name);
    if (written || problem.empty()) return;  // what is written is reported where it stands
    sink_.report(catalog::bad_name, declaration.span, name, with_article(schema::info(declaration.kind).name),
                 problem);
  }

  /// Returns the app that owns a volume or a secret, or null. Such a name appears only in the app's
  /// definition.
  const Declaration* owning_app(const Declaration& declaration) const {
    const bool local = declaration.kind == BlockType::volume || declaration.kind == BlockType::secret;
    return local && declaration.owner.valid() && model_[declaration.owner].kind == BlockType::app
               ? &model_[declaration.owner]
               : nullptr;
  }

  /// Returns the group in which a volume or secret of an app must have a unique name; empty for all others.
  std::string_view owner_group(const Declaration& declaration) const {
    const auto* app = owning_app(declaration);
    const auto* group = app == nullptr ? nullptr : model::find_text(*app, schema::field::app::group);
    return group == nullptr ? std::string_view() : *group;
  }

  /// Kinds that share names in the tree: a proxy runs as a service, slaves are machines.
  static BlockType name_space(BlockType kind) {
    if (kind == BlockType::proxy) return BlockType::service;
    return kind == BlockType::slaves ? BlockType::machines : kind;
  }

  /// Where the field `name` is written; null when the name is the declaration's own.
  static const Value* given_name(const model::Declaration& declaration) {
    const auto field = schema::find_field(declaration.kind, "name");
    return field ? declaration.find(*field) : nullptr;
  }

  void refuse_name(const model::Declaration& one, const model::Declaration& other) {
    const bool by_other = given_name(one) == nullptr && given_name(other) != nullptr;
    const auto &taking = by_other ? other : one, &owner = by_other ? one : other;
    const auto* name = given_name(taking);
    sink_
        .report(catalog::emitted_name_collision, name == nullptr ? taking.span : name->span,
                plural(schema::info(taking.kind).name), taking.name)
        .with_note(owner.span, fmt::format("the other is `{}`", owner.path))
        .with_hint("the field `name` gives another one")
        .with_fix(name == nullptr ? diagnostics::Fix{} : diagnostics::removal_fix(name->span));
  }

  void refuse_name_collisions() {
    // Each cluster has a tree of its own.
    std::map<std::tuple<DeclId, BlockType, std::string_view>, std::unordered_map<std::string_view, DeclId>>
        known;
    for (std::uint32_t i = 0; i < model_.declarations.size(); ++i) {
      const auto& declaration = model_[DeclId{i}];
      if (!declaration.in_use) continue;
      refuse_bad_name(DeclId{i});
      auto& names = known[{evaluator_.cluster_around(DeclId{i}), name_space(declaration.kind),
                           owner_group(declaration)}];
      const auto [other, fresh] = names.emplace(declaration.name, DeclId{i});
      if (!fresh) refuse_name(declaration, model_[other->second]);
    }
  }

  Evaluator& evaluator_;
  std::size_t count_;
  const SymbolTable& outline_;
  DiagnosticSink& sink_;
  DeclarationLowering lowering_;

  Model model_;
};

}  // namespace

Model build_model(Evaluator& evaluator, std::size_t count, const SymbolTable& outline, DiagnosticSink& sink) {
  return Lowering(evaluator, count, outline, sink).run();
}

std::string lock_name(const Declaration& base) {
  return fmt::format("{}:{}", model::text(base, schema::field::base::repository),
                     model::text(base, schema::field::base::tag));
}

}  // namespace herdc::sema
