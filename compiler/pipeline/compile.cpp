#include "compiler/pipeline/compile.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/frontend/syntax/dump.h"
#include "compiler/pipeline/phases.h"
#include "compiler/support/base/memory_file_system.h"
#include "compiler/support/base/text.h"
#include "herdc/embedded_standard_library.h"

namespace herdc::pipeline {
namespace {

/// Runs the phases up to `lower`. Returns false if `last` is an earlier one, or if there is no source.
///
/// A Dockerfile is known only after evaluation, so this starts again if one needs another standard module.
bool run_front_end(Phase last, const Run& run) {
  auto& compilation = run.compilation;
  const auto initial_sink = run.sink;
  auto extra_modules =
      run.inputs.loads_whole_library ? sema::module_names(run.inputs.standard) : std::set<std::string>();
  while (true) {
    load(run, extra_modules);
    if (last <= Phase::program || compilation.program.files.empty()) return false;
    resolve(run);
    lower(run);
    if (compilation.lowered.missing_modules.empty()) return true;
    extra_modules.merge(compilation.lowered.missing_modules);
    compilation = Compilation();
    run.sink = initial_sink;
    if (run.inputs.origins != nullptr) *run.inputs.origins = ProvenanceGraph();
  }
}

}  // namespace

void compile_into(Compilation& compilation, const Inputs& inputs, Phase last, DiagnosticSink& sink,
                  const PhaseObserver& observe, const SessionCallback& finish) {
  const Run run{compilation, inputs, sink, observe};
  if (!run_front_end(last, run)) return;
  for (auto& cluster : compilation.clusters) {
    expand(cluster, run);
    check(cluster, run);
    const bool is_complete = build_graph(cluster, run);
    if (last <= Phase::graph || !is_complete) continue;
    check_pins(cluster, run);
    emit(cluster, run);
  }
  conclude(last, run);
  if (finish && compilation.lowered.project_model().cluster.valid()) {
    finish(*compilation.session, compilation);
  }
}

Compilation compile(const Inputs& inputs, Phase last, DiagnosticSink& sink, const PhaseObserver& observe,
                    const SessionCallback& finish) {
  Compilation compilation;
  compile_into(compilation, inputs, last, sink, observe, finish);
  return compilation;
}

namespace {

struct PhaseName {
  Phase phase;
  std::string_view name;
};
constexpr std::array phase_table = {PhaseName{Phase::ast, "ast"}, PhaseName{Phase::program, "program"},
                                    PhaseName{Phase::model, "model"}, PhaseName{Phase::graph, "graph"},
                                    PhaseName{Phase::artifacts, "artifacts"}};

std::string dump_graphs(const Compilation& c) {
  std::string text;
  for (const auto& cluster : c.clusters) {
    if (c.clusters.size() > 1) text += fmt::format("cluster {}\n", cluster.tree.name);
    text += graph::dump(cluster.model, cluster.graph);
  }
  return text;
}

std::string dump_artifacts(const Compilation& c) {
  std::string text;
  for (const auto& cluster : c.clusters) {
    for (const auto& line : split(artifact::dump(cluster.tree, c.sources), "\n")) {
      if (!line.empty()) text += path_prefix(c, cluster) + line + "\n";
    }
  }
  return text;
}

}  // namespace

std::string path_prefix(const Compilation& compilation, const Cluster& cluster) {
  return compilation.clusters.size() > 1 ? cluster.tree.name + "/" : "";
}

std::optional<Phase> find_phase(std::string_view name) {
  const auto found =
      std::find_if(phase_table.begin(), phase_table.end(), [&](const auto& row) { return row.name == name; });
  if (found == phase_table.end()) return std::nullopt;
  return found->phase;
}

std::vector<std::string> phase_names() {
  std::vector<std::string> result;
  for (const auto& row : phase_table) result.emplace_back(row.name);
  return result;
}

std::string print(const Compilation& c, Phase phase) {
  std::string text;
  switch (phase) {
    case Phase::ast:
      for (const auto& file : c.program.files) text += syntax::dump(file);
      return text;
    case Phase::program:
      return sema::dump(c.program, c.sources);
    case Phase::model:
      return sema::dump(c.lowered.project_model());
    case Phase::graph:
      return dump_graphs(c);
    case Phase::artifacts:
      return dump_artifacts(c);
  }
  return text;
}

std::string_view version() {
  return HERDC_VERSION;
}

const FileSystem& standard_library() {
  static const MemoryFileSystem files = [] {
    MemoryFileSystem library;
    for (const auto& file : embedded::standard_library) {
      library.add(std::string(file.path), std::string(file.bytes), file.executable);
    }
    return library;
  }();
  return files;
}

}  // namespace herdc::pipeline
