#include "compiler/support/platform/git_process.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/repository.h"

namespace herdc::platform {
namespace {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

/// The entries of a git directory that hold only data.
constexpr std::string_view data_entries[] = {"info", "lfs",      "logs",    "objects",  "packed-refs",
                                             "refs", "reftable", "shallow", "worktrees"};

/// The settings that are copied from the configuration. They describe the storage format, the working tree
/// and `@{upstream}`. A key with `=` would be split there by `git -c`.
constexpr const char* copied_settings =
    R"(^(extensions\.(objectformat|refstorage))"
    R"(|core\.(attributesfile|autocrlf|checkstat|eol|excludesfile|filemode|ignorecase|precomposeunicode)"
    R"(|symlinks|trustctime)|branch\.[^=]+\.(merge|remote)|remote\.[^=]+\.fetch)$)";

/// The variables that are needed to start git, and to find the user's ignore and attributes files.
constexpr const char* copied_variables[] = {"DEVELOPER_DIR", "HOME", "LD_LIBRARY_PATH", "PATH",
                                            "XDG_CONFIG_HOME"};

Words append(Words words, const Words& more) {
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

/// Returns the start of a command that lacks the variables with which a hook selects the user's repository.
Words without_hook_variables() {
  Words words = {"env"};
  for (const auto* name : {"GIT_COMMON_DIR", "GIT_DIR", "GIT_INDEX_FILE", "GIT_OBJECT_DIRECTORY",
                           "GIT_QUARANTINE_PATH", "GIT_WORK_TREE"}) {
    words.insert(words.end(), {"-u", name});
  }
  return words;
}

struct GitLayout {
  std::string top;
  std::string own_directory;     ///< has HEAD and the index of the working tree
  std::string common_directory;  ///< has the objects and the branches
  std::string index_file;        ///< empty for the usual one
  Words settings;                ///< each is a key, a newline and a value; or only a key, which means true
};

/// Finds the repository of `directory`. Only these two commands see its configuration, and they read neither
/// the index nor an object.
Result<GitLayout> find_layout(const std::string& directory, Environment& environment) {
  const auto top = find_top(directory);
  if (!top && !environment.variable("GIT_DIR")) return Failure{directory + " is not in a git repository"};
  // The top is never that of `core.worktree`. Git starts there, so it cannot take committed files for a bare
  // repository.
  GitLayout layout;
  layout.top = top ? *top : fs::absolute(environment.variable("GIT_WORK_TREE").value_or(directory)).string();
  const auto git = append(top ? without_hook_variables() : Words{}, {"git", "--no-pager", "-C", layout.top});

  const auto found =
      environment.run(append(git, {"rev-parse", "--path-format=absolute", "--git-dir", "--git-common-dir"}));
  if (found.exit_code == 127) return Failure{"git is not installed"};
  if (found.exit_code != 0) return Failure{"git: " + split(found.errors, "\n").front()};
  const auto paths = split(trim(found.output, "\n"), "\n");
  if (paths.size() != 2) return Failure{"git 2.32 or later is required"};  // older ones echo the option
  layout.own_directory = paths[0];
  layout.common_directory = paths[1];

  const auto listed = environment.run(append(git, {"config", "-z", "--get-regexp", copied_settings}));
  layout.settings = split(listed.output, std::string_view("\0", 1));
  std::erase(layout.settings, "");
  return layout;
}

/// Returns the index that `git commit` has named, or "". With `--all` or paths, it is a temporary one.
std::string index_of_hook(const GitLayout& layout, Environment& environment) {
  const auto name = environment.variable("GIT_INDEX_FILE").value_or("");
  if (name.empty() || find_top(".").value_or(layout.top) != layout.top) return "";
  const auto path = fs::path(layout.top) / name;
  if (std::error_code ignored; fs::exists(path, ignored)) return path.string();
  return join_path(layout.own_directory, base_name(name));  // a container has the repository at another path
}

/// Fills the empty `directory` with links to the data of the repository, and with its storage format, which
/// git accepts only from a file.
Status link_data(const GitLayout& layout, const std::string& directory) {
  for (const auto name : data_entries) {
    fs::create_symlink(join_path(layout.common_directory, name), join_path(directory, name));
  }
  static const Regex extension(R"(extensions\.\w+\n\w+)");
  std::string config = "[core]\nrepositoryformatversion = 1\n[extensions]\n";
  for (const auto& setting : layout.settings) {
    if (!extension.matches(setting)) continue;
    config += replace_all(setting.substr(setting.find('.') + 1), "\n", " = ") + "\n";
  }
  return replace_cache_file(directory + "/config", config);
}

/// Returns the start of a git command that uses `common` instead of the repository's common directory.
Words isolated_git(const GitLayout& layout, const std::string& common, Environment& environment) {
  Words words = {"env", "-i"};
  for (const auto* name : copied_variables) {
    if (const auto value = environment.variable(name)) words.push_back(fmt::format("{}={}", name, *value));
  }
  if (!layout.index_file.empty()) words.push_back("GIT_INDEX_FILE=" + layout.index_file);
  words.insert(words.end(),
               {"GIT_DIR=" + layout.own_directory, "GIT_COMMON_DIR=" + common, "GIT_WORK_TREE=" + layout.top,
                "GIT_CONFIG_GLOBAL=/dev/null", "GIT_CONFIG_NOSYSTEM=1", "GIT_ALLOW_PROTOCOL=", "git",
                "--no-pager", "--no-optional-locks", "--literal-pathspecs"});
  for (auto setting : layout.settings) {
    if (const auto end = setting.find('\n'); end != std::string::npos) setting[end] = '=';
    words.insert(words.end(), {"-c", setting});
  }
  return words;
}

}  // namespace

Result<GitRepository::Pointer> GitRepository::open(const std::string& directory, Environment& environment,
                                                   Index index) try {
  const auto canonical = fs::canonical(directory.empty() ? "." : directory).string();
  auto layout = find_layout(canonical, environment);
  if (!layout) return layout.failure();
  if (index == Index::being_committed) layout->index_file = index_of_hook(*layout, environment);
  const std::shared_ptr<GitRepository> repository(new GitRepository(environment));
  const auto common = fs::absolute(repository->common_.path()).string();
  if (const auto linked = link_data(*layout, common); !linked) return linked.failure();
  repository->directory_ = canonical;
  repository->top_ = layout->top;
  repository->command_ = append(isolated_git(*layout, common, environment), {"-C", canonical});
  return Pointer(repository);
} catch (const std::system_error& error) {
  return Failure{error.what()};
}

GitRepository::Pointer GitRepository::open_submodule(const std::string& path) const {
  const auto expected = join_path(directory_, path);
  if (find_top(expected) != expected) return nullptr;
  const auto submodule = open(expected, environment_);
  return submodule ? *submodule : nullptr;
}

ProgramResult GitRepository::run(const Words& arguments) const {
  return environment_.run(append(command_, arguments));
}

ProgramResult GitRepository::run_script(const Words& script) const {
  auto words = append(command_, {"-C", top_});
  words.insert(std::ranges::find(words, "git"), script.begin(),
               script.end());  // after `env` and its variables
  return environment_.run(words);
}

bool GitRepository::has_filter(const std::string& path) const {
  const auto attributes = run({"check-attr", "filter", "--", path}).output;
  return !attributes.ends_with(": unspecified\n") && !attributes.ends_with(": unset\n");
}

std::string GitRepository::lfs_digest(const std::string& object) const {
  static const Regex pointer(R"(version https://git-lfs\S+\noid sha256:[0-9a-f]{64}\nsize \d+\n)");
  constexpr std::string_view label = "\noid sha256:";
  const auto blob = run({"cat-file", "blob", object}).output;
  return pointer.matches(blob) ? blob.substr(blob.find(label) + label.size(), 64) : "";
}

ProgramResult run_git_client(const TemporaryDirectory& directory, const Words& arguments,
                             Environment& environment) {
  // The server of a `file` URL is git in that repository, which must not fetch what a partial clone lacks.
  // `--git-dir` keeps git from using a repository above the directory, such as one in /tmp.
  auto words = append(without_hook_variables(), {"GIT_NO_LAZY_FETCH=1", "git", "-C", directory.path(),
                                                 "--git-dir=.git", "-c", "protocol.allow=never"});
  for (const auto* protocol : {"https", "ssh", "file"}) {
    words.insert(words.end(), {"-c", fmt::format("protocol.{}.allow=always", protocol)});
  }
  return environment.run(append(words, arguments));
}

}  // namespace herdc::platform
