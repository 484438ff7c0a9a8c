#include "compiler/frontend/lower/session.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/artifact/advice.h"
#include "compiler/frontend/eval/expressions.h"
#include "compiler/frontend/eval/instantiate.h"
#include "compiler/frontend/eval/names.h"
#include "compiler/frontend/eval/requirements.h"
#include "compiler/frontend/lower/build_model.h"
#include "compiler/frontend/lower/clusters.h"
#include "compiler/frontend/lower/declarations.h"
#include "compiler/frontend/lower/inline_bases.h"
#include "compiler/frontend/lower/print_layers.h"
#include "compiler/frontend/lower/secret_variables.h"
#include "compiler/frontend/lower/source_contexts.h"
#include "compiler/frontend/resolve/unused_names.h"
#include "compiler/model/declared_images.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

/// Reports vendored packages whose contents differ from the digest in herd.lock.
void check_package_digests(const Program& program, const Lock& lock, DiagnosticSink& sink) {
  if (!lock.usable) return;
  for (const auto& [root, wanted] : program.git_packages) {
    if (const auto pin = lock.git_packages.find(root);
        program.packages.contains(root) &&
        (pin == lock.git_packages.end() || pin->second.url != wanted.url || pin->second.tag != wanted.tag)) {
      sink.report(catalog::cannot_use, wanted.use, wanted.url,
                  fmt::format("`{}` was not fetched from its tag `{}`", root, wanted.tag))
          .with_hint("run `herdc lock`");
    }
  }
  for (const auto& [root, package] : program.packages) {
    const auto locked = lock.packages.find(root);
    if (package.inner || locked == lock.packages.end() || locked->second == package.digest) continue;
    sink.report(catalog::changed_package, package.use, root)
        .with_label(fmt::format("its digest is {}, but herd.lock has {}", package.digest.substr(0, 19),
                                locked->second.substr(0, 19)))
        .with_hint(
            artifact::advice("{} with `herdc lock --refresh {}`",
                             program.git_packages.contains(root)
                                 ? "a git package must be changed in its repository; discard these changes"
                                 : "review the changes, then accept them",
                             root));
  }
}

/// Reports packages that are missing from herd.lock. It waits until there are no other errors, so that a
/// package under development need not be locked after each edit.
void check_packages_locked(const Program& program, const Lock& lock, DiagnosticSink& sink) {
  if (!lock.usable || sink.has_errors()) return;
  for (const auto& [root, package] : program.packages) {
    if (!package.inner && !lock.packages.contains(root)) {
      sink.report(catalog::unlocked_package, package.use, root)
          .with_hint("review the package, run `herdc lock` to record its digest, and commit both");
    }
  }
}

/// Gives a renamed cluster the builds of its former name, so that the rename replaces no container. `trees`
/// are the names of all present generated directories.
void inherit_builds(const LoweredCluster& cluster, const std::set<std::string>& trees, Lock& lock) {
  const auto& model = cluster.model;
  const auto suffix = tree_name("", model.environment);
  const auto is_former = [&](const auto& entry) {
    return !trees.contains(entry.first) && entry.first.ends_with(suffix);
  };
  if (!model.cluster.valid() || lock.builds.contains(cluster.tree) ||
      std::ranges::count_if(lock.builds, is_former) != 1) {
    return;
  }
  auto [former, builds] = *std::ranges::find_if(lock.builds, is_former);
  const auto former_registry = model::placeholder_registry(former.substr(0, former.size() - suffix.size()));
  for (auto& [image, build] : builds) {
    if (build.reference.starts_with(former_registry + "/")) {
      build.reference.replace(0, former_registry.size(),
                              model::placeholder_registry(model[model.cluster].name));
    }
  }
  lock.builds[cluster.tree] = std::move(builds);
}

