#include "compiler/backend/chronos/backend.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/backend/chronos/definition.h"
#include "compiler/linker/launch_script.h"
#include "compiler/model/apps.h"
#include "compiler/model/environment.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/launchers.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/views.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"

namespace herdc::chronos {
namespace {

using artifact::Document;
using model::DeclId;
using schema::BlockType;

bool is_chronos(const model::Declaration& declaration) {
  return model::as<model::AppView>(declaration).provides() == "chronos";
}

std::vector<DeclId> claimed(const model::Model& model, std::vector<DeclId> jobs) {
  std::erase_if(jobs, [&](DeclId id) { return !claims(model, model[id]); });
  return jobs;
}

std::string path_of(const model::Declaration& job) {
  return "chronos/" + job.name + ".json";
}

/// Sorts the jobs so that each follows its parents, and otherwise by name. The graph has no cycles.
std::vector<DeclId> launch_order(const model::Model& model, std::map<DeclId, Parents>& parents) {
  std::vector<DeclId> order;
  std::set<DeclId> placed;
  for (auto pending = claimed(model, model.of_kind(BlockType::job)); !pending.empty();) {
    const auto waiting = std::ranges::stable_partition(pending, [&](DeclId id) {
      return std::ranges::all_of(parents[id],
                                 [&](const auto& one) { return placed.contains(one.second->to); });
    });
    HERDC_ASSERT(waiting.begin() != pending.begin(), "the parents of jobs form no cycle");
    order.insert(order.end(), pending.begin(), waiting.begin());
    placed.insert(pending.begin(), waiting.begin());
    pending.erase(pending.begin(), waiting.begin());
  }
  return order;
}

/// Returns the row of a Chronos. Marathon chooses its hosts and ports, so the script looks them up there.
runtime::Row scheduler_row(runtime::LaunchScript& script, const model::Model& model, model::AppView app) {
  const auto ports = app.ports().in_written_order();
  const auto http = std::ranges::find_if(ports, [](const auto& port) { return port.first == "http"; });
  runtime::Row row{
      fmt::format("{} {} {}", app->name, model::app_id(app), http == ports.end() ? 0 : http - ports.begin()),
      {app->span}};
  runtime::add_api_password(script, row, model, model.id_of(*app));
  if (const auto id = topology::marathon_of(model, topology::marathons_of(model), model.id_of(*app));
      id.valid()) {
    const model::ServiceView marathon(model[id]);
    const auto api =
        marathon.ports().size() == 1 ? (*marathon.ports().begin()).second : marathon.ports()["http"];
    const auto port = api.host_port() ? api.host_port() : api.listen();  // the Marathon backend requires one
    row.origins.push_back(port.span());
    row.text += " " + marathon->name;
    runtime::add_api_password(script, row, model, id);
    runtime::add_mesos_login(script, row, model, id);
    for (const auto host : model.hosts_of(id)) {
      row.text += fmt::format(" http://{}:{}", model.hosts[host].address, port.value_or(0));
      row.origins.push_back(model.hosts[host].span);
    }
  }
  return row;
}

void add_launcher(const backend::Input& input, const std::vector<DeclId>& order, artifact::Tree& tree) {
  const auto& model = input.model;
  runtime::LaunchScript script{.engine = "chronos",
                               .marker = model[model.cluster].name,
                               .scheduler_columns =
                                   "ID in Marathon, index of the API port, secret for the API, and the name, "
                                   "secret, login for Mesos and URLs of Marathon"};
  for (const auto app : model::all<model::AppView>(model)) {
    if (is_chronos(*app)) script.schedulers.push_back(scheduler_row(script, model, app));
  }
  for (const auto id : order) {
    const model::JobView job(model[id]);
    const model::AppView app(model[model::scheduler_of(*job)]);
    script.workloads.push_back({job->name + " " + app->name + " job", {job->span}});
  }
  runtime::add_launch_script(script, model, input.images, tree);
}

/// Appends a property for each scalar. An entry of a list is named by its key if it has one: "env TZ".
void flatten(const Document& value, const std::string& name, std::vector<backend::Property>& properties) {
  const auto add = [&](const std::string& own_name, const std::string& text) {
    properties.push_back(
        backend::property(own_name, text, backend::Effect::update_in_place, value.origins()));
  };
  const auto below = [&](const std::string& member) { return name.empty() ? member : name + "." + member; };
  if (name.starts_with("environmentVariables.")) {
    add("env " + value.string_at("name"), value.string_at("value"));
  } else if (name.starts_with("container.parameters.")) {
    add(fmt::format("--{}={}", value.string_at("key"), value.string_at("value")), "set");
  } else if (const auto* members = value.as_object()) {
    for (const auto& [member, inner] : *members) flatten(inner, below(member), properties);
  } else if (const auto* items = value.as_array()) {
    for (std::size_t i = 0; i < items->size(); ++i) {
      flatten((*items)[i], below(std::to_string(i)), properties);
    }
  } else if (!value.as_bool()) {  // the Boolean fields are constant, or follow from `command`
    add(name, value.as_string() ? *value.as_string() : value.as_number()->digits);
  }
}

void complete_change(const backend::Transition& transition, const backend::Resource*,
                     backend::ResourceChange& planned) {
  // A deployment runs no job on Chronos, not even for a new image.
  if (planned.action == backend::Action::replace) planned.action = backend::Action::update_in_place;
  if (planned.action != backend::Action::remove) return;
  planned.manual_steps.emplace_back(
      transition.after.tree.artifacts.contains("chronos/launch.sh")
          ? "`herdc deploy --prune`: otherwise Chronos keeps running the job"
          : "delete the job in Chronos, children first: herdc cannot reach a Chronos that "
            "is no longer declared");
}

}  // namespace

const std::array<backend::ResourceKind, 1> resource_kinds = {{
    {.name = "Chronos job",
     .plural_name = "Chronos jobs",
     .noun = "Chronos job",
     .summary_rank = 35,
     .declared_by = {BlockType::job},
     .directories = {"chronos/"},
     .shared_file = "chronos/launch.sh",
     .complete_change = &complete_change},
}};

bool claims(const model::Model& model, const model::Declaration& declaration) {
  const auto scheduler = model::scheduler_of(declaration);
  return scheduler.valid() && is_chronos(model[scheduler]);
}

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  const auto& model = input.model;
  auto parents = parents_by_job(model);
  const auto order = launch_order(model, parents);
  for (const auto id : order) {
    tree.add(print_json(build_job(model, input.images, id, parents[id], sink))
                 .finish(path_of(model[id]), "job " + model[id].path, false));
  }
  if (!order.empty() || topology::keeps_launcher(model, "chronos")) add_launcher(input, order, tree);
}

