#pragma once

#include <string>
#include <string_view>

namespace herdc::syntax {

/// Returns a hint that translates a Docker port mapping such as "8080:80", or "" if `text` is not one.
std::string port_hint(std::string_view text);

}  // namespace herdc::syntax
