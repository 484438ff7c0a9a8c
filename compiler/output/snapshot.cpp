#include "compiler/output/snapshot.h"

#include "compiler/output/paths.h"

namespace herdc::output {
namespace {

bool is_full(const Directory& parent, const std::string& name, const Entry& entry) {
  if (entry.mount_point) return true;
  const auto directory = parent.open_below(name);
  if (!directory) return true;
  const auto empty = directory->empty();
  return !empty || !*empty;
}

Status look_into(const Directory& directory, const std::string& path, Snapshot& snapshot);

Status add_directory(const Directory& parent, const std::string& path, const Entry& entry,
                     Snapshot& snapshot) {
  if (snapshot.own.contains(path)) {
    const auto directory = parent.open_below(leaf_of(path));
    return directory ? look_into(*directory, path, snapshot) : directory.failure();
  }
  snapshot.foreign_directories.insert(path);
  if (is_full(parent, leaf_of(path), entry)) snapshot.full_foreign_directories.insert(path);
  return success();
}

Status look_into(const Directory& directory, const std::string& path, Snapshot& snapshot) {
  const auto files = directory.list();
  if (!files) return files.failure();
  for (const auto& file : *files) {
    const auto entry = directory.entry(file.name);
    if (!entry) return entry.failure();
    if (!entry->exists()) continue;  // gone since it was listed
    const auto row = snapshot.entries.emplace_hint(snapshot.entries.end(), joined(path, file.name), *entry);
    if (entry->kind != FileKind::directory) continue;
    if (const auto status = add_directory(directory, row->first, *entry, snapshot); !status) return status;
  }
  return success();
}

}  // namespace

Result<Snapshot> take_snapshot(const Directory& tree, const std::set<std::string>& own) {
  Snapshot snapshot;
  snapshot.own = own;
  if (const auto status = look_into(tree, "", snapshot); !status) return status.failure();
  return snapshot;
}

}  // namespace herdc::output
