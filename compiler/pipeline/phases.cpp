#include "compiler/pipeline/phases.h"

#include <algorithm>
#include <utility>

#include "compiler/checks/default_clients.h"
#include "compiler/checks/rules.h"
#include "compiler/checks/stored_secrets.h"
#include "compiler/checks/validate.h"
#include "compiler/frontend/lower/session.h"
#include "compiler/images/architecture_checks.h"
#include "compiler/images/packages.h"
#include "compiler/images/registries.h"
#include "compiler/model/instances.h"
#include "compiler/model/replicas.h"
#include "compiler/model/workloads.h"
#include "compiler/pipeline/default_environment.h"
#include "compiler/pipeline/library_trees.h"
#include "compiler/pipeline/registry.h"
#include "compiler/pipeline/standard_pins.h"
#include "compiler/pipeline/suppressions.h"

namespace herdc::pipeline {
namespace {

void announce_end(std::string_view phase, const Run& run) {
  if (run.observe) run.observe(phase);
}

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
void check_edge_limit(const model::Model& model, const Limits& limits, DiagnosticSink& sink) {
  if (model.edges.size() <= limits.edges || !model.cluster.valid()) return;
  sink.report(catalog::too_many_edges, model[model.cluster].span, limits.edges)
      .with_hint("use `--max edges=N` to raise the limit");
}

void check_output_limit(const Cluster& cluster, const Limits& limits, DiagnosticSink& sink) {
  if (std::max(cluster.images.size, cluster.tree.size) <= limits.output) return;
  sink.report(catalog::tree_too_large, cluster.model[cluster.model.cluster].span, limits.output)
      .with_hint("use `--max output=N` to raise the limit");
}

/// Runs `step` and adds the component instance to each diagnostic that it reports. This must happen before
/// the sink is asked for errors, because an instance may suppress a diagnostic in its component.
void with_instance_notes(const model::Model& model, DiagnosticSink& sink, const std::function<void()>& step) {
  const auto mark = sink.mark();
  step();
  model::name_instances(model, mark, sink);
}

/// Removes the findings of the opt-in rules that are not selected.
void drop_unselected(const std::set<int>& selected, DiagnosticSink& sink) {
  for (auto& found : sink.take_since(0)) {
    if (!is_optional(found.code) || selected.contains(found.code.number)) sink.add(std::move(found));
  }
}

/// Runs the rules of all platforms on a valid model.
void apply_rules(const model::Model& model, DiagnosticSink& sink) {
  with_instance_notes(model, sink, [&] {
    checks::run_rules(checks::rules(), model, sink);
    for (const auto& target : backend::all()) checks::run_rules(target.rules, model, sink);
  });
  // Never emit a model that has a gap for which no error was reported.
  if (const auto span = sink.unexplained()) {
    sink.report(catalog::unexplained, *span)
        .with_hint("nothing was written; please report this bug with the source lines shown");
  }
}

/// Checks the third-party images and packages against herd.lock, and sets `Model::requires_missing_pin`.
void compare_with_lock(Cluster& cluster, const SourceMap& sources, DiagnosticSink& sink) {
  auto& model = cluster.model;
  const auto mark = sink.mark();
  with_instance_notes(model, sink, [&] {
    image::check_third_party(model, cluster.third_party, sources, sink);
    image::check_architectures(model, cluster.third_party, sink);
    image::check_package_pins(model, sources, sink);
  });
  for (auto& found : sink.take_since(mark)) {
    // An expired suppression counts too, so that the generated files do not depend on the date.
    const auto covers_it = [&](const auto& suppression) { return covers(suppression, found); };
    model.requires_missing_pin |= found.code.number == catalog::missing_pin.code.number &&
                                  std::ranges::none_of(sink.suppressions(), covers_it);
    sink.add(std::move(found));
  }
}

/// Builds the contexts of the images, and then runs the backends.
void generate_files(Cluster& cluster, const SourceMap& sources, const Inputs& inputs, DiagnosticSink& sink) {
  const auto& model = cluster.model;
  const auto limit = inputs.limits.output;
  auto& images = cluster.images;
  with_instance_notes(model, sink, [&] {
    images = image::build_contexts(model, cluster.graph, cluster.third_party, sources, sink, limit);
  });
  if (!sink.has_blocking_errors()) images.lineage = image::trace_lineage(model, cluster.third_party, sink);
  with_instance_notes(model, sink, [&] {
    if (images.size <= limit) {
      cluster.tree = backend::emit(
          {model, cluster.graph, images, sources, backend::engines(), cluster.tree.name, limit}, sink);
    }
  });
  check_output_limit(cluster, inputs.limits, sink);
}

void report_unused_ports(const Compilation& c, DiagnosticSink& sink) {
  std::set<FileId> own_files;
  for (const auto& file : c.program.files) own_files.insert(file.id);
  for (const auto& cluster : c.clusters) {
    with_instance_notes(cluster.model, sink,
                        [&] { checks::report_unused_ports(cluster.model, own_files, sink); });
  }
}

/// Drops the recorded builds of images whose source has changed from the new herd.lock.
void drop_outdated_builds(Compilation& c) {
  auto& trees = c.lowered.lock.builds;
  for (const auto& cluster : c.clusters) {
    if (trees.erase(cluster.tree.name) == 0) continue;
    for (const auto& [id, context] : cluster.images.contexts) {
      for (const auto& [architecture, build] : context.builds) {
        trees[cluster.tree.name][image::build_key(cluster.model[id].name, architecture)] = build;
      }
    }
  }
}

}  // namespace

void load(const Run& run, const std::set<std::string>& extra_modules) {
  const auto& inputs = run.inputs;
  auto& c = run.compilation;
  c.program = sema::load(inputs.entry, inputs.project, inputs.standard, c.sources, run.sink, inputs.limits,
                         extra_modules, library_trees);
  announce_end("load", run);
}

void resolve(const Run& run) {
  const auto& inputs = run.inputs;
  auto& c = run.compilation;
  c.lock = read_lock(inputs, c.sources, run.sink);
  use_locked_debian_tag(c);
  c.session = std::make_shared<sema::Session>(c.program, inputs.choices, c.lock, inputs.project,
                                              inputs.standard, c.sources, run.sink, inputs.limits);
  if (inputs.origins != nullptr) c.session->record_provenance(*inputs.origins);
  c.session->resolve_names();
  announce_end("resolve", run);
}

void lower(const Run& run) {
  auto& c = run.compilation;
  c.lowered = c.session->lower();
  c.lowered.lock.conflicted = false;  // Differs from `c.lock` after a merge, so the file is rewritten.
  for (auto& lowered : c.lowered.clusters) {
    c.clusters.emplace_back(Cluster{lowered.model}).tree.name = lowered.tree;
  }
  report_expired_suppressions(run.sink);
  announce_end("lower", run);
}

void expand(Cluster& cluster, const Run& run) {
  auto& model = cluster.model;
  auto& lock = run.compilation.lowered.lock;
  add_standard_pins(run.inputs.standard, model);
  model.signs_builds = run.inputs.project.status(signers_file).kind != FileKind::missing;
  model.plan_suppressions = find_plan_suppressions(model, run.sink);
  backend::expand(model, run.inputs.origins);
  model::mount_sockets_read_only(model);
  model.node_ports = backend::assign_node_ports(model, cluster.tree.name, lock.node_ports, run.sink);
  model::mark_finished(model);
  announce_end("expand", run);
}

void check(Cluster& cluster, const Run& run) {
  auto& model = cluster.model;
  auto& sink = run.sink;
  with_instance_notes(model, sink, [&] {
    for (const auto id : checks::validate(model, sink)) model.declarations[id].valid = false;
  });
  if (!sink.has_blocking_errors()) apply_rules(model, sink);
  if (!sink.has_blocking_errors()) model::expand_replicas(model);
  announce_end("check", run);
}

bool build_graph(Cluster& cluster, const Run& run) {
  const auto errors_before = run.sink.errors();
  with_instance_notes(cluster.model, run.sink, [&] {
    check_edge_limit(cluster.model, run.inputs.limits, run.sink);
    cluster.graph = graph::build(cluster.model, run.sink);
  });
  announce_end("graph", run);
  // After a limit, the model lacks its edges, and may be too large for the checks of the generators.
  const bool is_cut_short = run.compilation.session->evaluator().budget().is_exhausted();
  return run.sink.errors() == errors_before && cluster.model.cluster.valid() && !is_cut_short;
}

void check_pins(Cluster& cluster, const Run& run) {
  auto& c = run.compilation;
  image::check_registries(cluster.model, run.sink);
  cluster.third_party = image::third_party_images(cluster.model);
  record_standard_pins(cluster.model, cluster.third_party, c.lowered.lock);
  if (c.lock.usable) compare_with_lock(cluster, c.sources, run.sink);
  announce_end("check pins", run);
}

void emit(Cluster& cluster, const Run& run) {
  auto& model = cluster.model;
  auto& sources = run.compilation.sources;
  auto& sink = run.sink;
  if (sink.has_blocking_errors()) {
    with_instance_notes(model, sink, [&] {
      image::check(model, sources, sink);
      backend::check(model, sink);
    });
  } else {
    generate_files(cluster, sources, run.inputs, sink);
  }
  with_instance_notes(model, sink,
                      [&] { checks::read_stored_secrets(model, run.inputs.project, sources, sink); });
  announce_end("emit", run);
}

void conclude(Phase last, const Run& run) {
  auto& c = run.compilation;
  check_default_environment(c, run.inputs.project, "generated", run.sink);
  drop_unselected(run.inputs.selected, run.sink);
  report_unknown_codes(c.sources, run.sink);
  const auto is_mistake = [](const auto& found) { return is_error(found.code.severity) && !found.is_harm; };
  if (last <= Phase::graph) return;
  if (run.sink.has_errors() && std::ranges::any_of(run.sink.sorted(), is_mistake)) return;
  c.session->report_unused_names([&](std::string_view written) {
    return std::ranges::any_of(c.clusters, [&](const Cluster& cluster) {
      return checks::is_harmful_literal(cluster.model, written);
    });
  });
  if (!run.sink.has_errors()) report_unused_ports(c, run.sink);
  report_unused_suppressions(c.sources, run.sink);
  drop_outdated_builds(c);
  record_default_beside_debian_12(c);
}

}  // namespace herdc::pipeline
