#pragma once

#include <filesystem>

#include "compiler/support/platform/environment.h"
#include "tools/up/project.h"

namespace herdc::cli {

/// Ensures that each secret of `project` has a value in HERD_SECRETS, or among the local values in
/// `directory`, which is private. Generates the missing values or asks for them, and never reads the source
/// of a secret. Writes nothing if a value stays missing.
///
/// A database keeps the password with which it was initialized. So no value is generated for data that may
/// have run with another one.
Status provide_local_secrets(const local::Project& project, const std::filesystem::path& directory,
                             platform::Environment& environment);

}  // namespace herdc::cli
