#pragma once

#include "tools/audit/image_sources.h"
#include "tools/lock/registry_logins.h"
#include "tools/project/project.h"

/// The entries of herd.lock that pin the project's own images.
namespace herdc::pin {

struct OutdatedBuild {
  model::DeclId image;
  std::string architecture, key;
};

/// Returns the builds that herd.lock lacks or has for another source, in build order, except those that
/// lack a pin. Reads their contexts.
Result<std::vector<OutdatedBuild>> outdated_builds(const tools::Project& project, pipeline::Cluster& cluster);

/// Works like `outdated_builds`, for a cluster whose contexts already have their digests.
std::vector<OutdatedBuild> unrecorded_builds(const pipeline::Cluster& cluster);

/// Returns the sources of the `build_secrets` that these builds need, by the name of each secret.
std::map<std::string, backend::Deployment::Secret> build_secret_sources(
    const pipeline::Cluster& cluster, const std::vector<OutdatedBuild>& builds);

/// Returns the `image::build_key` of each build.
std::vector<std::string> keys_of(const std::vector<OutdatedBuild>& builds);

/// Audits the recorded builds that outdated images are built from, unless they have passed on this machine.
/// The audit of a new build misses a parent that it only copies from. Reports to the sink of `run`, and
/// requires `image::hash_checkout`.
void audit_parents(const pipeline::Cluster& cluster, const std::string& directory,
                   tools::CompiledProject& run, RegistryLogins& logins, const tools::ReadSettings& settings,
                   Environment& environment);

/// Whether an image that has passed the audit on this machine is read again, which also checks its bundle.
enum class EarlierAudits { repeated, trusted };

/// Audits the images in the images/built.json of `cluster`, and records them in `lock`. Reports invalid
/// images to the sink of `run`, and fails if the file cannot be read. Requires `image::hash_checkout`.
Status record_builds(const pipeline::Cluster& cluster, const std::string& directory,
                     tools::CompiledProject& run, sema::Lock& lock, RegistryLogins& logins,
                     const tools::ReadSettings& settings, Environment& environment,
                     EarlierAudits earlier = EarlierAudits::repeated);

}  // namespace herdc::pin
