#pragma once

#include <functional>

#include "compiler/cli/project.h"
#include "compiler/support/base/json.h"

/// What `herdc deploy`, `herdc status`, `herdc run` and `herdc logs` share. These are the only commands that
/// contact hosts.
namespace herdc::cli {

/// Fails with installation instructions if `program` is not in PATH. `package` is its Debian package.
Status require_program(const std::string& program, const std::string& package,
                       const Environment& environment);

/// Returns the cluster that `--cluster` names. The option is required if there are several.
Result<pipeline::Cluster*> select_cluster(pipeline::Compilation& compilation, const Options& options);

/// Returns the hosts of all machine groups and agent pools.
std::vector<model::HostId> all_hosts(const model::Model& model);

/// Opens and compiles the project for a command that runs a playbook, and calls `command` with the selected
/// cluster. Returns the exit status of `command`, or 2 after printing why it could not be called.
int with_ansible_cluster(const Options& options, Environment& environment,
                         const std::function<int(const Project&, pipeline::Cluster&)>& command);

/// Returns the hosts among `candidates` that `name` selects: a host's name, the first label of that name, or
/// the name of a group. The failure suggests a similar name.
Result<std::vector<model::HostId>> select_hosts(const model::Model& model,
                                                const std::vector<model::HostId>& candidates,
                                                const std::string& name);

/// Translates `--limit` to Ansible's option of that name, or to no arguments. Fails for an unknown name.
/// Accepts the name of a `kubernetes` block, and leaves Ansible's patterns, such as `web*` and `!web1`,
/// unchanged.
Result<std::vector<std::string>> limit_arguments(const model::Model& model, const Options& options);

/// Returns the images that herd.lock has no up-to-date build of, in build order, except those that
/// lack a pin. Reads their contexts.
Result<std::vector<std::string>> outdated_images(const Project& project, pipeline::Cluster& cluster);

/// Returns whether the generated directory of `cluster` has the files that `herdc build` would write.
bool is_generated(const Project& project, const pipeline::Cluster& cluster, const Options& options);

/// An up-to-date generated directory, for commands that run its scripts but must not change the project.
class GeneratedTree {
 public:
  GeneratedTree() = default;
  GeneratedTree(const GeneratedTree&) = delete;
  ~GeneratedTree();

  /// Returns the absolute path of the project's directory for `cluster` if that is up to date, and otherwise
  /// of a temporary copy that is deleted with this object.
  Result<std::string> open(const Project& project, const pipeline::Cluster& cluster, const Options& options);

 private:
  std::string temporary_;
};

/// Wraps `text` for an extra variable, so that Ansible does not evaluate it as a template.
json::Value untemplated(std::string text);

/// One run of ansible-playbook.
struct Playbook {
  std::string name;                    ///< such as "site.yml"
  json::Value::Object variables;       ///< `herd_project` is added
  std::vector<std::string> arguments;  ///< the user's own options are added
};

/// Runs a playbook of `cluster` on the terminal. Uses a temporary copy of the generated directory if the one
/// in the project is out of date. Returns 0, 1 if the playbook failed, 2 if it could not start, or 130.
int run_playbook(Playbook playbook, const Project& project, const pipeline::Cluster& cluster,
                 const Options& options, Environment& environment);

}  // namespace herdc::cli
