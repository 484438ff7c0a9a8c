#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "compiler/images/packages.h"
#include "compiler/model/lock/lock.h"
#include "tools/lock/settings.h"

/// The part of `herdc lock` that reads the checksums of packages from indexes, through curl.
namespace herdc::pin {

/// A file that herd.lock pins by its URL and checksum.
struct PinnedFile {
  std::string name;  ///< The argument of `--refresh` that updates it.
  std::string key;   ///< The key in herd.lock.
  std::function<Result<model::DebPin>(Environment&)> resolve;
};
/// Resolving fails unless the key in the cluster's `apt_keys` has signed the index, or `settings` waives
/// that.
PinnedFile pinned_file(const image::ThirdPartyPackage& package, const model::Model& model,
                       const Settings& settings);

using FilePins = std::map<std::string, model::DebPin>;

/// Adds the pins that `pins` lacks for `files`, and resolves again those that `settings` asks to update.
/// Prints each change. Continues after a failure, and then returns false.
bool pin_files(const std::vector<PinnedFile>& files, const Settings& settings, FilePins& pins,
               Environment& environment);

/// Removes and prints the pins that none of `files` uses.
void prune_file_pins(const std::vector<PinnedFile>& files, const Settings& settings, FilePins& pins,
                     Environment& environment);

}  // namespace herdc::pin
