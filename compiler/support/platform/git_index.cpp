#include "compiler/support/platform/git_index.h"

#include <fmt/format.h>

#include <filesystem>
#include <unordered_map>

#include "compiler/support/base/hash.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/git_object.h"
#include "compiler/support/platform/repository.h"

namespace herdc::platform {
namespace {

/// Runs a command that prints rows with a NUL after each.
Result<std::vector<std::string>> list_rows(const GitRepository& repository,
                                           const std::vector<std::string>& arguments) {
  const auto result = repository.run(arguments);
  if (result.exit_code != 0) {
    return Failure{"cannot read git's index: " + std::string(trim(result.errors, "\n"))};
  }
  auto rows = split(result.output, std::string_view("\0", 1));
  std::erase(rows, "");
  return rows;
}

}  // namespace

/// Reads a file from the working tree if that has the staged contents, and otherwise from git.
class GitIndex::View : public FileSystem {
 public:
  View(GitIndex& index, std::string location, Scope scope)
      : index_(index), location_(std::move(location)), scope_(scope) {}

  FileStatus status(const std::string& path) const override { return node(path).status; }

  Result<std::string> read(const std::string& path, std::uint64_t max_bytes) const override {
    const auto& file = node(path);
    if (file.status.kind != FileKind::regular) return not_staged(path);
    if (!file.contents) return index_.checkout_.read(file.path, max_bytes);
    if (file.status.size > max_bytes) return Failure{fmt::format("`{}` is too large", path)};
    return *file.contents;
  }

  Result<std::string> read_part(const std::string& path, std::uint64_t offset,
                                std::size_t size) const override {
    const auto& file = node(path);
    if (file.contents || file.status.kind != FileKind::regular) {
      return FileSystem::read_part(path, offset, size);
    }
    return index_.checkout_.read_part(file.path, offset, size);
  }

  Result<std::string> read_link(const std::string& path) const override {
    const auto& link = node(path);
    if (link.status.kind != FileKind::symlink) return FileSystem::read_link(path);
    return link.contents ? *link.contents : index_.checkout_.read_link(link.path);
  }

  Result<std::vector<std::string>> list(const std::string& path) const override {
    const auto& directory = node(path);
    if (directory.status.kind != FileKind::directory) return not_staged(path);
    if (directory.working_copy.exists()) return index_.checkout_.list(directory.path);
    std::vector<std::string> names;
    for (const auto& [name, scope] : index_.directories_.at(directory.path)) {
      if (scope <= scope_) names.push_back(name);
    }
    return names;
  }

  Result<std::string> summary(const std::string& path, std::string_view kind,
                              const Summarize& summarize) const override {
    const auto& file = node(path);
    if (!file.working_copy.exists()) return summarize();
    return index_.summaries_.get(file.path, file.working_copy, kind, summarize);
  }

  std::string location() const override { return location_; }

 private:
  struct Node {
    std::string path;  ///< relative to the top
    FileStatus status = {};
    Entry working_copy = {};                           ///< exists if it is the source of the contents
    std::optional<Result<std::string>> contents = {};  ///< otherwise they come from git
  };

  static Failure not_staged(const std::string& path) {
    return Failure{fmt::format("`{}` is not in git's index; stage it with `git add`", path)};
  }

  const Node& node(const std::string& path) const {
    const auto [known, is_new] = nodes_.try_emplace(path);
    if (is_new) known->second = find_node(normalize_path(join_path(location_, path)));
    return known->second;
  }

  Node find_node(const std::string& path) const {
    const auto blob = index_.blobs_.find(path);
    if (blob != index_.blobs_.end() && blob->second.kind != FileKind::directory) {
      return staged_node(path, blob->second);
    }
    if (index_.directories_.contains(path)) return {.path = path, .status = {FileKind::directory}};
    if (scope_ == Scope::tracked || !index_.is_below_external(path)) return {.path = path};
    return {
        .path = path, .status = index_.checkout_.status(path), .working_copy = index_.checkout_.entry(path)};
  }

  Node staged_node(const std::string& path, const Blob& blob) const {
    const auto copy = index_.checkout_.entry(path);
    if (copy.kind == blob.kind && (blob.is_checked_out || index_.repository_->has_filter(path))) {
      return {.path = path, .status = {blob.kind, blob.executable, copy.size}, .working_copy = copy};
    }
    // No filter is configured, so this applies only the conversions that are built into git.
    auto answer = index_.repository_->run({"cat-file", "--filters", ":0:" + path});
    Node file{.path = path, .status = {blob.kind, blob.executable, answer.output.size()}};
    if (answer.exit_code == 0) {
      file.contents.emplace(std::move(answer.output));
    } else {
      file.contents.emplace(
          Failure{fmt::format("cannot read `{}` from git: {}", path, trim(answer.errors, "\n"))});
    }
    return file;
  }

