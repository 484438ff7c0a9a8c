#include "compiler/model/topology/apps.h"

#include <algorithm>
#include <set>

#include "compiler/model/apps.h"
#include "compiler/model/topology/marathons.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {
namespace {

model::AnyView containerizer_of(model::AppView app) {
  return model::AnyView(app.containerizer() ? app.containerizer().raw()
                                            : model::raw_field(app, {"container", "type"}));
}

/// Returns the Mesos masters that a Marathon service refers to.
std::set<model::DeclId> masters_of(const model::Model& model, model::DeclId marathon) {
  std::set<model::DeclId> masters;
  for (const auto& edge : model.edges)
    if (edge.from == marathon && is_mesos_master(model[edge.to])) masters.insert(edge.to);
  return masters;
}

}  // namespace

bool runs_in_docker(model::AppView app) {
  return app.image() && to_lower(containerizer_of(app).text().value_or("")) != "mesos";
}

Span containerizer_span(model::AppView app) {
  if (const auto selected = containerizer_of(app)) return selected.span();
  return app.image() ? app.image().span() : app.cmd().span();
}

std::optional<Span> gpu_request(model::AppView app) {
  const auto count = app.gpus() ? app.gpus() : app.marathon()["gpus"].as<std::int64_t>();
  return count.value_or(0) > 0 ? std::optional(count.span()) : std::nullopt;
}

std::string dns_labels(const model::Declaration& app) {
  auto labels = split(model::app_id(app).substr(1), "/");
  std::ranges::reverse(labels);
  return join(labels, ".");
}

std::vector<model::AppHealthView> health_checks_of(model::AppView app) {
  std::vector<model::AppHealthView> checks;
  if (app.health()) checks.push_back(app.health());
  for (const auto check : app.health_checks()) checks.push_back(check);
  return checks;
}

bool flag_contains(const model::Model& model, const Agent& agent, std::string_view name,
                   std::string_view word) {
  const model::AnyView flag(agent_flag(model[agent.pool], name, agent.host));
  auto text = flag.text().value_or("");
  if (text.starts_with("file://")) return true;
  for (const auto item : flag.as_list()) text += "," + item.at(agent.host).text().value_or("");
  return std::ranges::any_of(split(to_lower(text), ","), [&](const auto& own) { return trim(own) == word; });
}

AppAgents::AppAgents(const model::Model& model)
    : model_(model), marathons_(marathons_of(model)), placement_(model) {}

const std::vector<const Agent*>& AppAgents::of(model::AppView app) {
  const auto& match = placement_.match(constraints_of(app));
  const auto marathon = marathon_of(model_, marathons_, model_.id_of(*app));
  const bool needs_gpus = gpu_request(app).has_value();
  const auto [found, is_new] = cache_.try_emplace({&match, marathon, needs_gpus});
  if (!is_new) return found->second;
  const auto masters = masters_of(model_, marathon);
  for (const auto* agent : match.agents) {
    const auto own = model::SlavesView(model_[agent->pool]).masters();
    if (own && !masters.empty() && !masters.contains(*own)) continue;
    if (!needs_gpus || flag_contains(model_, *agent, "isolation", "gpu/nvidia"))
      found->second.push_back(agent);
  }
  return found->second;
}

}  // namespace herdc::topology
