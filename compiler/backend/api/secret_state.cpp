#include "compiler/backend/api/secret_state.h"

#include <algorithm>

#include "compiler/model/credentials/agent_secrets.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/stored_secrets.h"

namespace herdc::backend {

SecretVersions::SecretVersions(const model::Model& model) {
  for (const auto secret : model::all<model::SecretView>(model)) {
    const auto version = model.secret_versions.find(secret->name);
    if (!model::is_stored(secret) || version == model.secret_versions.end()) continue;
    properties_[secret->name] = {.name = "value of secret " + secret->name,
                                 .value = "version " + version->second,
                                 .effect = Effect::none,
                                 .origin = secret->span,
                                 .may_be_unknown = true};
  }
  if (properties_.empty()) return;

  const auto add_uses = [&](auto workload) {
    auto& names = uses_[{workload->kind, workload->name}];
    for (const auto secret : workload.secrets()) names.insert(model[*secret].name);
    for (const auto value : model::possible_templates(*workload)) {
      for (const auto secret : model::secrets_in(model, value)) names.insert(secret->name);
    }
  };
  for (const auto app : model::all<model::AppView>(model)) add_uses(app);
  for (const auto job : model::all<model::JobView>(model)) add_uses(job);
  for (const auto& delivery : model::secret_deliveries(model)) {
    if (delivery.app) continue;
    const auto& pool = model[delivery.pool];
    for (const auto& use : delivery.uses) uses_[{pool.kind, pool.name}].insert(use.secret->name);
  }
}

void SecretVersions::add(const std::string& secret, Effect effect, Resource& resource) const {
  const auto version = properties_.find(secret);
  if (version == properties_.end()) return;
  auto& properties = resource.properties;
  auto added = std::ranges::find(properties, version->second.name, &Property::name);
  if (added == properties.end()) added = properties.insert(added, version->second);
  added->effect = std::max(added->effect, effect);
}

void SecretVersions::add_scheduled(schema::BlockType type, Resource& resource) const {
  const auto secrets = uses_.find({type, resource.name});
  if (secrets == uses_.end()) return;
  const auto effect = type == schema::BlockType::job ? Effect::update_in_place : Effect::restart;
  for (const auto& secret : secrets->second) add(secret, effect, resource);
}

}  // namespace herdc::backend
