#pragma once

#include "compiler/base/file_system.h"
#include "compiler/driver/selection.h"

namespace herdc::driver {

inline constexpr std::string_view settings_file = "herd.toml";

/// herd.toml of a project: defaults for `herdc check`. Without the file there are none; what it does not
/// understand is a failure with its line.
Result<Selection> read_settings(const FileSystem& project);
Result<Selection> parse_settings(std::string_view text);

}  // namespace herdc::driver
