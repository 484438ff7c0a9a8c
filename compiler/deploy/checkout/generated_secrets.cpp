#include "compiler/deploy/checkout/generated_secrets.h"

#include <fmt/format.h>

#include <filesystem>

#include "compiler/deploy/executor/host_client.h"
#include "compiler/support/base/git_names.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/git.h"
#include "compiler/support/platform/repository.h"

namespace herdc::deploy {
namespace {

bool is_in(const std::string& directory, const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(join_path(directory, path), ignored);
}

/// Returns the secrets that go to a scheduler or an agent, where herdc cannot look for them.
Names scheduler_secrets(const Deployment& cluster) {
  Names names;
  for (const auto& launcher : cluster.launchers) {
    for (const auto& [name, workload] : launcher.workloads) names.merge(Names(workload.secrets));
  }
  for (const auto& entry : cluster.agent_secrets) names.merge(Names(entry.secrets));
  return names;
}

}  // namespace

SecretSources take_missing_secrets(SecretSources& sources, const remote::SecretSettings& settings,
                                   const platform::Environment& environment) {
  SecretSources missing;
  for (const auto& [name, source] : sources) {
    if (remote::lacks_generated_value(source, settings, environment)) missing[name] = source;
  }
  std::erase_if(sources, [&](const auto& entry) { return missing.contains(entry.first); });
  return missing;
}

Failure refuse_generation(const SecretSources& missing, std::string_view reason) {
  auto message =
      fmt::format("cannot generate {}, because {}", count_noun(missing.size(), "missing secret"), reason);
  for (const auto& [name, source] : missing) {
    message +=
        fmt::format("\n{}: put its value in {} or in ${}", name, source.generated_file, source.variable);
  }
  return {message};
}

Status require_new_secrets(const SecretSources& missing, const Hosts& hosts) {
  const auto on_schedulers = scheduler_secrets(hosts.scope.cluster);
  Names names;
  for (const auto& [name, source] : missing) {
    if (on_schedulers.contains(name)) {
      return refuse_generation(missing, fmt::format("a scheduler or an agent may already have {}", name));
    }
    names.insert(name);
  }

  const auto find = [&](const HostClient& host) { return host.find_secrets(names); };
  for (const auto& [host, answer] : on_each(hosts, hosts.machines(), find)) {
    if (!answer.ok()) {
      return refuse_generation(missing, fmt::format("{} did not answer: {}", host, answer.reason()));
    }
    if (!answer.names.empty()) {
      return refuse_generation(missing, fmt::format("{} already has {}", host, *answer.names.begin()));
    }
  }
  return success();
}

Status generate_secret(const Deployment::Secret& source, const remote::SecretSettings& settings,
                       platform::Environment& environment) {
  const auto& root = settings.directory;
  const auto& path = source.generated_file;
  const auto ignore_file = join_path(parent_path(path), ".gitignore");
  if (!is_in(root, parent_path(path))) {
    if (auto created = platform::create_file({root, ignore_file}, ignore_everything_else); !created) {
      return created;
    }
  }

  const bool is_ignored = platform::find_top(root)
                              ? !platform::ignored_files(root, {path}, environment).empty()
                              : is_in(root, ignore_file);
  if (!is_ignored) {
    return Failure{
        fmt::format("cannot generate {}, because git would not ignore it; add it to {}", path, ignore_file)};
  }
  return platform::create_file({root, path}, remote::random_secret() + "\n", 0600);
}

}  // namespace herdc::deploy
