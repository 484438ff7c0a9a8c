// The Mesos backend's contribution to `herdc plan`: the properties of agents and manual steps.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/mesos/agent_pool.h"
#include "compiler/backend/mesos/backend.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"

namespace herdc::mesos {
namespace {

using backend::Property;

backend::Effect effect_of(const std::string& flag) {
  const auto* row = find_flag(flag);
  return row != nullptr && row->effect == Effect::drain ? backend::Effect::drain : backend::Effect::restart;
}

/// The rule of `may_add_attributes` in runtime/differences.sh.
backend::Effect effect_of_additive_attributes(const Property* before, const Property* after) {
  if (before == nullptr) return backend::Effect::restart;
  const auto kept = split(after == nullptr ? "" : after->value, ";");
  const auto is_kept = [&](const std::string& attribute) { return std::ranges::count(kept, attribute) > 0; };
  return std::ranges::all_of(split(before->value, ";"), is_kept) ? backend::Effect::restart
                                                                 : backend::Effect::drain;
}

/// Lets an agent with `reconfiguration_policy = additive` gain attributes without a drain.
void apply_reconfiguration_policy(std::vector<Property>& properties) {
  const auto policy = std::ranges::find(properties, "reconfiguration_policy", &Property::name);
  if (policy == properties.end() || policy->value != "additive") return;
  for (auto& property : properties) {
    if (property.name.starts_with("attribute")) property.effect_of_change = &effect_of_additive_attributes;
  }
}

void add_flag_properties(const std::vector<FlagFile>& settings, std::vector<Property>& properties) {
  for (const auto& setting : settings) {
    const auto flag = setting.flag();
    properties.push_back(backend::property(flag, setting.value(), effect_of(flag), {setting.span}));
  }
}

/// Adds the apt source and its key, which provision.sh updates without restarting the agent.
void add_source(const Package& package, const std::string& directory, const artifact::Tree& tree,
                std::vector<Property>& properties) {
  properties.push_back(
      {"package source",
       fmt::format("{} {} {}", package.repository, package.suite, join(package.components, " ")),
       backend::Effect::update_in_place, package.span});
  if (const auto key = tree.artifacts.find(directory + package.key_file); key != tree.artifacts.end()) {
    properties.push_back({"/" + package.key_file, "", backend::Effect::update_in_place, package.span,
                          backend::lines_of(key->second), false, false, backend::origins_of(key->second)});
  }
}

std::vector<Property> properties_of(const AgentPool& agents, const AgentHost& host,
                                    const std::string& directory, const artifact::Tree& tree) {
  std::vector<Property> properties;
  properties.push_back({"program", agents.program, backend::Effect::restart, agents.targets_span});
  properties.push_back(
      backend::property("zk", agents.masters.text, backend::Effect::restart, {agents.masters.span}));
  if (agents.package) {
    properties.push_back({"package", agents.package->name + " " + agents.package->version,
                          backend::Effect::restart, agents.package->span});
    if (agents.package->key != nullptr) add_source(*agents.package, directory, tree, properties);
  }
  add_flag_properties(agents.settings, properties);
  add_flag_properties(host.own, properties);
  if (agents.has_deployed_attribute) {
    properties.push_back(backend::property(fmt::format("attribute {}", backend::deployed_attribute),
                                           backend::deployed_value, effect_of("attributes"), {agents.span}));
  }
  apply_reconfiguration_policy(properties);
  backend::add_private_properties(agents.private_entries, host.name, properties);
  for (const auto& files : agents.app_files) {
    if (!files.hosts.empty() && std::ranges::count(files.hosts, host.name) == 0) continue;
    properties.push_back(backend::property("config of " + files.app, files.config.digest,
                                           backend::Effect::update_in_place,
                                           image::content_spans(files.config.files)));
  }
  return properties;
}

/// Returns the `ip` flag. provision.sh determines it on the host, and stops unless it matches the declared
/// address.
Property ip_of(const AgentHost& host, model::SlavesView pool) {
  auto ip = backend::property("ip", host.address, effect_of("ip"),
                              {pool.address() ? pool.address().span() : host.span, host.span});
  ip.may_be_unknown = true;
  return ip;
}

/// Returns whether `host` was renamed and is still an agent. provision.sh then takes over the running agent.
bool is_renamed_agent(const backend::Transition& transition, const std::string& host) {
  const auto& after = transition.after.model;
  const auto renamed = transition.host_renames.find(host);
  return renamed != transition.host_renames.end() &&
         std::any_of(after.hosts.begin(), after.hosts.end(), [&](const model::Host& other) {
           return other.name == renamed->second && after[other.machines].kind == schema::BlockType::slaves;
         });
}

/// provision.sh never stops an agent on a host that left the pool, or one that runs under another service
/// name.
void complete_agent_change(const backend::Transition& transition, const backend::Resource* old,
                           backend::ResourceChange& planned) {
  if (old == nullptr || is_renamed_agent(transition, planned.host)) return;
  const auto program = std::ranges::find(old->properties, "program", &Property::name);
  if (program == old->properties.end()) return;
  if (planned.action == backend::Action::remove) {
    planned.manual_steps.push_back(
        fmt::format("systemctl disable --now {} on each host after draining it: no script stops an agent",
                    program->value));
  } else if (std::ranges::count(planned.changes, "program", &backend::Change::name) > 0) {
    planned.manual_steps.push_back(
        fmt::format("systemctl disable --now {0} on each host before the deployment, which skips the agent "
                    "while {0} runs",
                    program->value));
  }
}

}  // namespace

const std::array<backend::ResourceKind, 1> resource_kinds = {{
    {.name = "slaves",
     .plural_name = "slaves",
     .noun = "agent",
     .summary_rank = 20,
     .declared_by = {schema::BlockType::slaves},
     .directories = {"slaves/"},
     .one_per_host = true,
     .always_counted = true,
     .complete_change = &complete_agent_change},
}};

void state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state) {
  DiagnosticSink ignored;  // `emit` has already reported these
  for (const auto id : model::of_kind_on(input.model, schema::BlockType::slaves, "marathon")) {
    const auto agents = build_pool(input.model, id, ignored);
    const auto directory = "slaves/" + agents.pool + "/";
    const bool changed = compared.differs_below(directory);
    for (const auto& host : agents.hosts) {
      auto& agent =
          state.emplace_back(backend::Resource{"slaves", agents.pool, host.name, host.span, false, {}});
      if (!changed) continue;
      agent.properties = properties_of(agents, host, directory, compared.tree);
      agent.properties.push_back(ip_of(host, model::SlavesView(input.model[id])));
    }
  }
}

}  // namespace herdc::mesos
