#pragma once

#include <vector>

#include "compiler/model/views.h"

/// The attribute that keeps apps off a Mesos agent until a deployment has delivered their files to it.
/// backend/mesos/runtime/deployed.sh adds it.
namespace herdc::backend {

inline constexpr const char* deployed_attribute = "herd_deployed";
inline constexpr const char* deployed_value = "true";

/// Whether a deployment can add the attribute to running agents.
struct AttributeSupport {
  bool is_supported = true;
  std::vector<Span> origins;  ///< the settings that decide it
};

/// Examines one pool. It needs `reconfiguration_policy = additive`, which Mesos 1.5 has introduced, and
/// attributes that are not read from a file.
AttributeSupport deployed_attribute_support(const model::Model& model, model::SlavesView pool);

/// Examines all pools of Mesos agents. Apps may require the attribute only if each of them supports it.
AttributeSupport deployed_attribute_support(const model::Model& model);

}  // namespace herdc::backend
