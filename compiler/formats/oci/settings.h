#pragma once

#include <map>
#include <string>
#include <string_view>

namespace herdc::oci {

/// What an image configuration contributes to a container, as JSON values by name, such as "Env" and "os".
using Settings = std::map<std::string, std::string>;

/// Returns the platform and the members of `config`, including unknown ones. `json` must have passed
/// `parse_config`.
///
/// Omits the empty members and those that only describe the build, because builders differ in writing them.
Settings parse_settings(std::string_view json);

}  // namespace herdc::oci
