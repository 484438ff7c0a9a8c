#include "compiler/images/registries.h"

#include <fmt/format.h>

#include "compiler/formats/dockerfile/image_name.h"
#include "compiler/model/views.h"
#include "compiler/support/base/regex.h"

namespace herdc::image {
namespace {

void check_own_registry(model::ClusterView cluster, DiagnosticSink& sink) {
  const auto registry = cluster.registry();
  if (!registry) return;
  const auto example = dockerfile::parse_image_name(*registry + "/web");
  if (!example) return;

  const auto& repository = example->repository;
  const auto report = [&](std::string hint) {
    sink.report(catalog::foreign_registry, registry.span(), *registry, repository).with_hint(std::move(hint));
  };
  if (repository == fmt::format("docker.io/{}/web", *registry)) {
    report(fmt::format(
        "a host name needs a dot or a port, as in \"{0}:443\"; for Docker Hub, write \"docker.io/{0}\"",
        *registry));
  } else if (is_public_registry(*registry) || repository.starts_with("docker.io/library/")) {
    report(
        fmt::format("use your own namespace, as in \"{}/acme\"", repository.substr(0, repository.find('/'))));
  }
}

}  // namespace

bool is_public_registry(std::string_view host) {
  static const Regex hosts(
      R"((([a-z0-9-]+\.)?(docker\.io|gcr\.io|pkg\.dev)|registry\.hub\.docker\.com|ghcr\.io|quay\.io)"
      R"(|docker\.pkg\.github\.com|registry\.gitlab\.com|public\.ecr\.aws|codeberg\.org|ttl\.sh)(:[0-9]+)?)");
  return hosts.matches(host);
}

void check_registries(const model::Model& model, DiagnosticSink& sink) {
  const model::ClusterView cluster(model[model.cluster]);
  check_own_registry(cluster, sink);
  for (const auto publisher : cluster.trusted_publishers()) {
    if (!publisher || !is_public_registry(*publisher)) continue;
    sink.report(catalog::public_registry_trusted, publisher.span(), *publisher)
        .with_note(cluster->span, "in this cluster")
        .with_hint(fmt::format("list the namespaces that you trust, such as \"{}/acme\"", *publisher));
  }
}

}  // namespace herdc::image
