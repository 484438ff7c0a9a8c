#include "compiler/backend/mesos/backend.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/mesos/agent_pool.h"
#include "compiler/linker/runtime.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/views.h"

namespace herdc::mesos {
namespace {

class PoolEmitter {
 public:
  PoolEmitter(const AgentPool& agents, const std::string& path, const SourceMap& sources,
              artifact::Tree& tree)
      : agents_(agents),
        sources_(sources),
        tree_(tree),
        directory_("slaves/" + agents.pool + "/"),
        owner_("slaves " + path) {}

  void run() {
    add_setting("etc/mesos/", agents_.masters);
    for (const auto& setting : agents_.settings) add_flag(setting);
    for (const auto& setting : agents_.shared_parts) add_flag(setting);
    add_variables();
    if (agents_.package && agents_.package->key != nullptr) add_key(*agents_.package);
    for (const auto& files : agents_.app_files) add_app_files(files);
    put(directory_ + "provision.sh", provision_script(agents_), true);
  }

 private:
  void put(const std::string& path, const artifact::Lines& lines, bool executable) {
    tree_.add(lines.finish(path, owner_, executable));
  }

  void add_setting(const std::string& subdirectory, const FlagFile& setting) {
    artifact::Lines lines(agents_.span);
    if (!setting.text.empty()) lines.add(setting.text, setting.span);
    put(directory_ + subdirectory + setting.file, lines, false);
  }

  /// A bool flag gets a file with `true` or `false`, because git cannot check out `?NAME` on Windows. The
  /// wrapper's own option `logger` has no such form.
  void add_flag(const FlagFile& setting) {
    if (setting.flag() == "logger") return;
    add_setting("etc/" + agents_.program + "/", {setting.flag(), setting.value(), setting.span});
  }

  /// Adds the file that mesos-init-wrapper sources, for those who install etc/ without provision.sh.
  void add_variables() {
    artifact::Lines lines(agents_.span);
    lines.add("MASTER=`cat /etc/mesos/zk`");
    for (const auto& entry : agents_.variables) {
      // `backend::private_entries` has refused the names that a shell cannot set.
      lines.add(entry.variable + "=" + artifact::posix_word(entry.text), entry.span);
    }
    put(directory_ + "etc/default/" + agents_.program, lines, false);
  }

  void add_key(const Package& package) {
    const auto path = directory_ + package.key_file;
    tree_.add(artifact::copy(path, owner_, false, sources_, package.key->source, package.key_span));
  }

  void add_app_files(const AppFiles& files) {
    for (const auto& file : files.config.files) {
      const auto path = directory_ + "apps/" + files.app + file.target;
      if (file.source != nullptr) {
        tree_.add(
            artifact::copy(path, owner_, file.is_executable(), sources_, file.source->source, file.span));
      } else {
        auto generated = image::content_file(path, file.content.uniform());
        generated.owner = owner_;
        tree_.add(std::move(generated));
      }
    }
  }

  const AgentPool& agents_;
  const SourceMap& sources_;
  artifact::Tree& tree_;
  const std::string directory_;
  const std::string owner_;
};

/// The pool's configuration includes an output of its masters, so it can be checked only if they are valid.
bool has_valid_masters(const model::Model& model, model::DeclId pool) {
  return model[*model::SlavesView(model[pool]).masters()].valid;
}

/// Reports a target outside the releases whose sources the tables and the scripts were checked against.
void check_target(model::Typed<std::string> target, const char* name, Version oldest, DiagnosticSink& sink) {
  constexpr Version newest{1, 11};
  if (!target) return;
  if (const auto version = parse_version(*target); version < oldest || version > newest) {
    sink.report(catalog::out_of_range, target.span(), name,
                fmt::format("from {} to {}", to_text(oldest), to_text(newest)), *target);
  }
}

void check_targets(const model::Model& model, DiagnosticSink& sink) {
  if (!model.cluster.valid() || !model[model.cluster].valid) return;
  const auto targets = model::ClusterView(model[model.cluster]).targets();
  check_target(targets.mesos(), "mesos", {0, 20}, sink);
  check_target(targets.marathon(), "marathon", {0, 8}, sink);
}

/// Reports the first app or job whose image herdc builds, if the agents have no registry to pull it from.
void check_registry(const model::Model& model, DiagnosticSink& sink) {
  const model::ClusterView cluster(model[model.cluster]);
  if (cluster.registry() || model::of_kind_on(model, schema::BlockType::slaves, "marathon").empty()) return;
  const auto report = [&](auto task) {
    if (!task.image() || model[*task.image()].kind != schema::BlockType::image) return false;
    sink.report(catalog::agents_need_registry, cluster->span, task->path)
        .with_note(task->span, "herdc builds the image of this declaration")
        .with_hint("set `registry`");
    return true;
  };
  if (std::ranges::any_of(model::all_on<model::AppView>(model, "marathon"), report)) return;
  for (const auto id : model::of_kind_on(model, schema::BlockType::job, "chronos")) {
    if (report(model::JobView(model[id]))) return;
  }
}

}  // namespace

bool claims(const model::Model& model, const model::Declaration& declaration) {
  return declaration.kind == schema::BlockType::slaves && model::runs_on(model, declaration, "marathon");
}

void check(const model::Model& model, const backend::Engines&, DiagnosticSink& sink) {
  check_targets(model, sink);
  for (const auto id :
       model::only_on(model, model::valid_of_kind(model, schema::BlockType::slaves), "marathon")) {
    if (has_valid_masters(model, id)) build_pool(model, id, sink);
  }
}

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  check_targets(input.model, sink);
  for (const auto id : model::of_kind_on(input.model, schema::BlockType::slaves, "marathon")) {
    PoolEmitter(build_pool(input.model, id, sink), input.model[id].path, input.sources, tree).run();
    runtime::add_module(tree, "mesos/provision", input.model[input.model.cluster]);
  }
  if (sink.has_blocking_errors()) return;
  for (const auto id : model::of_kind_on(input.model, schema::BlockType::slaves, "marathon")) {
    check_installation(input.model, id, sink);
  }
  check_registry(input.model, sink);
}

}  // namespace herdc::mesos
