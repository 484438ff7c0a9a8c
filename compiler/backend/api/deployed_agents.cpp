#include "compiler/backend/api/deployed_agents.h"

#include <algorithm>

#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/agents.h"
#include "compiler/support/base/text.h"

namespace herdc::backend {
namespace {

bool has_reconfiguration_policy(model::Typed<std::string> mesos_version) {
  if (!mesos_version) return true;
  const auto parts = split(*mesos_version, ".");
  return std::pair(std::stoi(parts[0]), std::stoi(parts[1])) >= std::pair(1, 5);
}

bool has_fixed_attributes(model::SlavesView pool, model::HostId host) {
  const auto policy = topology::agent_flag_text(*pool, "reconfiguration_policy", host);
  const auto attributes = topology::agent_flag_text(*pool, "attributes", host);
  return (policy && *policy != "additive") || (attributes && attributes->starts_with("file://"));
}

}  // namespace

AttributeSupport deployed_attribute_support(const model::Model& model, model::SlavesView pool) {
  const auto targets = model::ClusterView(model[model.cluster]).targets();
  const auto is_fixed = [&](model::HostId host) { return has_fixed_attributes(pool, host); };
  return {.is_supported = has_reconfiguration_policy(targets.mesos()) &&
                          std::ranges::none_of(model.hosts_of(model.id_of(*pool)), is_fixed),
          .origins = {pool->span, targets.span(), pool.flags().span()}};
}

AttributeSupport deployed_attribute_support(const model::Model& model) {
  AttributeSupport all;
  for (const auto pool : model::all<model::SlavesView>(model)) {
    if (!pool->valid || model::engine_with(model, *pool, &schema::EngineTraits::uses_mesos) == nullptr) {
      continue;
    }
    const auto own = deployed_attribute_support(model, pool);
    all.is_supported &= own.is_supported;
    std::ranges::copy(own.origins, std::back_inserter(all.origins));
  }
  return all;
}

}  // namespace herdc::backend
