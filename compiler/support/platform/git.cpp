#include "compiler/support/platform/git.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "compiler/support/base/decimal.h"
#include "compiler/support/base/file_hash.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/git_object.h"
#include "compiler/support/platform/git_process.h"
#include "compiler/support/platform/repository.h"

namespace herdc::platform {
namespace {

namespace fs = std::filesystem;

/// The size at which `Environment::run` truncates output.
constexpr std::uint64_t max_git_output = 16u << 20;

constexpr std::uint64_t max_small_file = 1u << 20;

constexpr std::string_view nul("\0", 1);

struct GitEntry {
  FileStatus status;
  std::string object;
  GitRepository::Pointer repository = {};  ///< that of the project or of a submodule
  std::string path = {};                   ///< relative to the directory of `repository`
  std::string name = {};                   ///< `COMMIT:./PATH`
};

constexpr std::string_view submodule = "160000";

/// A regular file on the disk.
struct StoredFile {
  std::shared_ptr<const FileSystem> files;  ///< may be null
  std::string path;

  bool has_digest(const std::string& digest) const {
    if (files == nullptr) return false;
    const auto actual = hash_file(*files, path);
    return actual && *actual == digest;
  }
};

/// Opens a directory, or returns null.
std::unique_ptr<FileSystem> open_or_null(const std::string& directory, Environment& environment) {
  auto files = environment.open(directory);
  return files ? std::move(*files) : nullptr;
}

/// Returns whether the index has the object of `entry`, and the size and times of the working copy. The
/// working copy is then what a filter has made of that object.
bool is_unchanged_since_checkout(const GitEntry& entry) {
  // A modified file gets a second row, and one that git does not watch has another tag than `H`.
  const auto rows =
      entry.repository->run({"ls-files", "-v", "--stage", "--modified", "--", entry.path}).output;
  return Regex(fmt::format(R"(H \d+ {} 0\t.*\n)", entry.object)).matches(rows);
}

/// Parses a line of `git ls-tree --long`: `100644 blob OBJECT SIZE<tab>PATH`.
GitEntry parse_row(std::string_view row) {
  const auto tab = row.find('\t');
  std::vector<std::string> words;
  for (const auto& word : split(row.substr(0, tab), " ")) {
    if (!word.empty()) words.push_back(word);
  }
  GitEntry entry;
  const auto& mode = words[0];
  entry.status.kind = mode.starts_with("100") ? FileKind::regular
                      : mode == submodule     ? FileKind::directory
                      : mode == "120000"      ? FileKind::symlink
                                              : FileKind::other;
  entry.status.executable = mode == "100755";
  entry.status.size = static_cast<std::uint64_t>(parse_integer(words[3]).value_or(0));
  entry.object = words[2];
  entry.path = row.substr(tab + 1);
  return entry;
}

/// A git tree object. `names` is the prefix that turns its paths into object names.
struct GitTree {
  GitRepository::Pointer repository;
  std::string id, names;
  bool is_whole;  ///< list the whole tree, not only the part below the directory of `repository`
};

class RevisionFileSystem : public FileSystem {
 public:
  RevisionFileSystem(std::string revision, const std::string& directory, std::vector<std::string>& notes,
                     Environment& environment)
      : revision_(std::move(revision)),
        checkout_(open_or_null(directory, environment)),
        notes_(notes),
        environment_(environment) {}

  /// Adds the files of a tree and its submodules under `below`, which is "" or ends with `/`. Returns git's
  /// error output on failure.
  std::optional<std::string> add(const GitTree& tree, const std::string& below = "") {
    std::vector<std::string> words = {"ls-tree", "-r", "-z", "--long"};
    if (tree.is_whole) words.emplace_back("--full-tree");
    words.push_back(tree.id);
    const auto listing = tree.repository->run(words);
    if (listing.exit_code != 0) return listing.errors;
    for (const auto& row : split(listing.output, nul)) {
      if (row.empty()) continue;
      auto entry = parse_row(row);
      entry.repository = tree.repository;
      entry.name = tree.names + entry.path;
      const auto path = below + entry.path;
      add(path, std::move(entry));
    }
    return std::nullopt;
  }

