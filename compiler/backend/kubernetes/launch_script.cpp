#include "compiler/backend/kubernetes/launch_script.h"

#include <fmt/format.h>
#include <herdc/embedded_kubernetes_scripts.h>
#include <herdc/embedded_launcher_log.h>

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/model/schedulers.h"

namespace herdc::kubernetes {
namespace {

using artifact::Lines;

std::string quoted(std::string_view word) {
  return artifact::ShellWord::literal(word).text();
}

void add_schedulers(Lines& lines, const model::Model& model) {
  lines.add("")
      .add("# The `kubernetes` declarations.")
      .add("declare -A contexts namespaces")
      .add("schedulers=()");
  for (const auto target : model::all<model::KubernetesView>(model))
    lines.add(fmt::format("schedulers+=({0}) contexts[{0}]={1} namespaces[{0}]={2}", quoted(target->name),
                          quoted(*target.context()), quoted(*target.namespace_())),
              {target->span, target.context().span(), target.namespace_().span()});
}

void add_workloads(Lines& lines, const backend::Input& input, const std::vector<LaunchRow>& rows) {
  const auto& model = input.model;
  std::map<std::string, SecretKey> files;
  lines.add("")
      .add("# Apps and jobs in launch order: scheduler, folder, name, and the keys of the Secret.")
      .add("workloads=(");
  for (const auto& row : rows) {
    const auto& workload = model[row.workload];
    const auto& target = model[model::scheduler_on(model, workload, engine_name)];
    auto words = fmt::format("{} {}s {}", target.name, schema::info(workload.kind).name, workload.name);
    auto origins = path_origins(model, workload);
    const auto& order = input.graph.order_origins_for(row.workload);
    origins.insert(origins.end(), order.begin(), order.end());
    for (const auto& [key, entry] : row.secrets) {
      words += " " + key;
      origins.insert(origins.end(), entry.origins.begin(), entry.origins.end());
      if (entry.secret.file()) files.emplace(entry.secret->name, entry);
    }
    lines.add("  " + quoted(words), origins);
  }
  lines.add(")").add("").add("# Secrets that are not in $HERD_SECRETS.").add("declare -A secret_files=(");
  for (const auto& [name, entry] : files)
    lines.add(fmt::format("  [{}]={}", quoted(name), quoted(*entry.secret.file())), entry.origins);
  lines.add(")");
}

/// Appends a script without its first line, which is a shellcheck directive.
void add_script(Lines& lines, std::string_view script) {
  script.remove_prefix(script.find('\n') + 1);
  lines.add("").add(script.substr(0, script.size() - 1));
}

}  // namespace

artifact::Artifact launch_script(const backend::Input& input, const std::vector<LaunchRow>& rows) {
  const auto& model = input.model;
  const auto& cluster = model[model.cluster];
  Lines lines(cluster.span);
  lines.add("#!/usr/bin/env bash").add(image::banner).add("#");
  lines.add(
      fmt::format("# Launches the apps and jobs of cluster {} on Kubernetes. See --help.", cluster.name));
  lines.add("# shellcheck disable=SC2016,SC2317 # jq has its own variables, and commands are called by name");
  lines.add("set -euo pipefail").add("").add("cluster=" + quoted(input.tree));
  add_schedulers(lines, model);
  add_workloads(lines, input, rows);
  auto blocked = image::blocked(model, input.images.missing_pins, schema::BlockType::app);
  std::ranges::move(image::blocked(model, input.images.missing_pins, schema::BlockType::job),
                    std::back_inserter(blocked));
  image::add_missing_pins(lines, blocked);
  for (const auto& file : embedded::launcher_log) add_script(lines, file.bytes);
  for (const auto& file : embedded::kubernetes_scripts) add_script(lines, file.bytes);
  image::add_require_pins(lines);
  lines.add("").add("launch_main \"$@\"");
  return std::move(lines).finish("kubernetes/launch.sh", "cluster " + cluster.name, true);
}

}  // namespace herdc::kubernetes
