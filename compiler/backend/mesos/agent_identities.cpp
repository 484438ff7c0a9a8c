// Checks that the flags which identify a machine differ among the agents of all pools.

#include <fmt/format.h>

#include <array>
#include <map>
#include <set>

#include "compiler/backend/mesos/backend.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/agents.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"

namespace herdc::mesos {
namespace {

/// The flags of one agent.
struct AgentFlags {
  const model::Model& model;
  const model::Declaration& pool;
  model::HostId host;

  const model::Value* find(std::string_view flag) const {
    const auto* value = topology::agent_flag(pool, flag, host);
    return value == nullptr || value->is_none() ? nullptr : value;
  }
  std::string text(std::string_view flag, const std::string& fallback = "") const {
    return topology::agent_flag_text(pool, flag, host).value_or(fallback);
  }
};

/// provision.sh passes the declared name, unless `hostname_lookup` leaves the choice to the agent.
std::string registered_name(const AgentFlags& agent) {
  const bool is_chosen = agent.find("hostname_lookup") != nullptr;
  return std::string(trim(agent.text("hostname", is_chosen ? "" : agent.model.hosts[agent.host].name), "."));
}

/// Agents behind one NAT gateway share its address, and differ in their ports.
std::string advertised_endpoint(const AgentFlags& agent) {
  const auto address = agent.text("advertise_ip", agent.model.hosts[agent.host].address);
  const auto port = topology::agent_port(agent.model, agent.pool, agent.host);
  if (address.empty() || !port) return "";
  return address + ":" + agent.text("advertise_port", std::to_string(port->number));
}

std::string own_ipv6_address(const AgentFlags& agent) {
  const auto address = agent.text("ip6");
  return address == "::" ? "" : address;
}

struct Identity {
  std::string_view flag;
  std::string_view noun;
  std::string (*value_of)(const AgentFlags& agent);  ///< returns "" if the value is unknown
  std::string_view hint;
};

constexpr auto identities = std::to_array<Identity>({
    {"hostname", "host name", registered_name,
     R"(remove the flag, or derive it from the host: `hostname = "\(host.name).example.com"`)"},
    {"advertise_ip", "advertised address", advertised_endpoint,
     "give each host its own `advertise_ip`, or its own `advertise_port`"},
    {"ip6", "IPv6 address", own_ipv6_address,
     "derive the flag from the host, for example with `host.number`"},
});

void check_identity(const model::Model& model, const Identity& identity, DiagnosticSink& sink) {
  std::map<std::string, AgentFlags> owners;
  std::set<const model::Declaration*> reported;
  for (const auto pool : model::of_kind_on(model, schema::BlockType::slaves, "marathon")) {
    for (const auto host : model.hosts_of(pool)) {
      const AgentFlags agent{model, model[pool], host};
      const auto value = to_lower(identity.value_of(agent));
      if (value.empty() || value.find("file://") != std::string::npos) {
        continue;  // each host has its own file
      }
      const auto [owner, is_new] = owners.emplace(value, agent);
      if (is_new) continue;
      const auto& cause = agent.find(identity.flag) != nullptr ? agent : owner->second;
      const auto* flag = cause.find(identity.flag);
      if (flag == nullptr || !reported.insert(&cause.pool).second) continue;
      sink.report(catalog::shared_agent_identity,
                  flag->span.known() ? flag->span : model::SlavesView(cause.pool).flags().span(),
                  model.hosts[owner->second.host].name, model.hosts[host].name, identity.noun, value)
          .about(cause.pool.span)
          .with_hint(std::string(identity.hint));
    }
  }
}

}  // namespace

void check_agent_identities(const model::Model& model, DiagnosticSink& sink) {
  for (const auto& identity : identities) check_identity(model, identity, sink);
}

}  // namespace herdc::mesos
