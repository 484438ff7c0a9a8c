#pragma once

#include "tools/project/check.h"

namespace herdc::tools {

/// Sets `now.known` to the warnings that the compilation of its baseline has too, except for the missing
/// values of secrets, which would stop a deployment. Leaves in `before` only what the comparison has found
/// there.
void mark_known_warnings(ProjectCheck& now, ProjectCheck& before);

/// Returns the line that counts the known warnings which a command has not shown, or "" if there are none.
std::string describe_known_warnings(std::size_t count);

}  // namespace herdc::tools
