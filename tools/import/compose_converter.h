#pragma once

#include "tools/import/compose_origins.h"

/// The parts of `add_compose_projects`.
/// Source of the keys and their defaults: the Compose Specification, as compose-go 2 normalizes it.
namespace herdc::importer {

using StringPair = std::pair<std::string_view, std::string_view>;

/// An alias that applied to only one network or one client in the input.
struct WidenedAlias {
  Block* service;
  std::string name, source;
};

/// What the services of all projects share.
struct ComposeContext {
  Draft& draft;
  const ComposeSettings& settings;
  std::map<std::string, Name> volumes = {};       ///< block names, by host path or by Docker's name
  std::map<std::string, Block*> images = {};      ///< by the description of their builds
  std::map<std::string, Name> directories = {};   ///< the variable for each `ComposeProject::directory`
  std::map<std::string, Name> secret_files = {};  ///< by their names and fields
  std::set<std::string> renamed_networks = {};    ///< Docker's former names
  std::set<std::string> renamed_containers = {};  ///< the same
  std::set<std::string> external_networks = {};   ///< Docker's names
  std::map<const Block*, std::vector<std::string>> networks = {};  ///< those that each service joins
  std::vector<WidenedAlias> widened_aliases = {};
  std::set<std::string> declared_networks = {};
  bool has_several_projects = false;
  Block* proxy = nullptr;  ///< the replacement for Traefik, if any
};

/// An alias applies to all networks and clients of a container. Drops those that would then lead to two
/// services.
void drop_ambiguous_aliases(ComposeContext& context);

/// Reports each label, variable and argument that looks for a container or a network under its former name.
void lose_former_names(ComposeContext& context);

/// Declares the image that a service builds, unless another service has the same build. Returns null if it
/// has no `build`, or if its Dockerfile is missing and it names an image instead.
Block* declare_build(ComposeContext& context, const ComposeProject& project, const Input& service);

/// Converts an absolute path to one that is relative to the new project.
std::string relative_path(const ComposeSettings& settings, const std::string& path);

/// Fills the block of one service. A key that no step reads is later reported as lost, so a step calls
/// `Input::accept` for a key that needs no conversion.
class ServiceConverter {
 public:
  ServiceConverter(ComposeContext& context, const ComposeProject& project, const ProjectSecrets& secrets,
                   const std::map<std::string, Block*>& blocks, const Input& service)
      : context_(context),
        draft_(context.draft),
        project_(project),
        secrets_(secrets),
        blocks_(blocks),
        service_(service),
        templates_(project.origins.templates["services"][service.key()]),
        block_(*blocks.at(service.key())) {}

  void run();

 private:
  struct Port {
    std::int64_t listen, last;  ///< a range in the container
    std::int64_t published;     ///< the host port for `listen`, or 0 for a private port
    std::string protocol, address, source;
    bool has_ipv6 = false;
  };

  bool is_job() const { return block_.kind == "job"; }
  /// Sets `field` to `converted` if the input has `value`.
  void copy(const Name& field, const Input& value, Expression converted);
  std::string relative(const std::string& path) const { return relative_path(context_.settings, path); }

  // compose_image.cpp
  void add_image();

  // compose_process.cpp
  List words_of(const std::string& key);
  void add_command();
  void add_restart_policy();
  void add_process();
  Expression value_of(const Input& variable);
  void add_environment();
  bool has_substituted_secret(const std::string& key, const std::string& text) const;
  void add_labels();
  std::string with_variables(std::string command) const;
  void add_health_check();

  // compose_options.cpp
  void add_flag(std::string_view name, const Input& value);
  void add_limits();
  void add_ulimits();
  void add_gpus(const Input& device);
  void add_host_options();
  void add_logging();
  void add_flags();

  // compose_network.cpp
  std::string declare_network(const std::string& key);
  void add_networks();
  void add_alias(const std::string& name, const std::string& source);
  void add_container_name();
  void add_dependencies();
  const Block* add_links(const std::string& variable, const std::string& value);
  Port read_port(const Input& entry);
  std::vector<Port> read_ports();
  void add_ports();

  // compose_storage.cpp
  void list_to_copy(const std::string& what, const std::string& destination);
  void list_named_volume(const Input& volume, const std::string& docker_name);
  Name declare_named_volume(const std::string& key);
  Expression host_path_of(const std::string& path);
  Name declare_host_path(const std::string& path, const std::string& type);
  std::string type_on_host(const std::string& path) const;
  bool can_deliver(const std::string& path) const;
  bool has_data(const std::string& path) const;
  void add_mount(const Input& mount);
  void add_tmpfs(const std::string& path, std::int64_t size, bool is_executable, const std::string& source);
  void add_tmpfs_entry(const Input& entry);
  void add_config_file(const Input& use);
  void add_secret_file(const Input& use);

  ComposeContext& context_;
  Draft& draft_;
  const ComposeProject& project_;
  const ProjectSecrets& secrets_;
  const std::map<std::string, Block*>& blocks_;  ///< by the name in the project
  const Input service_;
  const Input templates_;  ///< the service before Compose has substituted its variables
  Block& block_;
  // `add_networks` sets these for `add_ports`, which sets `port_names_` for `add_labels`.
  std::string network_mode_;
  bool has_outside_network_ = false;        ///< without one, Docker publishes no port
  std::map<std::string, Name> port_names_;  ///< by TCP port in the container
};

}  // namespace herdc::importer
