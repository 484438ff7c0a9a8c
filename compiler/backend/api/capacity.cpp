#include "compiler/backend/api/capacity.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>

#include "compiler/model/topology/apps.h"
#include "compiler/model/units.h"
#include "compiler/support/base/text.h"

namespace herdc::backend {
namespace {

using model::AppView;
using model::Model;
using model::SlavesView;
using topology::Agent;
using topology::Constraint;
using topology::Placement;

/// The maximum number of tasks of an app, and the reason for that limit.
struct TaskLimit {
  std::int64_t tasks;
  std::string reason;
  Span span;
  bool applies_to_upgrade = true;  ///< the new tasks of an upgrade count towards it
};

constexpr std::int64_t unlimited_tasks = 1'000'000;

Span instances_span(AppView app) {
  return app.instances().is_set() ? app.instances().span() : app->span;
}

std::int64_t tasks_fitting(std::int64_t available, std::int64_t needed) {
  return needed <= 0 ? unlimited_tasks : available / needed;
}

std::int64_t fitting_cpus(SlavesView pool, AppView app) {
  return pool.cpus() ? tasks_fitting(pool.cpus()->millionths(), app.cpus()->millionths()) : unlimited_tasks;
}

class TaskPlacement {
 public:
  TaskPlacement(const Model& model, const Capacity& capacity, std::vector<Agent> agents, DiagnosticSink& sink)
      : model_(model), capacity_(capacity), sink_(sink), placement_(model, std::move(agents)) {}

  void check(AppView app) {
    const auto constraints = topology::constraints_of(app);
    const auto& matching = placement_.match(constraints);
    if (matching.agents.empty()) return report_no_agent(app, matching.last);
    const auto instances = *app.instances();
    const auto limit = task_limit(app, constraints, matching);
    if (limit.tasks == 0) return;  // HERD6333 covers this
    if (limit.tasks < instances) {
      report_too_many(app, instances, limit);
    } else if (!leaves_room(app, instances, limit)) {
      report_stalled_upgrade(app, instances, limit);
    }
  }

 private:
  std::int64_t tasks_on(SlavesView pool, AppView app) const {
    const auto memory = capacity_.offered_memory(pool);
    return std::min(memory ? tasks_fitting(memory->count, app.memory()->count) : unlimited_tasks,
                    fitting_cpus(pool, app));
  }

  /// Returns whether `instances` tasks leave enough room for an upgrade.
  bool leaves_room(AppView app, std::int64_t instances, const TaskLimit& limit) const {
    return !limit.applies_to_upgrade ||
           instances + capacity_.spare_tasks(model_, app, instances) <= limit.tasks;
  }

  TaskLimit task_limit(AppView app, const std::vector<Constraint>& constraints,
                       const Placement::Match& matching) const {
    std::int64_t all = 0, machines = 0;
    for (const auto& [pool, agents] : matching.pools) {
      const auto tasks = tasks_on(SlavesView(model_[pool]), app);
      all += tasks * agents;
      machines += tasks > 0 ? agents : 0;
    }
    TaskLimit limit{all, "the agents do not have enough CPUs or memory for more", app.memory().span()};
    if (topology::has_fixed_port(app) && machines < limit.tasks) {
      limit = {machines, "a fixed host port allows only one task per agent", app.ports().span()};
    }
    if (capacity_.one_volume_per_agent && topology::has_persistent_volume(model_, app) &&
        machines < limit.tasks) {
      limit = {machines, "a persistent volume allows only one task per agent", app.mounts().span()};
    }
    for (const auto& constraint : constraints) {
      if (const auto maximum = constraint_limit(constraint, matching.agents);
          maximum && *maximum < limit.tasks) {
        limit = {*maximum,
                 fmt::format("limited by the constraint `{} {}`", constraint.field, constraint.operation),
                 constraint.span,
                 constraint.operation != "GROUP_BY" && !capacity_.constraints_ignore_old_tasks};
      }
    }
    return limit;
  }

  std::optional<std::int64_t> constraint_limit(const Constraint& constraint,
                                               const std::vector<const Agent*>& agents) const {
    const bool unique = constraint.operation == "UNIQUE";
    const bool groups = constraint.operation == "GROUP_BY" && capacity_.waits_for_groups;
    if (!unique && !groups && constraint.operation != "MAX_PER") return std::nullopt;
    const auto each = unique ? std::optional(std::int64_t{1}) : parse_integer(constraint.value);
    if (!each) return std::nullopt;
    std::set<std::string_view> values;
    for (const auto* agent : agents) {
      const auto found = agent->attributes.find(constraint.field);
      if (found == agent->attributes.end()) return std::nullopt;
      values.insert(found->second);
    }
    const auto available = static_cast<std::int64_t>(values.size());
    if (groups) return *each > available ? std::optional(available) : std::nullopt;
    return *each * available;
  }

  void report_no_agent(AppView app, const Constraint& constraint) {
    std::set<std::string, NaturalLess> values;
    for (const auto& agent : placement_.agents()) {
      if (const auto found = agent.attributes.find(constraint.field); found != agent.attributes.end()) {
        values.insert(found->second);
      }
    }
    std::vector<std::string> listed(values.begin(), values.end());
    const bool more = listed.size() > 5;
    if (more) listed.resize(5);
    const auto relation = constraint.operation == "LIKE"     ? "matches"
                          : constraint.operation == "UNLIKE" ? "does not match"
                                                             : "is";
    sink_
        .report(catalog::no_matching_agent, constraint.span, app->path, constraint.field, relation,
                constraint.value)
        .with_note(app->span, "this app would wait indefinitely")
        .with_hint(fmt::format("the agents have {}{}", enumerate(listed), more ? " and others" : ""));
  }

