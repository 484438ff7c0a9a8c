#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "compiler/backend/api/backend.h"
#include "compiler/model/jobs.h"
#include "compiler/model/ledger/ledger.h"
#include "compiler/model/relocations.h"
#include "compiler/model/ssh.h"

namespace herdc::backend {

/// The generated script through which `herdc deploy`, the playbook and a first boot change a host.
/// docs/contributing/internal_formats.md describes its interface.
inline constexpr const char* host_script = "machines/deploy.sh";
/// The module of the runtime that `host_script` imports.
inline constexpr const char* host_script_module = "deploy/main";
/// The generated files with the values that all scripts on a host share.
inline constexpr const char* project_settings = "project.conf";
inline constexpr const char* hosts_settings = "hosts.conf";
/// The generated script that removes a deployment from a retired host. No service has such a name.
inline constexpr const char* retirement_script = "core/herd.retire.sh";

/// For how long a deployment watches a new container without `ready`, because a program may pass its first
/// health check and then crash. Nomad's `min_healthy_time` has the same default.
inline constexpr std::int64_t default_watch_seconds = 10;

/// Returns "CLUSTER:ENVIRONMENT:PROJECT_ID", under which hosts record the owner of a deployment.
inline std::string identity_of(const model::Model& model) {
  return model[model.cluster].name + ":" + model.environment + ":" + model.project_id;
}

/// The facts that are needed to deploy a generated directory, as plain values.
struct Deployment {
  using Names = std::set<std::string>;

  /// The image that a `pxe` block installs on a host.
  struct OperatingSystem {
    std::string name;
    std::string id;         ///< empty unless herd.lock records a build
    std::string publisher;  ///< the service that publishes it on the boot servers
    std::int64_t port;      ///< of their HTTP servers
  };

  struct Host {
    std::string name, group;
    bool is_agent = false;  ///< `group` is an agent pool
    model::SshTarget ssh = {};
    std::string architecture = {};
    std::string address = {};
    std::string scheduler = {};      ///< the launcher that can drain an agent
    bool is_retired = false;         ///< no service runs on it
    bool has_private_proxy = false;  ///< a proxy listens only on `address`, which is not public
    std::optional<OperatingSystem> os = {};
  };

  /// A route from which the hosts of a service are drained during an update.
  struct Route {
    std::string proxy;
    std::string server_prefix;  ///< "PROXY/BACKEND/" or "PROXY/BACKEND/TARGET:"; a host's name completes it
    Span span = {};             ///< of the route's label
    bool is_local = false;      ///< each proxy reaches only the container on its own host
  };

  /// An image that herdc builds, for one architecture.
  struct Image {
    std::string name, reference, architecture;
    std::string id;           ///< empty unless a build is recorded
    std::string build_tag;    ///< the tag of that build
    std::string digest = {};  ///< in the registry; empty unless that build was pushed
    /// It copies files of the checkout and has no recorded build, so its tag may name any version of them.
    bool lacks_build = false;
  };

  /// A TCP port on the address of a host.
  struct Port {
    std::int64_t number;
    std::optional<std::int64_t> forwarded_to = {};  ///< the container's port, unless it has host networking
  };

  /// A volume in a container on one host.
  struct Mount {
    std::string target;   ///< the path in the container
    std::string volume;   ///< its name in the source
    std::string storage;  ///< the path on the host, or the name of the Docker volume
    bool is_writable = false;
  };

  /// The name of a service that another one uses; see model/topology/links.h.
  struct Link {
    std::string target;
    bool shares_network = false;  ///< on a host of the target, the name leads to its container
  };

