// Rules about memory and CPU limits. The Marathon backend checks the capacity of the agents.

#include <fmt/format.h>

#include <set>

#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/jobs.h"
#include "compiler/model/units.h"
#include "compiler/support/base/text.h"

namespace herdc::checks {
namespace {

// Memory is counted in bytes, and CPUs in millionths.
std::int64_t units_of(model::Bytes bytes) {
  return bytes.count;
}
std::int64_t units_of(Decimal cpus) {
  return cpus.millionths();
}
std::string format_memory(std::int64_t units) {
  return to_text(model::Bytes{units});
}
std::string format_cpus(std::int64_t units) {
  return Decimal::from_millionths(units).to_text();
}

/// The limit of one service, in the units of `units_of`.
struct Limit {
  std::string service;
  std::int64_t units;
  Span span;
};

/// Returns "zookeeper 2GiB + marathon 1GiB". Limits after the sixth are added up.
std::string format_terms(const std::vector<Limit>& limits, std::string (*format)(std::int64_t)) {
  constexpr std::size_t max_terms = 6;
  std::vector<std::string> terms;
  std::int64_t rest = 0;
  for (const auto& limit : limits) {
    if (terms.size() < max_terms) {
      terms.push_back(limit.service + " " + format(limit.units));
    } else {
      rest += limit.units;
    }
  }
  if (rest > 0) terms.push_back(fmt::format("{} others {}", limits.size() - max_terms, format(rest)));
  return join(terms, " + ");
}

/// Checks one resource. `field` returns it for both services and `machines`. Only the first overcommitted
/// host of each `machines` declaration is reported.
template <class Field, class Definition>
void check_host_totals(const Model& model, Field field, std::string (*format)(std::int64_t),
                       const Definition& definition, DiagnosticSink& sink) {
  std::vector<std::vector<Limit>> by_host(model.hosts.size());
  for (const auto service : all<ServiceView>(model)) {
    if (!model::job_of(model, service) && field(service)) {  // a job needs its resources only while it runs
      for (const auto host : service.on()) {
        for (std::int64_t number = 1; number <= service.replicas().value_or(1); ++number) {
          by_host[host->index].push_back({service->name, units_of(*field(service)), field(service).span()});
        }
      }
    }
  }
  std::set<DeclId> reported;
  for (std::uint32_t index = 0; index < by_host.size(); ++index) {
    auto& limits = by_host[index];
    const auto& host = model.hosts[HostId{index}];
    const auto capacity = field(model::as<model::MachinesView>(model[host.machines]));
    std::int64_t total = 0;
    for (const auto& limit : limits) total += limit.units;
    if (limits.size() < 2 || !capacity || total <= units_of(*capacity) ||
        !reported.insert(host.machines).second) {
      continue;
    }
    std::ranges::stable_sort(limits, std::greater(), &Limit::units);
    sink.report(definition, limits.front().span, host.name, format(total), format(units_of(*capacity)))
        .with_label("this is the largest limit")
        .with_note(capacity.span(), "the capacity of the host is declared here")
        .with_hint(fmt::format("{} = {}; lower a limit, or move a service to other hosts",
                               format_terms(limits, format), format(total)));
  }
}

}  // namespace

/// `validate` checks that each service fits on its hosts; this rule checks that they fit together.
void check_overcommit(const Model& model, DiagnosticSink& sink) {
  check_host_totals(
      model, [](auto view) { return view.memory(); }, format_memory, catalog::memory_overcommit, sink);
  check_host_totals(model, [](auto view) { return view.cpus(); }, format_cpus, catalog::cpu_overcommit, sink);
}

/// One warning covers all services, because an existing project usually has no limits at all.
void check_missing_limits(const Model& model, DiagnosticSink& sink) {
  auto services = all<ServiceView>(model);
  std::erase_if(services, [](auto service) { return service.memory() && service.cpus(); });
  if (services.empty()) return;
  const auto first = std::ranges::min(services, {}, [](auto service) { return service->span; });
  const auto others = services.size() - 1;
  sink.report(catalog::no_limits, first->span,
              others == 0 ? fmt::format("`{}` has", first->name)
                          : fmt::format("`{}` and {} have", first->name, count_noun(others, "other service")))
      .with_hint(
          "set `memory` and `cpus`, so that one container cannot exhaust its host; `herdc status --usage` "
          "shows the actual use");
}

/// Files in a tmpfs count toward the memory limit, so the container is killed before the tmpfs is full.
void check_tmpfs_size(const Model& model, DiagnosticSink& sink) {
  for (const auto workload : all<Workload>(model)) {
    const auto memory = workload.memory();
    if (!memory || !workload.tmpfs()) continue;
    model::Bytes total;
    for (const auto& [path, tmpfs] : workload.tmpfs()) {
      if (tmpfs.size()) total.count += tmpfs.size()->count;
    }
    if (total.count < memory->count + workload.swap().value_or({}).count) continue;
    sink.report(catalog::tmpfs_too_large, workload.tmpfs().span(), workload->name, to_text(total),
                to_text(*memory))
        .with_note(memory.span(), "the memory limit is set here")
        .with_hint("raise `memory` or shrink the mounts, so that the process has memory left");
  }
}

}  // namespace herdc::checks