  FileStatus status(const std::string& path) const override {
    visited_.insert(path);
    note_absent(path);
    if (directories_.contains(path)) return {FileKind::directory, false, 0};
    const auto found = files_.find(path);
    return found == files_.end() ? FileStatus{} : found->second.status;
  }

  Result<std::string> read(const std::string& path, std::uint64_t max_bytes) const override {
    const auto found = files_.find(path);
    if (found == files_.end() || found->second.status.kind != FileKind::regular) {
      return Failure{fmt::format("{} is not a file in that revision", path)};
    }
    if (const auto& copy = copy_of(path)) return copy->files->read(copy->path, max_bytes);
    if (const auto known = small_files_.find(path);
        known != small_files_.end() && known->second.size() <= max_bytes) {
      return known->second;
    }
    auto text = as_checked_out(path, found->second);
    if (text && text->size() <= max_small_file) small_files_.emplace(path, *text);
    if (text && text->size() > max_bytes) return Failure{fmt::format("{} is too large", path)};
    return text;
  }

  Result<std::vector<std::string>> list(const std::string& path) const override {
    note_absent(path);
    const auto found = directories_.find(path);
    if (found == directories_.end()) {
      return Failure{fmt::format("{} is not a directory in that revision", path)};
    }
    return std::vector<std::string>(found->second.begin(), found->second.end());
  }

  Result<std::string> read_part(const std::string& path, std::uint64_t offset,
                                std::size_t size) const override {
    const auto& copy = copy_of(path);
    return copy ? copy->files->read_part(copy->path, offset, size)
                : FileSystem::read_part(path, offset, size);
  }

  Result<std::string> read_link(const std::string& path) const override {
    const auto found = files_.find(path);
    if (found == files_.end() || found->second.status.kind != FileKind::symlink) {
      return FileSystem::read_link(path);
    }
    return as_checked_out(path, found->second);
  }

  bool is_stored_as(const std::string& path, std::string_view bytes) const override {
    const auto found = files_.find(path);
    return found != files_.end() && is_blob_of(found->second.object, bytes);
  }

 private:
  void add(std::string path, GitEntry entry) {
    if (entry.status.kind == FileKind::directory) {
      const auto inside = entry.repository->open_submodule(entry.path);
      if (!inside || add(GitTree{inside, entry.object, entry.object + ":", true}, path + "/")) {
        absent_.insert(path);
      }
      return;
    }
    files_.emplace(path, std::move(entry));
    while (true) {
      const auto slash = path.rfind('/');
      const auto parent = slash == std::string::npos ? "" : path.substr(0, slash);
      if (!directories_[parent].insert(path.substr(slash + 1)).second || parent.empty()) return;
      path = parent;
    }
  }

  const std::optional<StoredFile>& copy_of(const std::string& path) const {
    if (!copies_.contains(path)) copies_[path] = find_copy(path);
    return copies_[path];
  }

  /// Finds a file with the contents that a checkout of the revision gives `path`. Adds a note if only a
  /// filter could produce them.
  std::optional<StoredFile> find_copy(const std::string& path) const {
    const StoredFile working_copy{checkout_, path};
    if (is_checked_out(path)) return working_copy;
    const auto found = files_.find(path);
    if (found == files_.end() || !found->second.repository->has_filter(found->second.path)) {
      return std::nullopt;
    }
    const auto& entry = found->second;
    if (is_in_checkout(path) && is_unchanged_since_checkout(entry)) return working_copy;
    const auto digest = entry.repository->lfs_digest(entry.object);
    if (digest.empty()) {
      note(
          fmt::format("herdc runs no git filter, so {} of {} is compared as git stores it", path, revision_));
      return std::nullopt;
    }
    if (working_copy.has_digest(digest)) return working_copy;
    const StoredFile object{open_or_null(entry.repository->lfs_objects(), environment_),
                            fmt::format("{}/{}/{}", digest.substr(0, 2), digest.substr(2, 2), digest)};
    if (object.has_digest(digest)) return object;
    note(fmt::format("{} of {} has not been fetched from Git LFS, so its pointer is compared", path,
                     revision_));
    return std::nullopt;
  }

