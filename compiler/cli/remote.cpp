#include "compiler/cli/remote.h"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <ostream>

#include "compiler/backend/image/source_context.h"
#include "compiler/backend/output/write.h"
#include "compiler/cli/lock_steps.h"
#include "compiler/model/topology/launchers.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"

namespace herdc::cli {
namespace {

/// The exit status of ansible-playbook after Ctrl-C. Source: ansible-core 2.14,
/// `lib/ansible/cli/__init__.py`.
constexpr int ansible_interrupted = 99;

std::string absolute_path(const std::string& path) {
  return std::filesystem::canonical(path).string();
}

}  // namespace

GeneratedTree::~GeneratedTree() {
  std::error_code ignored;
  if (!temporary_.empty()) std::filesystem::remove_all(temporary_, ignored);
}

Result<std::string> GeneratedTree::open(const Project& project, const pipeline::Cluster& cluster,
                                        const Options& options) {
  const auto tree_in = [&](const std::string& trees) {
    return absolute_path(trees) + "/" + cluster.tree.name;
  };
  if (is_generated(project, cluster, options)) return tree_in(output_directory(project, options));
  auto name = (std::filesystem::temp_directory_path() / "herdc-XXXXXX").string();
  if (::mkdtemp(name.data()) == nullptr) return platform::system_failure("create", name);
  temporary_ = name;
  DiagnosticSink no_conflicts;  // the directory is empty
  const auto written = output::write_tree(cluster.tree, facts_of(project, cluster), temporary_, no_conflicts);
  if (!written) return written.failure();
  return tree_in(temporary_);
}

Status require_program(const std::string& program, const std::string& package,
                       const Environment& environment) {
  if (platform::is_installed(program, environment.variable("PATH").value_or("/usr/bin:/bin")))
    return success();
  return Failure{fmt::format("`{}` was not found; install it with `apt-get install {}`", program, package)};
}

Result<pipeline::Cluster*> select_cluster(pipeline::Compilation& compilation, const Options& options) {
  const auto& wanted = options.remote.cluster;
  if (wanted.empty() && compilation.clusters.size() == 1) return &compilation.clusters.front();
  std::vector<std::string> names;
  for (auto& cluster : compilation.clusters) {
    names.push_back(cluster.model[cluster.model.cluster].name);
    if (names.back() == wanted) return &cluster;
  }
  if (wanted.empty())
    return Failure{
        fmt::format("the project has several clusters; select {} with `--cluster`", enumerate(names, "or"))};
  return Failure{
      fmt::format("unknown cluster `{}`; {}", wanted, suggest(wanted, names, "the clusters are").text)};
}

std::vector<model::HostId> all_hosts(const model::Model& model) {
  std::vector<model::HostId> all;
  for (const auto kind : {schema::BlockType::machines, schema::BlockType::slaves})
    for (const auto group : model.of_kind(kind))
      std::ranges::copy(model.hosts_of(group), std::back_inserter(all));
  return all;
}

int with_ansible_cluster(const Options& options, Environment& environment,
                         const std::function<int(const Project&, pipeline::Cluster&)>& command) {
  if (const auto found = require_program("ansible-playbook", "ansible-core", environment); !found)
    return report_fatal(found.failure().message, environment);
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  const auto run = compile_project(*project, options, environment);
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment), exit_fatal;
  const auto cluster = select_cluster(run->compilation, options);
  if (!cluster) return report_fatal(cluster.failure().message, environment);
  return command(*project, **cluster);
}

Result<std::vector<model::HostId>> select_hosts(const model::Model& model,
                                                const std::vector<model::HostId>& candidates,
                                                const std::string& name) {
  std::vector<model::HostId> selected;
  std::vector<std::string> names;
  for (const auto id : candidates) {
    const auto& host = model.hosts[id];
    const auto& group = model[host.machines].name;
    if (host.name == name) return std::vector{id};
    if (group == name || host.name.substr(0, host.name.find('.')) == name) selected.push_back(id);
    if (std::ranges::find(names, group) == names.end()) names.push_back(group);
  }
  if (!selected.empty()) return selected;
  for (const auto id : candidates) names.push_back(model.hosts[id].name);
  return Failure{suggest(name, names, "possible values are").text};
}

