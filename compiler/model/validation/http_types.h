#pragma once

#include <string>
#include <string_view>

/// The string types of proxy routes. Each function returns an error message, or "" if the string is valid.
namespace herdc::sema {

/// Validates `HOST`, `*.DOMAIN` or `*`, each with an optional path prefix, or `:PORT`.
std::string validate_route_pattern(std::string_view text);

/// Validates the name of an HTTP header.
std::string validate_header_name(std::string_view text);

}  // namespace herdc::sema
