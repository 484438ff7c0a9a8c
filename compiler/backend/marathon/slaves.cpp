#include "compiler/backend/marathon/slaves.h"

#include <algorithm>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"
#include "compiler/domain/agents.h"

namespace herdc::marathon {
namespace {

namespace field = schema::field;
using model::Map;
using model::Value;

/// Returns whether a flag looks like a misspelling of `attributes`, which the Mesos backend reports.
bool has_misspelt_attributes(const Value& flags) {
  if (const auto* table = flags.get<model::PerHost>())
    return std::ranges::any_of(table->values,
                               [](const auto& row) { return has_misspelt_attributes(row.second); });
  const auto& map = *flags.get<Map>();
  return !map.contains("attributes") && std::ranges::any_of(map, [](const auto& flag) {
    return nearest(flag.first, {"attributes"}).has_value();
  });
}

/// The larger of two, where both are known.
template <class T>
void raise(std::optional<T>& most, const std::optional<T>& known, bool first) {
  if (!known)
    most.reset();
  else if (first || (most && *most < *known))
    most = known;
}

}  // namespace

bool Slaves::offer(std::int64_t port) const {
  return !declared || !ports_known || std::any_of(ports.begin(), ports.end(), [&](const auto& range) {
    return std::cmp_less_equal(range.first, port) && std::cmp_less_equal(port, range.second);
  });
}

Slaves slaves_of(const model::Model& model) {
  Slaves slaves;
  for (const auto id : model.of_kind(schema::BlockType::slaves)) {
    const auto& pool = model[id];
    const auto* flags = pool.find(field::slaves::flags);
    if (flags != nullptr && has_misspelt_attributes(*flags)) slaves.attributes_known = false;
    const auto* cpus = pool.find(field::slaves::cpus);
    raise(slaves.most_cpus, cpus == nullptr ? std::nullopt : std::optional(*cpus->get<Decimal>()),
          !slaves.declared);
    raise(slaves.most_memory, domain::offered_memory(pool), !slaves.declared);
    slaves.declared = true;
  }
  for (const auto& agent : domain::agents_of(model)) {
    for (const auto& [name, value] : agent.attributes) slaves.attributes.insert(name);
    if (agent.ports)
      slaves.ports.insert(agent.ports->list.begin(), agent.ports->list.end());
    else
      slaves.ports_known = false;
  }
  return slaves;
}

}  // namespace herdc::marathon
