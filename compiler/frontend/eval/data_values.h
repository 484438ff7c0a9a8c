#pragma once

#include <functional>
#include <optional>
#include <string>

#include "compiler/frontend/eval/input_files.h"
#include "compiler/model/value.h"

/// Adapts values to fields where a data file cannot express the difference: JSON has no integer type, and CSV
/// has no types at all.
namespace herdc::sema {

/// Returns whether the numbers that `scalar` accepts are integers.
bool takes_integer(schema::Scalar scalar);

/// Returns `value` with the type `scalar`, if it is a whole number such as 8081.0 or a CSV cell that spells
/// such a value. Returns std::nullopt if it needs no change or cannot be read as that type.
std::optional<model::Value> read_as(const model::Value& value, schema::Scalar scalar);

/// Returns whether `value` is a CSV cell such as "1,500" or "1.500", whose meaning depends on the locale.
bool may_group_thousands(const model::Value& value);

/// Returns whether `entry` is a cell of a CSV file whose key is the name of its column.
bool is_column(const model::Value& entry, const InputFiles& files);

/// Returns `row` with the columns renamed that differ from a field only in case, or std::nullopt if it has
/// none. Columns that would get the same name keep theirs.
std::optional<model::Map> match_columns(const model::Map& row, const InputFiles& files,
                                        const std::function<bool(const std::string&)>& is_field);

}  // namespace herdc::sema
