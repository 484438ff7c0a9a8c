#pragma once

#include "compiler/support/platform/environment.h"

namespace herdc::platform {

/// Returns the user's directory for data that herdc keeps between runs, which may not exist yet. Fails if the
/// user has no home directory. Source: the XDG Base Directory Specification, `XDG_STATE_HOME`.
Result<std::string> state_directory(const Environment& environment);

/// Does the same for the user's configuration (`XDG_CONFIG_HOME`).
Result<std::string> config_directory(const Environment& environment);

/// Returns the directory for data that can be deleted at any time (`XDG_CACHE_HOME`), or "" if there is none.
std::string cache_directory(const Environment& environment);

}  // namespace herdc::platform
