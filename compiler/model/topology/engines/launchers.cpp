#include "compiler/model/topology/engines/launchers.h"

#include <algorithm>
#include <map>
#include <set>

#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/marathons.h"

namespace herdc::topology {
namespace {

using model::DeclId;
using schema::BlockType;

std::vector<DeclId> all_schedulers(const model::Model& model) {
  std::vector<DeclId> schedulers;
  for (const auto kind : {BlockType::service, BlockType::app, BlockType::kubernetes}) {
    for (const auto id : model.of_kind(kind)) {
      if (!model::engine_of(model[id]).empty()) schedulers.push_back(id);
    }
  }
  return schedulers;
}

/// Returns `name`, with an underscore if Ansible reserves it or a machine has it.
std::string inventory_name(const model::Model& model, const std::string& name) {
  const bool is_taken = name == "all" || name == "ungrouped" || name == "localhost" ||
                        std::any_of(model.hosts.begin(), model.hosts.end(),
                                    [&](const model::Host& host) { return host.name == name; });
  return is_taken ? name + "_" : name;
}

Launcher launcher_for(const model::Model& model, DeclId id) {
  const auto& scheduler = model[id];
  Launcher launcher{scheduler.name, model::engine_of(scheduler), id};
  const auto provides = model::as<model::Workload>(scheduler).provides();
  launcher.span = provides ? provides.span() : scheduler.span;
  if (scheduler.kind == BlockType::kubernetes) {
    launcher.is_local = true;
    launcher.hosts = {inventory_name(model, scheduler.name)};
    return launcher;
  }
  // A scheduler that is itself an app is launched from the hosts of its Marathon.
  const auto service = scheduler.kind == BlockType::app ? marathon_of(model, marathons_of(model), id) : id;
  if (!service.valid()) return launcher;
  launcher.hosts_span = model::ServiceView(model[service]).on().span();
  for (const auto host : model.hosts_of(service)) launcher.hosts.push_back(model.hosts[host].name);
  return launcher;
}

}  // namespace

bool has_pool(const model::Model& model, const Launcher& launcher, DeclId pool) {
  return launcher.engine == schema::default_engine
             ? model::runs_on(model, model[pool], launcher.engine)
             : *model::SlavesView(model[pool]).masters() == launcher.scheduler;
}

bool keeps_launcher(const model::Model& model, std::string_view engine) {
  const auto schedulers = all_schedulers(model);
  const auto engine_of = [&](DeclId id) { return model::engine_of(model[id]); };
  return std::ranges::count(schedulers, engine, engine_of) > 0;
}

std::vector<Launcher> launchers_of(const model::Model& model) {
  std::map<DeclId, std::vector<DeclId>> workloads;  // by scheduler
  const auto marathons = marathons_of(model);
  for (const auto kind : {BlockType::app, BlockType::job}) {
    for (const auto id : model.of_kind(kind)) {
      auto schedulers = model::schedulers_of(model[id]);
      if (schedulers.empty()) schedulers.push_back(marathon_of(model, marathons, id));
      for (const auto scheduler : schedulers) workloads[scheduler].push_back(id);
    }
  }

  std::vector<Launcher> launchers;
  if (workloads.contains({})) {
    launchers.push_back({.name = std::string(schema::default_engine),
                         .engine = schema::default_engine,
                         .scheduler = {},
                         .workloads = workloads[{}],
                         .span = model.cluster.valid() ? model[model.cluster].span : Span{}});
  }
  const auto schedulers = all_schedulers(model);
  const auto engine_of = [&](DeclId id) { return model::engine_of(model[id]); };
  for (const auto id : schedulers) {
    auto launcher = launcher_for(model, id);
    if (std::ranges::count(schedulers, launcher.engine, engine_of) > 1) {
      launcher.arguments = {"--scheduler=" + launcher.name};
    }
    launcher.workloads = workloads[id];
    launchers.push_back(std::move(launcher));
  }
  std::ranges::stable_partition(launchers,
                                [](const Launcher& one) { return one.engine == schema::default_engine; });
  return launchers;
}

bool is_deployable(const model::Model& model) {
  return model.hosts.size() > 0 || std::ranges::any_of(launchers_of(model), &Launcher::is_local);
}

std::vector<DeclId> ordered_jobs(const model::Model& model, std::string_view engine) {
  const auto jobs = model::of_kind_on(model, schema::BlockType::job, engine);
  std::map<DeclId, IndexGraph::Vertex> vertices;
  for (const auto id : jobs) vertices.emplace(id, vertices.size());
  IndexGraph earlier(jobs.size());
  for (const auto& edge : model.edges) {
    if (edge.kind == model::EdgeKind::starts && vertices.contains(edge.from) && vertices.contains(edge.to)) {
      earlier.add_arc(vertices.at(edge.from), vertices.at(edge.to));
    }
  }
  std::vector<DeclId> order;
  for (const auto vertex : earlier.post_order()) order.push_back(jobs[vertex]);
  return order;
}

}  // namespace herdc::topology
