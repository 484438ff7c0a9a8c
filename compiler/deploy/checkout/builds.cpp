#include "compiler/deploy/checkout/builds.h"

#include <fmt/format.h>

#include "compiler/deploy/executor/images.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

/// Returns the host that builds for an architecture, or "" for the local Docker engine.
Result<std::string> choose_builder(const Scope& scope, const std::string& architecture,
                                   const Names& preferred, Environment& environment) {
  std::vector<std::string> candidates;
  for (const auto& host : scope.cluster.hosts) {
    if (!host.is_retired && host.architecture == architecture && scope.hosts.contains(host.name)) {
      candidates.push_back(host.name);
    }
  }
  for (const auto& host : candidates) {
    if (preferred.contains(host)) return host;
  }

  const auto engine = environment.run({"docker", "version", "--format", "{{.Server.Arch}}"});
  const auto local = trim(engine.output, "\n");
  if (engine.exit_code != 0 || local == architecture) return std::string();  // the script explains a failure
  if (!candidates.empty()) return candidates.front();
  return Failure{
      fmt::format("the images for {0} cannot be built: the Docker engine is {1}, and no selected host is "
                  "{0}; set DOCKER_HOST to an engine for {0}, or select such a host",
                  architecture, local)};
}

Words build_options(const Checkout& checkout, const Deployment& cluster, const BuildRequest& request) {
  Words options = {"--outdated", "--project=" + checkout.project().root};
  if (cluster.has_registry) options.emplace_back("--push");
  if (!request.network.empty()) options.push_back("--network=" + request.network);
  return options;
}

}  // namespace

bool build_outdated_images(const Checkout& checkout, const Hosts& hosts, const BuildRequest& request,
                           const EventSink& emit, Environment& environment) {
  for (const std::string architecture : topology::all_architectures) {
    auto builds = checkout.outdated_images();
    std::erase_if(builds, [&](const auto& build) { return build.architecture != architecture; });
    if (builds.empty()) continue;

    const auto host = choose_builder(hosts.scope, architecture, request.build_hosts, environment);
    if (!host) {
      emit(Event::error(host.failure().message));
      return false;
    }
    const auto title = fmt::format("Build {}{} ({})", count_noun(builds.size(), "image"),
                                   host->empty() ? "" : " on " + *host, join(keys_of(builds), ", "));
    if (!host->empty() && !request.confirm(title + ", and install Docker there if it is missing?")) {
      return false;
    }

    emit(Event::phase(title));
    const ImageBuild build{.directory = checkout.directory(),
                           .options = build_options(checkout, hosts.scope.cluster, request),
                           .passwords = request.passwords,
                           .host = *host};
    if (!build_images(checkout.cluster().tree, hosts, build, emit)) return false;
  }
  return true;
}

}  // namespace herdc::deploy
