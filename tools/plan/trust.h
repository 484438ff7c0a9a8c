#pragma once

#include <functional>
#include <set>

#include "compiler/pipeline/compile.h"
#include "tools/plan/preview.h"

/// The changes to whom a deployment trusts. Most of them change no resource. docs/reference/reports.md lists
/// them.
namespace herdc::diff {

/// One side of the comparison.
struct TrustInputs {
  const FileSystem& files;
  const pipeline::Compilation* compilation = nullptr;  ///< null if the sources have errors
};

/// Returns those of `paths` that git ignores in the new revision.
using FindIgnored = std::function<std::vector<std::string>(const std::set<std::string>& paths)>;

/// Returns the changed files, followed by the changed settings. Settings are compared only if both sides
/// have a cluster. New files that git ignores are left out, because they are local and may be secret.
std::vector<TrustChange> compare_trust(const TrustInputs& before, const TrustInputs& after,
                                       const FindIgnored& find_ignored);

}  // namespace herdc::diff
