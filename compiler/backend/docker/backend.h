#pragma once

#include <array>

#include "compiler/backend/api/backend.h"
#include "compiler/backend/docker/plan_support.h"
#include "compiler/model/views.h"

namespace herdc::docker {

/// Generates the build contexts of images, the scripts of services and the setup scripts of machines.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);
/// Reports the errors that `emit` would report, for use when other errors prevent it from running.
void check(const model::Model& model, const backend::Engines& engines, DiagnosticSink& sink);

/// Turns jobs into services; see `model::expand_jobs`.
void expand(model::Model& model, const backend::Engines& engines, ProvenanceGraph* provenance);

/// Describes the resources that the scripts create, for `herdc plan`.
void state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state);
/// Returns all `machines` declarations and then all agent pools, each sorted by name.
std::vector<model::DeclId> groups(const model::Model& model);
/// Returns the `directories` of a `machines` declaration or an agent pool.
model::ListView<model::Typed<std::string>> directories_of(const model::Declaration& group);

namespace honoured {
namespace field = schema::field;
inline constexpr std::array fields = {
    field::cluster::domain,
    field::cluster::registry,
    field::cluster::login,
    field::machines::architecture,
    field::slaves::architecture,
    field::machines::hosts,
    field::machines::address,
    field::machines::directories,
    field::machines::mac,
    field::machines::ssh,  // used by the Ansible backend, which runs these scripts
    field::machines::connection,
    field::slaves::hosts,
    field::slaves::address,
    field::slaves::directories,
    field::slaves::allow_from,
    field::slaves::tasks_allow_from,
    field::base::repository,
    field::base::tag,
    field::image::name,
    field::image::base,
    field::image::steps,
    field::image::dockerfile,
    field::image::context,
    field::image::target,
    field::image::build_args,
    field::image::build_secrets,
    field::image::platform,
    field::image::hermetic,
    field::image::env,
    field::image::labels,
    field::image::user,
    field::image::workdir,
    field::image::entrypoint,
    field::image::command,
    field::image::health,
    field::volume::host_path,
    field::service::name,
    field::service::image,
    field::service::on,
    field::service::memory,
    field::service::cpus,
    field::service::restart,
    field::service::network,
    field::service::ports,
    field::service::mounts,
    field::service::env,
    field::service::labels,
    field::service::entrypoint,
    field::service::args,
    field::service::user,
    field::service::workdir,
    field::service::health,
    field::service::checks,
    field::service::drift_check,
    field::service::log,
    field::service::pids,
    field::service::stop_timeout,
    field::service::stop_signal,
    field::service::secrets,
    field::secret::file,
    field::secret::mount_as,
    field::secret::owner,
    field::secret::mode,
    field::service::ulimits,
    field::service::shm_size,
    field::service::capabilities,
    field::service::read_only,
    field::service::tmpfs,
    field::service::init,
    field::service::sysctls,
    field::service::swap,
    field::service::devices,
    field::service::gpus,
    field::service::privileged,
    field::service::hostname,
    field::service::extra_hosts,
    field::service::dns,
    field::service::adopts,
    field::service::docker_flags,
    field::service::config,
    field::volume::type,
    field::volume::requires_mount,
    field::volume::owner,
    field::service::upgrade,
    field::service::leader_check,
    field::leader_check::command,
    field::service::ready,
    field::service::completes,
    field::volume::external,
};
}  // namespace honoured

inline constexpr backend::Backend backend = {
    .name = "docker",
    .summary = "Dockerfiles, docker run scripts, and a script that prepares machines",
    .honours = honoured::fields,
    .emit = &emit,
    .check = &check,
    .state = &state,
    .claims = &backend::claims_all<schema::BlockType::service, schema::BlockType::machines,
                                   schema::BlockType::image, schema::BlockType::base>,
    .resource_kinds = resource_kinds,
    .plan_checks = plan_checks,
    .expand = &expand,
};

}  // namespace herdc::docker
