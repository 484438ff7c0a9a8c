#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "compiler/driver/environment.h"

namespace herdc::driver {

/// The files of a directory as a checkout of a git revision would have them, read by `git` when they are
/// asked for; those of submodules, too. One that git would not commit again is read where it is. `notes`,
/// which outlive it, get what could not be compared.
Result<std::unique_ptr<FileSystem>> open_revision(const std::string& directory, const std::string& revision,
                                                  std::vector<std::string>& notes, Environment& environment);

bool is_revision(const std::string& directory, const std::string& revision, Environment& environment);

/// Those of the files below the directory that git is told to leave out.
std::vector<std::string> ignored_files(const std::string& directory, const std::set<std::string>& paths,
                                       Environment& environment);

/// A file that has another name now, and the directory that it was in.
struct Renamed {
  std::string path;  ///< in that revision, from the top of the repository
  std::unique_ptr<FileSystem> files;
};
/// When git finds that `path`, below the directory, was renamed since. It has to know the new name.
std::optional<Renamed> open_renamed(const std::string& directory, const std::string& path,
                                    const std::string& revision, std::vector<std::string>& notes,
                                    Environment& environment);

}  // namespace herdc::driver