  /// A service, a proxy or a job on a host. Its script is core/NAME.sh.
  struct Service {
    std::string name;
    std::vector<std::string> hosts = {};
    model::DeclId id = {};
    std::vector<std::string> files = {};  ///< its generated files
    Names secrets = {};
    Names volumes = {};              ///< those that it writes to
    std::vector<Image> images = {};  ///< of the service and its gate
    std::vector<Route> routes = {};
    std::optional<model::JobMode> job = {};
    std::vector<std::string> before = {};  ///< the services and jobs that wait for this job to succeed
    std::size_t batch_size = 1;            ///< the number of hosts that are updated at once
    /// `is_gated` is the result of `model::is_gated`. The members of an ensemble need a quorum.
    bool is_proxy = false, is_gated = false, is_ensemble = false;
    bool has_builtin_gate = false;     ///< the deployment checks the other members before it stops one
    bool is_replicated = false;        ///< a new host receives the data from the others, or shares it
    bool keeps_data = false;           ///< it writes data that exists nowhere else
    bool adopts = false;               ///< it names an unmanaged container that it replaces
    bool is_marathon = false;          ///< the proxies may need its password
    bool is_monitoring = false;        ///< it belongs to the alerts, and nothing else needs it
    std::int64_t watch_seconds = 0;    ///< for how long a deployment watches a new container for a crash
    std::int64_t check_seconds = 0;    ///< the sum of the timeouts of its checks
    std::string overlap_blocker = {};  ///< see `topology::overlap_blocker`
    std::string replica_of = {};       ///< the declared service, if this is one of its further replicas
    std::string marathon_login = {};   ///< of a proxy: the secret with which it asks for the tasks
    std::string virtual_address = {};  ///< of a proxy, whose service NAME-address holds it
    Names after = {};                  ///< the services and jobs that start before it
    Names after_start = {};            ///< those of them that need not be healthy by then
    Names mounted_volumes = {};        ///< including those that it only reads
    std::vector<std::string> route_table = {};  ///< of a proxy; see `route_table_of`
    Names client_hosts = {};       ///< the hosts of its members and of everything that references it
    std::vector<Port> ports = {};  ///< those that all of these hosts may connect to
    std::map<std::string, std::vector<Mount>> mounts = {};  ///< by host
    Names restores = {};                                    ///< the volumes that this job fills from a backup
    Names guards = {};                                      ///< those whose writers wait for this job
    std::vector<std::string> subjects = {};                 ///< see `model::subjects_of`
    std::string backup_role = {};                           ///< the field of a job
    std::string backup = {};  ///< with a `backup_role`, the name of the job that makes the regular backups
    std::string image = {};   ///< the name of the image of its own container, if herdc builds that
    Names peer_checks = {};   ///< the names of its checks with `covers_peers`
    std::vector<Link> links = {};
    /// Of a proxy: the clients of each listener ":PORT" that is the address of an app.
    std::map<std::string, Names> app_listeners = {};

    bool runs_on(const std::string& host) const;
    const std::string& declared_name() const { return replica_of.empty() ? name : replica_of; }
  };

  /// An app or a job on a scheduler.
  struct Workload {
    bool is_job = false;
    Names volumes = {};                      ///< those that it writes to
    Names secrets = {};                      ///< those that its launcher needs
    Names after = {};                        ///< the names of everything that it waits for
    std::vector<std::string> subjects = {};  ///< see `model::subjects_of`
    std::vector<Image> images = {};          ///< including those of sidecars
  };

  /// The call of ENGINE/launch.sh for one scheduler. See `topology::Launcher`.
  struct Launcher {
    std::string name, engine;
    std::vector<std::string> hosts = {};
    bool is_local = false;
    std::vector<std::string> arguments = {};
    std::map<std::string, Workload> workloads = {};
    Span span = {}, hosts_span = {};  ///< see `topology::Launcher`
  };

  /// The secrets that provision.sh installs on the agents of a pool.
  struct AgentSecrets {
    std::string pool;
    std::string app;  ///< empty for the agents' own secrets
    Names hosts;      ///< empty if all hosts of the pool need them
    Names secrets;
    Span span = {};  ///< of the app, or else of the pool
  };

  /// The source of a secret on the deploying machine. Either it `is_stored`, or one of the first three
  /// members is set.
  struct Secret {
    std::string variable;
    std::vector<std::string> command;
    std::string vault_file;  ///< relative to the project
    std::optional<std::string> vault_key;
    bool is_stored = false;  ///< it is in the secrets file of the environment
  };

  /// The way in which commands set silences and send messages. See docs/reference/alerts.md.
  struct Alerts {
    std::string evaluator, exporter;   ///< the services that have the rules, and that publish the reports
    std::string notifier;              ///< the service in whose containers `command` runs
    std::vector<std::string> command;  ///< a program and its first arguments
    std::int64_t interval_seconds;     ///< between the reports of a host
    bool posts_deployments = false;
  };

