#include "compiler/backend/output/exchange.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <iterator>
#include <optional>
#include <set>
#include <vector>

#include "compiler/backend/output/paths.h"
#include "compiler/backend/output/stage.h"
#include "compiler/formats/artifact/tree.h"
#include "compiler/support/base/parallel.h"
#include "compiler/support/platform/system.h"

namespace herdc::output {
namespace {

class TreeRemover {
 public:
  TreeRemover(const Manifest& old, const Directory* tree)
      : old_(old), tree_(tree), own_directories_(directories_of(old.files)) {}

  Status directory(const Directory& old, const std::string& path) const {
    const auto files = old.list();
    if (!files) return files.failure();
    const auto counterpart = open_counterpart(path);
    if (!counterpart) return counterpart.failure();
    return remove_entries(old, *files, path, *counterpart ? &**counterpart : nullptr);
  }

 private:
  /// The directory of the new tree at the same path as a directory of the old tree.
  struct NewDirectory {
    Directory directory;
    std::vector<platform::ListEntry> names;

    /// Returns true if both listings show the same inode, which identifies a hard link without a stat call.
    bool lists(const platform::ListEntry& file) const {
      const auto listed =
          std::lower_bound(names.begin(), names.end(), file.name,
                           [](const platform::ListEntry& a, const std::string& b) { return a.name < b; });
      return listed != names.end() && listed->name == file.name && listed->inode == file.inode;
    }
    /// Compares by stat, because readdir reports different inode numbers on some file systems.
    Result<bool> has(const std::string& name, const Entry& file) const {
      const auto there = directory.entry(name);
      if (!there) return there.failure();
      return there->same_file(file);
    }
  };
  Result<std::optional<NewDirectory>> open_counterpart(const std::string& path) const {
    if (tree_ == nullptr) return std::optional<NewDirectory>();
    auto found = tree_->open_below(path);
    if (found) {
      auto names = found->list();
      if (!names) return names.failure();
      return std::optional(NewDirectory{std::move(*found), std::move(*names)});
    }
    const auto error = found.failure().error_number;
    if (error == ENOENT || error == ENOTDIR) return std::optional<NewDirectory>();
    return found.failure();
  }

  Status remove_entries(const Directory& old, const std::vector<platform::ListEntry>& files,
                        const std::string& path, const NewDirectory* counterpart) const {
    for (const auto& file : files) {
      if (path.empty() && file.name == manifest_name) continue;
      const bool linked = counterpart != nullptr && counterpart->lists(file);
      const auto status = linked ? old.remove_file(file.name)
                                 : remove_entry(old, file.name, join_path(path, file.name), counterpart);
      if (!status) return status;
    }
    return success();
  }

  Status remove_entry(const Directory& old, const std::string& name, const std::string& path,
                      const NewDirectory* counterpart) const {
    const auto entry = old.entry(name);
    if (!entry) return entry.failure();
    if (entry->kind == FileKind::directory) return remove_subdirectory(old, name, path, counterpart);
    const auto linked = counterpart != nullptr ? counterpart->has(name, *entry) : Result<bool>(false);
    if (!linked) return linked.failure();
    if (*linked) return old.remove_file(name);
    const auto ours = is_generated(old, name, path, *entry);
    if (!ours) return ours.failure();
    return *ours ? old.remove_file(name) : move_over(old, name, path);
  }

  Status remove_subdirectory(const Directory& old, const std::string& name, const std::string& path,
                             const NewDirectory* counterpart) const {
    if (!own_directories_.contains(path)) {
      const auto moved = move_over(old, name, path);
      const bool into_full_one =
          !moved && counterpart != nullptr && moved.failure().error_number == ENOTEMPTY;
      if (!into_full_one) return moved;
    }
    const auto below = old.open_below(name);
    if (!below) return below.failure();
    if (const auto status = directory(*below, path); !status) return status;
    return old.remove_directory(name);
  }

  Result<bool> is_generated(const Directory& old, const std::string& name, const std::string& path,
                            const Entry& entry) const {
    if (!old_.files.contains(path) || entry.kind != FileKind::regular || entry.size > max_file_bytes)
      return false;
    const auto bytes = old.read(name, max_file_bytes);
    if (!bytes) return bytes.failure();
    return provenance(old_, path, *bytes) != Provenance::unknown;
  }

  Status move_over(const Directory& old, const std::string& name, const std::string& path) const {
    if (tree_ == nullptr)
      return Failure{fmt::format(
          "`{}` was not generated by herdc and cannot be moved into the new directory; move it manually",
          old.display_path(name))};
    const auto parent = tree_->make_below(parent_path(path));
    if (!parent) return parent.failure();
    return old.rename_to(name, *parent, name);
  }

