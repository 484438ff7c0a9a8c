#include "compiler/model/topology/placement.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/views.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {
namespace {

/// Compiles the pattern of a LIKE or UNLIKE constraint, which Marathon evaluates with `java.util.regex`.
///
/// Returns std::nullopt if the pattern is invalid, which the Marathon backend reports, or if it uses syntax
/// that RE2 might read differently: inline flags, nested or intersected classes, and uncommon escapes.
std::optional<Regex> compile_java_pattern(const std::string& pattern) {
  static const Regex portable(R"((\\[dDwW[:punct:]]|\[\^?(\\[dw[:punct:]]|[^][\\&])+\]|[^[\\])*)");
  if (!portable.matches(pattern) || pattern.find("(?") != std::string::npos) return std::nullopt;
  const Regex regex(pattern);
  return regex.valid() ? std::optional(regex) : std::nullopt;
}

/// A constraint with its pattern compiled.
class Condition {
 public:
  explicit Condition(const Constraint& constraint) : constraint_(constraint) {
    if (constraint.operation == "LIKE" || constraint.operation == "UNLIKE") {
      expression_ = compile_java_pattern(constraint.value);
    }
  }

  bool matches(const Agent& agent) const {
    const auto found = agent.attributes.find(constraint_.field);
    // Source: Marathon 1.11, `Constraints.checkConstraint`.
    if (found == agent.attributes.end()) return constraint_.operation == "UNLIKE";
    if (constraint_.value.empty()) return true;
    if (constraint_.operation == "IS" || constraint_.operation == "CLUSTER") {
      return found->second == constraint_.value;
    }
    return !expression_ || expression_->matches(found->second) == (constraint_.operation == "LIKE");
  }

 private:
  const Constraint& constraint_;
  std::optional<Regex> expression_;
};

}  // namespace

Placement::Placement(const model::Model& model, std::vector<Agent> agents) : agents_(std::move(agents)) {
  for (auto& agent : agents_) {
    agent.attributes["hostname"] =
        agent_flag_text(model[agent.pool], "hostname", agent.host).value_or(model.hosts[agent.host].name);
  }
}

std::vector<Constraint> placement_constraints(const model::Declaration& workload) {
  const auto app = model::as<model::AppView>(workload);
  const auto placement = app ? app.placement() : model::as<model::JobView>(workload).placement();
  std::vector<Constraint> constraints;
  if (placement.one_per_host().is_true()) {
    constraints.push_back({"hostname", "UNIQUE", "", placement.one_per_host().span()});
  }
  for (const auto& [name, value] : placement.attributes()) {
    constraints.push_back({name, "CLUSTER", value.text().value_or(""), value.span()});
  }
  for (const auto name : placement.spread()) constraints.push_back({*name, "GROUP_BY", "", name.span()});
  return constraints;
}

std::vector<Constraint> constraints_of(const model::Declaration& workload) {
  std::vector<Constraint> constraints;
  for (const auto words : model::as<model::AppView>(workload).constraints()) {
    const auto word = [&](std::size_t index) { return words[index].text().value_or(""); };
    constraints.push_back({word(0), to_upper(word(1)), word(2), words.span()});
  }
  std::ranges::move(placement_constraints(workload), std::back_inserter(constraints));
  return constraints;
}

const Placement::Match& Placement::match(const std::vector<Constraint>& constraints) {
  std::string key;
  for (const auto& c : constraints) key += fmt::format("{}\n{}\n{}\n", c.field, c.operation, c.value);
  const auto [found, inserted] = cache_.try_emplace(key);
  auto& result = found->second;
  if (!inserted) return result;
  for (const auto& agent : agents_) result.agents.push_back(&agent);
  for (const auto& constraint : constraints) {
    if (result.agents.empty()) break;
    const auto has_field = [&](const Agent& agent) { return agent.attributes.contains(constraint.field); };
    if (std::ranges::none_of(agents_, has_field)) {
      continue;  // the Marathon backend reports unknown attributes
    }
    const Condition condition(constraint);
    std::erase_if(result.agents, [&](const Agent* agent) { return !condition.matches(*agent); });
    result.last = constraint;
  }
  for (const auto* agent : result.agents) ++result.pools[agent->pool];
  return result;
}

}  // namespace herdc::topology
