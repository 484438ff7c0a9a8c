#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "compiler/model/topology/placement.h"
#include "compiler/model/views.h"

/// How and where the tasks of an app run. These functions also read the app's `marathon { … }`.
namespace herdc::topology {

/// Returns whether the Docker containerizer runs the app. The Mesos containerizer runs all others.
bool runs_in_docker(model::AppView app);

/// Returns the span that selects the app's containerizer.
Span containerizer_span(model::AppView app);

/// Returns the span of the app's `gpus`, or std::nullopt if its tasks have no GPU.
std::optional<Span> gpu_request(model::AppView app);

/// Returns the name of an app in the cluster's DNS zone, such as "shop.retail" for the app "/retail/shop".
std::string dns_labels(const model::Declaration& app);

/// Returns the app's `health`, followed by its `health_checks`.
std::vector<model::AppHealthView> health_checks_of(model::AppView app);

/// Returns whether the agent's flag `name`, a list or a comma-separated string, contains `word`. Letter case
/// is ignored. A flag that is read from a file counts as containing every word.
bool flag_contains(const model::Model& model, const Agent& agent, std::string_view name,
                   std::string_view word);

/// An index of the agents that can run each app.
class AppAgents {
 public:
  explicit AppAgents(const model::Model& model);

  /// Returns the agents that satisfy the app's constraints, belong to the masters of its Marathon, and offer
  /// GPUs if it needs them. Apps with the same requirements share one result, which lives as long as this
  /// object.
  const std::vector<const Agent*>& of(model::AppView app);

 private:
  const model::Model& model_;
  const std::vector<model::DeclId> marathons_;
  Placement placement_;
  std::map<std::tuple<const Placement::Match*, model::DeclId, bool>, std::vector<const Agent*>> cache_;
};

}  // namespace herdc::topology