  void report_too_many(AppView app, std::int64_t instances, const TaskLimit& limit) {
    auto maximum = limit.tasks;
    while (maximum > 1 && !leaves_room(app, maximum, limit)) --maximum;
    sink_.report(catalog::too_many_instances, instances_span(app), app->path, instances, limit.tasks)
        .with_note(limit.span, limit.reason)
        .with_hint(fmt::format("the deployment would never finish and would block later ones; set `instances "
                               "= {}` or fewer, or add agents",
                               maximum))
        .with_fix(diagnostics::replacement_fix(instances_span(app), std::to_string(maximum)));
  }

  void report_stalled_upgrade(AppView app, std::int64_t instances, const TaskLimit& limit) {
    const auto spare = capacity_.spare_tasks(model_, app, instances);
    sink_.report(catalog::stalled_upgrade, instances_span(app), app->path, instances)
        .with_note(limit.span, limit.reason)
        .with_hint("stop some tasks first with `upgrade { batch_size = 1 }`, or leave room for " +
                   (spare == 1 ? "one more task" : fmt::format("{} more tasks, which start together", spare)))
        .with_fix(diagnostics::insertion_fix(app->span, "upgrade { batch_size = 1 }"));
  }

  const Model& model_;
  const Capacity& capacity_;
  DiagnosticSink& sink_;
  Placement placement_;
};

/// An amount in bytes or in millionths of a CPU; std::nullopt if it is unknown or overflows.
using ResourceTotal = std::optional<std::int64_t>;

struct AgentResource {
  std::string_view title;
  std::function<ResourceTotal(SlavesView pool)> offered;  ///< per agent
  std::function<std::int64_t(AppView app)> needed;        ///< per task
  std::function<std::string(std::int64_t)> format;
};

ResourceTotal add_product(ResourceTotal sum, std::int64_t count, std::int64_t each) {
  std::int64_t product = 0, result = 0;
  if (!sum || __builtin_mul_overflow(count, each, &product) ||
      __builtin_add_overflow(*sum, product, &result)) {
    return std::nullopt;
  }
  return result;
}

ResourceTotal offered_by_all(const Capacity& capacity, const AgentResource& resource) {
  ResourceTotal sum = 0;
  for (const auto pool : capacity.pools) {
    const auto each = resource.offered(pool);
    if (!each) return std::nullopt;
    sum = add_product(sum, static_cast<std::int64_t>(pool.hosts().size()), *each);
  }
  return sum;
}

std::int64_t needed_by(AppView app, const AgentResource& resource) {
  return add_product(0, *app.instances(), resource.needed(app)).value_or(0);
}

/// Formats the largest consumers: "shop 20 × 7 + blog 20 × 4".
std::string sum_text(const std::vector<AppView>& apps, const AgentResource& resource) {
  constexpr std::size_t maximum = 4;
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < std::min(maximum, apps.size()); ++i) {
    parts.push_back(fmt::format("{} {} × {}", apps[i]->name, *apps[i].instances(),
                                resource.format(resource.needed(apps[i]))));
  }
  if (apps.size() > maximum) parts.push_back("others");
  return join(parts, " + ");
}

void check_total(const Capacity& capacity, const AgentResource& resource, DiagnosticSink& sink) {
  const auto available = offered_by_all(capacity, resource);
  auto apps = capacity.apps;
  ResourceTotal sum = 0;
  for (const auto app : apps) sum = add_product(sum, 1, needed_by(app, resource));
  if (!available || !sum || apps.size() < 2 || *sum <= *available) return;
  std::stable_sort(apps.begin(), apps.end(),
                   [&](AppView a, AppView b) { return needed_by(a, resource) > needed_by(b, resource); });
  if (needed_by(apps.front(), resource) > *available) return;  // HERD4132 or HERD6333 covers this
  sink.report(catalog::agents_overcommitted, apps.front()->span,
              fmt::format("{} {}", resource.format(*sum), resource.title), resource.format(*available))
      .with_label("this app requests the most")
      .with_hint(
          fmt::format("the total is {}; tasks that do not fit wait indefinitely and block later deployments",
                      sum_text(apps, resource)));
}

}  // namespace

void check_task_placement(const Model& model, const Capacity& capacity, std::vector<Agent> agents,
                          DiagnosticSink& sink) {
  if (agents.empty()) return;
  TaskPlacement placement(model, capacity, std::move(agents), sink);
  for (const auto app : capacity.apps) placement.check(app);
}

void check_total_capacity(const Capacity& capacity, DiagnosticSink& sink) {
  if (capacity.pools.empty()) return;
  check_total(capacity,
              {"of memory",
               [&](SlavesView pool) {
                 const auto memory = capacity.offered_memory(pool);
                 return memory ? ResourceTotal(memory->count) : std::nullopt;
               },
               [](AppView app) { return app.memory()->count; },
               [](std::int64_t amount) { return to_text(model::Bytes{amount}); }},
              sink);
  check_total(
      capacity,
      {"CPUs",
       [](SlavesView pool) { return pool.cpus() ? ResourceTotal(pool.cpus()->millionths()) : std::nullopt; },
       [](AppView app) { return app.cpus()->millionths(); },
       [](std::int64_t amount) { return Decimal::from_millionths(amount).to_text(); }},
      sink);
}

}  // namespace herdc::backend
