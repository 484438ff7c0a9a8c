// The rules that keep an app on its data, with one writer, on every scheduler.

#include <fmt/format.h>

#include <map>

#include "compiler/checks/data_directories.h"
#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/instances.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/workloads.h"

namespace herdc::checks {
namespace {

bool stops_all_tasks_first(AppView app) {
  return app.upgrade() && model::minimum_health_capacity(app) == Decimal{} &&
         *app.upgrade().maximum_over_capacity() == Decimal{};
}

bool has_host_constraint(AppView app, std::initializer_list<std::string_view> operations) {
  return std::ranges::any_of(topology::constraints_of(app), [&](const auto& constraint) {
    return constraint.field.ends_with("hostname") && contains(operations, constraint.operation);
  });
}

/// Returns whether two tasks of the app can run on one host, as instances or during an upgrade.
bool can_share_a_host(const Model& model, AppView app) {
  const bool is_single = *app.instances() <= 1;
  const bool is_one_per_host = has_host_constraint(app, {"UNIQUE"});
  const bool versions_overlap = app.upgrade() ? !stops_all_tasks_first(app) : !is_single;
  if (!versions_overlap) return !is_single && !is_one_per_host;
  return !is_one_per_host || model::engine_with(model, app, &schema::EngineTraits::packs_tasks);
}

/// Returns the writable mount of a `host_path` that has a vital directory. The result may be absent.
model::MountView vital_host_mount(const Model& model, Workload workload) {
  for (const auto& directory : vital_directories(model, workload)) {
    const auto mount = workload.mounts()[mount_holding(model, workload, directory.path).value_or("")];
    if (mount && !mount.read_only().is_true() && VolumeView(model[*mount.volume()]).host_path().exists()) {
      return mount;
    }
  }
  return {};
}

}  // namespace

/// A task with a persistent volume is always stopped first.
void check_overlapping_upgrades(const Model& model, DiagnosticSink& sink) {
  for (const auto app : all<AppView>(model)) {
    if (!app.upgrade() || stops_all_tasks_first(app) || topology::has_persistent_volume(model, app)) continue;
    const auto reason = topology::exclusivity_of(model, app).single_writer;
    const bool is_rejected = model::engine_with(model, app, &schema::EngineTraits::guards_external_volumes) &&
                             topology::unshared_mount(model, app) &&
                             Decimal{} < *app.upgrade().maximum_over_capacity();
    if (!reason || is_rejected) continue;
    const auto mark = sink.mark();
    sink.report(catalog::overlapping_upgrade, app.upgrade().span(), app->path)
        .about(app->span)
        .with_note(*reason, "this allows only one task")
        .with_hint("remove `upgrade`, so that the old task is stopped first");
    model::attach_owner(app, mark, sink);
  }
}

void check_unshared_volumes(const Model& model, DiagnosticSink& sink) {
  std::map<DeclId, AppView> writers;  // the first app that writes to each volume
  for (const auto app : all<AppView>(model)) {
    const auto mount = topology::unshared_mount(model, app);
    if (!mount) continue;
    const auto [first, is_new] = writers.emplace(*mount.volume(), app);
    const auto is_guarded = [&](AppView one) {
      return model::engine_with(model, one, &schema::EngineTraits::guards_external_volumes) != nullptr;
    };
    if (is_new ? *app.instances() <= 1 || is_guarded(app) : is_guarded(app) && is_guarded(first->second)) {
      continue;
    }
    const auto mark = sink.mark();
    sink.report(catalog::several_writers, mount.span(), model[*mount.volume()].path,
                is_new ? fmt::format("the {} instances of `{}`", *app.instances(), app->path)
                       : fmt::format("`{}` and `{}`", first->second->path, app->path))
        .about(app->span)
        .with_hint(
            "use one volume for each writer, or set `shared = true` in `external` if the driver supports "
            "that");
    model::attach_owner(app, mark, sink);
  }
}

void check_host_directories(const Model& model, DiagnosticSink& sink) {
  for (const auto app : all<AppView>(model)) {
    const auto first = topology::stateful_host_mount(model, app);
    if (!first) continue;
    const auto vital = vital_host_mount(model, Workload(*app));
    const auto mount = vital ? vital : first;
    const bool is_shared = can_share_a_host(model, app);
    if (!is_shared && (*app.instances() > 1 || has_host_constraint(app, {"CLUSTER", "IS", "LIKE"}))) continue;
    sink.report(
            catalog::app_in_host_directory, mount.span(), app->path, model[*mount.volume()].path,
            is_shared ? "two of its tasks can run on one host" : "its next task can start on another host")
        .as_harm(vital && (!is_shared || is_exclusive_writer(model, Workload(*app))))
        .about(app->span)
        .with_hint("give the volume a `size` instead of a `host_path`, so that each task keeps its own")
        .with_hint("if the tasks do not depend on these files, set `replication = \"stateless\"`");
  }
}

}  // namespace herdc::checks
