#pragma once

#include <string>
#include <vector>

#include "compiler/model/model.h"

namespace herdc::checks {

/// Something that git, the key of the secrets and the backups would not bring back.
struct Unrecoverable {
  std::string kind;  ///< "volume", "secret" or "file"
  std::string name;
  std::string reason;
};

/// Returns the volumes without a backup on another machine, the secrets that are not in the secrets file, and
/// the input files that git ignores. Each kind is sorted by name.
std::vector<Unrecoverable> find_unrecoverable(const model::Model& model, const FileSystem& project);

}  // namespace herdc::checks
