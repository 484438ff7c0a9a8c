#include "compiler/backend/marathon/backend.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "compiler/backend/marathon/decide.h"
#include "compiler/backend/marathon/json_text.h"
#include "compiler/backend/marathon/launch_script.h"
#include "compiler/backend/marathon/marathons.h"
#include "compiler/backend/marathon/rules.h"
#include "compiler/base/in_pieces.h"
#include "compiler/model/marathons.h"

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
        marathons_(marathons_of(model_)),
        tree_(tree),
        sink_(sink),
        together_(sink) {}

  void run() {
    const auto& order = input_.graph.launch_order;
    auto parts = in_pieces(order, [&](auto begin, auto end) { return decide_all(begin, end); });
    if (order.empty()) return;
    if (json_size_ > input_.max_size) tree_.size += json_size_;  // `decide_all` has discarded files
    launch_.apps.reserve(order.size());
    artifact::Artifact script;
    const auto launch = [&] {
      for (auto& part : parts) add_to_launch(part);
      together_.check_groups();
      script = launch_file();
    };
    both_if(parts.size() > 1, launch, [&] {
      for (auto& part : parts) add_files(part);
    });
    add_file(std::move(script));
  }

 private:
  struct Part {
    std::vector<Decided> apps;
    DiagnosticSink sink;
  };

  template <class Iterator>
  Part decide_all(Iterator begin, Iterator end) const {
    Part part;
    part.apps.reserve(static_cast<std::size_t>(std::distance(begin, end)));
    artifact::Lines text({});
    for (auto id = begin; id != end; ++id) {
      auto& file = part.apps.emplace_back(decide_one(*id, text, part.sink)).file;
      if ((json_size_ += file.bytes.size()) > input_.max_size) file = {};
    }
    return part;
  }

  Decided decide_one(model::DeclId id, artifact::Lines& text, DiagnosticSink& sink) const {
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

  void add_to_launch(Part& part) {
    for (auto& found : part.sink.take_since(0)) sink_.add(std::move(found));
    for (auto& [app, file, launch, claims] : part.apps) {
      together_.add(app, claims);
      launch_.apps.push_back(std::move(launch));
    }
  }

  void add_files(Part& part) {
    for (auto& app : part.apps) add_file(std::move(app.file));
  }

  void add_file(artifact::Artifact&& file) { tree_.add(std::move(file)); }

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
