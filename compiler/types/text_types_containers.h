#pragma once

#include <string>
#include <string_view>

/// Grammars of the text types that docker brings for what a container may do. Each returns "" when the text
/// fits, otherwise what is wrong with it.
namespace herdc::sema {

std::string capability_problem(std::string_view text);   ///< "NET_ADMIN", "ALL"
std::string sysctl_name_problem(std::string_view text);  ///< "net.core.somaxconn"

}  // namespace herdc::sema
