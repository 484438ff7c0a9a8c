#include "tools/cli/file_kinds.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <array>
#include <set>
#include <string_view>

#include "compiler/output/fixed_files.h"
#include "compiler/output/paths.h"
#include "compiler/support/base/text.h"

namespace herdc::cli {
namespace {

struct GeneratedKind {
  std::string_view name;
  std::string_view pattern;  ///< as in `output::fixed_files`
};

constexpr std::string_view run_script_pattern = "core/*.sh";

/// In the order of the output. A file counts for the first pattern that matches.
constexpr auto generated_kinds = std::to_array<GeneratedKind>({
    {.name = "Dockerfiles", .pattern = "images/*/Dockerfile"},
    {.name = "docker run scripts", .pattern = run_script_pattern},
    {.name = "mesos-slave config files", .pattern = "slaves/*/etc/mesos*/**"},
    {.name = "Marathon JSON", .pattern = "marathon/*.json"},
    {.name = "HAProxy configs", .pattern = "haproxy/*.cfg"},
    {.name = "Chronos jobs", .pattern = "chronos/*.json"},
    {.name = "Nomad jobs", .pattern = "nomad/*.json"},
    {.name = "Kubernetes manifests", .pattern = "kubernetes/*/**"},
    {.name = "DNS configs", .pattern = "dns/**"},
    {.name = "DHCP configs", .pattern = "dhcp/**"},
    {.name = "network boot", .pattern = "pxe/**"},
    {.name = "host setup", .pattern = "machines/**"},
    {.name = "Ansible playbook", .pattern = "ansible/**"},
});

struct KindCounts {
  std::array<std::size_t, generated_kinds.size()> by_kind = {};
  std::size_t other = 0;
  std::size_t fixed = 0;
};

/// Removes the paths that match `pattern`, and returns their number.
std::size_t take_matching(std::vector<std::string_view>& paths, std::string_view pattern) {
  const auto prefix = pattern.substr(0, pattern.find('*'));  // spares most calls of fnmatch
  const std::string glob(pattern);
  return std::erase_if(paths, [&](std::string_view path) {
    return path.starts_with(prefix) &&
           ::fnmatch(glob.c_str(), std::string(path).c_str(), FNM_PATHNAME | FNM_LEADING_DIR) == 0;
  });
}

/// Removes the scripts in core/ that run no container of their own, such as those of host groups, and returns
/// their number. Their names alone do not tell them from those of services.
std::size_t take_helper_scripts(std::vector<std::string_view>& paths, const model::Model& model) {
  std::set<std::string, std::less<>> run_scripts;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    run_scripts.insert(replace_all(run_script_pattern, "*", model[id].name));
  }
  return std::erase_if(
      paths, [&](std::string_view path) { return path.starts_with("core/") && !run_scripts.contains(path); });
}

void count_kinds(const pipeline::Cluster& cluster, KindCounts& counts) {
  std::vector<std::string_view> paths{output::manifest_name, output::attributes_name};
  for (const auto& [path, artifact] : cluster.tree.artifacts) paths.emplace_back(path);
  for (const auto pattern : output::fixed_files) counts.fixed += take_matching(paths, pattern);
  counts.other += take_helper_scripts(paths, cluster.model);
  for (std::size_t i = 0; i < generated_kinds.size(); ++i) {
    counts.by_kind[i] += take_matching(paths, generated_kinds[i].pattern);
  }
  counts.other += paths.size();
}

std::string kind_line(std::string_view name, std::size_t count, std::string_view remark) {
  return count == 0 ? "" : fmt::format("  {:<24} {:>5}  {}\n", name, count, remark);
}

}  // namespace

std::string list_file_kinds(const std::vector<const pipeline::Cluster*>& clusters) {
  KindCounts counts;
  for (const auto* cluster : clusters) count_kinds(*cluster, counts);
  std::string text = clusters.size() > 1 ? "in total:\n" : "";
  for (std::size_t i = 0; i < generated_kinds.size(); ++i) {
    const auto& kind = generated_kinds[i];
    text += kind_line(kind.name, counts.by_kind[i], replace_all(kind.pattern, "**", ""));
  }
  text += kind_line("other", counts.other, "helper scripts, settings and records");
  if (counts.fixed > 0) {
    text += "the same in every project, and verified by `herdc build --check`:\n";
    text += kind_line("runtime library", counts.fixed, "runtime/, ansible/roles/ and others");
  }
  return text;
}

}  // namespace herdc::cli
