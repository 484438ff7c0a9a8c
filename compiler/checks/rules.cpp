#include "compiler/checks/rules.h"

#include "compiler/checks/alerts.h"

namespace herdc::checks {

std::span<const Rule> rules() {
  static constexpr Rule table[] = {
      // Container
      {"restart-policy", check_restart_policy},
      {"unread-env", check_unread_env},
      {"setting-values", check_setting_values},
      {"config-directory", check_config_directory},
      {"reload-signal", check_reload_signal},
      {"reloaded-secret", check_reloaded_secrets},
      {"secret-path", check_secret_paths},
      {"program-name", check_program_names},
      {"shell-syntax", check_shell_syntax},
      {"executable-bit", check_executable_bits},
      {"health-program", check_health_programs},
      {"inherited-check", check_inherited_checks},
      {"startup-cycle", check_startup_cycles},
      {"ineffective-after", check_ineffective_after},
      {"unreported-failure", check_unreported_failures},
      // Network
      {.name = "closed-port", .run = check_closed_ports, .superseded_by = catalog::member_list_mismatch.code},
      {"localhost-port", check_localhost_ports},
      {.name = "advertised-address",
       .run = check_advertised_addresses,
       .superseded_by = catalog::wrong_localhost_port.code,
       .once_per_span = true},
      {.name = "port-setting", .run = check_port_settings, .once_per_span = true},
      {"port-variable", check_port_variables},
      {.name = "health-port", .run = check_health_ports, .superseded_by = catalog::wrong_localhost_port.code},
      {"host-name", check_host_names},
      {"link", check_links},
      {"app-client", check_app_clients},
      {"docker-bridge", check_docker_bridge},
      {"encryption", check_encryption},
      {"encrypted-virtual-address", check_encrypted_virtual_addresses},
      // Storage
      {"prepared-directory", check_prepared_directories},
      {"shared-directory", check_shared_directories},
      {"hidden-files", check_hidden_files},
      {"persistent-data", check_persistent_data},
      {"recorded-settings", check_recorded_settings},
      {"forgotten-requires-mount", check_forgotten_requires_mount},
      {"requires-mount", check_requires_mount},
      {"backup", check_backups},
      {"copied-databases", check_copied_databases},
      {"balanced-state", check_balanced_state},
      {"shared-storage", check_shared_storage},
      // Ensembles and replicas
      {"single-host", check_single_host},
      {"single-instance", check_single_instance},
      {"batched-state", check_batched_state},
      {"shared-volumes", check_shared_volumes},
      {"single-rack", check_single_rack},
      {"even-ensemble", check_even_ensembles},
      {"quorum-rack", check_quorum_racks},
      {"quorum-size", check_quorum_size},
      {.name = "unique-id", .run = check_unique_ids, .superseded_by = catalog::inconsistent_member_id.code},
      {.name = "stable-id", .run = check_stable_ids, .superseded_by = catalog::inconsistent_member_id.code},
      {"peer-port", check_peer_ports},
      {.name = "member-list",
       .run = check_member_lists,
       .superseded_by = catalog::inconsistent_member_id.code},
      {"joining-members", check_joining_members},
      // The data of apps
      {"overlapping-upgrade", check_overlapping_upgrades},
      {"unshared-volume", check_unshared_volumes},
      {.name = "host-directory", .run = check_host_directories, .once_per_span = true},
      // Jobs
      {"daylight-saving", check_daylight_saving},
      // Security
      {"host-networking", check_host_networking},
      {"capability", check_capabilities},
      {"nested-volume", check_nested_volumes},
      {"previous-data", check_relocations},
      {"wildcard-address", check_wildcard_addresses},
      {"public-port", check_public_ports},
      {"public-traffic", check_public_traffic},
      {"secret-argument", check_secret_arguments},
      {"docker-env", check_docker_env},
      {"unauthenticated-access", check_unauthenticated_access},
      {"agent-address", check_agent_addresses},
      {"unknown-client", check_unknown_clients},
      {"safeguard", check_safeguards},
      {"literal-secret", check_literal_secrets},
      {"docker-command", check_docker_commands},
      {"image-setting", check_image_settings},
      // Capacity
      {"overcommit", check_overcommit},
      {"missing-limit", check_missing_limits},
      {"tmpfs-size", check_tmpfs_size},
      // Specific products
      {.name = "jvm-heap", .run = check_jvm_heap, .once_per_span = true},
      {"zookeeper-id", check_zookeeper_ids},
      {"zookeeper-path", check_zookeeper_paths},
  };
  return table;
}

}  // namespace herdc::checks
