#include "compiler/output/snapshot.h"

#include "compiler/output/paths.h"

namespace herdc::output {

Status FileReader::open_parent(const std::string& path) {
  auto parent = parent_path(path);
  if (directory_ && parent == directory_path_) return success();
  auto opened = tree_.open_below(parent);
  if (!opened) return opened.failure();
  directory_.emplace(std::move(*opened));
  directory_path_ = std::move(parent);
  return success();
}

Result<std::string> FileReader::read(const std::string& path, Entry* read) {
  if (const auto status = open_parent(path); !status) return status.failure();
  return directory_->read(base_name(path), max_file_bytes, read);
}

namespace {

bool is_nonempty(const Directory& parent, const std::string& name, const Entry& entry) {
  if (entry.mount_point) return true;
  const auto directory = parent.open_below(name);
  if (!directory) return true;
  const auto empty = directory->empty();
  return !empty || !*empty;
}

Status scan_directory(const Directory& directory, const std::string& path, Snapshot& snapshot);

Status add_directory(const Directory& parent, const std::string& path, const Entry& entry,
                     Snapshot& snapshot) {
  if (snapshot.own.contains(path)) {
    const auto directory = parent.open_below(base_name(path));
    return directory ? scan_directory(*directory, path, snapshot) : directory.failure();
  }
  snapshot.foreign_directories.insert(path);
  if (is_nonempty(parent, base_name(path), entry)) snapshot.full_foreign_directories.insert(path);
  return success();
}

Status scan_directory(const Directory& directory, const std::string& path, Snapshot& snapshot) {
  const auto files = directory.names();
  if (!files) return files.failure();
  for (const auto& name : *files) {
    const auto entry = directory.entry(name);
    if (!entry) return entry.failure();
    if (!entry->exists()) continue;  // deleted since it was listed
    const auto row = snapshot.entries.emplace_hint(snapshot.entries.end(), join_path(path, name), *entry);
    if (entry->kind != FileKind::directory) continue;
    if (const auto status = add_directory(directory, row->first, *entry, snapshot); !status) return status;
  }
  return success();
}

}  // namespace

Result<Snapshot> take_snapshot(const Directory& tree, const std::set<std::string>& own) {
  Snapshot snapshot;
  snapshot.own = own;
  if (const auto status = scan_directory(tree, "", snapshot); !status) return status.failure();
  return snapshot;
}

}  // namespace herdc::output
