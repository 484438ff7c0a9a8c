#include "compiler/output/retire.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include "compiler/base/both.h"
#include "compiler/output/paths.h"

namespace herdc::output {
namespace {

class Retirement {
 public:
  Retirement(const Manifest& old, const Directory* tree)
      : old_(old), tree_(tree), own_directories_(directories_of(old.files)) {}

  Status directory(const Directory& old, const std::string& path) const {
    Result<std::vector<Listed>> files = Failure{};
    Result<std::optional<Twin>> beside = Failure{};
    constexpr std::uint64_t long_list = 20 * many_files;  // bytes
    both_if(
        old.self().size > long_list, [&] { files = old.list(); }, [&] { beside = twin(path); });
    if (!files) return files.failure();
    if (!beside) return beside.failure();
    return all(old, *files, path, *beside ? &**beside : nullptr);
  }

 private:
  /// The directory of the new tree that stands where one of the old tree stood.
  struct Twin {
    Directory directory;
    std::vector<Listed> names;

    /// Whether the two lists say that it is one file with two names, as most are: nobody need ask for it.
    bool lists(const Listed& file) const {
      const auto listed = std::lower_bound(names.begin(), names.end(), file.name,
                                           [](const Listed& a, const std::string& b) { return a.name < b; });
      return listed != names.end() && listed->name == file.name && listed->inode == file.inode;
    }
    /// Some file systems list other numbers than they say of the file.
    Result<bool> has(const std::string& name, const Entry& file) const {
      const auto there = directory.entry(name);
      if (!there) return there.failure();
      return there->same_file(file);
    }
  };
  Result<std::optional<Twin>> twin(const std::string& path) const {
    if (tree_ == nullptr) return std::optional<Twin>();
    auto found = tree_->open_below(path);
    if (found) {
      auto names = found->list();
      if (!names) return names.failure();
      return std::optional(Twin{std::move(*found), std::move(*names)});
    }
    const auto error = found.failure().error_number;
    if (error == ENOENT || error == ENOTDIR) return std::optional<Twin>();
    return found.failure();
  }

  Status all(const Directory& old, const std::vector<Listed>& files, const std::string& path,
             const Twin* beside) const {
    for (const auto& file : files) {
      if (path.empty() && file.name == manifest_name) continue;
      const bool linked = beside != nullptr && beside->lists(file);
      const auto status =
          linked ? old.remove_file(file.name) : one(old, file.name, joined(path, file.name), beside);
      if (!status) return status;
    }
    return success();
  }

  Status one(const Directory& old, const std::string& name, const std::string& path,
             const Twin* beside) const {
    const auto entry = old.entry(name);
    if (!entry) return entry.failure();
    if (entry->kind == FileKind::directory) return one_directory(old, name, path, beside);
    const auto linked = beside != nullptr ? beside->has(name, *entry) : Result<bool>(false);
    if (!linked) return linked.failure();
    if (*linked) return old.remove_file(name);
    const auto ours = is_ours(old, name, path, *entry);
    if (!ours) return ours.failure();
    return *ours ? old.remove_file(name) : move_over(old, name, path);
  }

  Status one_directory(const Directory& old, const std::string& name, const std::string& path,
                       const Twin* beside) const {
    if (!own_directories_.contains(path)) {
      const auto moved = move_over(old, name, path);
      const bool into_full_one = !moved && beside != nullptr && moved.failure().error_number == ENOTEMPTY;
      if (!into_full_one) return moved;
    }
    const auto below = old.open_below(name);
    if (!below) return below.failure();
    if (const auto status = directory(*below, path); !status) return status;
    return old.remove_directory(name);
  }

  Result<bool> is_ours(const Directory& old, const std::string& name, const std::string& path,
                       const Entry& entry) const {
    if (!old_.files.contains(path) || entry.kind != FileKind::regular || entry.size > max_file_bytes)
      return false;
    const auto bytes = old.read(name, max_file_bytes);
    if (!bytes) return bytes.failure();
    return provenance(old_, path, *bytes) != Provenance::unknown;
  }

  Status move_over(const Directory& old, const std::string& name, const std::string& path) const {
    if (tree_ == nullptr)
      return Failure{
          fmt::format("`{}` is not herdc's, and there is no tree to move it to: put it where you want it",
                      old.shown(name))};
    const auto parent = tree_->make_below(parent_of(path));
    if (!parent) return parent.failure();
    return old.rename_to(name, *parent, name);
  }

  const Manifest& old_;
  const Directory* tree_;
  std::set<std::string> own_directories_;
};

}  // namespace

Status retire(const Directory& stage, const std::string& name, const Manifest& old, const Directory* tree) {
  const auto entry = stage.entry(name);
  if (!entry) return entry.failure();
  if (!entry->exists()) return success();
  const auto directory = stage.open_below(name);
  if (!directory) return directory.failure();
  if (const auto status = Retirement(old, tree).directory(*directory, ""); !status) return status;
  // Last, because a run that is killed before this line leaves the next one to tell herdc's files from
  // others.
  const auto manifest = directory->entry(std::string(manifest_name));
  if (!manifest) return manifest.failure();
  if (manifest->exists())
    if (const auto status = directory->remove_file(std::string(manifest_name)); !status) return status;
  return stage.remove_directory(name);
}

}  // namespace herdc::output
