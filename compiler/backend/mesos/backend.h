#pragma once

#include <array>

#include "compiler/backend/api/backend.h"

namespace herdc::mesos {

/// Generates the configuration directory and the provisioning script of each pool of agents.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

/// Reports what `emit` would report for the valid pools of a model that has errors.
void check(const model::Model& model, const backend::Engines& engines, DiagnosticSink& sink);

/// Returns whether `declaration` is a pool of Mesos agents.
bool claims(const model::Model& model, const model::Declaration& declaration);

/// Appends a resource for each agent, for `herdc plan`.
void state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state);

/// Warns if an app has an image but every agent disables the Docker containerizer, so that none can run it.
void check_containerizers(const model::Model& model, DiagnosticSink& sink);

/// Reports apps that need a containerizer, an isolator or a network that their agents are configured without.
void check_agent_support(const model::Model& model, DiagnosticSink& sink);

/// Warns if a master does not authenticate frameworks. Anyone who can reach its port can then run commands on
/// every agent.
void check_framework_authentication(const model::Model& model, DiagnosticSink& sink);

/// Reports a setting with which a master, Marathon or Chronos no longer serves plain HTTP to the other hosts.
void check_plain_ports(const model::Model& model, DiagnosticSink& sink);

/// Reports agents that would register under the same host name or address.
void check_agent_identities(const model::Model& model, DiagnosticSink& sink);

/// The kinds of the resources that `state` produces.
extern const std::array<backend::ResourceKind, 1> resource_kinds;

inline constexpr std::array model_rules = {
    checks::Rule{"docker-containerizer", check_containerizers},
    checks::Rule{"agent-support", check_agent_support},
    checks::Rule{"framework-authentication", check_framework_authentication},
    checks::Rule{"plain-ports", check_plain_ports},
    checks::Rule{"agent-identities", check_agent_identities},
};

namespace honoured {
namespace field = schema::field;
inline constexpr std::array fields = {
    field::cluster::targets,
    field::slaves::hosts,
    field::slaves::address,
    field::slaves::mac,
    field::slaves::directories,
    field::slaves::masters,
    field::slaves::package,
    field::slaves::flags,
    field::slaves::attributes,
    field::slaves::env,
    field::slaves::secrets,
    field::slaves::allow_from,        // used by the Docker backend, in prepare.sh
    field::slaves::tasks_allow_from,  // the same
    field::slaves::ssh,               // used by the Ansible backend, which runs provision.sh
};
}  // namespace honoured

inline constexpr backend::Backend backend = {
    .name = "mesos",
    .summary = "Mesos agent configurations and a script that provisions agents",
    .honours = honoured::fields,
    .emit = &emit,
    .check = &check,
    .state = &state,
    .claims = &claims,
    .resource_kinds = resource_kinds,
    .rules = model_rules,
    .provisions_agents = true,
};

}  // namespace herdc::mesos
