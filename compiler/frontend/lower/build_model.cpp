#include "compiler/frontend/lower/build_model.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <tuple>
#include <unordered_map>

#include "compiler/frontend/eval/fields.h"
#include "compiler/frontend/eval/hosts.h"
#include "compiler/frontend/eval/requirements.h"
#include "compiler/frontend/lower/declarations.h"
#include "compiler/frontend/lower/default_clients.h"
#include "compiler/frontend/lower/default_schedulers.h"
#include "compiler/frontend/lower/edges.h"
#include "compiler/frontend/lower/inventory.h"
#include "compiler/frontend/lower/settings.h"
#include "compiler/model/validation/declared_names.h"
#include "compiler/model/validation/string_types.h"
#include "compiler/model/validation/type_names.h"
#include "compiler/model/views.h"

namespace herdc::sema {
namespace {

using model::Declaration;
using model::Model;
using schema::BlockType;

constexpr std::size_t max_name_length = 200;  // The name becomes a file name, which has at most 255 bytes.

/// Appends the input files that have been read since the last call.
void add_input_files(Evaluator& ev, Model& model) {
  const auto& files = ev.files().all();
  for (auto i = static_cast<std::uint32_t>(model.files.size()); i < files.size(); ++i) {
    model.files.push(files[model::InputFileId{i}]);
  }
}

/// Marks library declarations as unused unless the project depends on them, and removes their edges.
void mark_used_declarations(Model& model) {
  for (auto& declaration : model.declarations) {
    declaration.in_use = !declaration.library || declaration.owner.valid();
  }
  mark_reachable(model, [](DeclId) { return true; });
  std::erase_if(model.edges, [&](const model::Edge& edge) { return !model[edge.from].in_use; });
}

/// Returns the app that owns a volume or secret; absent for other declarations. The name of such a volume or
/// secret appears only in the app's definition.
model::AppView owning_app(const Model& model, const Declaration& declaration) {
  const bool local = declaration.kind == BlockType::volume || declaration.kind == BlockType::secret;
  return local && declaration.owner.valid() ? model::as<model::AppView>(model[declaration.owner])
                                            : model::AppView();
}

/// Checks an emitted name. One that is composed (`owner-name`, `collection-key`) can be invalid although its
/// parts are valid.
void check_emitted_name(Evaluator& ev, const Model& model, DeclId id) {
  const auto& declaration = model[id];
  if (!validate_block_name(declaration.kind, ev.instance(id).decl->name.text).empty()) {
    return;  // reported by name resolution
  }
  const auto app = model::as<model::AppView>(declaration);
  const auto name = app.group().is_set() ? emitted_name(ev, id) : declaration.name;  // without the group
  auto problem = app || owning_app(model, declaration) ? validate_string_type(schema::Scalar::app_name, name)
                                                       : validate_block_name(declaration.kind, name);
  if (problem.empty() && declaration.name.size() > max_name_length) {
    problem = fmt::format("together with its group, it is longer than {} characters", max_name_length);
  }
  if (!problem.empty()) {
    ev.sink().report(catalog::bad_name, declaration.span, name,
                     with_article(schema::info(declaration.kind).name), problem);
  }
}

/// Returns the kind whose namespace `kind` shares: jobs and servers run as services, and agents are machines.
BlockType namespace_of(BlockType kind) {
  if (schema::has_runner(kind) || kind == BlockType::job) return BlockType::service;
  return kind == BlockType::slaves ? BlockType::machines : kind;
}

/// Returns the value of the `name` field, or null if the declaration uses its default name.
const Value* explicit_name(const Declaration& declaration) {
  const auto field = schema::find_field(declaration.kind, "name");
  return field ? declaration.find(*field) : nullptr;
}

/// Reports the collision at an explicit `name`, if one of the two has one.
void report_name_collision(const Declaration& later, const Declaration& earlier, DiagnosticSink& sink) {
  const bool at_earlier = explicit_name(later) == nullptr && explicit_name(earlier) != nullptr;
  const auto &primary = at_earlier ? earlier : later, &other = at_earlier ? later : earlier;
  const auto* name = explicit_name(primary);
  sink.report(catalog::emitted_name_collision, name == nullptr ? primary.span : name->span,
              plural(schema::info(primary.kind).name), primary.name)
      .with_note(other.span, fmt::format("the other is `{}`", other.path))
      .with_hint("give one of them a different `name`")
      .with_fix(name == nullptr ? diagnostics::Fix{} : diagnostics::removal_fix(name->span));
}

/// Checks that emitted names are valid, and unique within their cluster, kind and app group.
void check_emitted_names(Evaluator& ev, const Model& model) {
  std::map<std::tuple<DeclId, BlockType, std::string>, std::unordered_map<std::string_view, DeclId>> scopes;
  for (DeclId id{0}; id.index < model.declarations.size(); ++id.index) {
    const auto& declaration = model[id];
    if (!declaration.in_use) continue;
    check_emitted_name(ev, model, id);
    auto& names = scopes[{ev.instances().cluster_of(id), namespace_of(declaration.kind),
                          owning_app(model, declaration).group().value_or("")}];
    if (const auto [earlier, is_new] = names.emplace(declaration.name, id); !is_new) {
      report_name_collision(declaration, model[earlier->second], ev.sink());
    }
  }
}

}  // namespace

Model build_model(Evaluator& ev) {
  Model model;
  model.declarations = lower_declarations(ev);
  if (!ev.instances().clusters().empty()) model.cluster = ev.instances().clusters().front();
  add_input_files(ev, model);
  select_schedulers(ev, model);
  model.app_addresses = ev.features().app_addresses;
  add_edges(ev, model);
  add_hosts(ev, model);
  mark_used_declarations(model);
  add_settings_to_env(ev, model);
  add_default_clients(ev, model);
  check_emitted_names(ev, model);
  check_requirements(ev, model);
  add_input_files(ev, model);  // Requirements can read data files.
  return model;
}

}  // namespace herdc::sema
