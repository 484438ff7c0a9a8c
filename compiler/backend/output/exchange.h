#pragma once

#include <optional>
#include <string>

#include "compiler/backend/output/compare.h"
#include "compiler/backend/output/paths.h"

namespace herdc::output {

/// A generated directory to write, and the comparison with its current state.
struct WriteJob {
  const Directory& output;  ///< locked
  const std::string& name;  ///< of the generated directory in `output`
  const Directory* tree;    ///< null if it does not exist yet
  const Comparison& comparison;
  const Content& content;
};

/// The outcome of an exchange. If `obstacle` is set, it says why no exchange is possible, and nothing has
/// changed.
struct Attempt {
  std::optional<std::string> obstacle;
};

/// Builds the new directory next to the old one and swaps the two atomically with renameat2(2). Unchanged
/// files are hard-linked and keep their inode.
Result<Attempt> exchange(const WriteJob& work);

/// Completes or rolls back the exchanges that killed builds left in `output`.
Status recover_exchanges(const Directory& output, DiagnosticSink& sink);

}  // namespace herdc::output
