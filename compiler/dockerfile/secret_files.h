#pragma once

#include <optional>
#include <string_view>

namespace herdc::dockerfile {

/// Classifies a file that is likely to contain secrets.
///
/// Returns "a private key", which is recognized by `bytes`, or "an environment file", which is recognized by
/// the last component of `path`. Returns std::nullopt for any other file, including templates such as
/// `.env.example`.
std::optional<std::string_view> secret_file_kind(std::string_view path, std::string_view bytes);

}  // namespace herdc::dockerfile
