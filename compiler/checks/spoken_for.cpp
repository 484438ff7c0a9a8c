#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/checks/rules.h"
#include "compiler/model/units.h"

namespace herdc::checks {
namespace {

using model::DeclId;
using model::HostId;
using model::Model;
using model::Value;
namespace field = schema::field;

/// Memory in bytes or processors in millionths: what can be added.
std::int64_t amount(const Value& value) {
  if (const auto* bytes = value.get<model::Bytes>()) return bytes->count;
  return value.get<Decimal>()->millionths();
}

std::string shown(std::int64_t amount, bool memory) {
  return memory ? to_text(model::Bytes{amount}) : Decimal::from_millionths(amount).to_text();
}

struct AllocatedResource {
  bool memory;
  schema::FieldId needed;
  schema::FieldId there;
};

/// The services of one machine, those that want most first.
std::vector<DeclId> by_need(const Model& model, std::vector<DeclId> services,
                            const AllocatedResource& resource) {
  std::stable_sort(services.begin(), services.end(), [&](DeclId a, DeclId b) {
    return amount(*model[a].find(resource.needed)) > amount(*model[b].find(resource.needed));
  });
  return services;
}

/// "zookeeper 2GiB + marathon 1GiB"
std::string sum_text(const Model& model, const std::vector<DeclId>& services,
                     const AllocatedResource& resource) {
  constexpr std::size_t most = 6;
  std::vector<std::string> parts;
  std::int64_t others = 0;
  for (std::size_t i = 0; i < services.size(); ++i) {
    const auto need = amount(*model[services[i]].find(resource.needed));
    if (i < most)
      parts.push_back(fmt::format("{} {}", model[services[i]].name, shown(need, resource.memory)));
    else
      others += need;
  }
  if (others > 0)
    parts.push_back(fmt::format("{} others {}", services.size() - most, shown(others, resource.memory)));
  return join(parts, " + ");
}

/// Whether it was too much.
bool check_host(const Model& model, HostId host, const std::vector<DeclId>& services,
                const AllocatedResource& resource, DiagnosticSink& sink) {
  const auto* there = model[model.hosts[host].machines].find(resource.there);
  if (there == nullptr) return false;
  std::int64_t sum = 0;
  for (const auto id : services) sum += amount(*model[id].find(resource.needed));
  if (sum <= amount(*there)) return false;
  const auto sorted = by_need(model, services, resource);
  const auto& first = model[sorted.front()];
  const auto hint = fmt::format("{} = {}: give one of them less, or run it on other machines",
                                sum_text(model, sorted, resource), shown(sum, resource.memory));
  const auto place = model::place(first, resource.needed);
  const auto& name = model.hosts[host].name;
  const auto has = shown(amount(*there), resource.memory);
  auto& report = resource.memory ? sink.report(catalog::too_much_memory, place, name, shown(sum, true), has)
                                 : sink.report(catalog::too_many_cpus, place, name, shown(sum, false), has);
  report.with_label("the largest of them").with_note(there->span, "this is what it has").with_hint(hint);
  return true;
}

}  // namespace

/// Each container fits by itself; together they can still be promised more than their machine has.
void spoken_for(const Model& model, DiagnosticSink& sink) {
  std::vector<std::vector<DeclId>> services(model.hosts.size());
  for (const auto id : model.of_kind(schema::BlockType::service))
    for (const auto host : model.hosts_of(id)) services[host.index].push_back(id);
  for (const auto& resource : {AllocatedResource{true, field::service::memory, field::machines::memory},
                               AllocatedResource{false, field::service::cpus, field::machines::cpus}}) {
    std::set<DeclId> reported;  // one machine stands for the others of its declaration
    for (std::uint32_t i = 0; i < services.size(); ++i) {
      const auto machines = model.hosts[HostId{i}].machines;
      if (services[i].size() < 2 || model[machines].kind != schema::BlockType::machines) continue;
      if (!reported.contains(machines) && check_host(model, HostId{i}, services[i], resource, sink))
        reported.insert(machines);
    }
  }
}

}  // namespace herdc::checks
