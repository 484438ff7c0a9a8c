// The rules that check whether Marathon can place and start the tasks of all apps.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/backend/api/capacity.h"
#include "compiler/backend/marathon/app_builder.h"
#include "compiler/backend/marathon/backend.h"
#include "compiler/model/environment.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/engines/agents.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/units.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/decimal.h"
#include "compiler/support/base/text.h"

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
    const auto* value = model::env_value(model[id], "MARATHON_TASK_LAUNCH_TIMEOUT");
    if (!topology::is_marathon(model[id]) || value == nullptr) continue;
    const bool serves = std::any_of(model.edges.begin(), model.edges.end(), [&](const model::Edge& edge) {
      return edge.from == id && edge.to == masters;
    });
    const auto number = model::integer_on(*value, model.hosts_of(id).front());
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

/// Returns whether an upgrade keeps all old tasks until a new one is healthy. That is Marathon's default,
/// except for apps with a persistent or external volume, and for those that must not overlap.
bool starts_before_stopping(const Model& model, AppView app, std::int64_t instances) {
  for (const auto& [path, mount] : app.mounts()) {
    if (!model::as<model::VolumeView>(model, mount.volume()).host_path()) return false;
  }
  if (!app.upgrade() && topology::exclusivity_of(model, app).stops_first) return false;
  return model::minimum_health_capacity(app).millionths() * instances > (instances - 1) * Decimal::scale;
}

backend::Capacity capacity_of(const Model& model) {
  return {.pools = model::all_on<SlavesView>(model, "marathon"),
          .apps = model::all_on<AppView>(model, "marathon"),
          .offered_memory = &topology::offered_memory,
          .spare_tasks = [](const Model& of, AppView app, std::int64_t instances) -> std::int64_t {
            return starts_before_stopping(of, app, instances) ? 1 : 0;
          },
          .waits_for_groups = true,
          // Source: Marathon 1.11, ResourceMatcher.scala.
          .constraints_ignore_old_tasks = true};
}

}  // namespace

void check_launch_timeouts(const Model& model, DiagnosticSink& sink) {
  for (const auto id : model::of_kind_on(model, schema::BlockType::slaves, "marathon")) {
    const SlavesView pool(model[id]);
    std::string marathon;
    const auto launch = launch_timeout(model, *pool.masters(), marathon);
    const auto* value =
        topology::agent_flag(pool, "executor_registration_timeout", model.hosts_of(id).front());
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

void check_routed_apps(const Model& model, DiagnosticSink& sink) {
  std::set<model::DeclId> seen;
  for (const auto& edge : model.edges) {
    const auto app = model::as<AppView>(model[edge.to]);
    if (edge.kind != model::EdgeKind::routes || !app || !model::runs_on(model, app, "marathon") ||
        *app.instances() < 2 || !topology::health_checks_of(app).empty() ||
        topology::first_marathon_check(app).known() || !seen.insert(edge.to).second) {
      continue;
    }
    sink.report(catalog::unchecked_routed_app, app->span, app->path)
        .with_note(edge.span, "a proxy sends requests to it here")
        .with_hint("add a check, such as `health { path = \"/\" }` or `health { protocol = \"MESOS_TCP\" }`");
  }
}

void check_task_placement(const Model& model, DiagnosticSink& sink) {
  backend::check_task_placement(model, capacity_of(model), topology::agents_of(model), sink);
}

void check_agent_capacity(const Model& model, DiagnosticSink& sink) {
  backend::check_total_capacity(capacity_of(model), sink);
}

}  // namespace herdc::marathon