Result<std::vector<std::string>> limit_arguments(const model::Model& model, const Options& options) {
  if (options.remote.hosts.empty()) return std::vector<std::string>{};
  const auto all = all_hosts(model);
  const auto launchers = topology::launchers_of(model);
  std::vector<std::string> patterns;
  for (const auto& name : options.remote.hosts) {
    if (name.find_first_of("*?[!&:~@") != std::string::npos) {
      patterns.push_back(name);
      continue;
    }
    if (const auto launcher = std::ranges::find(launchers, name, &topology::Launcher::name);
        launcher != launchers.end() && launcher->is_local) {
      patterns.push_back(launcher->hosts.front());
      continue;
    }
    const auto hosts = select_hosts(model, all, name);
    if (!hosts)
      return Failure{fmt::format("`--limit`: unknown host or group `{}`; {}", name, hosts.failure().message)};
    for (const auto id : *hosts) patterns.push_back(model.hosts[id].name);
  }
  return std::vector{"--limit=" + join(patterns, ",")};
}

Result<std::vector<std::string>> outdated_images(const Project& project, pipeline::Cluster& cluster) {
  if (const auto hashed = image::hash_checkout(cluster.model, cluster.graph, *project.files, cluster.images);
      !hashed)
    return hashed.failure();
  std::vector<std::string> names;
  for (const auto id : cluster.graph.build_order)
    if (const auto found = cluster.images.contexts.find(id); found != cluster.images.contexts.end() &&
                                                             !is_recorded(found->second) &&
                                                             !cluster.images.missing_pins.contains(id))
      names.push_back(cluster.model[id].name);
  return names;
}

bool is_generated(const Project& project, const pipeline::Cluster& cluster, const Options& options) {
  DiagnosticSink conflicts;
  auto report = output::plan_tree(cluster.tree, facts_of(project, cluster),
                                  output_directory(project, options), conflicts);
  if (!report || report->interrupted || conflicts.has_errors()) return false;
  report->changes.modes.clear();  // git does not track them, and they depend on the umask
  return report->changes.nothing();
}

json::Value untemplated(std::string text) {
  return json::Value::Object{{"__ansible_unsafe", std::move(text)}};
}

int run_playbook(Playbook playbook, const Project& project, const pipeline::Cluster& cluster,
                 const Options& options, Environment& environment) {
  if (!topology::is_deployable(cluster.model))
    return report_fatal("the cluster has no hosts; declare them in a `machines` block", environment);
  GeneratedTree generated;
  const auto tree = generated.open(project, cluster, options);
  if (!tree) return report_fatal(tree.failure().message, environment);
  const auto directory = *tree + "/ansible";
  playbook.variables["herd_project"] = untemplated(absolute_path(project.root));

  // The user's own ANSIBLE_INVENTORY would take precedence over ansible.cfg.
  std::vector<std::string> words = {"env", "ANSIBLE_CONFIG=" + directory + "/ansible.cfg",
                                    "ANSIBLE_INVENTORY=" + directory + "/inventory.yml",
                                    "ANSIBLE_STDOUT_CALLBACK=herd", "PYTHONDONTWRITEBYTECODE=1"};
  if (options.color != Color::automatic)
    words.push_back(options.color == Color::always ? "ANSIBLE_FORCE_COLOR=1" : "ANSIBLE_NOCOLOR=1");
  words.insert(words.end(), {"ansible-playbook", directory + "/" + playbook.name, "--extra-vars",
                             json::write(playbook.variables)});
  words.insert(words.end(), playbook.arguments.begin(), playbook.arguments.end());
  words.insert(words.end(), options.remote.forwarded.begin(), options.remote.forwarded.end());
  environment.out.flush();
  const auto status = platform::run_attached(words);
  if (!status) return report_fatal(status.failure().message, environment);
  if (*status == ansible_interrupted || *status == platform::interrupted_status)
    return platform::interrupted_status;
  return *status == 0 ? exit_success : exit_findings;
}

}  // namespace herdc::cli
