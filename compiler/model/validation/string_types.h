#pragma once

#include <string>
#include <string_view>

#include "compiler/model/schema/schema.h"

namespace herdc::sema {

/// Returns the name of a string type for use in messages, such as "an IPv4 address".
std::string_view string_type_name(schema::Scalar type);
/// Validates `text` as a value of the string type `type`. Returns an error message, or "" if it is valid.
std::string validate_string_type(schema::Scalar type, std::string_view text);
/// Returns whether `type` is a string type with its own grammar. The functions above require such a type.
bool is_string_type(schema::Scalar type);

}  // namespace herdc::sema
