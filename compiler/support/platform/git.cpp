#include "compiler/support/platform/git.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "compiler/support/base/decimal.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/repository.h"

namespace herdc::platform {
namespace {

namespace fs = std::filesystem;

/// The size at which `Environment::run` truncates output.
constexpr std::uint64_t max_git_output = 16u << 20;

/// The exit status of `run_git` if it refuses to run git.
constexpr int embedded_repository = 126;

struct GitEntry {
  FileStatus status;
  std::string object;
  std::string directory = {};  ///< the working directory for git: the project or a submodule
  std::string path = {};       ///< relative to `directory`
  std::string name = {};       ///< `COMMIT:./PATH`
};

constexpr std::string_view submodule = "160000";

/// Runs git in `directory`. A branch can commit files there that look like a bare repository, whose
/// configuration would name programs to run. Source: git-config(1), `safe.bareRepository`, since git 2.38.
/// Older versions ignore that setting, so the directory is also examined.
ProgramResult run_git(const std::string& directory, std::vector<std::string> words,
                      Environment& environment) {
  std::error_code ignored;
  for (auto path = fs::weakly_canonical(fs::absolute(directory, ignored), ignored);
       path.has_relative_path() && !fs::exists(path / ".git" / "HEAD", ignored) &&
       !fs::is_regular_file(path / ".git", ignored);
       path = path.parent_path()) {
    if (fs::exists(fs::symlink_status(path / "HEAD", ignored)) &&
        (fs::exists(path / "refs", ignored) || fs::exists(path / "commondir", ignored))) {
      return {embedded_repository, "",
              path.string() + " looks like a bare git repository, which herdc does not trust"};
    }
  }
  words.insert(words.begin(), {"git", "-c", "safe.bareRepository=explicit", "-C", directory});
  return environment.run(words);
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
  std::string directory, id, names;
  bool is_whole;  ///< list the whole tree, not only the part below `directory`
};

class RevisionFileSystem : public FileSystem {
 public:
  RevisionFileSystem(std::string revision, std::unique_ptr<FileSystem> checkout,
                     std::vector<std::string>& notes, Environment& environment)
      : revision_(std::move(revision)),
        checkout_(std::move(checkout)),
        notes_(notes),
        environment_(environment) {}

