#pragma once

#include <memory>
#include <string>
#include <vector>

#include "compiler/support/platform/environment.h"
#include "compiler/support/platform/subprocess.h"

/// The only code that starts git.
namespace herdc::platform {

/// Runs git in a repository that is not trusted, such as a branch or an unpacked archive.
///
/// Only configuration and hooks can make git run a program or contact a server: attributes merely select a
/// configured filter. Git therefore gets a temporary GIT_COMMON_DIR, which links to the repository's data but
/// has neither of them, and it does not read the user's configuration. Source: git(1), and
/// gitrepository-layout(5). Requires git 2.32.
class GitRepository {
 public:
  using Pointer = std::shared_ptr<const GitRepository>;

  enum class Index {
    usual,
    being_committed,  ///< that of `GIT_INDEX_FILE`, which git sets for the hooks of the current repository
  };

  /// Opens the repository that contains `directory`. Fails if there is none, if git is not installed, or if
  /// git refuses the repository, for example because of `safe.directory`.
  static Result<Pointer> open(const std::string& directory, Environment& environment,
                              Index index = Index::usual);

  /// Opens the submodule at `path`, which is relative to `directory()`. Returns null unless it is checked out
  /// at exactly that path.
  Pointer open_submodule(const std::string& path) const;

  /// Runs a command that only reads, in `directory()`. It must not enter submodules, because git would then
  /// read their configuration.
  ProgramResult run(const std::vector<std::string>& arguments) const;

  /// Runs a script of herdc, which must follow the same rules. Its further arguments are the command that
  /// runs git in `top()`.
  ProgramResult run_script(const std::vector<std::string>& script) const;

  /// Returns whether the attributes select a filter for `path`, which is relative to `directory()`.
  bool has_filter(const std::string& path) const;

  /// Returns the SHA-256 digest in the Git LFS pointer `object`, or "" if the object is no pointer.
  /// Source: Git LFS 3.3, `docs/spec.md`.
  std::string lfs_digest(const std::string& object) const;

  const std::string& directory() const { return directory_; }  ///< the argument of `open`, made canonical
  const std::string& top() const { return top_; }              ///< the top of the working tree
  std::string lfs_objects() const { return common_.path() + "/lfs/objects"; }

 private:
  explicit GitRepository(Environment& environment) : environment_(environment) {}

  Environment& environment_;
  const TemporaryDirectory common_;
  std::string directory_;
  std::string top_;
  std::vector<std::string> command_;  ///< the words before the arguments
};

/// Runs git in `directory` with the user's configuration and credentials, to contact a server over HTTPS or
/// SSH, or to read a `file` URL.
ProgramResult run_git_client(const TemporaryDirectory& directory, const std::vector<std::string>& arguments,
                             Environment& environment);

}  // namespace herdc::platform
