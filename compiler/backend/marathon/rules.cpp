// The rules that check whether Marathon can place and start the tasks of all apps.

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "compiler/backend/marathon/app_builder.h"
#include "compiler/backend/marathon/backend.h"
#include "compiler/base/decimal.h"
#include "compiler/base/text.h"
#include "compiler/domain/agents.h"
#include "compiler/domain/environment.h"
#include "compiler/domain/marathons.h"
#include "compiler/domain/placement.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/units.h"
#include "compiler/model/views.h"

namespace herdc::marathon {
namespace {

using model::Model;

constexpr std::int64_t default_launch_timeout =
    300'000;  // in milliseconds; the standard library sets the same

struct Timeout {
  std::int64_t milliseconds;
  Span span;       ///< unknown if it is the default
  Span scheduler;  ///< the Marathon service
  bool is_env;     ///< set in `env`, not through the component's `launch_timeout`
};

/// Returns the shortest launch timeout among the Marathons that use `masters`, and stores that service's path
/// in `marathon`.
std::optional<Timeout> launch_timeout(const Model& model, model::DeclId masters, std::string& marathon) {
  std::optional<Timeout> shortest;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto* value = domain::env_value(model[id], "MARATHON_TASK_LAUNCH_TIMEOUT");
    if (!domain::is_marathon(model[id]) || value == nullptr) continue;
    const bool serves = std::any_of(model.edges.begin(), model.edges.end(), [&](const model::Edge& edge) {
      return edge.from == id && edge.to == masters;
    });
    const auto number = domain::integer_on(*value, model.hosts_of(id).front());
    if (!serves || !number || (shortest && shortest->milliseconds <= *number)) continue;
    const bool own = value->span.file == model[id].span.file;
    shortest = {*number,
                own                                 ? value->span
                : *number == default_launch_timeout ? Span{}
                                                    : model[id].span,
                model[id].span, own};
    marathon = model[id].path;
  }
  return shortest;
}

using model::AppView;
using model::SlavesView;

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

std::int64_t fitting_memory(SlavesView pool, AppView app) {
  const auto offered = domain::offered_memory(pool);
  return offered ? tasks_fitting(offered->count, app.memory()->count) : unlimited_tasks;
}

std::int64_t fitting_cpus(SlavesView pool, AppView app) {
  return pool.cpus() ? tasks_fitting(pool.cpus()->millionths(), app.cpus()->millionths()) : unlimited_tasks;
}

bool has_fixed_port(AppView app) {
  const auto ports = app.ports();
  return std::any_of(ports.begin(), ports.end(),
                     [](const auto& entry) { return entry.second.host_port().exists(); });
}

class TaskPlacement {
 public:
  TaskPlacement(const Model& model, DiagnosticSink& sink) : model_(model), sink_(sink), placement_(model) {}

  bool has_agents() const { return !placement_.agents().empty(); }

  void check(AppView app) {
    const auto constraints = domain::constraints_of(app);
    const auto& matching = placement_.match(constraints);
    if (matching.agents.empty()) return report_no_agent(app, matching.last);
    const auto instances = *app.instances();
    const auto limit = task_limit(app, constraints, matching);
    if (limit.tasks == 0) return;  // HERD6333 covers this
    if (limit.tasks < instances)
      report_too_many(app, instances, limit);
    else if (limit.tasks == instances && limit.applies_to_upgrade && starts_before_stopping(app, instances))
      report_stalled_upgrade(app, instances, limit);
  }

 private:
  static std::int64_t tasks_on(SlavesView pool, AppView app) {
    return std::min(fitting_memory(pool, app), fitting_cpus(pool, app));
  }

  TaskLimit task_limit(AppView app, const std::vector<domain::Constraint>& constraints,
                       const domain::Placement::Match& matching) const {
    std::int64_t all = 0, machines = 0;
    for (const auto& [pool, agents] : matching.pools) {
      const auto tasks = tasks_on(SlavesView(model_[pool]), app);
      all += tasks * agents;
      machines += tasks > 0 ? agents : 0;
    }
    TaskLimit limit{all, "the agents do not have enough CPUs or memory for more", app.memory().span()};
    if (has_fixed_port(app) && machines < limit.tasks)
      limit = {machines, "a fixed host port allows only one task per agent", app.ports().span()};
    for (const auto& constraint : constraints)
      if (const auto maximum = constraint_limit(constraint, matching.agents);
          maximum && *maximum < limit.tasks)
        limit = {*maximum,
                 fmt::format("limited by the constraint `{} {}`", constraint.field, constraint.operation),
                 constraint.span, constraint.operation != "GROUP_BY"};
    return limit;
  }

  static std::optional<std::int64_t> constraint_limit(const domain::Constraint& constraint,
                                                      const std::vector<const domain::Agent*>& agents) {
    const bool unique = constraint.operation == "UNIQUE", groups = constraint.operation == "GROUP_BY";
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
    // Marathon adds a second task to a group only after it has seen as many groups as GROUP_BY specifies.
    if (groups) return *each > available ? std::optional(available) : std::nullopt;
    return *each * available;
  }

  /// Returns whether an upgrade keeps all old tasks until a new one is healthy. That is Marathon's default,
  /// except for apps with a persistent or external volume.
  bool starts_before_stopping(AppView app, std::int64_t instances) const {
    for (const auto& [path, mount] : app.mounts())
      if (!model::as<model::VolumeView>(model_, mount.volume()).host_path()) return false;
    const auto capacity = app.upgrade().minimum_health_capacity();
    return !capacity || capacity->millionths() * instances > (instances - 1) * Decimal::scale;
  }