  /// Returns true if the working copy hashes to the object in the revision. Line-ending conversion then
  /// causes no difference.
  bool is_checked_out(const std::string& path) const {
    if (is_stored_as_checked_out(path)) return true;
    if (!is_in_checkout(path)) return false;
    if (!checked_out_.contains(path)) compare_with_checkout(path);
    return checked_out_[path];
  }

  /// Returns true if the working copy of a small file has the very bytes of its object. That is the usual
  /// case, and needs no process.
  bool is_stored_as_checked_out(const std::string& path) const {
    const auto file = files_.find(path);
    if (checkout_ == nullptr || file == files_.end() || file->second.status.size > max_small_file) {
      return false;
    }
    const auto bytes = checkout_->read(path, file->second.status.size);
    return bytes && is_blob_of(file->second.object, *bytes);
  }

  bool is_in_checkout(const std::string& path) const {
    return checkout_ != nullptr && files_.contains(path) && checkout_->status(path).kind == FileKind::regular;
  }

  /// Hashes `path` and the small visited files after it in one git process, because a build context can have
  /// thousands.
  void compare_with_checkout(const std::string& path) const {
    constexpr std::size_t max_files = 200;
    const auto first = files_.find(path);
    std::vector<std::string> words = {"hash-object", "--"}, paths;
    for (auto file = first; file != files_.end() && paths.size() < max_files; ++file) {
      const auto& [name, entry] = *file;
      if (entry.repository != first->second.repository || checked_out_.contains(name)) break;
      if (file != first &&
          (!visited_.contains(name) || entry.status.size > max_small_file || !is_in_checkout(name))) {
        continue;
      }
      words.push_back(entry.path);
      paths.push_back(name);
    }
    // The output ends early if a file cannot be read.
    const auto objects = split(first->second.repository->run(words).output, "\n");
    for (std::size_t i = 0; i < std::min(paths.size(), objects.size()); ++i) {
      checked_out_[paths[i]] = objects[i] == files_.at(paths[i]).object;
    }
  }

  /// Reads a file with the conversions that are built into git, such as that of line endings.
  Result<std::string> as_checked_out(const std::string& path, const GitEntry& entry) const {
    auto answer = entry.repository->run({"cat-file", "--filters", entry.name});
    if (answer.exit_code != 0) {
      return Failure{
          fmt::format("cannot read {} from git, and herdc does not fetch what a partial clone lacks: {}",
                      path, split(answer.errors, "\n").front())};
    }
    if (answer.output.size() >= max_git_output) {
      return Failure{fmt::format("cannot read {} from git: it is too large", path)};
    }
    return std::move(answer.output);
  }

  void note(std::string text) const {
    if (std::find(notes_.begin(), notes_.end(), text) == notes_.end()) notes_.push_back(std::move(text));
  }

  /// Adds a note if `path` is in a submodule that has not been fetched.
  void note_absent(const std::string& path) const {
    for (const auto& module : absent_) {
      if (path == module || path.starts_with(module + "/")) {
        note(fmt::format("submodule {0} was not compared: its commit in {1} has not been fetched", module,
                         revision_));
      }
    }
  }

