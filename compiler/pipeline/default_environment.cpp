#include "compiler/pipeline/default_environment.h"

#include <fmt/format.h>

#include "compiler/frontend/lower/session.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::pipeline {
namespace {

std::string earlier_tree_name(const Cluster& cluster) {
  return sema::tree_name(cluster.tree.name, std::string(model::default_environment));
}

/// Returns the path of the first file that has an earlier name, or "".
std::string find_earlier_file(const Compilation& c, const FileSystem& files,
                              const std::string& output_directory) {
  std::vector<std::string> paths{"herd.secrets.default.yml"};
  for (const auto& cluster : c.clusters) {
    const auto tree = earlier_tree_name(cluster);
    if (c.lowered.trees.contains(tree)) continue;  // it belongs to a cluster with that name
    paths.push_back(join_path(join_path(output_directory, tree), "herd.manifest.json"));
  }
  for (const auto& path : paths) {
    if (files.status(path).kind == FileKind::regular) return path;
  }
  return "";
}

void note_renamed_volumes(const Cluster& cluster, diagnostics::Diagnostic& error) {
  for (const auto volume : model::all<model::VolumeView>(cluster.model)) {
    if (!volume->valid || volume.external() || model::docker_volume_name(cluster.model, *volume).empty()) {
      continue;
    }
    error.with_note({}, fmt::format("the data of volume `{}` is in the Docker volume `{}_{}`", volume->path,
                                    earlier_tree_name(cluster), volume->name));
  }
}

}  // namespace

void check_default_environment(const Compilation& c, const FileSystem& files,
                               const std::string& output_directory, DiagnosticSink& sink) {
  const auto* environment = c.session->evaluator().symbols().environment;
  if (environment == nullptr || environment->name.text != model::default_environment) return;
  const auto path = find_earlier_file(c, files, output_directory);
  if (path.empty()) return;
  auto& error = sink.report(catalog::earlier_default_environment, environment->name.span, path);
  for (const auto& cluster : c.clusters) {
    if (cluster.model.cluster.valid()) note_renamed_volumes(cluster, error);
  }
  error.with_hint("follow \"An environment named default\" in docs/changelog.md, which keeps both");
}

}  // namespace herdc::pipeline
