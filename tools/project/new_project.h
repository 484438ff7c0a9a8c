#pragma once

#include <map>
#include <string>
#include <vector>

#include "compiler/support/base/result.h"
#include "compiler/support/platform/environment.h"

/// What `herdc init` and `herdc import` share.
namespace herdc::tools {

/// A host of a new project. All members are valid for their field.
struct NewHost {
  std::string name;
  std::string address;
  std::string user = {};     ///< the SSH user; empty if none was given
  bool is_resolved = false;  ///< whether the address was looked up from the name
};

/// Parses the values of `--hosts`: `[USER@]NAME`, `[USER@]NAME=ADDRESS` or `[USER@]ADDRESS`. Looks up missing
/// addresses, and numbers the hosts without a name. Fails on an invalid or repeated value, an unknown name or
/// different users.
///
/// Without `words`, returns this machine: its short host name and the IPv4 address of its default route, or
/// else its first address outside Docker's bridges. Fails if there is none.
Result<std::vector<NewHost>> parse_new_hosts(const std::vector<std::string>& words,
                                             platform::Environment& environment);

/// Returns the last part of the absolute path of `directory`.
std::string directory_name(const std::string& directory);

/// Formats a source file. One with a syntax error is returned unchanged.
std::string format_source(const std::string& text);

/// Fails if one of `files`, by their paths below `root`, exists or is not a valid `platform::Destination`.
Status check_new_files(const std::map<std::string, std::string>& files, const std::string& root);

/// Creates `files` and prints each name. Writes nothing if `check_new_files` fails.
Status write_new_files(const std::map<std::string, std::string>& files, const std::string& root,
                       platform::Environment& environment);

}  // namespace herdc::tools
