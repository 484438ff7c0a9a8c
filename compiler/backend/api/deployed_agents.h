#pragma once

#include "compiler/model/views.h"

/// The attribute that keeps apps off a Mesos agent until a deployment has delivered their files to it.
/// runtime/mesos/deployed.sh adds it.
namespace herdc::backend {

inline constexpr const char* deployed_attribute = "herd_deployed";
inline constexpr const char* deployed_value = "true";

/// Returns whether a deployment can add the attribute to the running agents of `pool`. That needs
/// `reconfiguration_policy = additive`, which Mesos 1.5 has introduced, and attributes that are not read from
/// a file.
bool supports_deployed_attribute(const model::Model& model, model::SlavesView pool);

/// Returns whether all pools of Mesos agents support the attribute. Only then may apps require it.
bool supports_deployed_attribute(const model::Model& model);

}  // namespace herdc::backend
