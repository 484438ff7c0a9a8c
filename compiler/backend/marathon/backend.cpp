#include "compiler/backend/marathon/backend.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "compiler/backend/marathon/app_builder.h"
#include "compiler/backend/marathon/launch_script.h"
#include "compiler/backend/marathon/validate.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/launchers.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/views.h"
#include "compiler/support/base/parallel.h"

namespace herdc::marathon {
namespace {

/// Apps are checked against all agents, so they can be checked only if every pool is valid.
bool are_agents_valid(const model::Model& model) {
  const auto pools = model::of_kind_on(model, schema::BlockType::slaves, "marathon");
  return std::all_of(pools.begin(), pools.end(), [&](model::DeclId id) { return model[id].valid; });
}

/// The output for one app. The document itself is dropped, because it needs much more memory than its text.
struct BuiltApp {
  const model::Declaration& app;
  artifact::Artifact file;
  runtime::Row launch;
  std::vector<ServicePortClaim> claims;
  std::vector<VolumeClaim> volumes;
};

class AppEmitter {
 public:
  AppEmitter(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink)
      : input_(input),
        model_(input.model),
        cluster_(cluster_context(model_, input.images)),
        marathons_(topology::marathons_of(model_)),
        tree_(tree),
        sink_(sink),
        cross_check_(sink) {}

  void run() {
    const auto order = model::only_on(model_, input_.graph.launch_order, "marathon");
    if (order.empty() && !topology::keeps_launcher(model_, "marathon")) return;
    std::vector<std::optional<BuiltApp>> apps(order.size());
    std::vector<DiagnosticSink> sinks(order.size());
    parallel_for(order.size(), [&](std::size_t i) {
      auto& file = apps[i].emplace(build_one(order[i], sinks[i])).file;
      if ((json_size_ += file.bytes.size()) > input_.max_size) file = {};
    });
    if (json_size_ > input_.max_size) tree_.size += json_size_;  // counts the discarded files
    for (std::size_t i = 0; i < apps.size(); ++i) {
      for (auto& found : sinks[i].take_since(0)) sink_.add(std::move(found));
      cross_check_.add(apps[i]->app, apps[i]->claims);
      cross_check_.add_volumes(apps[i]->volumes);
      rows_.push_back(std::move(apps[i]->launch));
      tree_.add(std::move(apps[i]->file));
    }
    cross_check_.check_groups();
    add_launcher(input_, std::move(rows_), tree_, sink_);
  }

 private:
  BuiltApp build_one(model::DeclId id, DiagnosticSink& sink) const {
    auto builder = build_app(cluster_, id, sink);
    const model::Declaration& app = model_[id];
    return {app, print_json(builder.document).finish(path_of(app), "app " + app.path, false),
            launch_of(id, sink), service_port_claims(builder), volume_claims(builder)};
  }

  /// App names are unique, and launch.sh has another extension, so the paths cannot collide.
  static std::string path_of(const model::Declaration& app) { return "marathon/" + app.name + ".json"; }

  runtime::Row launch_of(model::DeclId id, DiagnosticSink& sink) const {
    const model::AppView app(model_[id]);
    const auto marathon = topology::marathon_of(model_, marathons_, id);
    check_dependencies(model_, marathons_, id, sink);
    return {app->name + " " + (marathon.valid() ? model_[marathon].name : external_marathon) + " app",
            {app->span}};
  }

  const backend::Input& input_;
  const model::Model& model_;
  const ClusterContext cluster_;
  const std::vector<model::DeclId> marathons_;
  artifact::Tree& tree_;
  DiagnosticSink& sink_;
  CrossAppCheck cross_check_;
  std::vector<runtime::Row> rows_;
  mutable std::atomic<std::size_t> json_size_ = 0;  ///< bytes of the app definitions generated so far
};

}  // namespace

bool claims(const model::Model& model, const model::Declaration& declaration) {
  return declaration.kind == schema::BlockType::app && model::runs_on(model, declaration, "marathon");
}

void check(const model::Model& model, const backend::Engines&, DiagnosticSink& sink) {
  if (!are_agents_valid(model)) return;
  const image::Contexts not_built;
  const auto cluster = cluster_context(model, not_built);
  CrossAppCheck cross_check(sink);
  for (const auto id :
       model::only_on(model, model::valid_of_kind(model, schema::BlockType::app), "marathon")) {
    const auto builder = build_app(cluster, id, sink);
    cross_check.add(model[id], service_port_claims(builder));
    cross_check.add_volumes(volume_claims(builder));
  }
  cross_check.check_groups();
}

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  AppEmitter(input, tree, sink).run();
}

}  // namespace herdc::marathon
