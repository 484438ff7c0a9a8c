#pragma once

#include <set>

#include "compiler/diagnostics/catalog_rules.h"
#include "compiler/diagnostics/sink.h"
#include "compiler/domain/rule.h"
#include "compiler/model/model.h"

/// What a careful operator would object to in a cluster that compiles: warnings and refusals, which `allow`
/// takes back for one block.
namespace herdc::checks {

/// Returns the rules that apply to every platform.
std::span<const domain::Rule> rules();

// One rule each, in a file of its name.
void host_networking(const model::Model& model, DiagnosticSink& sink);
void stays_down(const model::Model& model, DiagnosticSink& sink);
void unread_variables(const model::Model& model, DiagnosticSink& sink);
void directories(const model::Model& model, DiagnosticSink& sink);
void ids_from_names(const model::Model& model, DiagnosticSink& sink);
void engine_variables(const model::Model& model, DiagnosticSink& sink);
void literal_secrets(const model::Model& model, DiagnosticSink& sink);
void open_routes(const model::Model& model, DiagnosticSink& sink);
void even_ensembles(const model::Model& model, DiagnosticSink& sink);
void quorums(const model::Model& model, DiagnosticSink& sink);
void member_numbers(const model::Model& model, DiagnosticSink& sink);
void member_ports(const model::Model& model, DiagnosticSink& sink);
void member_lists(const model::Model& model, DiagnosticSink& sink);
void joining_members(const model::Model& model, DiagnosticSink& sink);
void racks(const model::Model& model, DiagnosticSink& sink);
void spoken_for(const model::Model& model, DiagnosticSink& sink);
void shared_data(const model::Model& model, DiagnosticSink& sink);
void hidden_files(const model::Model& model, DiagnosticSink& sink);
void kept_data(const model::Model& model, DiagnosticSink& sink);
void replicas(const model::Model& model, DiagnosticSink& sink);
void unguarded_disks(const model::Model& model, DiagnosticSink& sink);
void docker_bridge_overlap(const model::Model& model, DiagnosticSink& sink);
void dead_servers(const model::Model& model, DiagnosticSink& sink);
void published_everywhere(const model::Model& model, DiagnosticSink& sink);
void start_circles(const model::Model& model, DiagnosticSink& sink);
void idle_after(const model::Model& model, DiagnosticSink& sink);
void heaps(const model::Model& model, DiagnosticSink& sink);
void directories_in_memory(const model::Model& model, DiagnosticSink& sink);
void own_addresses(const model::Model& model, DiagnosticSink& sink);
void advertised_addresses(const model::Model& model, DiagnosticSink& sink);
void told_ports(const model::Model& model, DiagnosticSink& sink);
void config_files(const model::Model& model, DiagnosticSink& sink);
void zookeeper_paths(const model::Model& model, DiagnosticSink& sink);
void service_names(const model::Model& model, DiagnosticSink& sink);
void unexpanded_variables(const model::Model& model, DiagnosticSink& sink);
void spaced_programs(const model::Model& model, DiagnosticSink& sink);
void unrunnable_files(const model::Model& model, DiagnosticSink& sink);
void absent_secrets(const model::Model& model, DiagnosticSink& sink);
void missing_programs(const model::Model& model, DiagnosticSink& sink);

// Optional ones.
void any_disk(const model::Model& model, DiagnosticSink& sink);
void unopened_checks(const model::Model& model, DiagnosticSink& sink);

}  // namespace herdc::checks
