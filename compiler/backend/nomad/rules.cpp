// The rules that check whether Nomad can place the tasks of all apps and jobs.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/api/capacity.h"
#include "compiler/backend/nomad/job_builder.h"
#include "compiler/backend/nomad/jobs.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/units.h"

namespace herdc::nomad {
namespace {

using model::SlavesView;

template <class View>
void check_task_size(View workload, const std::vector<SlavesView>& pools, DiagnosticSink& sink) {
  const auto cpus = workload.cpus();
  const auto memory = workload.memory();
  if (std::ranges::any_of(pools, [&](SlavesView pool) {
        return *cpus <= pool.cpus().value_or(*cpus) && *memory <= pool.memory().value_or(*memory);
      })) {
    return;
  }
  sink.report(catalog::larger_than_agents, workload->span, workload->name,
              fmt::format("it requests {} CPUs and {} of memory", cpus->to_text(), to_text(*memory)))
      .with_hint("lower `cpus` or `memory`, or add a pool of larger hosts");
}

}  // namespace

void check_capacity(const model::Model& model, DiagnosticSink& sink) {
  std::map<model::DeclId, backend::Capacity> schedulers;
  for (const auto pool : model::all_on<SlavesView>(model, "nomad")) {
    schedulers[*pool.masters()].pools.push_back(pool);
  }
  for (auto& [id, capacity] : schedulers) {
    const auto is_here = [&model, scheduler = id](const model::Declaration& workload) {
      return model::scheduler_on(model, workload, "nomad") == scheduler;
    };
    std::ranges::copy_if(model::all<model::AppView>(model), std::back_inserter(capacity.apps), is_here);
    for (const auto app : capacity.apps) check_task_size(app, capacity.pools, sink);
    for (const auto job : model::all<model::JobView>(model)) {
      if (is_here(job)) check_task_size(job, capacity.pools, sink);
    }
    capacity.offered_memory = [](const model::Declaration& pool) {
      return SlavesView(pool).memory().optional();
    };
    capacity.spare_tasks = [](const model::Model& of, model::AppView app, std::int64_t instances) {
      return rollout_of(of, app, instances).canaries;
    };
    capacity.one_volume_per_agent = true;
    backend::check_task_placement(model, capacity, topology::nomad_clients_of(model, capacity.pools), sink);
    backend::check_total_capacity(capacity, sink);
  }
}

}  // namespace herdc::nomad
