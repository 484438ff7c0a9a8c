#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "compiler/backend/marathon/backend.h"
#include "compiler/base/text.h"
#include "compiler/domain/agents.h"
#include "compiler/model/units.h"

namespace herdc::marathon {
namespace {

namespace field = schema::field;
using model::Declaration;
using model::Model;

/// Bytes, or millionths of a processor; nothing for a sum that is too large to be one.
using ResourceTotal = std::optional<std::int64_t>;

struct AgentResource {
  std::string_view title;
  std::function<ResourceTotal(const Declaration& pool)>
      offered;                                                 ///< by one slave; nothing when it does not say
  std::function<std::int64_t(const Declaration& app)> needed;  ///< by one task
  std::function<std::string(std::int64_t)> shown;
};

ResourceTotal add_product(ResourceTotal sum, std::int64_t count, std::int64_t each) {
  std::int64_t product = 0, result = 0;
  if (!sum || __builtin_mul_overflow(count, each, &product) || __builtin_add_overflow(*sum, product, &result))
    return std::nullopt;
  return result;
}

ResourceTotal offered_by_all(const Model& model, const AgentResource& resource) {
  ResourceTotal sum = 0;
  for (const auto id : model.of_kind(schema::BlockType::slaves)) {
    const auto each = resource.offered(model[id]);
    if (!each) return std::nullopt;
    sum = add_product(sum, static_cast<std::int64_t>(model.hosts_of(id).size()), *each);
  }
  return sum;
}

std::int64_t needed_by(const Declaration& app, const AgentResource& resource) {
  return add_product(0, model::integer(app, field::app::instances), resource.needed(app)).value_or(0);
}

/// "shop 20 × 7 + blog 20 × 4": those that want most.
std::string sum_text(const std::vector<const Declaration*>& apps, const AgentResource& resource) {
  constexpr std::size_t most = 4;
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < std::min(most, apps.size()); ++i)
    parts.push_back(fmt::format("{} {} × {}", apps[i]->name, model::integer(*apps[i], field::app::instances),
                                resource.shown(resource.needed(*apps[i]))));
  if (apps.size() > most) parts.push_back("others");
  return join(parts, " + ");
}

void check_total(const Model& model, const AgentResource& resource, DiagnosticSink& sink) {
  const auto there = offered_by_all(model, resource);
  std::vector<const Declaration*> apps;
  ResourceTotal sum = 0;
  for (const auto id : model.of_kind(schema::BlockType::app)) {
    apps.push_back(&model[id]);
    sum = add_product(sum, 1, needed_by(model[id], resource));
  }
  if (!there || !sum || apps.size() < 2 || *sum <= *there) return;
  std::stable_sort(apps.begin(), apps.end(), [&](const auto* a, const auto* b) {
    return needed_by(*a, resource) > needed_by(*b, resource);
  });
  if (needed_by(*apps.front(), resource) > *there) return;  // reported there
  sink.report(catalog::crowded_slaves, apps.front()->span,
              fmt::format("{} {}", resource.shown(*sum), resource.title), resource.shown(*there))
      .with_label("it wants most")
      .with_hint(fmt::format("{}: what finds no room waits without end, and holds up each later deployment",
                             sum_text(apps, resource)));
}

}  // namespace

/// Each app fits by itself; together they can still be more than there is.
void crowded_slaves(const Model& model, DiagnosticSink& sink) {
  if (model.of_kind(schema::BlockType::slaves).empty()) return;
  check_total(model,
              {"of memory",
               [](const Declaration& pool) {
                 const auto memory = domain::offered_memory(pool);
                 return memory ? ResourceTotal(memory->count) : std::nullopt;
               },
               [](const Declaration& app) { return model::bytes(app, field::app::memory).count; },
               [](std::int64_t amount) { return to_text(model::Bytes{amount}); }},
              sink);
  check_total(model,
              {"cpus",
               [](const Declaration& pool) {
                 const auto* cpus = pool.find(field::slaves::cpus);
                 return cpus == nullptr ? std::nullopt : ResourceTotal(cpus->get<Decimal>()->millionths());
               },
               [](const Declaration& app) { return model::number(app, field::app::cpus).millionths(); },
               [](std::int64_t amount) { return Decimal::from_millionths(amount).to_text(); }},
              sink);
}

}  // namespace herdc::marathon
