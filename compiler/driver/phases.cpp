#include "compiler/driver/phases.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "compiler/backend/registry.h"
#include "compiler/base/memory_file_system.h"
#include "compiler/base/text.h"
#include "compiler/checks/rules.h"
#include "compiler/checks/validate.h"
#include "compiler/driver/allowances.h"
#include "compiler/lower/session.h"
#include "compiler/model/instances.h"
#include "compiler/syntax/dump.h"
#include "herdc/embedded_standard_library.h"

namespace herdc::driver {
namespace {

constexpr std::uint64_t max_lock_bytes = 64u << 20;

struct PhaseName {
  Phase phase;
  std::string_view name;
};
constexpr std::array phase_table = {PhaseName{Phase::ast, "ast"}, PhaseName{Phase::program, "program"},
                                    PhaseName{Phase::model, "model"}, PhaseName{Phase::graph, "graph"},
                                    PhaseName{Phase::artifacts, "artifacts"}};

sema::Lock read_lock(const Inputs& inputs, SourceMap& sources, DiagnosticSink& sink) {
  const std::string path(lock_file);
  if (inputs.project.status(path).kind == FileKind::missing) return {};
  auto text = inputs.project.read(path, max_lock_bytes);
  if (!text) {
    sink.report(catalog::cannot_read, Span{}, text.failure().message);
    return {.usable = false};
  }
  const auto file = sources.add(path, std::move(*text));
  return sema::parse_lock(sources[file].text, file, sink);
}

/// Checks the exact number of edges. Evaluation has already stopped if its lower estimate was too high.
void check_edges(const model::Model& model, const Limits& limits, DiagnosticSink& sink) {
  if (model.edges.size() <= limits.edges || !model.cluster.valid()) return;
  sink.report(catalog::too_many_edges, model[model.cluster].span, limits.edges)
      .with_hint("`--limit edges=N` allows more, if that is meant");
}

void check_output(const model::Model& model, std::size_t bytes, const Limits& limits, DiagnosticSink& sink) {
  if (bytes <= limits.output || !model.cluster.valid()) return;
  sink.report(catalog::tree_too_large, model[model.cluster].span, limits.output)
      .with_hint("`--limit output=N` allows more, if that is meant");
}

/// Nothing is written, and nobody is told that all is well, when something is missing for no known reason.
void refuse_unexplained(DiagnosticSink& sink) {
  if (const auto place = sink.unexplained())
    sink.report(catalog::unexplained, *place)
        .with_hint("nothing was written; please report it with the lines that it is about");
}

/// Phases 5 to 7 of one cluster.
struct Emission {
  model::Model& model;
  const std::string& tree_name;
  graph::DependencyGraph& graph;
  image::Contexts& images;
  artifact::Tree& tree;
};

/// After an error, only as far as it finds others.
void emit(Emission e, const SourceMap& sources, const Inputs& inputs, DiagnosticSink& sink,
          const Watch& ended) {
  if (sink.has_errors()) {
    image::check(e.model, sources, sink);
    backend::check(e.model, sink);
    ended("check what would be emitted");
    return;
  }
  e.images = image::build_contexts(e.model, e.graph, sources, sink, inputs.limits.output);
  if (e.images.size <= inputs.limits.output)
    e.tree = backend::emit({e.model, e.graph, e.images, sources, e.tree_name, inputs.limits.output}, sink);
  check_output(e.model, std::max(e.images.size, e.tree.size), inputs.limits, sink);
  ended("emit");
}

void check_and_emit(Emission e, const SourceMap& sources, Phase last, const Inputs& inputs,
                    DiagnosticSink& sink, const Watch& ended) {
  // Before anybody asks for errors: a block may allow what was found in its component.
  auto name_instances = [&, mark = sink.mark()]() mutable {
    model::name_instances(e.model, std::exchange(mark, sink.mark()), sink);
  };
  model::index_kinds(e.model);
  for (const auto id : checks::validate(e.model, sink)) e.model.declarations[id].valid = false;
  name_instances();
  if (!sink.has_errors()) {
    domain::run_rules(checks::rules(), e.model, inputs.selected, sink);
    for (const auto& target : backend::all()) domain::run_rules(target.rules, e.model, inputs.selected, sink);
  }
  name_instances();
  refuse_unexplained(sink);
  ended("check");
  const auto before = sink.errors();
  check_edges(e.model, inputs.limits, sink);
  e.graph = graph::build(e.model, sink);
  const bool circles = sink.errors() > before;
  name_instances();
  ended("graph");
  if (last <= Phase::graph || circles) return;
  if (!e.model.cluster.valid()) return;
  emit(e, sources, inputs, sink, ended);
  name_instances();
}

void check_and_emit(Compilation& c, Phase last, const Inputs& inputs, DiagnosticSink& sink,
                    const Watch& ended) {
  c.parts.clear();
  for (auto& cluster : c.lowered.clusters) {
    auto& part = c.parts.emplace_back();
    part.tree.name = cluster.tree;
    check_and_emit({cluster.model, cluster.tree, part.graph, part.images, part.tree}, c.sources, last, inputs,
                   sink, ended);
  }
}

/// herd.lock keeps what was built of the images as they are now, and no id of an earlier one.
void forget_earlier_builds(Compilation& c) {
  auto& trees = c.lowered.lock.builds;
  for (const auto& output : outputs(c)) {
    if (!trees.contains(output.tree.name)) continue;
    std::map<std::string, model::Build> current;
    for (const auto& [id, context] : output.images.contexts)
      if (context.build) current[output.model[id].name] = *context.build;
    trees.erase(output.tree.name);
    if (!current.empty()) trees[output.tree.name] = std::move(current);
  }
}

}  // namespace

Compilation compile(const Inputs& inputs, Phase last, DiagnosticSink& sink, const Watch& watch,
                    const Finish& finish) {
  const auto ended = [&](std::string_view phase) {
    if (watch) watch(phase);
  };
  Compilation c;
  c.program = sema::load(inputs.entry, inputs.project, inputs.standard, c.sources, sink, inputs.limits);
  ended("read, parse, load");
  if (last <= Phase::program || c.program.files.empty()) return c;

  c.lock = read_lock(inputs, c.sources, sink);
  const auto kept = std::make_shared<sema::Session>(c.program, inputs.choices, c.lock, inputs.project,
                                                    inputs.standard, c.sources, sink, inputs.limits);
  c.left_over = kept;
  auto& session = *kept;
  if (inputs.origins != nullptr) session.keep_origins(*inputs.origins);
  c.lowered = session.lower();
  c.lowered.lock.conflicted = false;  // Differs from `c.lock` after a merge, so the file is rewritten.
  report_expired_allowances(sink);
  ended("resolve, lower");
  check_and_emit(c, last, inputs, sink, ended);
  report_unknown_codes(c.sources, sink);
  if (last > Phase::graph && !sink.has_errors()) {
    session.report_unused_names();
    report_unused_allowances(c.sources, sink);
    forget_earlier_builds(c);
  }

  if (finish && c.lowered.project_model().cluster.valid())
    finish(session, c);  // else there is nothing to ask
  return c;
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

std::vector<Output> outputs(const Compilation& c) {
  std::vector<Output> all;
  for (std::size_t i = 0; i < c.parts.size(); ++i)
    all.push_back({c.lowered.clusters[i].model, c.parts[i].graph, c.parts[i].images, c.parts[i].tree});
  return all;
}

namespace {

std::string graphs(const Compilation& c) {
  std::string text;
  for (const auto& output : outputs(c)) {
    if (c.parts.size() > 1) text += fmt::format("cluster {}\n", output.tree.name);
    text += graph::dump(output.model, output.graph);
  }
  return text;
}

/// Of several trees, each line begins with the tree's name, as the path on the disk does.
std::string artifacts(const Compilation& c) {
  if (c.parts.size() == 1) return artifact::dump(c.parts.front().tree, c.sources);
  std::string text;
  for (const auto& part : c.parts)
    for (const auto& line : split(artifact::dump(part.tree, c.sources), "\n"))
      if (!line.empty()) text += fmt::format("{}/{}\n", part.tree.name, line);
  return text;
}

}  // namespace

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
      return graphs(c);
    case Phase::artifacts:
      return artifacts(c);
  }
  return text;
}

const FileSystem& standard_library() {
  static const MemoryFileSystem files = [] {
    MemoryFileSystem library;
    for (const auto& file : embedded::standard_library)
      library.add(std::string(file.path), std::string(file.bytes), file.executable);
    return library;
  }();
  return files;
}

}  // namespace herdc::driver
