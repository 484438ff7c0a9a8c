#include "compiler/lower/session.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"
#include "compiler/eval/requirements.h"
#include "compiler/lower/clusters.h"
#include "compiler/lower/edges.h"
#include "compiler/lower/layers.h"
#include "compiler/lower/removed_fields.h"
#include "compiler/resolve/unused_names.h"

namespace herdc::sema {

using model::Model;
using schema::BlockType;

namespace {

/// Without a name, perhaps, misspelt, or with another mistake that is reported.
bool is_cluster_written(const Program& program) {
  const auto is_cluster = [](const ast::Item& item) {
    const auto* block = std::get_if<ast::Block>(&item.node);
    return block != nullptr &&
           nearest(block->kind.text, {std::string(schema::info(BlockType::cluster).name)}).has_value();
  };
  return std::any_of(program.files.begin(), program.files.end(), [&](const ast::File& file) {
    return std::any_of(file.items.begin(), file.items.end(), is_cluster);
  });
}

/// One owns everything that stands at the top level; several own what stands in them.
void check_clusters(const SymbolTable& outline, const Program& program, DiagnosticSink& sink) {
  const auto& declarations = outline.project->declarations;
  const auto count = std::count_if(declarations.begin(), declarations.end(),
                                   [](const auto* b) { return b->kind == BlockType::cluster; });
  if (count > 1) refuse_homeless(outline, sink);
  if (count > 0 || program.broken || program.files.empty() || is_cluster_written(program)) return;
  sink.report(catalog::no_cluster, Span{program.files.front().id, 0, 0})
      .with_hint("`cluster NAME { domain = \"prod.example.com\" }` owns everything else in the project");
}

/// One `herdc lock` pins them all, so that all of them are one mistake.
void report_unpinned(const std::vector<const model::Declaration*>& bases, DiagnosticSink& sink) {
  if (bases.empty()) return;
  auto& diagnostic =
      sink.report(catalog::unpinned_base, bases[0]->span, bases[0]->path, lock_name(*bases[0]))
          .with_hint("`herdc lock` asks the registry for it and writes herd.lock; check that in");
  std::vector<std::string> others;
  for (std::size_t i = 1; i < bases.size(); ++i) others.push_back(fmt::format("`{}`", bases[i]->path));
  if (!others.empty())
    diagnostic.with_label(fmt::format("nor {} {}", others.size() == 1 ? "is" : "are", enumerate(others)));
}

void pin_bases(Model& model, const Lock& lock, DiagnosticSink& sink) {
  if (!lock.usable) return;
  std::vector<const model::Declaration*> unpinned;
  for (const auto id : model.of_kind(BlockType::base)) {
    const auto& base = model[id];
    if (model::find_text(base, schema::field::base::repository) == nullptr ||
        model::find_text(base, schema::field::base::tag) == nullptr)
      continue;
    if (const auto digest = lock.bases.find(lock_name(base)); digest != lock.bases.end())
      model.base_digests[id] = digest->second;
    else
      unpinned.push_back(&base);
  }
  std::stable_sort(unpinned.begin(), unpinned.end(),
                   [](const auto* a, const auto* b) { return a->span < b->span; });
  report_unpinned(unpinned, sink);
}

/// What herd.lock knows of one tree.
void recall(Model& model, const std::string& tree, const Lock& lock) {
  model.rebuilds = lock.rebuilds;
  if (const auto known = lock.ordinals.find(tree); known != lock.ordinals.end())
    model.earlier_ordinals = known->second;
  if (const auto known = lock.builds.find(tree); known != lock.builds.end()) model.builds = known->second;
}

/// Vendored code is what herd.lock says, or nothing is written.
void refuse_changed_packages(const Program& program, const Lock& lock, DiagnosticSink& sink) {
  if (!lock.usable) return;
  for (const auto& [root, package] : program.packages) {
    if (package.inner) continue;
    const auto known = lock.packages.find(root);
    if (known != lock.packages.end() && known->second != package.digest)
      sink.report(catalog::changed_package, package.use, root)
          .with_label(fmt::format("it is {} now, and herd.lock says {}", package.digest.substr(0, 19),
                                  known->second.substr(0, 19)))
          .with_hint(fmt::format("look at what changed in it; `herdc lock --refresh {}` accepts that", root));
  }
}

/// When nothing else is wrong: a package that is being written need not be recorded at each step.
void refuse_unlocked_packages(const Program& program, const Lock& lock, DiagnosticSink& sink) {
  if (!lock.usable || sink.has_errors()) return;
  for (const auto& [root, package] : program.packages)
    if (!package.inner && !lock.packages.contains(root))
      sink.report(catalog::unlocked_package, package.use, root)
          .with_hint("read it, then `herdc lock` records its digest in herd.lock; check both in");
}

}  // namespace

Session::Session(const Program& program, const BuildConfig& choices, const Lock& lock,
                 const FileSystem& project, const FileSystem& standard, SourceMap& sources,
                 DiagnosticSink& sink, const Limits& limits)
    : program_(program),
      choices_(choices),
      lock_(lock),
      sources_(sources),
      sink_(sink),
      outline_(outline(program, sink)),
      evaluator_(outline_, lock_, project, standard, sources, limits, sink) {}

Lowered Session::lower() {
  link(outline_, sink_);
  const bool chosen = choose(outline_, choices_, sources_, sink_);
  mentions_ = resolve(outline_, sink_);
  check_clusters(outline_, program_, sink_);
  refuse_changed_packages(program_, lock_, sink_);
  Lowered result;
  result.lock = lock_;
  if (!chosen) return result;
  auto model = build_model(evaluator_, evaluator_.prepare(), outline_, sink_);
  if (evaluator_.readings().on())
    for (const auto& entity : evaluator_.entities())
      std::ranges::move(removed_fields(entity), std::back_inserter(result.removed));
  evaluator_.report_misspelt_texts();
  refuse_unlocked_packages(program_, lock_, sink_);
  pin_bases(model, lock_, sink_);
  result.trees = trees_of(evaluator_);
  auto clusters = evaluator_.clusters();
  if (clusters.empty()) clusters.emplace_back();  // reported already; the checks can still find other errors
  if (clusters.size() > 1) {
    refuse_other_clusters(model, evaluator_, sink_);
    sort_edges(model);
    result.combined = model;
  }
  result.clusters.clear();
  for (std::size_t i = 0; i + 1 < clusters.size(); ++i) add_cluster(model, clusters[i], result);
  add_cluster(std::move(model), clusters.back(), result);
  std::ranges::sort(result.clusters, {}, &LoweredCluster::tree);
  return result;
}

void Session::report_unused_names() {
  sema::report_unused_names(*outline_.project, mentions_, sink_);
  report_literal_names(mentions_, sink_);
}

void Session::add_cluster(Model model, DeclId cluster, Lowered& lowered) const {
  auto tree = cluster.valid() ? tree_name(model[cluster].name, outline_.environment_name()) : "";
  model = cluster_view(std::move(model), cluster, evaluator_);
  recall(model, tree, lock_);
  for (const auto& [service, numbers] : model.ordinals) lowered.lock.ordinals[tree][service] = numbers;
  lowered.clusters.push_back({std::move(tree), std::move(model)});
}

std::vector<diagnostics::Diagnostic> Session::run(const TestBlock& test, const Model& model,
                                                  const Emitted& emitted) {
  evaluator_.show(emitted);
  return run_test(evaluator_, outline_, test, model, sink_);
}

Result<std::string> Session::layers(std::string_view words, const Model& model) {
  return print_layers(evaluator_, outline_, model, sources_, sink_, words);
}

Lowered lower(const Program& program, const BuildConfig& choices, const Lock& lock, const FileSystem& project,
              const FileSystem& standard, SourceMap& sources, DiagnosticSink& sink, const Limits& limits) {
  return Session(program, choices, lock, project, standard, sources, sink, limits).lower();
}

}  // namespace herdc::sema
