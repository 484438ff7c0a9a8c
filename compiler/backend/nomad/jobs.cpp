#include "compiler/backend/nomad/jobs.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>

#include "compiler/backend/nomad/job_builder.h"
#include "compiler/backend/nomad/launch_script.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/launchers.h"
#include "compiler/model/topology/engines/nomad.h"
#include "compiler/support/base/parallel.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::nomad {
namespace {

using backend::Effect;
using model::DeclId;
using schema::BlockType;

std::string path_of(const model::Declaration& declaration) {
  return "nomad/" + declaration.name + ".json";
}

/// Returns the apps, followed by the jobs. Each comes after its dependencies.
std::vector<DeclId> launch_order(const backend::Input& input) {
  const auto& model = input.model;
  auto order = model::only_on(model, input.graph.launch_order, "nomad");
  std::ranges::copy(topology::ordered_jobs(model, "nomad"), std::back_inserter(order));
  return order;
}

/// Apps and jobs have separate names in the language, but both become Nomad jobs.
void check_names(const model::Model& model, DiagnosticSink& sink) {
  std::map<std::string_view, DeclId> jobs;
  for (const auto id : model::of_kind_on(model, BlockType::job, "nomad")) jobs.emplace(model[id].name, id);
  if (jobs.empty()) return;
  for (const auto id : model::of_kind_on(model, BlockType::app, "nomad")) {
    if (const auto found = jobs.find(model[id].name); found != jobs.end()) {
      sink.report(catalog::invalid_nomad_job, model[found->second].span, model[found->second].path,
                  "an app has the same name")
          .with_note(model[id].span, "the app is declared here")
          .with_hint("set another `name` in one of them");
    }
  }
}

/// Returns the name under which `herdc plan` shows the members of an object. The only group and the generated
/// task are left out.
std::string shortened(const std::string& path) {
  return path == "Job" || path == "TaskGroups.0" || path == "Tasks.0" ? "" : path;
}

/// Returns whether Nomad changes a field without replacing the tasks. Source: Nomad 1.11, `tasksUpdated`.
bool updates_in_place(const std::string& path) {
  constexpr std::array<std::string_view, 12> fields = {
      "Count",         "Update",      "Services",   "Constraints", "Spreads",          "LogConfig",
      "ShutdownDelay", "KillTimeout", "KillSignal", "Priority",    "ReschedulePolicy", "RestartPolicy"};
  return std::ranges::count(fields, path.substr(0, path.find('.'))) > 0;
}

/// Appends a property for each scalar, named by its path: `Config.image`.
void flatten(const Document& value, const std::string& path, bool is_app,
             std::vector<backend::Property>& properties) {
  const auto add = [&](const Document& child, const std::string& name) {
    flatten(child, shortened(path.empty() ? name : path + "." + name), is_app, properties);
  };
  if (const auto* members = value.as_object()) {
    for (const auto& [name, member] : *members) {
      if (!path.empty() || name != "Name") add(member, name);
    }
  } else if (const auto* items = value.as_array()) {
    for (std::size_t i = 0; i < items->size(); ++i) add((*items)[i], std::to_string(i));
  } else {
    const auto shown = value.as_string()   ? *value.as_string()
                       : value.as_number() ? value.as_number()->digits
                                           : fmt::format("{}", *value.as_bool());
    properties.push_back(backend::property(
        path, shown, is_app && !updates_in_place(path) ? Effect::replace : Effect::update_in_place,
        value.origins()));
  }
}

/// A run-once job runs again if a field of `definition_digest` in runtime/batch.sh changes.
void complete_job_change(const backend::Transition& transition, const backend::Resource*,
                         backend::ResourceChange& planned) {
  if (planned.action == backend::Action::replace) planned.action = backend::Action::run;  // for a new image
  if (planned.action != backend::Action::update_in_place) return;
  static const Regex defining(
      R"((Env|Templates|User|Config\.(image|entrypoint|args|work_dir|mount))(\..*)?)");
  const model::JobView job(*checks::find_by_name(transition.after.model, BlockType::job, planned.name));
  if (!job.schedule() && std::ranges::any_of(planned.changes, [](const auto& change) {
        return defining.matches(change.name);
      })) {
    planned.action = backend::Action::run;
  }
}

}  // namespace

