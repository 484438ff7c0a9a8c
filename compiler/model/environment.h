#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "compiler/model/model.h"

namespace herdc::model {

/// Returns the environment variable `name` of a service or an app, or null if it does not set one. Variables
/// of the image are not considered. The value may differ per host.
const Value* env_value(const Declaration& workload, std::string_view name);

/// Works like `env_value`, but falls back to the default of the workload's images.
const Value* effective_env_value(const Model& model, const Declaration& workload, std::string_view name);

/// Returns `value` on `host` as an integer. Strings are parsed; anything else gives std::nullopt.
std::optional<std::int64_t> integer_on(const Value& value, HostId host);

/// Returns the environment variable that passes a named port to a container: "PORT_PEER" for "peer".
std::string port_variable(std::string_view port_name);

}  // namespace herdc::model
