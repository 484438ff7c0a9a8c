#pragma once

#include <string>
#include <vector>

#include "compiler/model/model.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/base/result.h"

namespace herdc::sema {

/// The lines of an ignore file that keep herdc's own files out of a build context.
inline constexpr std::string_view own_file_patterns = "**/*.herd\n**/herd.signers\n**/herd.toml\n";

/// The selected files of a directory, by their paths in the project.
struct DirectoryListing {
  std::vector<std::string> files;
  /// Directories that contain only git metadata, such as `logs/` with a `.gitignore`.
  std::vector<std::string> placeholders;
};

/// Lists the files of a directory that is copied into the generated directory, without git metadata and what
/// its
/// `.dockerignore` excludes.
///
/// Fails for an invalid pattern, for too many files, and for a symbolic link or special file that is not
/// ignored.
Result<DirectoryListing> list_directory(const FileSystem& files, const std::string& directory);

/// Returns the ignore file that applies to a build, or "" if there is none. `DOCKERFILE.dockerignore` takes
/// precedence over the `.dockerignore` of the context `directory`.
std::string find_ignore_file(const FileSystem& files, const std::string& directory,
                             const std::string& dockerfile);

/// Lists the build context `directory` as Docker would send it to a builder, and reads the start of each
/// file.
///
/// Leaves out `.git`, herd.lock, generated directories and special files. Does not enter an ignored directory
/// unless a `!` pattern can match in it. runtime/images/context_files.sh must select the same
/// entries. Fails for an invalid pattern or an unreadable file.
Result<model::SourceContext> scan_context(const FileSystem& files, const std::string& directory,
                                          const std::string& ignore_path);

}  // namespace herdc::sema
