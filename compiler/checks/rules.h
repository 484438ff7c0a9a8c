#pragma once

#include <span>
#include <string_view>

#include "compiler/checks/rule.h"

/// The rules that apply to every platform. They find configurations that compile but are likely to fail in
/// production. docs/diagnostics/ explains each code.
namespace herdc::checks {

/// Returns the table of general rules. Run it with `run_rules`.
std::span<const Rule> rules();

/// Returns whether `written`, such as `${session-key}`, which names a declaration but is not interpolated,
/// becomes a wrong value. It may also be meant for a shell or for the templates of a program.
bool is_harmful_literal(const model::Model& model, std::string_view written);

/// The signature of the functions below, each of which implements one entry of the table.
using RuleFunction = void(const model::Model& model, DiagnosticSink& sink);

// container.cpp
RuleFunction check_restart_policy;
RuleFunction check_unread_env;
RuleFunction check_setting_values;
RuleFunction check_config_directory;
RuleFunction check_reload_signal;
RuleFunction check_reloaded_secrets;
RuleFunction check_secret_paths;

// app_data.cpp
RuleFunction check_overlapping_upgrades;
RuleFunction check_unshared_volumes;
RuleFunction check_host_directories;

// commands.cpp
RuleFunction check_program_names;
RuleFunction check_shell_syntax;
RuleFunction check_executable_bits;
RuleFunction check_health_programs;
RuleFunction check_inherited_checks;

// encryption.cpp
RuleFunction check_encryption;
RuleFunction check_encrypted_virtual_addresses;

// startup.cpp
RuleFunction check_startup_cycles;
RuleFunction check_ineffective_after;

// network.cpp
RuleFunction check_closed_ports;
RuleFunction check_localhost_ports;
RuleFunction check_advertised_addresses;
RuleFunction check_port_settings;
RuleFunction check_health_ports;
RuleFunction check_docker_bridge;

// port_variables.cpp
RuleFunction check_port_variables;

// storage.cpp
RuleFunction check_prepared_directories;
RuleFunction check_shared_directories;
RuleFunction check_hidden_files;
RuleFunction check_persistent_data;
RuleFunction check_recorded_settings;
RuleFunction check_forgotten_requires_mount;
RuleFunction check_requires_mount;
RuleFunction check_backups;
RuleFunction check_copied_databases;
RuleFunction check_balanced_state;
RuleFunction check_shared_storage;

// ensemble.cpp
RuleFunction check_single_host;
RuleFunction check_single_instance;
RuleFunction check_batched_state;
RuleFunction check_shared_volumes;
RuleFunction check_single_rack;
RuleFunction check_even_ensembles;
RuleFunction check_quorum_racks;
RuleFunction check_quorum_size;
RuleFunction check_unique_ids;
RuleFunction check_stable_ids;
RuleFunction check_peer_ports;
RuleFunction check_member_lists;
RuleFunction check_joining_members;

// host_names.cpp
RuleFunction check_host_names;

// app_clients.cpp
RuleFunction check_app_clients;

// default_clients.cpp
RuleFunction check_unknown_clients;

// reachability.cpp
RuleFunction check_links;
RuleFunction check_public_ports;
RuleFunction check_public_traffic;

// security.cpp
RuleFunction check_host_networking;
RuleFunction check_capabilities;
RuleFunction check_wildcard_addresses;
RuleFunction check_docker_env;
RuleFunction check_secret_arguments;
RuleFunction check_literal_secrets;

// unsafe_programs.cpp
RuleFunction check_agent_addresses;
RuleFunction check_safeguards;

// nested_volumes.cpp
RuleFunction check_nested_volumes;

// relocations.cpp
RuleFunction check_relocations;

// unauthenticated.cpp
RuleFunction check_unauthenticated_access;

// untraced_images.cpp
RuleFunction check_docker_commands;
RuleFunction check_image_settings;

// capacity.cpp
RuleFunction check_overcommit;
RuleFunction check_missing_limits;
RuleFunction check_tmpfs_size;

// products/jvm.cpp
RuleFunction check_jvm_heap;

// products/zookeeper.cpp
RuleFunction check_zookeeper_ids;
RuleFunction check_zookeeper_paths;

// daylight_saving.cpp
RuleFunction check_daylight_saving;

}  // namespace herdc::checks
