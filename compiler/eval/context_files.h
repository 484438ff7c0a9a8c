#pragma once

#include <string>
#include <vector>

#include "compiler/base/file_system.h"
#include "compiler/base/result.h"

namespace herdc::sema {

/// The selected files of a directory, by their paths in the project.
struct ContextListing {
  std::vector<std::string> files;
  /// Directories that contain only git metadata, such as `logs/` with a `.gitignore`.
  std::vector<std::string> placeholders;
};

/// Lists the files of `directory` that Docker would send to a builder, except for git metadata.
///
/// `dockerfile` is the path of a Dockerfile in `directory`, or empty for the directory of a `copy` step. The
/// patterns come from `<dockerfile>.dockerignore` if it exists, otherwise from `.dockerignore`. A Dockerfile
/// and its ignore file are listed even if they are ignored, because the builder needs them. Only the ignore
/// file is read.
///
/// Fails for an invalid pattern, for too many files, and for a symbolic link or special file that is not
/// ignored.
Result<ContextListing> list_context(const FileSystem& files, const std::string& directory,
                                    const std::string& dockerfile);

}  // namespace herdc::sema
