#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "compiler/support/platform/environment.h"
#include "compiler/support/platform/subprocess.h"

namespace herdc::platform {

/// Opens `directory` as it is in a git revision, including submodules. Files are read lazily by running
/// `git`, but no filter: a file of Git LFS comes from the working tree or from the local LFS objects.
///
/// Fails if git is not installed or the revision is unknown. Appends to `notes`, which must outlive the
/// result, whenever a file cannot be reproduced exactly.
Result<std::unique_ptr<FileSystem>> open_revision(const std::string& directory, const std::string& revision,
                                                  std::vector<std::string>& notes, Environment& environment);

/// Returns the ID of the commit that `revision` names in the repository that contains `directory`, or "".
std::string commit_id(const std::string& directory, const std::string& revision, Environment& environment);

/// Returns true if `directory` is in no git repository, or in one without commits. Returns false if git
/// cannot read the repository, so that a failure of git is not mistaken for a new project.
bool has_no_history(const std::string& directory, Environment& environment);

/// Returns whether `revision` names the state before a first commit: a `HEAD` without commits, the parent of
/// a root commit, or the ID of zeros that CI passes for a first push. A commit that this clone lacks is none.
bool precedes_first_commit(const std::string& directory, const std::string& revision,
                           Environment& environment);

/// Fetches a tag of the repository at `url` into a new repository in `directory`, without checking it out.
/// Returns its commit.
Result<std::string> fetch_tag(const std::string& url, const std::string& tag,
                              const TemporaryDirectory& directory, Environment& environment);

/// Returns the commit of each tag of the repository at `url`.
Result<std::map<std::string, std::string>> list_tags(const std::string& url, Environment& environment);

/// Returns whether `directory` has changes or new files that are not committed, also in a submodule. Returns
/// true if git fails in a repository that it has accepted.
bool is_modified(const std::string& directory, Environment& environment);

/// Returns the members of `paths`, relative to `directory`, that git ignores.
std::vector<std::string> ignored_files(const std::string& directory, const std::set<std::string>& paths,
                                       Environment& environment);

/// Returns the executable bit that git's index has for each file below `directory`, by relative path, if
/// `core.fileMode` is false. Otherwise the result is empty, because git then takes the bit from the disk.
std::map<std::string, bool> fixed_executable_bits(const std::string& directory, Environment& environment);

/// The earlier path of a renamed file, and the directory that contained it.
struct RenamedFile {
  std::string path;  ///< relative to the repository root
  std::unique_ptr<FileSystem> files;
};
/// Looks up the path that `path` had in `revision`. Returns std::nullopt unless git detects a rename, which
/// requires the new path to be tracked. Fails if git cannot read the files that it has to compare.
Result<std::optional<RenamedFile>> open_renamed(const std::string& directory, const std::string& path,
                                                const std::string& revision, std::vector<std::string>& notes,
                                                Environment& environment);

}  // namespace herdc::platform
