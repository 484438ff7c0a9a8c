#include "tools/project/generate.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/ledger/backend.h"
#include "compiler/images/source_context.h"
#include "compiler/model/jobs.h"
#include "compiler/pipeline/default_environment.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/git.h"

namespace herdc::tools {
namespace {

/// Reports an error if the manifest gave `host` a different ordinal, or gave its ordinal to another host.
void compare_ordinal(const model::Ordinals& before, const std::string& service, const std::string& host,
                     std::int64_t number, Span place, DiagnosticSink& sink) {
  const auto hint =
      "ordinals are stored on the hosts (as ZooKeeper's `myid`, for example); restore herd.lock from git or "
      "correct its entries";
  // A shared ordinal results from a merge, so one of the hosts has to change.
  const auto is_shared = [&](std::int64_t old) {
    return std::count_if(before.begin(), before.end(), [&](const auto& row) { return row.second == old; }) >
           1;
  };
  if (const auto known = before.find(host);
      known != before.end() && known->second != number && !is_shared(known->second)) {
    sink.report(catalog::ordinal_moved, place, host, service, number, known->second).with_hint(hint);
  }
  for (const auto& [other, old] : before) {
    if (old == number && other != host && !before.contains(host)) {
      sink.report(catalog::ordinal_taken, place, host, service, number, other).with_hint(hint);
    }
  }
}

/// Performs a dry run for every cluster, so that a conflict in one prevents writing any.
Status preview_all(const Project& project, const pipeline::Compilation& c, const std::string& directory,
                   DiagnosticSink& sink) {
  for (const auto& cluster : c.clusters) {
    if (const auto preview = output::preview_tree(cluster.tree, facts_of(project, cluster), directory, sink);
        !preview) {
      return preview.failure();
    }
  }
  return success();
}

/// Reports what the earlier output in `directory` has to keep, but the compilation has changed.
void compare_with_earlier_output(CompiledProject& run, const std::string& directory) {
  const auto& c = run.compilation;
  for (const auto& cluster : c.clusters) compare_ordinals(c, cluster, directory, run.sink);
  // The compiler has looked only in generated/, which `--output` replaces.
  const auto files = platform::DiskFileSystem::open(directory);
  if (files && !run.sink.has_errors()) pipeline::check_default_environment(c, *files, "", run.sink);
}

/// Lists the images whose build in herd.lock does not match their source.
std::vector<std::string> changed_since_build(const pipeline::Compilation& c) {
  std::vector<std::string> images;
  for (const auto& cluster : c.clusters) {
    for (const auto& [image, build] : cluster.model.builds) {
      const auto rows = c.lowered.lock.builds.find(cluster.tree.name);
      if (rows == c.lowered.lock.builds.end() || !rows->second.contains(image) ||
          rows->second.at(image) != build) {
        images.push_back(fmt::format("`{}`", image));
      }
    }
  }
  return images;
}

}  // namespace

Status check_builds(const Project& project, CompiledProject& run) {
  const auto is_of_checkout = [](const auto& entry) { return !entry.second.context.empty(); };
  for (auto& cluster : run.compilation.clusters) {
    if (std::ranges::none_of(cluster.model.builds, is_of_checkout)) continue;
    const auto hashed = image::hash_checkout(cluster.model, cluster.graph, *project.files, cluster.images);
    if (!hashed) return hashed;
    image::report_outdated_builds(cluster.model, cluster.images, run.sink);
  }
  return success();
}

std::string describe_stale_lock(const pipeline::Compilation& c) {
  if (c.lock.conflicted) return "has a merge conflict";
  if (c.lock.node_ports != c.lowered.lock.node_ports) return "is missing Kubernetes node ports";
  if (c.lock.bases != c.lowered.lock.bases) return "is missing the digest of a Debian base";
  if (c.lock.debian_tag != c.lowered.lock.debian_tag) return "is missing the default `debian_tag`";
  std::vector<std::string> services;
  for (const auto& cluster : c.clusters) {
    for (const auto& [service, numbers] : cluster.model.ordinals) {
      const auto rows_of = [&, &service = service](const sema::Lock& lock) {
        const auto* rows = lock.find(cluster.tree.name, service);
        return rows != nullptr ? *rows : model::Ordinals{};
      };
      if (rows_of(c.lock) != rows_of(c.lowered.lock)) services.push_back(fmt::format("`{}`", service));
    }
  }
  if (services.empty()) {
    return fmt::format("has outdated image IDs for {}", enumerate(changed_since_build(c)));
  }
  return fmt::format("is missing host ordinals for {}", enumerate(services));
}

output::ManifestFacts facts_of(const Project& project, const pipeline::Cluster& cluster) {
  output::ManifestFacts facts;
  facts.herdc_version = pipeline::version();
  facts.entry = project.entry;
  for (const auto& declaration : cluster.model.declarations) {
    if (declaration.name == declaration.path) continue;
    const auto kind = std::string(model::keyword_of(cluster.model, declaration)) + " ";
    facts.emitted_owners.emplace(kind + declaration.path, kind + declaration.name);
  }
  for (const auto& [service, numbers] : cluster.model.ordinals) {
    for (const auto& [host, number] : numbers) facts.ordinals[service][host] = number;
  }
  facts.ledger_lines = ledger::manifest_lines(cluster.model);
  return facts;
}

void compare_ordinals(const pipeline::Compilation& c, const pipeline::Cluster& cluster,
                      const std::string& directory, DiagnosticSink& sink) {
  if (cluster.model.ordinals.empty()) return;
  const auto manifest = output::read_manifest(directory, cluster.tree.name, sink);
  if (!manifest || !*manifest) return;
  for (const auto& [service, before] : (*manifest)->facts.ordinals) {
    const auto now = cluster.model.ordinals.find(service);
    if (now == cluster.model.ordinals.end()) continue;
    const auto lock = c.sources.find(pipeline::lock_file);
    const Span place = lock ? Span{*lock, 0, 0} : Span{};
    for (const auto& [host, number] : now->second) {
      compare_ordinal(before, service, host, number, place, sink);
    }
  }
}

void check_modes_in_git(const artifact::Tree& tree, const std::string& directory, DiagnosticSink& sink,
                        platform::Environment& environment) {
  const auto root = join_path(directory, tree.name);
  std::vector<std::string> wrong;
  for (const auto& [path, is_executable] : platform::fixed_executable_bits(root, environment)) {
    const auto file = tree.artifacts.find(path);
    if (file != tree.artifacts.end() && file->second.executable != is_executable) wrong.push_back(path);
  }
  report_wrong_modes(wrong, root, sink);
}

void report_wrong_modes(const std::vector<std::string>& wrong, const std::string& root,
                        DiagnosticSink& sink) {
  if (wrong.empty()) return;
  sink.report(catalog::wrong_mode_in_git, {}, count_noun(wrong.size(), "generated file"),
              join_path(root, wrong.front()))
      .with_note({}, "if `core.fileMode` is false, git ignores the modes on disk")
      .with_hint(
          fmt::format("after `herdc build`, run `git -c core.fileMode=true add {}`, and commit", root));
}

Status check_generated(const Project& project, CompiledProject& run, const std::string& directory) {
  compare_with_earlier_output(run, directory);
  return run.sink.has_errors() ? success() : preview_all(project, run.compilation, directory, run.sink);
}

Result<TreeOutcomes> write_generated(const Project& project, CompiledProject& run,
                                     const std::string& directory) {
  const auto& c = run.compilation;
  compare_with_earlier_output(run, directory);
  const bool lock_changed = !(c.lock == c.lowered.lock);
  if (!run.sink.has_errors() && (lock_changed || c.clusters.size() > 1)) {
    if (const auto preview = preview_all(project, c, directory, run.sink); !preview) return preview.failure();
  }
  // herd.lock comes first, so that a crash before the generated files cannot lose ordinals.
  if (!run.sink.has_errors() && lock_changed) {
    if (const auto replaced = write_lock_file(project, c.lowered.lock); !replaced) return replaced.failure();
  }

  TreeOutcomes outcomes;
  for (const auto& cluster : c.clusters) {
    if (run.sink.has_errors()) break;
    auto outcome = output::write_tree(cluster.tree, facts_of(project, cluster), directory, run.sink);
    if (!outcome) return outcome.failure();
    outcomes.emplace_back(cluster.tree.name, std::move(*outcome));
  }
  return outcomes;
}

}  // namespace herdc::tools
