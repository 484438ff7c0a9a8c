#pragma once

#include <optional>
#include <string_view>

#include "compiler/model/units.h"

namespace herdc::sema {

/// Parses a number with an optional unit: "12" (int), "0.5" (number), "2GiB" (bytes), "5min" (duration).
///
/// Returns std::nullopt if it is malformed or cannot be represented exactly, such as "0.3B".
std::optional<model::Value::Data> parse_quantity(std::string_view digits, std::string_view unit);
/// Parses a quantity whose digits and unit are in one string. Rejects leading zeros.
std::optional<model::Value::Data> parse_quantity(std::string_view text);

}  // namespace herdc::sema
