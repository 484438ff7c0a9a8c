#include "compiler/frontend/lower/default_schedulers.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "compiler/model/schedulers.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

using schema::BlockType;

/// The schedulers of each cluster that can run apps or jobs, sorted by name.
using Candidates = std::map<std::pair<DeclId, BlockType>, std::vector<DeclId>>;

Candidates find_schedulers(Evaluator& ev, const model::Model& model) {
  Candidates found;
  for (const auto& declaration : model.declarations) {
    const auto engine = model::engine_of(declaration);
    if (engine.empty()) continue;
    const auto id = model.id_of(declaration), cluster = ev.instances().cluster_of(id);
    if (schema::traits_of(engine).runs_apps) found[{cluster, BlockType::app}].push_back(id);
    if (schema::traits_of(engine).runs_jobs) found[{cluster, BlockType::job}].push_back(id);
  }
  for (auto& [key, ids] : found) std::ranges::sort(ids, {}, [&](DeclId id) { return model[id].path; });
  return found;
}

void report_missing_choice(Evaluator& ev, const model::Model& model, DeclId id,
                           const std::vector<DeclId>& candidates) {
  // After another error, the field may be in the dropped code.
  if (ev.instance(id).is_broken() || ev.symbols().program->broken || !model[id].valid) return;
  if (candidates.empty()) {
    ev.sink()
        .report(catalog::missing_field, model[id].span, fmt::format("job `{}`", model[id].path), "`on`")
        .with_hint("name the host that runs the job, such as `on = db.hosts[0]`");
    return;
  }
  std::vector<std::string> names;
  for (const auto candidate : candidates) names.push_back("`" + model[candidate].path + "`");
  ev.sink()
      .report(catalog::ambiguous_scheduler, model[id].span, model[id].path, enumerate(names))
      .with_hint(fmt::format("select one of them: `on = {}`", model[candidates.front()].path));
}

/// Returns whether the `on` of `app` names only schedulers for apps, and at most one of each engine.
bool validate_schedulers(Evaluator& ev, const model::Model& model, model::AppView app) {
  const auto report = [&](Span span, const std::string& problem, const char* hint) {
    ev.sink().report(catalog::invalid_scheduler, span, app->path, problem).with_hint(hint);
    return false;
  };
  if (app.on().empty()) {
    return report(app.on().span(), "the list is empty", "name a scheduler, or remove `on`");
  }
  std::map<std::string_view, DeclId> by_engine;
  for (const auto entry : app.on()) {
    const auto engine = model::engine_of(model[*entry]);
    if (!model[*entry].valid && engine.empty()) return false;
    if (engine.empty()) {
      return report(entry.span(), fmt::format("`{}` is not a scheduler", model[*entry].path),
                    "name a `kubernetes` block, or a service whose `provides` is \"marathon\" or \"nomad\"");
    }
    if (const auto [other, is_new] = by_engine.emplace(engine, *entry); !is_new) {
      return report(
          entry.span(),
          fmt::format("`{}` and `{}` are the same engine", model[other->second].path, model[*entry].path),
          "declare one app for each of them, such as from a shared component");
    }
  }
  return true;
}

/// Makes `on` depend on the `provides` of its schedulers, because that selects the engine.
void add_engine_origins(Evaluator& ev, const model::Model& model, model::Declaration& declaration,
                        schema::FieldId field) {
  auto& span = declaration.fields.at(field).span;
  for (const auto id : model::schedulers_of(declaration)) {
    span = ev.provenance().derive(span, {model::as<model::Workload>(model[id]).provides().span()});
  }
}

}  // namespace

void select_schedulers(Evaluator& ev, model::Model& model) {
  auto schedulers = find_schedulers(ev, model);
  for (auto& declaration : model.declarations) {
    const bool is_app = declaration.kind == BlockType::app;
    if (!is_app && declaration.kind != BlockType::job) continue;
    const auto id = model.id_of(declaration);
    const auto field = is_app ? schema::field::app::on : schema::field::job::on;
    if (declaration.find(field) != nullptr) {
      if (is_app) declaration.valid &= validate_schedulers(ev, model, model::AppView(declaration));
      if (declaration.valid) add_engine_origins(ev, model, declaration, field);
      continue;
    }
    const auto& candidates = schedulers[{ev.instances().cluster_of(id), declaration.kind}];
    const auto is_default = [&](DeclId one) {
      return model::engine_of(model[one]) == schema::default_engine;
    };
    if (is_app && candidates.size() < 2 && std::ranges::all_of(candidates, is_default)) continue;
    if (candidates.size() != 1) {
      report_missing_choice(ev, model, id, candidates);
      declaration.valid = false;
      continue;
    }
    const auto& scheduler = model[candidates.front()];
    const auto span =
        ev.provenance().derive(scheduler.span, {model::as<model::Workload>(scheduler).provides().span()});
    Value value{candidates.front(), span};
    if (is_app) value = model::make_shared_value(model::List{value}, span);
    declaration.fields.set({field, std::move(value), true});
  }
}

}  // namespace herdc::sema
