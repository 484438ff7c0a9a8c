#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/backend/api/agent_files.h"
#include "compiler/backend/api/app_config.h"
#include "compiler/backend/api/deployed_agents.h"
#include "compiler/backend/mesos/flag_table.h"
#include "compiler/formats/artifact/lines.h"
#include "compiler/model/views.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::mesos {

/// A file in the directory that mesos-init-wrapper reads. Its name is that of the flag.
struct FlagFile {
  std::string file;  ///< "gc_delay", "?strict", "?no-strict"
  std::string text;  ///< one line; empty for a bool flag
  Span span;         ///< the pool's for a default

  /// Returns the name of the flag: "strict" for both `?strict` and `?no-strict`.
  std::string flag() const;
  /// Returns `text`, or "true" or "false" for a bool flag.
  std::string value() const;
};

/// One host of a pool.
struct AgentHost {
  std::string name;
  std::string address;  ///< empty if the pool has no `address`
  Span span;
  std::vector<FlagFile> own;  ///< the flags that differ between hosts
};

/// The package that provides the agent. It has either a signing key or, once it is pinned, a URL and a
/// checksum.
struct Package {
  std::string repository;
  std::string suite;
  std::vector<std::string> components;
  std::string name;
  std::string version;
  std::string release = {};  ///< the only release of Debian that has its dependencies, if that is known
  std::string url = {};
  std::string sha256 = {};
  std::string key_file = {};  ///< relative to the pool's generated directory
  const model::InputFile* key = nullptr;
  Span span;
  Span key_span = {};
};

/// A master. provision.sh determines the agent's own address from it, and looks for the agent in its list.
struct MasterAddress {
  std::string address;
  std::int64_t port;
  std::vector<Span> origins;
};

/// The `config` of an app that some agents of a pool can run.
struct AppFiles {
  std::string app;
  backend::AppConfig config;
  std::vector<std::string> hosts;  ///< empty for all hosts of the pool
};

/// The complete configuration of the agents of one `slaves` declaration.
struct AgentPool {
  std::string cluster;
  std::string pool;
  Span span;
  Span hosts_span;
  Span targets_span;    ///< the cluster's `targets`
  std::string program;  ///< "mesos-slave" or "mesos-agent": the service and its directory in /etc
  Span layout_span;     ///< the setting that determines `program`
  FlagFile masters;     ///< etc/mesos/zk
  std::vector<MasterAddress> master_addresses;
  std::vector<FlagFile> settings;  ///< the flags that are the same on all hosts
  /// The attributes and resources that all hosts have in common, if each also has others in its own flag.
  std::vector<FlagFile> shared_parts;
  std::vector<backend::PrivateEntry> variables;  ///< the entries of the pool's `env` that are not secrets
  std::vector<AgentHost> hosts;
  std::optional<Package> package;
  std::vector<backend::PrivateEntry> private_entries;
  std::vector<AppFiles> app_files;
  bool has_deployed_attribute = false;  ///< whether its agents get `backend::deployed_attribute`
  bool apps_require_attribute = false;  ///< whether apps require it
  artifact::Lines logins{{}};           ///< see `runtime::login_table`
  model::AgentLogins mesos_logins;
};

/// Returns whether the agents of `pool` run ClusterD, according to `targets.layout` or else to their package.
bool uses_clusterd(const model::Model& model, model::SlavesView pool);

/// Returns the span of the setting that determines the result of `uses_clusterd`.
Span layout_span(const model::Model& model, model::SlavesView pool);

/// Returns the package of `pool`, which may be that of its masters, or std::nullopt if it has none. Reports
/// an invalid package. `program` is the name of the agent's service.
std::optional<Package> read_package(const model::Model& model, model::SlavesView pool,
                                    const std::string& program, DiagnosticSink& sink);

/// Warns if `pool` has no package, so that nothing installs Mesos on its hosts.
void check_installation(const model::Model& model, model::DeclId pool, DiagnosticSink& sink);

/// Builds the configuration of a pool, and reports invalid flags, packages and masters.
AgentPool build_pool(const model::Model& model, model::DeclId pool, DiagnosticSink& sink);

/// A flag that the pool sets, with its formatted values.
struct SetFlag {
  Flag flag;
  Span span;
  std::vector<std::string> values;  ///< one per host, or one for all hosts
};
/// Reports flags that exclude each other, and values outside the limits that mesos_flags.def does not
/// express.
void check_flag_values(const std::vector<SetFlag>& flags, DiagnosticSink& sink);
/// Reports the first host whose flags, including the defaults, do not fit together.
void check_combinations(const AgentPool& agents, const Target& target, DiagnosticSink& sink);
/// Returns the flag called `name`, or std::nullopt if it cannot be set. Reports one that is reserved or not
/// in `target`. An unknown one is returned with the type `guess`, for a user who suppresses the error, and
/// refers to `name`.
std::optional<Flag> resolve_flag(const std::string& name, FlagType guess, const Target& target, Span span,
                                 DiagnosticSink& sink);

/// Renders slaves/POOL/provision.sh.
artifact::Lines provision_script(const AgentPool& agents);

}  // namespace herdc::mesos
