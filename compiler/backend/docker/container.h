#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/formats/artifact/tree.h"
#include "compiler/images/contexts.h"
#include "compiler/model/views.h"
#include "compiler/support/diagnostics/sink.h"
#include "compiler/support/source/span.h"

namespace herdc::docker {

using artifact::ShellWord;

/// An argument of `docker create`. It may refer to variables of the host table.
struct Word {
  ShellWord text;
  Span span;
};

/// A flag of `docker create`. Its value may refer to variables of the host table.
struct Flag {
  std::string name;  ///< Without the leading dashes.
  ShellWord value;
  std::vector<Span> origins;
  model::Bytes size = {};  ///< The value of a memory limit.
  /// The names and values of the fields that a label encodes, which `herdc plan` shows instead.
  std::vector<std::pair<std::string, std::string>> fields = {};

  /// Returns `--name=value`.
  ShellWord word() const { return ShellWord::literal("--" + name + "=") + value; }
};

/// A row of the script's host table, which holds the values that differ between hosts.
struct Row {
  std::string host;
  std::string address;
  std::vector<std::pair<std::string, std::string>> columns;  ///< Pairs of variable name and value.
  std::vector<Span> origins;
};

/// A host directory or a named Docker volume that the script creates if it is missing.
struct Directory {
  ShellWord path;                     ///< Or the name of the Docker volume.
  std::string owner;                  ///< "uid:gid"
  std::string mode;                   ///< "0750"
  std::vector<ShellWord> notes = {};  ///< "mounted=/disk", "shared=web,worker", "read-only"
  std::vector<Span> origins;          ///< Of the values above.
  std::string volume = {};            ///< Its name, if the container writes data to it.
  bool is_named = false;
};

/// Configuration files that the script installs from the generated directory and the process reloads.
struct ReloadedFiles {
  std::vector<std::string> files;     ///< Paths in the generated directory; see `path_on_host`.
  std::string directory;              ///< The path in the container; empty if there are `mounts`.
  std::vector<std::string> mounts;    ///< The paths in the container, unless one directory has all files.
  std::vector<std::string> validate;  ///< The command that validates the files; may be empty.
  std::vector<std::string> verify;    ///< The command that confirms the reload; may be empty.
  std::string signal;                 ///< Empty if a change restarts the container.
  Span span;
};

/// Returns the generated file that an entry of `ReloadedFiles::files` refers to on `host`.
std::string path_on_host(const std::string& path, const std::string& host);
/// Returns the path that an entry of `ReloadedFiles::files` would have if it were the same on all hosts.
std::string path_without_host(const std::string& path);

/// A project file that is copied unchanged into the generated directory.
struct CopiedFile {
  std::string path;  ///< The path in the generated directory.
  bool executable = false;
  FileId source;
  Span named;
};

/// A secret that the container receives. It is either a file on the host or delivered by a deployment.
struct Secret {
  std::string name;
  ShellWord path;      ///< The file on the host; the empty word for a delivered secret.
  std::string source;  ///< For a delivered secret, a description such as "from_env TOKEN".
  std::vector<Span> origins;
  bool is_reloaded = false;                     ///< Whether the process reads its file again on a reload.
  std::vector<std::string> file_settings = {};  ///< "mount_as=KEY.pem", "owner=999:999", "mode=0440"
};

/// An environment variable whose value is a secret.
struct SecretVariable {
  std::string name;
  std::vector<Secret> secrets;  ///< One for each row of the host table.
};

/// The builds of an image that herd.lock records for the hosts of a service, by architecture. The key is
/// empty if all hosts have the same one.
using RecordedBuilds = std::map<std::string, model::Build>;

/// The rolling-update gate, which must pass before a running container is replaced.
struct Gate {
  std::string image;
  RecordedBuilds builds;
  std::vector<Word> words;
  std::vector<Word> members;  ///< The command that changes the ensemble's membership; may be empty.
  Span span;
  Span image_span;
};

/// An entry of `checks`, or the `drift_check`. It is no part of the container's definition.
struct Check {
  std::string name;
  std::int64_t timeout_seconds;
  std::vector<std::string> command;
  Span span;
};

/// An `--add-host` flag that makes the name of a service lead to one of its hosts, or a `link_label`.
struct RemoteName {
  std::string service;  ///< The linked one.
  Flag flag;
  std::vector<std::string> except;  ///< The addresses of the hosts where the name leads to a container.
};

/// A port with `allow_from`.
struct Restriction {
  std::string port;
  Word address;               ///< On which the port is published.
  std::string target;         ///< "PROTOCOL HOST_PORT CONTAINER_PORT"
  std::vector<Word> clients;  ///< The clients of `allow_only` in runtime/host/firewall.sh.
};

/// The `allow_from` of an agent pool.
struct AgentRestriction {
  std::vector<std::string> clients;  ///< CIDR blocks, and "cluster".
  Span span;
  std::vector<std::pair<std::int64_t, Span>> ports = {};  ///< One for each host of the pool.
  std::string unit_prefix = {};                           ///< See `topology::AgentPort`.
};

/// Returns std::nullopt unless `group` is a pool whose agents have a restricted port.
std::optional<AgentRestriction> agent_restriction(const model::Model& model, model::DeclId group);

/// The `tasks_allow_from` of an agent pool.
struct TaskRestriction {
  std::vector<std::string> clients;  ///< As in a `Restriction`.
  Span span;
  std::vector<std::string> ports = {};  ///< For each host of the pool, words such as "31000:32000".
};

/// Returns std::nullopt unless `group` is a pool whose tasks have restricted ports.
std::optional<TaskRestriction> task_restriction(const model::Model& model, model::DeclId group);

/// The complete definition of a service's containers, from which its script is rendered.
struct Container {
  std::string cluster;
  std::string environment;  ///< Empty if there is none.
  std::string service;
  bool is_job = false;
  std::string image;
  RecordedBuilds builds;
  /// Its images of the checkout that have no recorded build. Their tags may name a build of other code.
  std::set<std::string> missing_builds;
  std::set<std::string>
      missing_pins;  ///< The pins that its images lack; the script refuses to start it if there are any.
  model::ServiceView source;  ///< For the spans of its fields.
  bool is_isolated = false;
  std::vector<Row> rows;
  std::vector<std::string> former_hosts;  ///< Hosts that must stop the service.
  std::optional<Word> ready_port;         ///< The TCP port to wait for.
  std::int64_t settle_seconds = 3;        ///< How long a new container must keep running.
  std::optional<Span> shares_volumes;     ///< Set if the service has `upgrade.share_volumes`.
  std::optional<Span> completes;          ///< Set if the service declares that it runs once.
  std::vector<Directory> directories;
  std::optional<ReloadedFiles> configuration;
  std::vector<CopiedFile> copies;
  std::vector<artifact::Artifact> contents;  ///< The files of `config.content`, without an owner.
  std::vector<Secret> secrets;               ///< Mounted as /run/secrets/NAME.
  std::vector<SecretVariable> secret_variables;
  std::vector<Secret> secret_parts;  ///< Those in the templates below.
  /// The variables, the positions of the arguments and the configuration files that contain secrets.
  std::vector<Word> assembled_env, assembled_args, assembled_files;
  std::map<std::string, Span> init_variables;  ///< Those that the image reads only at initialization.
  std::vector<Word> external_init_variables;   ///< "VARIABLE LOCATION" for each of `external_init_env`.
  std::vector<Word> data_versions;             ///< "VARIABLE PATTERN SUBJECT" for an official image.
  std::optional<Word> password_change;         ///< The command that changes a password in that image.
  std::optional<Gate> gate;
  std::vector<Word> leader_check;
  std::vector<Check> checks;
  std::optional<Check> drift_check;
  /// The flags that follow from the fields. `run_command` turns them into those that Docker receives.
  std::vector<Flag> flags;
  /// The flag `health-cmd` as a command for /bin/sh; empty unless the image is known to have that shell.
  std::string shell_check;
  std::vector<Word> agent_pools;        ///< The pools whose agents the container resolves.
  std::set<std::string> agent_entries;  ///< The values of the `add-host` flags for those agents.
  std::vector<Word> args;
  bool is_on_cluster_network = false;
  std::vector<Word> networks;  ///< The others, each as `own:NAME`, `internal:NAME` or `external:NAME`.
  std::vector<Word> aliases;
  std::vector<Word> adopts;  ///< "ADOPTS SERVICE" of this service, and then of the same Compose project.
  std::vector<Word> linked_services;  ///< Those whose names it uses.
  std::vector<RemoteName> remote_names;
  std::vector<Restriction> restrictions;
  std::vector<Word> host_network_ports;  ///< Each as "FIRST[-LAST]/PROTOCOL".
};

/// Returns the name of the cluster's Docker network. runtime/service/container/definition.sh derives the same
/// name.
std::string network_name(const Container& container);

/// Computes the arguments of `docker create` for each host of `service`, which must be valid.
/// Reports every setting that Docker cannot express. `is_identified` says that the service is among the
/// `clients` of the access matrix.
Container build_container(const model::Model& model, const image::Contexts& images, model::DeclId service,
                          DiagnosticSink& sink, bool is_identified = false);

/// Returns the address of each host of the cluster as a CIDR block, which is what `allow_from = "cluster"`
/// admits.
std::vector<Word> cluster_clients(const model::Model& model);

/// Reports services that publish the same port on the same host, where the second would fail to start.
void check_port_conflicts(const model::Model& model, DiagnosticSink& sink);

/// Reports each `vault` whose file does not hold the secret in encrypted form.
void check_vault_files(const model::Model& model, DiagnosticSink& sink);

/// Quotes a field of `--mount` if it contains `,` or `"`. Docker parses that flag as CSV (RFC 4180).
std::string csv_field(std::string_view field);

}  // namespace herdc::docker