backend::ResourceKind app_kind() {
  return {.name = "Nomad app",
          .plural_name = "Nomad apps",
          .noun = "Nomad app",
          .summary_rank = 31,
          .declared_by = {BlockType::app},
          .directories = {"nomad/"},
          .shared_file = "nomad/launch.sh",
          .always_counted = true};
}

backend::ResourceKind job_kind() {
  return {.name = "Nomad job",
          .plural_name = "Nomad jobs",
          .noun = "Nomad job",
          .summary_rank = 36,
          .declared_by = {BlockType::job},
          .directories = {"nomad/"},
          .shared_file = "nomad/launch.sh",
          .complete_change = &complete_job_change};
}

void emit_jobs(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  const auto& model = input.model;
  auto schedulers = model.of_kind(BlockType::service);
  std::erase_if(schedulers, [&](DeclId id) { return !topology::is_nomad(model[id]); });
  if (schedulers.empty()) return;
  check_names(model, sink);
  const ClusterContext cluster(model, input.images, input.tree);
  const auto order = launch_order(input);
  std::vector<artifact::Artifact> files(order.size());
  std::vector<DiagnosticSink> sinks(order.size());
  std::atomic<std::size_t> size = 0;
  parallel_for(order.size(), [&](std::size_t i) {
    const auto& declaration = model[order[i]];
    files[i] = print_json(build_job(cluster, order[i], sinks[i]))
                   .finish(path_of(declaration),
                           (declaration.kind == BlockType::app ? "app " : "job ") + declaration.path, false);
    if ((size += files[i].bytes.size()) > input.max_size) files[i] = {};
  });
  if (size > input.max_size) tree.size += size;  // counts the discarded files
  for (std::size_t i = 0; i < order.size(); ++i) {
    for (auto& found : sinks[i].take_since(0)) sink.add(std::move(found));
    tree.add(std::move(files[i]));
  }
  add_launcher(input, schedulers, order, tree, sink);
}

void check_jobs(const model::Model& model, DiagnosticSink& sink) {
  const auto pools = model::of_kind_on(model, BlockType::slaves, "nomad");
  if (!std::ranges::all_of(pools, [&](DeclId id) { return model[id].valid; })) return;
  const image::Contexts not_built;
  const ClusterContext cluster(model, not_built, "");
  for (const auto kind : {BlockType::app, BlockType::job}) {
    for (const auto id : model::only_on(model, model::valid_of_kind(model, kind), "nomad")) {
      build_job(cluster, id, sink);
    }
  }
}

void job_state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state) {
  const auto& model = input.model;
  const ClusterContext cluster(model, input.images, input.tree);
  DiagnosticSink ignored;  // `emit_jobs` has already reported these
  for (const auto kind : {BlockType::app, BlockType::job}) {
    for (const auto id : model::of_kind_on(model, kind, "nomad")) {
      const auto& declaration = model[id];
      const bool is_app = kind == BlockType::app;
      auto& resource = state.emplace_back(backend::Resource{
          is_app ? "Nomad app" : "Nomad job", declaration.name, "", declaration.span, false, {}});
      resource.properties.push_back(
          {"on", model[model::scheduler_on(model, declaration, "nomad")].name, Effect::move,
           model::field_span(declaration, is_app ? schema::field::app::on : schema::field::job::on)});
      if (compared.differs(path_of(declaration))) {
        flatten(build_job(cluster, id, ignored), "", is_app, resource.properties);
      }
    }
  }
}

}  // namespace herdc::nomad
