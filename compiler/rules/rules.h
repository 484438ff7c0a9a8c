#pragma once

#include <set>

#include "compiler/diagnostics/catalog_rules.h"
#include "compiler/diagnostics/sink.h"
#include "compiler/model/model.h"

/// What a careful operator would object to in a cluster that compiles: warnings and refusals, which `allow`
/// takes back for one block.
namespace herdc::rules {

/// Numbers of optional rules that somebody wants to hear of.
using Selected = std::set<int>;

/// All rules, but for optional ones that are not selected. The model has no errors.
void check(const model::Model& model, const Selected& selected, Sink& sink);

// One rule each, in a file of its name.
void host_networking(const model::Model& model, Sink& sink);
void stays_down(const model::Model& model, Sink& sink);
void unread_variables(const model::Model& model, Sink& sink);
void directories(const model::Model& model, Sink& sink);
void ids_from_names(const model::Model& model, Sink& sink);
void engine_variables(const model::Model& model, Sink& sink);
void literal_secrets(const model::Model& model, Sink& sink);
void open_routes(const model::Model& model, Sink& sink);
void even_ensembles(const model::Model& model, Sink& sink);
void quorums(const model::Model& model, Sink& sink);
void member_numbers(const model::Model& model, Sink& sink);
void member_ports(const model::Model& model, Sink& sink);
void member_lists(const model::Model& model, Sink& sink);
void joining_members(const model::Model& model, Sink& sink);
void racks(const model::Model& model, Sink& sink);
void spoken_for(const model::Model& model, Sink& sink);
void places_of_tasks(const model::Model& model, Sink& sink);
void crowded_slaves(const model::Model& model, Sink& sink);
void containerizers(const model::Model& model, Sink& sink);
void launch_timeouts(const model::Model& model, Sink& sink);
void shared_data(const model::Model& model, Sink& sink);
void hidden_files(const model::Model& model, Sink& sink);
void kept_data(const model::Model& model, Sink& sink);
void replicas(const model::Model& model, Sink& sink);
void unguarded_disks(const model::Model& model, Sink& sink);
void docker_bridge_overlap(const model::Model& model, Sink& sink);
void dead_servers(const model::Model& model, Sink& sink);
void published_everywhere(const model::Model& model, Sink& sink);
void start_circles(const model::Model& model, Sink& sink);
void idle_after(const model::Model& model, Sink& sink);
void heaps(const model::Model& model, Sink& sink);
void directories_in_memory(const model::Model& model, Sink& sink);
void own_addresses(const model::Model& model, Sink& sink);
void advertised_addresses(const model::Model& model, Sink& sink);
void told_ports(const model::Model& model, Sink& sink);
void config_files(const model::Model& model, Sink& sink);
void zookeeper_paths(const model::Model& model, Sink& sink);
void service_names(const model::Model& model, Sink& sink);
void unexpanded_variables(const model::Model& model, Sink& sink);
void spaced_programs(const model::Model& model, Sink& sink);
void unrunnable_files(const model::Model& model, Sink& sink);
void absent_secrets(const model::Model& model, Sink& sink);
void missing_programs(const model::Model& model, Sink& sink);

// Optional ones.
void any_disk(const model::Model& model, Sink& sink);
void open_masters(const model::Model& model, Sink& sink);
void unopened_checks(const model::Model& model, Sink& sink);

}  // namespace herdc::rules
