#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "compiler/formats/oci/file_tree.h"

namespace herdc::tools {

/// Relates the files of an audited image and of its rebuild to their Debian packages. Both trees must outlive
/// it.
class PackageChanges {
 public:
  PackageChanges(const oci::FileTree& audited, const oci::FileTree& rebuilt);

  /// Returns the change of a package that accounts for a difference at `path`, or "". The audited image can
  /// forge its list of packages, so this is only a hint.
  std::string explain(std::string_view path) const;
  /// Returns whether a package of the rebuild contains `path`.
  bool is_packaged(std::string_view path) const;

 private:
  std::map<std::string, std::string, std::less<>> changes_;       ///< the explanations, by package
  std::map<std::string_view, const std::string*> changed_files_;  ///< points into `changes_`
  std::set<std::string_view> packaged_;
};

}  // namespace herdc::tools
