#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

using model::Declaration;
using model::DeclId;
using model::Model;
namespace field = schema::field;

bool lies_below(const std::string& path, const std::string& directory) {
  return path.size() > directory.size() && path.starts_with(directory) && path[directory.size()] == '/';
}

/// The directory of `machines` that was meant for `path`, most likely: one above or below it.
const model::Value* near_directory(const Declaration& machines, const std::string& path) {
  const model::Value* near = nullptr;
  for (const auto& value : model::list(machines, field::machines::directories)) {
    const auto& directory = *value.get<std::string>();
    if (directory == path) return nullptr;
    if (lies_below(path, directory) || lies_below(directory, path)) near = &value;
  }
  return near;
}

using Paths = std::set<std::string>;

/// Of volumes that services mount.
Paths paths_of_volumes(const Model& model) {
  Paths paths;
  for (const auto id : model.of_kind(schema::BlockType::volume))
    if (const auto* path = model::find_text(model[id], field::volume::host_path)) paths.insert(*path);
  return paths;
}

/// Whether it makes a directory for each volume, and not one above them all, such as a disk's.
bool makes_volumes(const Declaration& machines, const Paths& volumes) {
  const auto& directories = model::list(machines, field::machines::directories);
  return std::any_of(directories.begin(), directories.end(),
                     [&](const auto& made) { return volumes.contains(*made.template get<std::string>()); });
}

void check_volume(const Model& model, DeclId service, const Declaration& volume, const Paths& volumes,
                  DiagnosticSink& sink) {
  const auto* path = model::find_text(volume, field::volume::host_path);
  if (path == nullptr) return;
  std::set<DeclId> groups;
  for (const auto host : model.hosts_of(service)) groups.insert(model.hosts[host].machines);
  for (const auto id : groups) {
    if (model[id].kind != schema::BlockType::machines || !makes_volumes(model[id], volumes)) continue;
    const auto* near = near_directory(model[id], *path);
    const auto& path_value = *volume.find(field::volume::host_path);
    if (near == nullptr) continue;
    sink.report(catalog::other_directory, model::place(volume, field::volume::host_path), *path,
                model[id].path)
        .with_note(near->span, fmt::format("it makes `{}`", *near->get<std::string>()))
        .with_hint("data would lie in a directory beside the one that was prepared, on another disk perhaps")
        .with_fix(
            diagnostics::replacement_fix(path_value.span, fmt::format("\"{}\"", *near->get<std::string>())));
  }
}

}  // namespace

/// Where `machines { directories = […] }` has a place for each volume, one above or below such a place is a
/// slip.
void directories(const Model& model, DiagnosticSink& sink) {
  const auto volumes = paths_of_volumes(model);
  for (const auto& edge : model.edges)
    if (edge.kind == model::EdgeKind::mounts && model[edge.from].kind == schema::BlockType::service)
      check_volume(model, edge.from, model[edge.to], volumes, sink);
}

}  // namespace herdc::checks
