#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/schema/schema.h"

/// Which names may be given, and which are taken.
namespace herdc::sema {

/// The five names that are always there.
std::span<const std::string_view> root_names();
bool is_root(std::string_view name);

/// `_?[a-z][a-z0-9-]*[a-z0-9]` of at most 63 characters for declarations; `_?[a-z][a-z0-9_]*` for params,
/// lets, outputs and loop variables. "" when `name` fits, otherwise what is wrong.
std::string declared_name_problem(std::string_view name);
/// `MyWeb_1` as it may be written: `myweb-1`; "" when that is no good name either.
std::string good_declared_name(std::string_view name);
std::string variable_name_problem(std::string_view name);

/// Attributes that are computed for every declaration of a kind: `name`, and `hosts` where there are some.
std::vector<std::string> computed_attributes(schema::BlockType kind);

}  // namespace herdc::sema