  GitIndex& index_;
  const std::string location_;
  const Scope scope_;
  mutable std::unordered_map<std::string, Node> nodes_;
};

GitIndex::GitIndex(GitRepository::Pointer repository, DiskFileSystem checkout, Environment& environment)
    : repository_(std::move(repository)),
      checkout_(std::move(checkout)),
      summaries_(repository_->top(), environment) {}

Result<std::unique_ptr<GitIndex>> GitIndex::open(const std::string& directory, Environment& environment) try {
  // Without a `.git`, only variables can name a repository, and git runs its hooks at the top.
  const auto repository = GitRepository::open(find_top(directory).value_or("."), environment,
                                              GitRepository::Index::being_committed);
  if (!repository) return repository.failure();
  const auto& top = (*repository)->top();
  auto checkout = DiskFileSystem::open(top);
  if (!checkout) return checkout.failure();

  std::unique_ptr<GitIndex> index(new GitIndex(*repository, std::move(*checkout), environment));
  index->base_ = std::filesystem::absolute(directory).lexically_normal().string();
  index->base_location_ = normalize_path(std::filesystem::relative(index->base_, top).string());
  if (levels_up(index->base_location_) > 0) return Failure{directory + " is not in a git repository"};
  if (const auto read = index->read_entries(); !read) return read.failure();
  if (const auto read = index->read_status(); !read) return read.failure();
  for (const auto& [path, blob] : index->blobs_) index->add_to_directories(path, Scope::tracked);
  for (const auto& path : index->external_) index->add_to_directories(path, Scope::inputs);
  return index;
} catch (const std::system_error& error) {
  return Failure{error.what()};
}

Status GitIndex::read_entries() {
  const auto rows = list_rows(*repository_, {"ls-files", "-v", "--stage", "-z"});
  if (!rows) return rows.failure();
  for (const std::string_view row : *rows) {
    const auto tab = row.find('\t');
    const std::string path(row.substr(tab + 1));
    const auto columns = split(row.substr(0, tab), " ");
    const auto &tag = columns.at(0), &mode = columns.at(1), &object = columns.at(2), &stage = columns.at(3);
    if (stage != "0") {
      return Failure{fmt::format("`{}` has a merge conflict; resolve it and run `git add`", path)};
    }

    // With another tag, such as that of `--assume-unchanged`, git does not examine the working copy.
    Blob blob{.executable = mode == "100755", .object = object, .is_checked_out = tag == "H"};
    if (mode == "120000") blob.kind = FileKind::symlink;
    if (mode == "160000") {
      blob.kind = FileKind::directory;
      external_.insert(path);
    }
    blobs_.emplace_hint(blobs_.end(), path, std::move(blob));
  }
  return success();
}

Status GitIndex::read_status() {
  const auto rows = list_rows(*repository_, {"status", "--porcelain", "-z", "--no-renames",
                                             "--ignored=matching", "--ignore-submodules=all"});
  if (!rows) return rows.failure();
  for (const std::string_view row : *rows) {
    // A row is `XY PATH`, where Y compares the working tree with the index. Source: git-status(1).
    const char change = row.at(1);
    const std::string path(trim(row.substr(3), "/"));
    if (change == '!') {
      external_.insert(path);
    } else if (change == 'A') {
      blobs_.erase(path);  // `git add --intent-to-add` commits nothing
    } else if (const auto blob = blobs_.find(path); change != ' ' && blob != blobs_.end()) {
      blob->second.is_checked_out = false;
    }
  }
  return success();
}

void GitIndex::add_to_directories(std::string path, Scope scope) {
  while (!path.empty() && directories_[parent_path(path)].emplace(base_name(path), scope).second) {
    path = parent_path(path);
  }
}

std::string GitIndex::locate(const std::string& path) const {
  // Links below the base are not resolved, because the index has the links themselves.
  const auto inner = std::filesystem::absolute(path).lexically_normal().lexically_relative(base_);
  return normalize_path(join_path(base_location_, inner.string()));
}

bool GitIndex::is_below_external(std::string path) const {
  while (!path.empty() && !external_.contains(path)) path = parent_path(path);
  return !path.empty();
}

std::unique_ptr<FileSystem> GitIndex::files(const std::string& directory, Scope scope) {
  return std::make_unique<View>(*this, locate(directory), scope);
}

std::map<std::string, GitIndex::Blob> GitIndex::blobs_below(const std::string& directory) const {
  const auto location = locate(directory);
  const auto prefix = location.empty() ? "" : location + "/";
  std::map<std::string, Blob> found;
  for (auto at = blobs_.lower_bound(prefix); at != blobs_.end() && at->first.starts_with(prefix); ++at) {
    found.emplace(at->first.substr(prefix.size()), at->second);
  }
  return found;
}

bool GitIndex::has_contents(const std::string& path, const Blob& blob, std::string_view bytes) const {
  if (blob.kind != FileKind::regular) return false;
  if (is_blob_of(blob.object, bytes)) return true;
  // A file has exactly one valid pointer. Source: Git LFS 3.3, `docs/spec.md`.
  const auto pointer = fmt::format("version https://git-lfs.github.com/spec/v1\noid sha256:{}\nsize {}\n",
                                   sha256(bytes), bytes.size());
  return is_blob_of(blob.object, pointer) && repository_->has_filter(locate(path));
}

}  // namespace herdc::platform
