#pragma once

#include <vector>

#include "compiler/formats/dockerfile/stages.h"

namespace herdc::dockerfile {

/// An archive that RUN downloads and unpacks, and that becomes the root directory of a stage `FROM scratch`.
struct DownloadedRoot {
  Range download;  ///< The program that downloads it.
  Range copy;      ///< The COPY that makes it the root.
};

/// Returns the unverified downloads that are the root of the target, or of a stage that it needs and that
/// runs a command. A download that is unpacked over another root file system does not count.
///
/// Follows files by the paths in the commands, so it misses what a script or an unknown program does.
std::vector<DownloadedRoot> downloaded_roots(const Build& build);

}  // namespace herdc::dockerfile
