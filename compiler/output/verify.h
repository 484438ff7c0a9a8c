#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/diagnostics/sink.h"
#include "compiler/output/directory.h"

/// A tree as it was checked in, against its own manifest: without the sources, and without writing anything.
namespace herdc::output {

struct Deviation {
  std::string kind;        ///< "changed", "mode", "missing", "foreign", "converted", "conflict"
  std::string path;        ///< below the tree; a directory ends in `/` and stands for all below it
  std::string owner = "";  ///< "service zookeeper"; "" for what no manifest lists
  std::string what = "";   ///< "it is a symbolic link"; "" when the kind says all
};

struct Verification {
  std::size_t files = 0;              ///< herdc's own, with the manifest
  std::vector<Deviation> deviations;  ///< sorted by path
};

/// Of modes only what git keeps is compared: whether a file can be executed. A manifest that cannot be
/// understood is a diagnostic, and nothing.
Result<std::optional<Verification>> verify(const Directory& tree, DiagnosticSink& sink);

bool has_manifest(const Directory& tree);

}  // namespace herdc::output
