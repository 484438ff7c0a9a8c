#pragma once

#include <span>
#include <string>
#include <vector>

namespace herdc::cli {

/// Takes the arguments after `--`, which earlier versions passed to Ansible or ssh. Returns a hint for each
/// one that has become an option of herdc.
std::vector<std::string> replacements_of(std::span<const std::string> arguments);

}  // namespace herdc::cli