  /// Adds the files of a tree and its submodules under `below`, which is "" or ends with `/`. Returns git's
  /// error output on failure.
  std::optional<std::string> add(const GitTree& tree, const std::string& below = "") {
    std::vector<std::string> words = {"ls-tree", "-r", "-z", "--long"};
    if (tree.is_whole) words.emplace_back("--full-tree");
    words.push_back(tree.id);
    const auto listing = run_git(tree.directory, words, environment_);
    if (listing.exit_code != 0) return listing.errors;
    for (const auto& row : split(listing.output, std::string_view("\0", 1))) {
      if (row.empty()) continue;
      auto entry = parse_row(row);
      entry.directory = tree.directory;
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
    if (is_checked_out(path)) return checkout_->read(path, max_bytes);
    auto text = as_checked_out(path, found->second);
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
    return is_checked_out(path) ? checkout_->read_part(path, offset, size)
                                : FileSystem::read_part(path, offset, size);
  }

  Result<std::string> read_link(const std::string& path) const override {
    const auto found = files_.find(path);
    if (found == files_.end() || found->second.status.kind != FileKind::symlink) {
      return FileSystem::read_link(path);
    }
    return as_checked_out(path, found->second);
  }

 private:
  void add(std::string path, GitEntry entry) {
    if (entry.status.kind == FileKind::directory) {
      const auto inside = entry.directory + "/" + entry.path;
      if (add(GitTree{inside, entry.object, entry.object + ":", true}, path + "/")) absent_.insert(path);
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

  /// Returns true if the working copy hashes to the object in the revision. Line-ending conversion and Git
  /// LFS then cause no difference.
  bool is_checked_out(const std::string& path) const {
    if (!is_in_checkout(path)) return false;
    if (!checked_out_.contains(path)) compare_with_checkout(path);
    return checked_out_[path];
  }

  bool is_in_checkout(const std::string& path) const {
    return checkout_ != nullptr && files_.contains(path) && checkout_->status(path).kind == FileKind::regular;
  }

  /// Hashes `path` and the small visited files after it in one git process, because a build context can have
  /// thousands.
  void compare_with_checkout(const std::string& path) const {
    constexpr std::size_t max_files = 200, max_size = 1 << 20;
    const auto first = files_.find(path);
    std::vector<std::string> words = {"hash-object", "--"}, paths;
    for (auto file = first; file != files_.end() && paths.size() < max_files; ++file) {
      const auto& [name, entry] = *file;
      if (entry.directory != first->second.directory || checked_out_.contains(name)) break;
      if (file != first &&
          (!visited_.contains(name) || entry.status.size > max_size || !is_in_checkout(name))) {
        continue;
      }
      words.push_back(entry.path);
      paths.push_back(name);
    }
    // The output ends early if a filter fails.
    const auto objects = split(run_git(first->second.directory, words, environment_).output, "\n");
    for (std::size_t i = 0; i < std::min(paths.size(), objects.size()); ++i) {
      checked_out_[paths[i]] = objects[i] == files_.at(paths[i]).object;
    }
  }

  /// Reads a file through git's checkout filters, or the raw blob if a filter fails.
  Result<std::string> as_checked_out(const std::string& path, const GitEntry& entry) const {
    const auto git = [&](const std::string& how, const std::string& what) {
      return run_git(entry.directory, {"cat-file", how, what}, environment_);
    };
    auto answer = git("--filters", entry.name);
    if (answer.exit_code != 0) {
      answer = git("blob", entry.object);
      note(
          fmt::format("the git filter for {} failed in {}; comparing the raw blob instead", path, revision_));
    }
    if (answer.exit_code != 0 || answer.output.size() >= max_git_output) {
      return Failure{fmt::format("cannot read {} from git: {}", path,
                                 answer.exit_code != 0 ? answer.errors : "it is too large")};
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
  const std::unique_ptr<FileSystem> checkout_;  ///< the working tree; may be null
  std::vector<std::string>& notes_;
  Environment& environment_;
  std::map<std::string, GitEntry> files_;
  std::map<std::string, std::set<std::string>> directories_{{"", {}}};
  mutable std::set<std::string> visited_;  ///< the arguments of `status`, which exclude ignored files
  mutable std::map<std::string, bool> checked_out_;
  std::set<std::string> absent_;  ///< submodules that have not been fetched
};

/// Resolves `revision`. `--end-of-options` keeps git from reading user input as an option.
ProgramResult find_commit(const std::string& directory, const std::string& revision,
                          Environment& environment) {
  return run_git(directory, {"rev-parse", "--verify", "--quiet", "--end-of-options", revision + "^{commit}"},
                 environment);
}

/// Opens the working tree, or returns null.
std::unique_ptr<FileSystem> checkout(const std::string& directory, Environment& environment) {
  auto files = environment.open(directory);
  return files ? std::move(*files) : nullptr;
}

/// Adds the rest of the commit `id` to `files`, which are those at `location` in it.
std::unique_ptr<FileSystem> within_commit(std::unique_ptr<FileSystem> files, const std::string& location,
                                          const std::string& directory, const std::string& id,
                                          std::vector<std::string>& notes, Environment& environment) {
  const auto top = join_path(directory, path_to_top(find_location(directory)));
  return within_repository(std::move(files), location, [top, id, &notes, &environment] {
    auto all = std::make_unique<RevisionFileSystem>(id, checkout(top, environment), notes, environment);
    return all->add({top, id, id + ":", true}) ? nullptr : std::move(all);
  });
}

}  // namespace

std::string commit_id(const std::string& directory, const std::string& revision, Environment& environment) {
  const auto commit = find_commit(directory, revision, environment);
  return commit.exit_code == 0 ? std::string(trim(commit.output, "\n")) : "";
}

Result<std::string> fetch_tag(const std::string& url, const std::string& tag, const std::string& directory,
                              Environment& environment) {
  // In a git hook, variables such as GIT_DIR would make these commands change the user's repository.
  const auto git = [&](std::vector<std::string> words) {
    words.insert(words.begin(), {"env", "-u", "GIT_DIR", "-u", "GIT_WORK_TREE", "-u", "GIT_INDEX_FILE", "git",
                                 "-C", directory});
    return environment.run(words);
  };
  auto result = git({"init", "--quiet", "--template="});
  if (result.exit_code == 0) {
    result =
        git({"-c", "fetch.fsckObjects=true", "fetch", "--quiet", "--depth=1", "--", url, "refs/tags/" + tag});
  }
  if (result.exit_code == 0) result = git({"rev-parse", "--verify", "FETCH_HEAD^{commit}"});
  if (result.exit_code != 0) return Failure{split(result.errors, "\n").front()};
  return std::string(trim(result.output, "\n"));
}

Result<std::map<std::string, std::string>> list_tags(const std::string& url, Environment& environment) {
  const auto result = run_git("/", {"ls-remote", "--tags", "--", url}, environment);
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
  const auto commits = run_git(directory, {"rev-list", "--all", "--max-count=1"}, environment);
  if (commits.exit_code == 0) return commits.output.empty();
  if (commits.exit_code == embedded_repository) return false;
  // Git is not installed, has found no repository, or has found one that it cannot read.
  std::error_code ignored;
  const auto start = fs::weakly_canonical(fs::absolute(directory, ignored), ignored);
  for (auto path = start; path.has_relative_path(); path = path.parent_path()) {
    if (fs::exists(fs::symlink_status(path / ".git", ignored))) return false;
  }
  return true;
}

bool is_modified(const std::string& directory, Environment& environment) {
  return !run_git(directory, {"--no-optional-locks", "status", "--porcelain", "--", "."}, environment)
              .output.empty();
}

Result<std::unique_ptr<FileSystem>> open_revision(const std::string& directory, const std::string& revision,
                                                  std::vector<std::string>& notes, Environment& environment) {
  const auto commit = find_commit(directory, revision, environment);
  if (commit.exit_code == 127) {
    return Failure{
        "cannot compare with a revision: git is not installed; `herdc deploy --dry-run` compares with the "
        "hosts"};
  }
  if (commit.exit_code == embedded_repository) return Failure{commit.errors};
  if (commit.exit_code != 0) {
    const bool inside = run_git(directory, {"rev-parse", "--git-dir"}, environment).exit_code == 0;
    return Failure{
        inside ? fmt::format("`{}` is neither a git revision nor a directory", revision)
               : fmt::format("{} is not in a git repository; use `--from DIR` to compare with a directory",
                             directory)};
  }
  const auto id = commit.output.substr(0, commit.output.find('\n'));
  auto files =
      std::make_unique<RevisionFileSystem>(revision, checkout(directory, environment), notes, environment);
  if (const auto error = files->add({directory, id, id + ":./", false})) {
    return Failure{fmt::format("cannot list the files of {}: {}", revision, *error)};
  }
  return within_commit(std::move(files), find_location(directory), directory, id, notes, environment);
}

std::vector<std::string> ignored_files(const std::string& directory, const std::set<std::string>& paths,
                                       Environment& environment) {
  if (paths.empty()) return {};
  const auto listed =
      run_git(directory, {"ls-files", "--others", "--ignored", "--exclude-standard", "-z"}, environment);
  auto ignored = split(listed.output, std::string_view("\0", 1));
  std::erase_if(ignored, [&](const std::string& path) { return !paths.contains(path); });
  return ignored;
}

std::optional<RenamedFile> open_renamed(const std::string& directory, const std::string& path,
                                        const std::string& revision, std::vector<std::string>& notes,
                                        Environment& environment) {
  const auto git = [&](std::vector<std::string> words) {
    return run_git(directory, std::move(words), environment).output;
  };
  const auto prefix = git({"rev-parse", "--show-prefix"});
  const auto now = prefix.substr(0, prefix.find('\n')) + path;
  const auto renamed = split(git({"diff", "--name-status", "--find-renames", "--diff-filter=R",
                                  "--no-relative", "-z", "--end-of-options", revision, "--"}),
                             std::string_view("\0", 1));
  for (std::size_t i = 0; i + 2 < renamed.size(); i += 3) {  // similarity, old path, new path
    if (renamed[i + 2] != now) continue;
    const auto& old = renamed[i + 1];
    const auto slash = old.rfind('/');
    const auto id = commit_id(directory, revision, environment);
    const auto tree = id + ":" + old.substr(0, slash + 1);
    auto files =
        std::make_unique<RevisionFileSystem>(revision, checkout(directory, environment), notes, environment);
    if (files->add({directory, tree, tree, true})) return std::nullopt;
    return RenamedFile{old,
                       within_commit(std::move(files), parent_path(old), directory, id, notes, environment)};
  }
  return std::nullopt;
}

}  // namespace herdc::platform
