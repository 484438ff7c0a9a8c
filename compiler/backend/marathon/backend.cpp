#include "compiler/backend/marathon/backend.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "compiler/backend/marathon/decide.h"
#include "compiler/backend/marathon/json_text.h"
#include "compiler/backend/marathon/launch_script.h"
#include "compiler/backend/marathon/marathons.h"
#include "compiler/backend/marathon/rules.h"
#include "compiler/base/parallel.h"
#include "compiler/domain/marathons.h"

namespace herdc::marathon {
namespace {

namespace field = schema::field;

/// Apps are held against what all slaves have.
bool are_slaves_sound(const model::Model& model) {
  const auto pools = model.of_kind(schema::BlockType::slaves);
  return std::all_of(pools.begin(), pools.end(), [&](model::DeclId id) { return model[id].valid; });
}

/// What an app comes to. Its document takes as much memory as all of this, and is gone again.
struct Decided {
  const model::Declaration& app;
  artifact::Artifact file;
  Launch::App launch;
  std::vector<Claim> claims;
};

class Emission {
 public:
  Emission(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink)
      : input_(input),
        model_(input.model),
        surroundings_(surroundings_of(model_, input.images)),
        marathons_(domain::marathons_of(model_)),
        tree_(tree),
        sink_(sink),
        together_(sink) {}

  void run() {
    const auto& order = input_.graph.launch_order;
    if (order.empty()) return;
    std::vector<std::optional<Decided>> apps(order.size());
    std::vector<DiagnosticSink> sinks(order.size());
    parallel_for(order.size(), [&](std::size_t i) {
      auto& file = apps[i].emplace(decide_one(order[i], sinks[i])).file;
      if ((json_size_ += file.bytes.size()) > input_.max_size) file = {};
    });
    if (json_size_ > input_.max_size) tree_.size += json_size_;  // counts the discarded files
    for (std::size_t i = 0; i < apps.size(); ++i) {
      for (auto& found : sinks[i].take_since(0)) sink_.add(std::move(found));
      together_.add(apps[i]->app, apps[i]->claims);
      launch_.apps.push_back(std::move(apps[i]->launch));
      tree_.add(std::move(apps[i]->file));
    }
    together_.check_groups();
    tree_.add(launch_file());
  }

 private:
  Decided decide_one(model::DeclId id, DiagnosticSink& sink) const {
    artifact::Lines text({});
    const auto draft = decide(surroundings_, id, sink);
    const auto& app = draft.app();
    json_text(draft.document, text);
    return {app, std::as_const(text).finish(path_of(app), "app " + app.path, false), launch_of(app, id, sink),
            claims_of(draft)};
  }

  /// Names of apps are their own, and launch.sh has another ending: no two files meet.
  static std::string path_of(const model::Declaration& app) { return "marathon/" + app.name + ".json"; }

  Launch::App launch_of(const model::Declaration& app, model::DeclId id, DiagnosticSink& sink) const {
    const auto marathon = marathon_for(model_, marathons_, id, sink);
    check_order(model_, marathons_, id, sink);
    Launch::App launch{app.name,
                       app_id(app),
                       marathon.valid() ? model_[marathon].name : "-",
                       {app.span, model::place(app, field::app::group), model::place(app, field::app::on)}};
    if (marathon.valid())
      for (const auto what : {field::service::name, field::service::provides})
        launch.origins.push_back(model::place(model_[marathon], what));
    const auto& waits = input_.graph.places_of_waits(id);
    launch.origins.insert(launch.origins.end(), waits.begin(), waits.end());
    return launch;
  }

  artifact::Artifact launch_file() {
    const auto& cluster = model_[model_.cluster];
    launch_.cluster = cluster.name;
    launch_.place = cluster.span;
    for (const auto id : marathons_) launch_.marathons.push_back(marathon_at(model_, id, sink_));
    return launch_script(launch_).finish("marathon/launch.sh", "cluster " + cluster.name, true);
  }

  const backend::Input& input_;
  const model::Model& model_;
  const Surroundings surroundings_;
  const std::vector<model::DeclId> marathons_;
  artifact::Tree& tree_;
  DiagnosticSink& sink_;
  Together together_;
  Launch launch_;
  mutable std::atomic<std::size_t> json_size_ = 0;  ///< bytes of the app definitions generated so far
};

}  // namespace

void check(const model::Model& model, DiagnosticSink& sink) {
  if (!are_slaves_sound(model)) return;
  const image::Contexts not_built;
  const auto surroundings = surroundings_of(model, not_built);
  Together together(sink);
  for (const auto id : model::sound_of_kind(model, schema::BlockType::app))
    together.add(model[id], claims_of(decide(surroundings, id, sink)));
  together.check_groups();
}

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  Emission(input, tree, sink).run();
}

}  // namespace herdc::marathon
