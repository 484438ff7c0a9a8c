#pragma once

#include <string>
#include <string_view>

namespace herdc {

/// Returns the SHA-256 digest of `bytes` as 64 lowercase hexadecimal digits.
std::string sha256(std::string_view bytes);

}  // namespace herdc
