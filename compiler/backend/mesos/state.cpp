#include <fmt/format.h>

#include "compiler/backend/mesos/agents.h"
#include "compiler/backend/mesos/backend.h"
#include "compiler/base/text.h"

namespace herdc::mesos {
namespace {

using backend::Property;

/// `?strict` and `?no-strict` are one flag.
std::string flag_of(const Setting& setting) {
  if (!setting.file.starts_with('?')) return setting.file;
  return setting.file.substr(setting.file.starts_with("?no-") ? 4 : 1);
}

backend::Effect effect_of(const std::string& flag) {
  const auto* row = find_flag(flag);
  return row != nullptr && row->effect == Effect::drain ? backend::Effect::drain : backend::Effect::restart;
}

void add(const std::vector<Setting>& settings, std::vector<Property>& properties) {
  for (const auto& setting : settings) {
    const auto flag = flag_of(setting);
    const auto text =
        setting.file.starts_with('?') ? (setting.file.starts_with("?no-") ? "no" : "yes") : setting.text;
    properties.push_back(backend::property(flag, text, effect_of(flag), setting.origins));
  }
}

/// Where apt finds it: provision.sh writes it anew, and the agent goes on.
void add_source(const Package& package, const std::string& directory, const artifact::Tree& tree,
                std::vector<Property>& properties) {
  properties.push_back(
      {"package source",
       fmt::format("{} {} {}", package.repository, package.suite, join(package.components, " ")),
       backend::Effect::update_in_place, package.span});
  if (const auto key = tree.artifacts.find(directory + package.key_file); key != tree.artifacts.end())
    properties.push_back({"/" + package.key_file, "", backend::Effect::update_in_place, package.span,
                          backend::lines_of(key->second), false, false, backend::origins_of(key->second)});
}

std::vector<Property> properties_of(const Agents& agents, const AgentHost& host, const std::string& directory,
                                    const artifact::Tree& tree) {
  std::vector<Property> properties;
  properties.push_back({"program", agents.program, backend::Effect::restart, agents.targets_place});
  properties.push_back(
      backend::property("zk", agents.masters.text, backend::Effect::restart, agents.masters.origins));
  if (agents.package) {
    properties.push_back({"package", agents.package->name + " " + agents.package->version,
                          backend::Effect::restart, agents.package->span});
    add_source(*agents.package, directory, tree, properties);
  }
  add(agents.settings, properties);
  add(host.own, properties);
  return properties;
}

/// provision.sh finds this flag on the machine, and goes on only if it is the address that the source has.
Property ip_of(const AgentHost& host, const model::Declaration& pool) {
  const auto* said = pool.find(schema::field::slaves::address);
  auto ip = backend::property("ip", host.address, effect_of("ip"),
                              {said != nullptr ? said->span : host.span, host.span});
  ip.may_be_unknown = true;
  return ip;
}

}  // namespace

void state(const backend::Input& input, const backend::Compared& compared, backend::State& state) {
  DiagnosticSink told;  // when they were emitted
  for (const auto id : input.model.of_kind(schema::BlockType::slaves)) {
    const auto agents = decide(input.model, id, told);
    const auto directory = "slaves/" + agents.pool + "/";
    const bool changed = compared.differs_below(directory);
    for (const auto& host : agents.hosts) {
      auto& agent =
          state.emplace_back(backend::Resource{"slaves", agents.pool, host.name, host.span, false, {}});
      if (!changed) continue;
      agent.properties = properties_of(agents, host, directory, compared.tree);
      agent.properties.push_back(ip_of(host, input.model[id]));
    }
  }
}

}  // namespace herdc::mesos