void check(const model::Model& model, const backend::Engines&, DiagnosticSink& sink) {
  const image::Contexts not_built;
  auto parents = parents_by_job(model);
  for (const auto id : claimed(model, model::valid_of_kind(model, BlockType::job))) {
    build_job(model, not_built, id, parents[id], sink);
  }
}

void check_shared_state(const model::Model& model, DiagnosticSink& sink) {
  std::map<std::pair<std::string, std::string>, const model::Declaration*> users;  // by servers and path
  for (const auto app : model::all<model::AppView>(model)) {
    const auto setting = [&](const char* name) {
      const auto* value = model::env_value(*app, name);
      return value == nullptr ? std::nullopt : model::scalar_text(*value);
    };
    const auto servers = setting("CHRONOS_ZK");
    if (!is_chronos(*app) || !servers) continue;
    const auto path = setting("SETTING_zk_path").value_or("/chronos/state");
    if (const auto [first, is_new] = users.try_emplace({*servers, path}, &*app); !is_new) {
      sink.report(catalog::shared_chronos_state, app->span, first->second->path, app->path, path)
          .with_note(first->second->span, "the other Chronos is declared here")
          .with_hint("give the new one its own path, such as `settings { zk_path = \"/chronos/other\" }`");
    }
  }
}

void state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state) {
  const auto& model = input.model;
  auto parents = parents_by_job(model);
  DiagnosticSink ignored;  // `emit` has already reported these
  for (const auto id : claimed(model, model.of_kind(BlockType::job))) {
    const model::JobView job(model[id]);
    auto& properties =
        state.emplace_back(backend::Resource{"Chronos job", job->name, "", job->span, false, {}}).properties;
    properties.push_back(
        {"on", model[model::scheduler_of(*job)].name, backend::Effect::update_in_place, job.on().span()});
    if (!compared.differs(path_of(*job))) continue;
    auto document = build_job(model, input.images, id, parents[id], ignored);
    if (job.schedule()) document.put("schedule", Document::string(*job.schedule(), job.schedule().span()));
    flatten(document, "", properties);
  }
}

}  // namespace herdc::chronos