  const Manifest& old_;
  const Directory* tree_;
  std::set<std::string> own_directories_;
};

/// Dismantles the old tree, `name` in `stage`, after `tree` has replaced it.
///
/// Deletes unmodified generated files and hard links to files of the new tree. Moves everything else, such as
/// user directories or files written during the build, into the new tree, so that no data is lost. `tree` is
/// null if there is no new tree; any such file is then a failure.
Status remove_old_tree(const Directory& stage, const std::string& name, const Manifest& old,
                       const Directory* tree) {
  const auto entry = stage.entry(name);
  if (!entry) return entry.failure();
  if (!entry->exists()) return success();
  const auto directory = stage.open_below(name);
  if (!directory) return directory.failure();
  if (const auto status = TreeRemover(old, tree).directory(*directory, ""); !status) return status;
  // Remove the manifest last: crash recovery needs it to tell generated files from others.
  const auto manifest = directory->entry(std::string(manifest_name));
  if (!manifest) return manifest.failure();
  if (manifest->exists())
    if (const auto status = directory->remove_file(std::string(manifest_name)); !status) return status;
  return stage.remove_directory(name);
}

/// The marker file that is created once the staged tree is complete and synced. From then on, the staging
/// directory may hold the old tree.
constexpr const char* complete_name = "complete";

/// Returns true for errors that mean the operation is unsupported here, as opposed to a transient failure.
bool is_obstacle(int error) {
  switch (error) {
    case EPERM:   // fs.protected_hardlinks, a directory of another owner below a sticky one
    case EXDEV:   // another file system, or another mount of the same
    case EBUSY:   // a mount point
    case EINVAL:  // no RENAME_EXCHANGE in this file system
    case ENOSYS:
    case EOPNOTSUPP:  // no hard links
    case EMLINK:
      return true;
    default:
      return false;
  }
}

struct NamedFile {
  std::string name;  ///< Relative to its directory.
  const NewFile* file;
};

/// Creates `files` in `directory`. After a failure, some of them may be missing or incomplete.
Status create_files(const Directory& directory, const std::vector<NamedFile>& files) {
  std::vector<Status> results(files.size(), success());
  parallel_for_batches(files.size(), [&](std::size_t begin, std::size_t end) {
    for (auto i = begin; i < end; ++i) {
      results[i] = directory.create_file(files[i].name, files[i].file->bytes, files[i].file->mode());
      if (!results[i]) return;
    }
  });
  const auto failed = std::ranges::find_if_not(results, &Status::ok);
  return failed == results.end() ? success() : *failed;
}

/// Populates the staging copy of a generated directory.
class StagedTree {
 public:
  StagedTree(const WriteJob& work, const Directory& staged) : work_(work), staged_(staged) {}

  /// Writes new and changed files, and hard-links the others. Stops at the first obstacle.
  Result<Attempt> fill() const {
    if (const auto status = make_directories(); !status) return status.failure();
    for (const auto& [directory, files] : files_by_directory())
      if (auto attempt = fill_directory(directory, files); !attempt || attempt->obstacle) return attempt;
    return Attempt{};
  }

 private:
  struct Files {
    std::vector<NamedFile> written;
    std::vector<std::string> linked;
  };

  const Changes& changes() const { return work_.comparison.changes; }

  std::map<std::string, Files> files_by_directory() const {
    std::map<std::string, Files> result;
    for (const auto* paths : {&changes().added, &changes().changed, &changes().modes})
      for (const auto& path : *paths)
        result[parent_path(path)].written.push_back({base_name(path), &work_.content.files.at(path)});
    for (const auto* paths : {&changes().unchanged, &changes().foreign})
      for (const auto& path : *paths)
        if (!path.ends_with('/')) result[parent_path(path)].linked.push_back(base_name(path));
    return result;
  }

  Status make_directories() const {
    std::map<std::string, unsigned> modes;  // sorted, so parents come first
    const auto add_above = [&](const std::string& path) {
      for (const auto& directory : directories_above(path)) modes.emplace(directory, 0755);
    };
    for (const auto& directory : directories_of(work_.content.files)) modes.emplace(directory, 0755);
    for (const auto& path : changes().foreign) add_above(path.substr(0, path.size() - path.ends_with('/')));
    // Empty; replaced by the original later.
    for (const auto& path : work_.comparison.snapshot.foreign_directories)
      modes[path] = work_.comparison.snapshot.entries.at(path).mode;
    for (const auto& [path, mode] : modes) {
      const auto parent = staged_.open_below(parent_path(path));
      if (!parent) return parent.failure();
      if (const auto status = parent->create_directory(base_name(path), mode); !status) return status;
    }
    return success();
  }

