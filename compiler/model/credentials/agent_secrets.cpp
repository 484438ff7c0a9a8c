#include "compiler/model/credentials/agent_secrets.h"

#include <map>
#include <optional>

#include "compiler/model/credentials/logins.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/engines/nomad.h"

namespace herdc::model {

AgentLogins agent_logins(const Model& model, SlavesView pool) {
  if (!pool.masters()) return {};
  return {.password = secret_output(model, *pool.masters(), "agent_secret"),
          .api_login = secret_output(model, *pool.masters(), "api_secret")};
}

std::vector<SecretUse> secret_uses(const Model& model, const Declaration& owner) {
  const auto app = as<AppView>(owner);
  const auto pool = as<SlavesView>(owner);
  std::vector<SecretUse> uses;
  const auto add = [&](Typed<DeclId> reference, const std::string& variable) {
    const auto secret = as<SecretView>(model, reference);
    if (secret && !secret.marathon()) uses.push_back({secret, variable, reference.span()});
  };
  for (const auto reference : app ? app.secrets() : pool.secrets()) add(reference, "");
  for (const auto& [name, value] : app ? app.env() : pool.env()) add(value.as<DeclId>(), name);
  if (pool) {
    for (const auto& [registry, login] : logins_of(model, model.id_of(owner))) add(login.password(), "");
    const auto logins = agent_logins(model, pool);
    for (const auto& output : {logins.password, logins.api_login}) {
      if (output) uses.push_back({output.secret, "", output.span});
    }
  }
  return uses;
}

std::string secret_directory(AppView app) {
  return "/var/lib/herd/agent/apps/" + app->name;
}

std::vector<SecretDelivery> secret_deliveries(const Model& model) {
  std::vector<SecretDelivery> deliveries;
  for (const auto pool : of_kind_on(model, schema::BlockType::slaves, "marathon")) {
    if (auto uses = secret_uses(model, model[pool]); !uses.empty()) {
      deliveries.push_back({pool, {}, std::move(uses), {}});
    }
  }
  for (const auto pool : all_on<SlavesView>(model, "nomad")) {
    SecretDelivery delivery{model.id_of(*pool), {}, secret_uses(model, pool), {}};
    const auto servers = topology::nomad_servers(model, *pool.masters());
    for (const auto& output : {servers.ca, servers.client_certificate}) {
      if (output) delivery.uses.push_back({output.secret, "", pool.masters().span()});
    }
    if (!delivery.uses.empty()) deliveries.push_back(std::move(delivery));
  }
  std::optional<topology::AppAgents> agents;
  for (const auto app : all_on<AppView>(model, "marathon")) {
    const auto uses = secret_uses(model, app);
    if (uses.empty() && !app.config()) continue;
    if (!agents) agents.emplace(model);
    std::map<DeclId, std::vector<HostId>> by_pool;
    for (const auto* agent : agents->of(app)) by_pool[agent->pool].push_back(agent->host);
    for (const auto pool : all_on<SlavesView>(model, "marathon")) {
      const auto id = model.id_of(*pool);
      auto& hosts = by_pool[id];
      if (hosts.empty()) continue;
      if (hosts.size() == pool.hosts().size()) hosts.clear();
      deliveries.push_back({id, app, uses, std::move(hosts)});
    }
  }
  return deliveries;
}

}  // namespace herdc::model
