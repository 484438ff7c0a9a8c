#pragma once

#include <functional>

#include "compiler/pipeline/compile.h"
#include "tools/import/printer.h"

namespace herdc::importer {

/// Where the values of a Compose project come from.
struct Origins {
  Input templates = {};  ///< the project before Compose substitutes variables and reads each `env_file`
  std::map<std::string, std::string> variables = {};  ///< those that `templates` refers to, if they are set
  std::string committed_text = {};  ///< each `.env` and `env_file`, as git has committed them
  std::string example_text = {};    ///< the committed examples for such files, such as `.env.example`
  std::set<std::string> private_strings = {};   ///< of the Compose files and label files that git ignores
  std::vector<std::string> private_files = {};  ///< the absolute paths of all files that are not public
  std::vector<std::string> omitted_files = {};  ///< those that Compose would also read if none were named
  std::set<std::string> paths_above = {};       ///< the mounted paths that start with `..`, as absolute paths
};

struct ComposeProject {
  Input model;  ///< in the format of `docker compose config --format json`, with `$` no longer escaped
  Name hosts;   ///< the `machines` block
  std::string directory = {};  ///< the absolute path of its files, with a final slash
  Origins origins = {};
};

/// What an import needs to know about a path on this machine.
struct LocalFile {
  std::string type;                      ///< "file", "socket", "directory", or "" if it does not exist
  std::string owner = "0:0";             ///< "UID:GID"
  unsigned mode = 0;                     ///< the permissions
  bool is_ignored = false;               ///< git ignores or encrypts it
  bool is_in_project = false;            ///< it belongs to the imported projects or the new one
  std::optional<std::string> text = {};  ///< the contents of a small regular file in the new project
};

struct ComposeSettings {
  std::string directory;  ///< the absolute path of the new project, with a final slash
  std::function<LocalFile(const std::string& path)> inspect;
  bool is_local = true;  ///< whether this machine is one of the hosts
  bool has_other_hosts = false;
  bool converts_routes = false;  ///< whether a proxy replaces Traefik
};

/// Adds the services of `projects`. Those of different projects share only external networks and volumes.
void add_compose_projects(Draft& draft, const std::vector<ComposeProject>& projects,
                          const ComposeSettings& settings);

/// Adds the apps of each input, which is an app, a group, a list of apps or a response of Marathon's API, and
/// a placeholder for Marathon. Fails if an input has no app.
Status add_marathon_apps(Draft& draft, const std::vector<Input>& inputs);

/// Adds the hosts in the output of `ansible-inventory --list`, with the `wanted` variables as further
/// columns. Fails if it has no host.
Status add_inventory(Draft& draft, const Input& inventory, const std::vector<std::string>& wanted);

/// Replaces the secrets that are only the values of variables with their own names by entries of
/// `secret_env`, if there are several.
void list_secret_variables(Draft& draft);

/// Moves the variables that several blocks have in common into maps, which these blocks then merge.
void share_environments(Draft& draft);

/// Compiles a source file as the entry file of the new project.
using Compiler = std::function<pipeline::Compilation(const Rendering& source, DiagnosticSink& sink)>;

/// Returns whether `herdc lock` resolves an error.
bool is_resolved_by_lock(const diagnostics::Diagnostic& diagnostic);

/// Changes `draft` until it compiles: declares its publishers and the aliases of its images, suppresses the
/// risks that the input has taken, and drops each field that the compiler rejects, as a loss. A rejected
/// image gets a skeleton of a Dockerfile. Errors that belong to no field remain.
///
/// `tried` has the image references that were already looked up in their registries. The missing pin of any
/// other image is ignored.
void repair(Draft& draft, const Compiler& compile, const std::set<std::string>& tried);

/// Sets `completes` in each block with a `completion_source`, unless `compilation` shows that the service has
/// a port or a health check, or is a database with a volume. Call it once the images are pinned.
void declare_completions(Draft& draft, const pipeline::Compilation& compilation);

}  // namespace herdc::importer
