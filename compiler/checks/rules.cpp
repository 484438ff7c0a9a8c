#include "compiler/checks/rules.h"

#include <array>
#include <utility>

namespace herdc::checks {
namespace {

constexpr std::array rules = {host_networking,
                              stays_down,
                              unread_variables,
                              directories,
                              engine_variables,
                              open_routes,
                              even_ensembles,
                              quorums,
                              member_numbers,
                              member_ports,
                              ids_from_names,
                              member_lists,
                              joining_members,
                              racks,
                              spoken_for,
                              places_of_tasks,
                              crowded_slaves,
                              containerizers,
                              launch_timeouts,
                              shared_data,
                              hidden_files,
                              kept_data,
                              unguarded_disks,
                              dead_servers,
                              published_everywhere,
                              start_circles,
                              idle_after,
                              heaps,
                              directories_in_memory,
                              own_addresses,
                              advertised_addresses,
                              told_ports,
                              config_files,
                              spaced_programs,
                              unrunnable_files,
                              absent_secrets,
                              missing_programs,
                              docker_bridge_overlap,
                              replicas,
                              literal_secrets,
                              zookeeper_paths,
                              unexpanded_variables,
                              service_names};

struct Optional {
  int number;
  void (*rule)(const model::Model& model, DiagnosticSink& sink);
};
constexpr std::array optional_rules = {Optional{catalog::any_disk.code.number, any_disk},
                                       Optional{catalog::open_masters.code.number, open_masters},
                                       Optional{catalog::unopened_check.code.number, unopened_checks}};

}  // namespace

void check(const model::Model& model, const Selected& selected, DiagnosticSink& sink) {
  for (const auto rule : rules) rule(model, sink);
  for (const auto& [number, rule] : optional_rules)
    if (selected.contains(number)) rule(model, sink);
}

}  // namespace herdc::checks
