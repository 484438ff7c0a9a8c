#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/schema/schema.h"

/// Naming rules and reserved names.
namespace herdc::sema {

/// Returns the predefined names: `std`, `self`, `host`, `cluster` and `environment`.
std::span<const std::string_view> root_names();
bool is_root(std::string_view name);

/// Validates the name of a declaration: `_?[a-z][a-z0-9-]*[a-z0-9]`, at most 63 characters, so that it can be
/// a host or container name. Returns an error message, or "" if it is valid.
std::string validate_declared_name(std::string_view name);

/// Works like `validate_declared_name`, but allows `_` in the name of a secret, which is also that of its
/// file.
std::string validate_block_name(schema::BlockType kind, std::string_view name);
/// Returns a valid spelling of `name`, such as `myweb-1` for `MyWeb_1`, or "" if there is none.
std::string suggest_declared_name(std::string_view name);
/// Validates the name of a param, let, output or loop variable: `_?[a-z][a-z0-9_]*`. Returns an error
/// message, or "" if it is valid.
std::string validate_variable_name(std::string_view name);

/// Returns the attributes that every declaration of `kind` has without a field: `name` and `hosts`, where
/// applicable.
std::vector<std::string> computed_attributes(schema::BlockType kind);

}  // namespace herdc::sema