  const std::string revision_;
  const std::shared_ptr<const FileSystem> checkout_;  ///< the working tree; may be null
  std::vector<std::string>& notes_;
  Environment& environment_;
  std::map<std::string, GitEntry> files_;
  std::map<std::string, std::set<std::string>> directories_{{"", {}}};
  mutable std::set<std::string> visited_;  ///< the arguments of `status`, which exclude ignored files
  mutable std::map<std::string, bool> checked_out_;
  mutable std::map<std::string, std::optional<StoredFile>> copies_;
  mutable std::map<std::string, std::string> small_files_;  ///< from git; each environment reads the source
  std::set<std::string> absent_;                            ///< submodules that have not been fetched
};

/// Resolves `revision`, or returns "". `--end-of-options` keeps git from reading user input as an option.
std::string find_commit(const GitRepository& repository, const std::string& revision) {
  const auto commit =
      repository.run({"rev-parse", "--verify", "--quiet", "--end-of-options", revision + "^{commit}"});
  return commit.exit_code == 0 ? std::string(trim(commit.output, "\n")) : "";
}

/// Returns whether a row of `git status --porcelain=v2` is about a file of Git LFS that has the contents of
/// its pointer. Git cannot tell that without the filter.
bool is_unchanged_lfs_file(const GitRepository& repository, const std::string& row,
                           Environment& environment) {
  // The row is `1 .M N... HEAD_MODE INDEX_MODE FILE_MODE HEAD_OBJECT INDEX_OBJECT PATH`.
  constexpr std::size_t index_mode = 4, file_mode = 5, index_object = 7, path = 8;
  if (!row.starts_with("1 .M N... ")) return false;
  const auto columns = split(row, " ");
  if (columns[index_mode] != columns[file_mode]) return false;
  const StoredFile file{open_or_null(repository.top(), environment),
                        join({columns.begin() + path, columns.end()}, " ")};
  const auto digest = repository.lfs_digest(columns[index_object]);
  return !digest.empty() && file.has_digest(digest);
}

bool has_changes(const GitRepository& repository, Environment& environment) {
  // With `dirty`, git compares the commit of a submodule, but starts no process in it.
  const auto status = repository.run(
      {"status", "--porcelain=v2", "-z", "--no-renames", "--ignore-submodules=dirty", "--", "."});
  if (status.exit_code != 0) return true;
  for (const auto& row : split(status.output, nul)) {
    if (!row.empty() && !is_unchanged_lfs_file(repository, row, environment)) return true;
  }
  for (const auto& row : split(repository.run({"ls-files", "--stage", "-z"}).output, nul)) {
    if (!row.starts_with(submodule)) continue;
    const auto inside = repository.open_submodule(row.substr(row.find('\t') + 1));
    if (inside && has_changes(*inside, environment)) return true;
  }
  return false;
}

/// Adds the rest of the commit `id` to `files`, which are those at `location` in it.
std::unique_ptr<FileSystem> within_commit(std::unique_ptr<FileSystem> files, const std::string& location,
                                          const std::string& directory, const std::string& id,
                                          std::vector<std::string>& notes, Environment& environment) {
  const auto top = join_path(directory, path_to_top(find_location(directory)));
  return within_repository(std::move(files), location, [top, id, &notes, &environment] {
    const auto repository = GitRepository::open(top, environment);
    auto all = std::make_unique<RevisionFileSystem>(id, top, notes, environment);
    if (!repository || all->add({*repository, id, id + ":", true})) {
      notes.push_back(fmt::format("git cannot list the files of {} outside of the project", id));
      all.reset();
    }
    return all;
  });
}

}  // namespace

std::string commit_id(const std::string& directory, const std::string& revision, Environment& environment) {
  const auto repository = GitRepository::open(directory, environment);
  return repository ? find_commit(**repository, revision) : "";
}

Result<std::string> fetch_tag(const std::string& url, const std::string& tag,
                              const TemporaryDirectory& directory, Environment& environment) {
  const auto git = [&](const std::vector<std::string>& words) {
    return run_git_client(directory, words, environment);
  };
  const auto tags = list_tags(url, environment);
  if (!tags) return tags.failure();
  if (!tags->contains(tag)) return Failure{"the repository has no such tag"};
  // Git fetches only between repositories that have the same hash algorithm.
  constexpr std::size_t sha256_digits = 64;
  const std::string algorithm = tags->at(tag).size() == sha256_digits ? "sha256" : "sha1";
  auto result = git({"init", "--quiet", "--template=", "--object-format=" + algorithm});
  if (result.exit_code == 0) {
    result = git({"-c", "fetch.fsckObjects=true", "fetch", "--quiet", "--depth=1", "--no-recurse-submodules",
                  "--", url, "refs/tags/" + tag});
  }
  if (result.exit_code == 0) result = git({"rev-parse", "--verify", "FETCH_HEAD^{commit}"});
  if (result.exit_code != 0) return Failure{split(result.errors, "\n").front()};
  return std::string(trim(result.output, "\n"));
}

Result<std::map<std::string, std::string>> list_tags(const std::string& url, Environment& environment) {
  const auto result = run_git_client(TemporaryDirectory(), {"ls-remote", "--tags", "--", url}, environment);
  if (result.exit_code != 0) return Failure{split(result.errors, "\n").front()};
  std::map<std::string, std::string> commits;
  // The commit of an annotated tag follows the tag object, as NAME^{}.
  for (const auto& line : split(result.output, "\n")) {
    if (const auto columns = split(line, "\trefs/tags/"); columns.size() == 2) {
      commits[replace_all(columns[1], "^{}", "")] = columns[0];
    }
  }
  return commits;
}

bool has_no_history(const std::string& directory, Environment& environment) {
  if (const auto repository = GitRepository::open(directory, environment)) {
    const auto commits = (*repository)->run({"rev-list", "--all", "--max-count=1"});
    return commits.exit_code == 0 && commits.output.empty();
  }
  // Git is not installed, has found no repository, or has found one that it cannot read.
  std::error_code ignored;
  const auto start = fs::weakly_canonical(fs::absolute(directory, ignored), ignored);
  for (auto path = start; path.has_relative_path(); path = path.parent_path()) {
    if (fs::exists(fs::symlink_status(path / ".git", ignored))) return false;
  }
  return true;
}

bool precedes_first_commit(const std::string& directory, const std::string& revision,
                           Environment& environment) {
  if (Regex("0{40}|0{64}").matches(revision) || has_no_history(directory, environment)) return true;
  const auto repository = GitRepository::open(directory, environment);
  if (!repository) return false;
  const auto git = [&](const std::vector<std::string>& words) { return (*repository)->run(words); };
  if (revision == "HEAD") {
    // The first command fails for a damaged branch, and the second succeeds for one whose commit is missing.
    return git({"symbolic-ref", "--quiet", "HEAD"}).exit_code == 0 &&
           git({"rev-parse", "--verify", "--quiet", "HEAD"}).exit_code != 0;
  }
  if (!Regex(".+[~^]1?").matches(revision)) return false;
  const auto child = find_commit(**repository, revision.substr(0, revision.find_last_of("~^")));
  if (child.empty()) return false;
  // Unlike `rev-list`, this shows the parents that a shallow clone has cut off.
  const auto commit = git({"cat-file", "commit", child});
  const auto headers = commit.output.substr(0, commit.output.find("\n\n"));
  return commit.exit_code == 0 && headers.find("\nparent ") == std::string::npos;
}

bool is_modified(const std::string& directory, Environment& environment) {
  const auto repository = GitRepository::open(directory, environment);
  return repository && has_changes(**repository, environment);
}

Result<std::unique_ptr<FileSystem>> open_revision(const std::string& directory, const std::string& revision,
                                                  std::vector<std::string>& notes, Environment& environment) {
  const auto repository = GitRepository::open(directory, environment);
  if (!repository) {
    return Failure{
        fmt::format("{}; use `--from DIR` to compare with a directory, or `herdc deploy --dry-run` to "
                    "compare with the hosts",
                    repository.failure().message)};
  }
  const auto id = find_commit(**repository, revision);
  if (id.empty()) return Failure{fmt::format("`{}` is neither a git revision nor a directory", revision)};
  auto files = std::make_unique<RevisionFileSystem>(revision, directory, notes, environment);
  if (const auto error = files->add({*repository, id, id + ":./", false})) {
    return Failure{fmt::format("cannot list the files of {}: {}", revision, *error)};
  }
  return within_commit(std::move(files), find_location(directory), directory, id, notes, environment);
}

std::vector<std::string> ignored_files(const std::string& directory, const std::set<std::string>& paths,
                                       Environment& environment) {
  // The rules of a submodule apply to its files. A file may have been deleted, even with its directory.
  std::map<std::string, std::map<std::string, std::string>> by_repository;  // from absolute to given paths
  std::error_code unused;
  for (const auto& path : paths) {
    const auto absolute = fs::weakly_canonical(fs::absolute(join_path(directory, path), unused), unused);
    auto parent = absolute.parent_path();
    while (parent.has_relative_path() && !fs::is_directory(parent, unused)) parent = parent.parent_path();
    if (const auto top = find_top(parent.string())) by_repository[*top][absolute.string()] = path;
  }

  std::vector<std::string> ignored;
  for (const auto& [top, given] : by_repository) {
    const auto repository = GitRepository::open(top, environment);
    if (!repository) continue;
    constexpr std::size_t max_arguments = 200;
    for (auto file = given.begin(); file != given.end();) {
      std::vector<std::string> words = {"--no-literal-pathspecs", "-c", "core.quotePath=false",
                                        "check-ignore", "--"};
      for (; file != given.end() && words.size() < max_arguments; ++file) words.push_back(file->first);
      for (const auto& line : split((*repository)->run(words).output, "\n")) {
        if (given.contains(line)) ignored.push_back(given.at(line));
      }
    }
  }
  return ignored;
}

std::map<std::string, bool> fixed_executable_bits(const std::string& directory, Environment& environment) {
  const auto repository = GitRepository::open(directory, environment);
  if (!repository || (*repository)->run({"config", "--type=bool", "core.fileMode"}).output != "false\n") {
    return {};
  }
  std::map<std::string, bool> bits;
  // Each row is `MODE OBJECT STAGE<tab>PATH`.
  for (const auto& row : split((*repository)->run({"ls-files", "--stage", "-z"}).output, nul)) {
    if (row.starts_with("100")) bits[row.substr(row.find('\t') + 1)] = row.starts_with("100755");
  }
  return bits;
}

Result<std::optional<RenamedFile>> open_renamed(const std::string& directory, const std::string& path,
                                                const std::string& revision, std::vector<std::string>& notes,
                                                Environment& environment) {
  const auto repository = GitRepository::open(directory, environment);
  if (!repository) return repository.failure();
  const auto id = find_commit(**repository, revision);
  const auto prefix = (*repository)->run({"rev-parse", "--show-prefix"}).output;
  const auto now = prefix.substr(0, prefix.find('\n')) + path;
  const auto cannot_read = [&](const std::string& errors) {
    return Failure{fmt::format("cannot tell whether {} had another name in {}: {}", path, revision,
                               split(errors, "\n").front())};
  };
  // Unlike `git diff`, this command does not rewrite the index.
  const auto difference = (*repository)
                              ->run({"diff-index", "--name-status", "--find-renames", "--diff-filter=R",
                                     "--ignore-submodules=all", "-z", id, "--"});
  if (difference.exit_code != 0) return cannot_read(difference.errors);
  const auto renamed = split(difference.output, nul);
  for (std::size_t i = 0; i + 2 < renamed.size(); i += 3) {  // similarity, old path, new path
    if (renamed[i + 2] != now) continue;
    const auto& old = renamed[i + 1];
    const auto slash = old.rfind('/');
    const auto tree = id + ":" + old.substr(0, slash + 1);
    auto files = std::make_unique<RevisionFileSystem>(revision, directory, notes, environment);
    if (const auto errors = files->add({*repository, tree, tree, true})) return cannot_read(*errors);
    return std::optional(RenamedFile{
        old, within_commit(std::move(files), parent_path(old), directory, id, notes, environment)});
  }
  return std::optional<RenamedFile>();
}

}  // namespace herdc::platform