  /// The settings of the tunnel that all hosts must share.
  struct Encryption {
    std::int64_t port;
    std::int64_t key_generation;
  };

  /// The statements of the source that are about one change.
  struct Intent {
    std::vector<model::Relocation> relocations = {};
    std::vector<model::PlanSuppression> suppressions = {};
  };

  struct Url {
    std::string text;
    std::string host = {};  ///< set if `text` has the address of this one host
    std::string proxy = {};
    std::vector<Span> spans = {};  ///< of the values that `text` is made of
  };

  std::string name;                 ///< of the generated directory: "shop-staging"
  std::string identity;             ///< see `identity_of`
  std::vector<Host> hosts;          ///< machines, agents, then retired hosts; each deployment locks the first
  std::vector<Service> services;    ///< in start order
  std::vector<Launcher> launchers;  ///< in launch order
  std::vector<AgentSecrets> agent_secrets;
  std::map<std::string, Secret> secrets;
  /// The missing pins of each service, agent pool and app that must be skipped because of them.
  std::map<std::string, std::string> unpinned;
  bool requires_missing_pin = false;  ///< see `Model::requires_missing_pin`
  /// The services and the apps with instances behind each route that has no external servers, by the names of
  /// its proxy and its backend.
  std::map<std::pair<std::string, std::string>, Names> backends;
  std::vector<Url> urls;  ///< of all routes
  Names task_paths;       ///< the directories that apps and jobs mount from their agents
  Names secret_paths;     ///< the files of the secrets that the user has placed on the hosts
  bool has_registry = false;
  bool has_isolation = false;  ///< in either mode
  std::optional<Alerts> alerts;
  std::optional<Encryption> encryption;
  Intent intent = {};
  ledger::Ledger ledger = {};
  /// The services, jobs and apps that directly depend on each service, job, agent pool and app.
  std::map<std::string, Names> dependents = {};

  /// Returns the service with a name, or null if there is none.
  const Service* find_service(const std::string& wanted) const;
  /// Returns whether `host` is the name of a retired host.
  bool is_retired(const std::string& host) const;
  /// Returns the names of all secrets that a deployment may send to a host.
  Names secrets_on(const Host& host) const;
  /// Returns whether a backend of a proxy should have a healthy server once everything is deployed.
  bool needs_server(const std::string& proxy, const std::string& backend) const;
};

/// Returns the source of a secret, or std::nullopt if it is already on the hosts.
std::optional<Deployment::Secret> source_of(model::SecretView secret);

/// Returns "PATTERN BACKEND TARGET..." for each pattern in a proxy's route table, or nothing if `tree` lacks
/// the proxy.
std::vector<std::string> route_table_of(const artifact::Tree& tree, const std::string& proxy);

/// Returns whether a proxy in `tree`, which was generated for `model`, has a route to a service or an app.
bool has_route_to(const model::Model& model, const artifact::Tree& tree, const std::string& name);

/// Describes the deployment of `tree`, which holds the files that the backends have generated for `input`.
Deployment describe_deployment(const Input& input, const artifact::Tree& tree);
/// Works like `describe_deployment`, but leaves the ledger empty. Only its own backend needs it.
Deployment describe_without_ledger(const Input& input, const artifact::Tree& tree);

/// Describes the recorded build of an image for one architecture.
Deployment::Image describe_image(const std::string& name, const image::Context& context,
                                 const std::string& architecture);

/// Returns the generated files and directories that each host of a group needs, if they exist.
std::vector<std::string> group_paths(const std::string& group);

/// Returns those that a retired host needs.
std::vector<std::string> retirement_paths();

/// Returns the generated files that each host of a service needs, if they exist.
std::vector<std::string> service_paths(const Deployment::Service& service);

/// Returns the paths of the generated files that a host needs. Together, they are its release.
std::set<std::string> release_paths(const Deployment& deployment, const Deployment::Host& host,
                                    const artifact::Tree& tree);

}  // namespace herdc::backend
