#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/model.h"

namespace herdc::model {

/// Builds an app's `Declaration::name` from its group and its name: "retail_shop" for "/retail" and "shop".
///
/// The result is unique because Marathon does not allow `_` in an ID. Marathon uses the same form in task
/// IDs. Source: Marathon 1.11, `PathId.safePath`.
std::string qualified_app_name(std::string_view group, std::string_view name);

/// Returns the app's ID in Marathon, such as "/retail/shop".
std::string app_id(const Declaration& app);

/// Returns the value at `path` in the app's `marathon` block, or null if there is none. Its type is
/// unchecked.
const Value* raw_field(const Declaration& app, std::initializer_list<std::string_view> path);

/// Returns the values of the Docker parameters called `key` in the app's `marathon` block. All are strings.
std::vector<const Value*> raw_docker_parameters(const Declaration& app, std::string_view key);

/// Returns the environment variables that an app sets in its `marathon` block: in `env`, and as Docker
/// parameters `env`. The result is empty for other kinds of declaration.
Map raw_variables(const Declaration& app);

}  // namespace herdc::model