/// Copies what herd.lock records about `cluster` into its model, and its new ordinals into `lock`.
void exchange_with_lock(LoweredCluster& cluster, Lock& lock) {
  auto& model = cluster.model;
  model.pins = {lock.bases, lock.verdicts, lock.debs};
  model.project_id = lock.project_id;
  model.rebuilds = lock.rebuilds;
  if (const auto known = lock.ordinals.find(cluster.tree); known != lock.ordinals.end()) {
    model.earlier_ordinals = known->second;
  }
  if (const auto known = lock.builds.find(cluster.tree); known != lock.builds.end()) {
    model.builds = known->second;
  }
  for (const auto& [service, ordinals] : model.ordinals) lock.ordinals[cluster.tree][service] = ordinals;
}

/// Discards the findings of name resolution inside the environments that are not selected, which are never
/// evaluated. A syntax error stays, because the parser may have misread the rest of the file.
void drop_other_environments(const SymbolTable& symbols, DiagnosticSink& sink) {
  const auto* selected = symbols.environment;
  if (selected == nullptr) return;
  for (auto& found : sink.take_since(0)) {
    const auto has_it = [&](const BlockDecl* environment) {
      return environment != selected && is_inside(found.span, environment->body->span);
    };
    if (is_syntax_error(found.code) || std::ranges::none_of(selected->module->environments, has_it)) {
      sink.add(std::move(found));
    }
  }
}

}  // namespace

Session::Session(const Program& program, const BuildConfig& config, const Lock& lock,
                 const FileSystem& project, const FileSystem& standard, SourceMap& sources,
                 DiagnosticSink& sink, const Limits& limits)
    : program_(program),
      config_(config),
      lock_(lock),
      project_(project),
      sources_(sources),
      sink_(sink),
      symbols_(collect_symbols(program, sink)),
      ev_(symbols_, lock, project, standard, sources, limits, sink) {}

void Session::resolve_names() {
  link(symbols_, sink_);
  is_configured_ = apply_build_config(symbols_, config_, sources_, sink_);
  references_ = resolve(symbols_, sink_);
  check_cluster_declarations(symbols_, sink_);
  drop_other_environments(symbols_, sink_);
  check_package_digests(program_, lock_, sink_);
}

Lowered Session::lower() {
  Lowered result;
  result.lock = lock_;
  if (!is_configured_) return result;

  instantiate_program(ev_);
  check_top_level_values(ev_);
  auto model = build_model(ev_);
  result.missing_modules = ev_.features().missing_modules;
  if (!result.missing_modules.empty()) return result;
  add_source_contexts(model, project_, sink_);
  check_own_files(model, program_, project_, sources_, sink_);
  report_misspelled_comparisons(ev_);
  check_packages_locked(program_, lock_, sink_);

  if (ev_.provenance().enabled()) {
    for (const auto& instance : ev_.instances()) {
      std::ranges::move(removed_fields(instance), std::back_inserter(result.removed));
    }
  }
  result.trees = tree_names(ev_);
  result.dns_names = ev_.features().dns_names;
  split_into_clusters(ev_, std::move(model), result);
  if (result.combined) {
    DiagnosticSink reported_for_each_cluster;
    declare_secret_variables(*result.combined, reported_for_each_cluster);
    declare_inline_bases(*result.combined);
  }
  for (auto& cluster : result.clusters) {
    declare_secret_variables(cluster.model, sink_);
    declare_inline_bases(cluster.model);
    inherit_builds(cluster, result.trees, result.lock);
    exchange_with_lock(cluster, result.lock);
  }
  return result;
}

void Session::report_unused_names(const std::function<bool(std::string_view written)>& is_harmful) {
  sema::report_unused_names(*symbols_.project, references_, sink_);
  report_literal_names(references_, is_harmful, sink_);
}

std::vector<diagnostics::Diagnostic> Session::run(const TestBlock& test, const model::Model& model,
                                                  const Emitted& emitted) {
  return run_test(ev_, test, model, emitted);
}

Result<std::string> Session::layers(std::string_view query, const model::Model& model) {
  return print_layers(ev_, model, query);
}

}  // namespace herdc::sema