  void report_no_agent(AppView app, const domain::Constraint& constraint) {
    std::set<std::string, NaturalLess> values;
    for (const auto& agent : placement_.agents())
      if (const auto found = agent.attributes.find(constraint.field); found != agent.attributes.end())
        values.insert(found->second);
    std::vector<std::string> listed(values.begin(), values.end());
    const bool more = listed.size() > 5;
    if (more) listed.resize(5);
    const auto relation = constraint.operation == "LIKE"     ? "matches"
                          : constraint.operation == "UNLIKE" ? "does not match"
                                                             : "is";
    sink_
        .report(catalog::no_matching_agent, constraint.span, app->path, constraint.field, relation,
                constraint.value)
        .with_note(app->span, "this app would wait for an offer indefinitely")
        .with_hint(fmt::format("the agents have {}{}", enumerate(listed), more ? " and others" : ""));
  }

  void report_too_many(AppView app, std::int64_t instances, const TaskLimit& limit) {
    const bool one_more = limit.tasks > 1 && limit.applies_to_upgrade &&
                          starts_before_stopping(app, limit.tasks);  // an upgrade needs one spare slot
    const auto maximum = limit.tasks - (one_more ? 1 : 0);
    sink_.report(catalog::too_many_instances, instances_span(app), app->path, instances, limit.tasks)
        .with_note(limit.span, limit.reason)
        .with_hint(fmt::format("the deployment would never finish and would block later ones; set `instances "
                               "= {}` or fewer, or add agents",
                               maximum))
        .with_fix(diagnostics::replacement_fix(instances_span(app), std::to_string(maximum)));
  }

  void report_stalled_upgrade(AppView app, std::int64_t instances, const TaskLimit& limit) {
    sink_.report(catalog::stalled_upgrade, instances_span(app), app->path, instances)
        .with_note(limit.span, limit.reason)
        .with_hint(
            "stop some tasks first with `upgrade { minimum_health_capacity = 0.5 }`, or leave room for one "
            "more task")
        .with_fix(diagnostics::insertion_fix(app->span, "upgrade { minimum_health_capacity = 0.5 }"));
  }

  const Model& model_;
  DiagnosticSink& sink_;
  domain::Placement placement_;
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
  if (!sum || __builtin_mul_overflow(count, each, &product) || __builtin_add_overflow(*sum, product, &result))
    return std::nullopt;
  return result;
}

ResourceTotal offered_by_all(const Model& model, const AgentResource& resource) {
  ResourceTotal sum = 0;
  for (const auto id : model::of_kind_on(model, schema::BlockType::slaves, "marathon")) {
    const auto each = resource.offered(SlavesView(model[id]));
    if (!each) return std::nullopt;
    sum = add_product(sum, static_cast<std::int64_t>(model.hosts_of(id).size()), *each);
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
  for (std::size_t i = 0; i < std::min(maximum, apps.size()); ++i)
    parts.push_back(fmt::format("{} {} × {}", apps[i]->name, *apps[i].instances(),
                                resource.format(resource.needed(apps[i]))));
  if (apps.size() > maximum) parts.push_back("others");
  return join(parts, " + ");
}

void check_total(const Model& model, const AgentResource& resource, DiagnosticSink& sink) {
  const auto available = offered_by_all(model, resource);
  auto apps = model::all_on<AppView>(model, "marathon");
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

void check_launch_timeouts(const Model& model, DiagnosticSink& sink) {
  for (const auto id : model::of_kind_on(model, schema::BlockType::slaves, "marathon")) {
    const SlavesView pool(model[id]);
    std::string marathon;
    const auto launch = launch_timeout(model, *pool.masters(), marathon);
    const auto* value = domain::agent_flag(pool, "executor_registration_timeout", model.hosts_of(id).front());
    const auto registration = model::AnyView(value).as<model::Duration>();
    if (!launch || !registration || registration->milliseconds <= launch->milliseconds) continue;
    sink.report(catalog::short_launch_timeout, launch->span.known() ? launch->span : value->span, marathon,
                to_text(model::Duration{launch->milliseconds}), pool->path, to_text(*registration))
        .with_note(value->span, "agents allow this long for a task to pull its image")
        .with_hint(launch->is_env ? fmt::format("use at least {} (milliseconds)", registration->milliseconds)
                                  : fmt::format("set `launch_timeout = {}` or more in `{}`",
                                                to_text(*registration), marathon))
        .with_fix(launch->is_env
                      ? diagnostics::replacement_fix(launch->span, std::to_string(registration->milliseconds))
                      : diagnostics::insertion_fix(
                            launch->scheduler, fmt::format("launch_timeout = {}", to_text(*registration))));
  }
}

void check_task_placement(const Model& model, DiagnosticSink& sink) {
  TaskPlacement placement(model, sink);
  if (!placement.has_agents()) return;
  for (const auto app : model::all_on<AppView>(model, "marathon")) placement.check(app);
}

void check_agent_capacity(const Model& model, DiagnosticSink& sink) {
  if (model::of_kind_on(model, schema::BlockType::slaves, "marathon").empty()) return;
  check_total(model,
              {"of memory",
               [](SlavesView pool) {
                 const auto memory = domain::offered_memory(pool);
                 return memory ? ResourceTotal(memory->count) : std::nullopt;
               },
               [](AppView app) { return app.memory()->count; },
               [](std::int64_t amount) { return to_text(model::Bytes{amount}); }},
              sink);
  check_total(
      model,
      {"CPUs",
       [](SlavesView pool) { return pool.cpus() ? ResourceTotal(pool.cpus()->millionths()) : std::nullopt; },
       [](AppView app) { return app.cpus()->millionths(); },
       [](std::int64_t amount) { return Decimal::from_millionths(amount).to_text(); }},
      sink);
}

}  // namespace herdc::marathon