  Result<Attempt> fill_directory(const std::string& path, const Files& files) const {
    const auto to = staged_.open_below(path);
    if (!to) return to.failure();
    if (const auto status = create_files(*to, files.written); !status) return status.failure();
    if (files.linked.empty()) return Attempt{};
    const auto from = work_.tree->open_below(path);
    if (!from) return from.failure();
    for (const auto& name : files.linked)
      if (auto attempt = link(name, *from, *to); !attempt || attempt->obstacle) return attempt;
    return Attempt{};
  }

  Result<Attempt> link(const std::string& name, const Directory& from, const Directory& to) const {
    const auto status = to.link_from(from, name);
    if (status) return Attempt{};
    if (is_obstacle(status.failure().error_number)) return Attempt{status.failure().message};
    return status.failure();
  }

  const WriteJob& work_;
  const Directory& staged_;
};

bool swap(const Directory& stage, const WriteJob& work) {
  return platform::exchange_entries(stage, work.output, work.name, work.tree != nullptr);
}

/// Swaps the staged tree in. Restores the old tree on failure.
Result<Attempt> put_in_place(Stage& stage, const WriteJob& work) {
  const auto display_path = work.output.display_path(work.name);
  if (!swap(stage.directory(), work)) {
    const auto failure = platform::system_failure("replace", display_path);
    if (is_obstacle(failure.error_number)) return Attempt{failure.message};
    return failure;
  }
  const auto synced = work.output.sync();
  if (synced) return Attempt{};
  const bool back = work.tree != nullptr
                        ? swap(stage.directory(), work)
                        : work.output.rename_to(work.name, stage.directory(), work.name).ok();
  if (!back) stage.keep();  // it may hold the only durable copy of the old tree
  return synced.failure();
}

Status seal(const Stage& stage) {
  if (const auto status = stage.directory().sync_file_system(); !status) return status;
  if (const auto status = stage.directory().create_file(complete_name, "", 0600); !status) return status;
  return stage.directory().sync();
}

/// Removes the staging directory, which holds the old tree after the swap.
Status remove_stage(const Directory& parent, const std::string& stage_name, const Directory& stage,
                    const std::string& tree_name, const Manifest& old, const Directory* tree) {
  auto status = remove_old_tree(stage, tree_name, old, tree);
  if (status) status = stage.remove_file(complete_name);
  if (status) status = parent.remove_directory(stage_name);
  return status ? status : Status(cleanup_failure(status.failure(), stage));
}

Status recover_complete(const Directory& output, const std::string& stage_name, const Directory& stage,
                        DiagnosticSink& sink) {
  const auto names = stage.names();
  if (!names) return names.failure();
  for (const auto& name : *names) {
    if (name == complete_name) continue;
    const auto old_tree = stage.open_below(name);
    if (!old_tree) return old_tree.failure();
    const auto manifest = read_manifest(*old_tree, sink);
    if (!manifest) return manifest.failure();
    // Already reported; never delete files based on an invalid manifest.
    if (!*manifest) return success();
    const auto tree = output.open_below(name);
    if (!tree && tree.failure().error_number != ENOENT) return tree.failure();
    if (const auto status = remove_old_tree(stage, name, **manifest, tree ? &*tree : nullptr); !status)
      return status;
  }
  if (const auto status = stage.remove_file(complete_name); !status) return status;
  return output.remove_directory(stage_name);
}

}  // namespace

Result<Attempt> exchange(const WriteJob& work) {
  auto created = Stage::create(work.output);
  if (!created) return created.failure();
  auto& stage = *created;
  auto staged = stage.directory().make_below(work.name);
  if (!staged) return staged.failure();
  const auto named = std::move(*staged).with_display_path(work.output.display_path(work.name));
  if (auto attempt = StagedTree(work, named).fill(); !attempt || attempt->obstacle) return attempt;
  if (const auto status = seal(stage); !status) return status.failure();
  if (auto attempt = put_in_place(stage, work); !attempt || attempt->obstacle) return attempt;
  stage.keep();
  const auto cleared = remove_stage(work.output, stage.name(), stage.directory(), work.name,
                                    work.comparison.manifest, work.tree != nullptr ? &named : nullptr);
  if (!cleared) return cleared.failure();
  return Attempt{};
}

Status recover_exchanges(const Directory& output, DiagnosticSink& sink) {
  const auto stale = stale_stages(output);
  if (!stale) return stale.failure();
  for (const auto& name : *stale) {
    const auto stage = output.open_below(name);
    if (!stage) return stage.failure();
    const auto complete = stage->entry(complete_name);
    if (!complete) return complete.failure();
    const auto status =
        complete->exists() ? recover_complete(output, name, *stage, sink) : output.remove_all(name);
    if (!status) return status;
  }
  return success();
}

}  // namespace herdc::output
