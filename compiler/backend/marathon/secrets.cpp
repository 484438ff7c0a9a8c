// The secrets of an app. provision.sh installs delivered secrets on the agents, and the definition refers to
// those files. Marathon's own secrets are passed by name.

#include <fmt/format.h>

#include "compiler/backend/marathon/app_builder.h"
#include "compiler/model/credentials/agent_secrets.h"
#include "compiler/model/topology/apps.h"

namespace herdc::marathon {
namespace {

void add_marathon_secret(AppBuilder& builder, const std::string& variable, model::SecretView secret,
                         Span use) {
  auto& reference = builder.document.object_at("env", use).put(variable, Document::object(use));
  reference.put("secret", Document::string(secret->name, use));
  auto entry = Document::object(secret->span);
  entry.put("source", Document::string(*secret.marathon(), secret.marathon().span()));
  builder.document.object_at("secrets", use).put(secret->name, std::move(entry));
}

Document agent_path(const AppBuilder& builder, std::string_view name, Span use) {
  return Document::string(fmt::format("{}/{}", model::secret_directory(builder.app()), name), use);
}

/// Mounts the directory instead of each file, so that running tasks see a rotated secret.
void mount_secrets(AppBuilder& builder) {
  const auto secrets = builder.app().secrets();
  for (const auto reference : secrets) {
    if (const auto secret = model::as<model::SecretView>(builder.model(), reference); secret.marathon()) {
      builder.sink()
          .report(catalog::marathon_secret_as_file, reference.span(), secret->path)
          .with_note(secret->span, "the secret is declared here")
          .with_hint("use a secret without `marathon`");
    }
  }
  if (secrets.empty() || !builder.app().image()) return;
  const auto span = secrets.span();
  auto volume = Document::object(span);
  volume.put("containerPath", Document::string("/run/secrets", span));
  volume.put("hostPath", agent_path(builder, "secrets", span));
  volume.put("mode", Document::string("RO", span));
  append(builder.document.object_at("container", span), "volumes", std::move(volume));
}

/// The agent's Docker client reads the file, so the values pass through neither Marathon nor Mesos.
void add_environment_file(AppBuilder& builder, const model::SecretUse& use) {
  const auto app = builder.app();
  if (!topology::runs_in_docker(app)) {
    builder.sink()
        .report(catalog::needs_docker, use.span, "a secret in `env`", app->path,
                app.image() ? "uses the Mesos containerizer" : "has no image")
        .with_hint(app.image()
                       ? fmt::format("list it in `secrets`, and read /run/secrets/{}", use.secret->name)
                       : "set `image`");
    return;
  }
  auto parameter = Document::object(use.span);
  parameter.is_default = true;
  parameter.put("key", Document::string("env-file", use.span));
  parameter.put("value", agent_path(builder, "environment", use.span));
  append(builder.document.object_at("container", use.span).object_at("docker", use.span), "parameters",
         std::move(parameter));
}

}  // namespace

void build_secrets(AppBuilder& builder) {
  mount_secrets(builder);
  for (const auto& [variable, value] : builder.app().env()) {
    if (const auto secret = model::as<model::SecretView>(builder.model(), value.as<model::DeclId>());
        secret.marathon()) {
      add_marathon_secret(builder, variable, secret, value.span());
    }
  }
  const auto uses = model::secret_uses(builder.model(), builder.app());
  if (!uses.empty() && !builder.cluster().agents.declared) {
    builder.sink()
        .report(catalog::agent_lacks_setting, uses.front().span, builder.app()->path, "a secret",
                "the cluster declares no agents to install it on")
        .with_hint("declare the agents with `slaves`");
  }
  const auto variable = std::ranges::find_if(uses, [](const auto& use) { return !use.variable.empty(); });
  if (variable != uses.end()) add_environment_file(builder, *variable);
}

}  // namespace herdc::marathon
