#include "compiler/checks/rules.h"

#include <array>
#include <utility>

namespace herdc::checks {
namespace {

constexpr domain::Rule table[] = {
    {"host_networking", host_networking},
    {"stays_down", stays_down},
    {"unread_variables", unread_variables},
    {"directories", directories},
    {"ids_from_names", ids_from_names, catalog::wrong_member.code},
    {"engine_variables", engine_variables},
    {"literal_secrets", literal_secrets},
    {"open_routes", open_routes},
    {"even_ensembles", even_ensembles},
    {"quorums", quorums},
    {"member_numbers", member_numbers},
    {"member_ports", member_ports},
    {"member_lists", member_lists},
    {"joining_members", joining_members},
    {"racks", racks},
    {"spoken_for", spoken_for},
    {"shared_data", shared_data},
    {"hidden_files", hidden_files},
    {"kept_data", kept_data},
    {"replicas", replicas},
    {"unguarded_disks", unguarded_disks},
    {"docker_bridge_overlap", docker_bridge_overlap},
    {"dead_servers", dead_servers, catalog::other_members.code},
    {"published_everywhere", published_everywhere},
    {"start_circles", start_circles},
    {"idle_after", idle_after},
    {"heaps", heaps},
    {"directories_in_memory", directories_in_memory},
    {"own_addresses", own_addresses},
    {"advertised_addresses", advertised_addresses, catalog::own_address.code},
    {"told_ports", told_ports},
    {"config_files", config_files},
    {"zookeeper_paths", zookeeper_paths},
    {"service_names", service_names},
    {"unexpanded_variables", unexpanded_variables},
    {"spaced_programs", spaced_programs},
    {"unrunnable_files", unrunnable_files},
    {"absent_secrets", absent_secrets},
    {"missing_programs", missing_programs},
    {"any_disk", any_disk},
    {"unopened_checks", unopened_checks, catalog::own_address.code},
};

}  // namespace

std::span<const domain::Rule> rules() {
  return table;
}

}  // namespace herdc::checks
