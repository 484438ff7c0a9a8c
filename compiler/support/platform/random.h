#pragma once

#include <cstddef>
#include <string>

namespace herdc::platform {

/// Returns `digits` lowercase hexadecimal digits, at most 256, that are random enough for a password.
std::string random_hex(std::size_t digits);

}  // namespace herdc::platform
