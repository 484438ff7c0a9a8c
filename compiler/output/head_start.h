#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "compiler/output/content.h"
#include "compiler/output/stage.h"

/// Linking 10,000 files takes as long as reading them. So those that should stay are linked into a stage
/// while the comparison finds out whether they do: docs/decisions/0178-an-edit-in-a-large-tree.md.
namespace herdc::output {

/// A stage with a directory for the tree, and in that, second names of some of the old tree's files.
struct HeadStart {
  Stage stage;
  std::vector<std::string> linked;                ///< paths, sorted
  std::map<std::string, Entry> directories = {};  ///< that they are from, before the first link

  /// Whether all that is linked was found `unchanged`, and no name in `tree` has been given to another file
  /// since: else one file may have been linked, and another one compared.
  bool is_good(const Directory& tree, const std::vector<std::string>& unchanged) const;
};

/// The files that stay if the tree is as its manifest says. None when they are few, or when there may be
/// nothing to write: such a build touches nothing.
std::vector<std::string> worth_linking(const Manifest& old, const Content& content);

/// Nothing when it fails, and nothing is left: what is in the way is found again, and said then.
std::optional<HeadStart> link_ahead(const Directory& output, const std::string& name, const Directory& tree,
                                    std::vector<std::string> paths);

}  // namespace herdc::output
