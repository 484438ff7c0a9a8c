#pragma once

#include <vector>

#include "compiler/driver/phases.h"
#include "compiler/output/manifest.h"

namespace herdc::driver {

/// Returns the files that the writer adds to `output` (the manifest and `.gitattributes`) with the origins of
/// their lines. A file's entry in the manifest originates from everything that the file does.
std::vector<artifact::Artifact> writer_files(const Output& output, const output::ManifestFacts& facts);

}  // namespace herdc::driver
