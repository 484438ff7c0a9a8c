#include "compiler/checks/jobs.h"

#include <fmt/format.h>

#include "compiler/model/jobs.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/units.h"
#include "compiler/support/base/cron.h"

namespace herdc::checks {
namespace {

/// The record of successful runs is on the job's host, so herdc must not choose that host.
void validate_job_host(const model::Model& model, model::JobView job, DiagnosticSink& sink) {
  if (job.on().size() < 2) return;
  sink.report(catalog::job_on_several_hosts, job.on().span(), job->path, job.on().size())
      .with_hint(
          fmt::format("choose one of them, such as `on = \"{}\"`", model.hosts[*job.on().front()].name));
}

void report_scheduler_fields(model::JobView job, DiagnosticSink& sink) {
  namespace field = schema::field::job;
  for (const auto id : {field::placement, field::nomad, field::kubernetes}) {
    if (const auto* value = job->find(id)) {
      sink.report(catalog::not_honoured, value->span, "a job on a host", schema::info(id).name, job->name)
          .with_hint("remove the field, or set `on` to a scheduler")
          .with_fix(diagnostics::removal_fix(value->span));
    }
  }
}

void validate_job_times(model::JobView job, DiagnosticSink& sink) {
  const bool is_scheduled = model::mode_of(job) == model::JobMode::scheduled;
  if (is_scheduled && !can_fire(*parse_cron(*job.schedule()))) {
    sink.report(catalog::schedule_never_fires, job.schedule().span(), job->path)
        .with_label("none of these months has that day")
        .with_hint(
            "the fields are the minute, hour, day of the month, month and day of the week; for a job that "
            "never starts by itself, write `schedule = \"manual\"`");
  }
  if (const auto zone = job.time_zone(); zone && !is_scheduled && job->valid) {
    sink.report(catalog::not_honoured, zone.span(), "a job without a cron schedule", "time_zone", job->name)
        .with_hint("remove the field, or set `schedule`")
        .with_fix(diagnostics::removal_fix(zone.span()));
  }
  if (const auto timeout = job.timeout();
      timeout && (timeout->milliseconds < 1000 || timeout->milliseconds % 1000 != 0)) {
    sink.report(catalog::out_of_range, timeout.span(), "timeout", "a positive number of whole seconds",
                to_text(*timeout));
  }
}

/// Returns why `herdc deploy --restore` could not use a job for `volume`, or "".
std::string_view restore_blocker(model::JobView job, model::DeclId volume) {
  if (model::scheduler_of(*job).valid()) return "it runs on a scheduler";
  if (model::mode_of(job) != model::JobMode::manual) return "it would also run without being asked";
  for (const auto& [target, mount] : job.mounts()) {
    if (*mount.volume() == volume && !mount.read_only().is_true()) return "";
  }
  return "it does not write to that volume";
}

void validate_restores(const model::Model& model, model::JobView job, DiagnosticSink& sink) {
  if (!job->valid) return;
  for (const auto volume : job.restores()) {
    if (const auto blocker = restore_blocker(job, *volume); !blocker.empty()) {
      sink.report(catalog::invalid_restore_job, volume.span(), job->path, model[*volume].path, blocker)
          .with_hint("it needs a host in `on`, `schedule = \"manual\"`, and the volume in its `mounts`");
      return;
    }
  }
}

void validate_guards(const model::Model& model, model::JobView job, DiagnosticSink& sink) {
  if (!job->valid) return;
  const bool runs_in_deployment = !job.schedule() && !model::scheduler_of(*job).valid();
  for (const auto volume : job.guards()) {
    bool is_mounted = false;
    for (const auto& [target, mount] : job.mounts()) is_mounted |= *mount.volume() == *volume;
    if (runs_in_deployment && is_mounted) continue;
    sink.report(catalog::out_of_range, volume.span(), "guards",
                "a volume that a job on a host mounts, if that has no schedule",
                "`" + model[*volume].path + "`");
    return;
  }
}

/// Reports `entry` of an `after` or `before` if `earlier` is a job that no deployment runs.
void validate_waiting(const model::Model& model, model::DeclId later, model::DeclId earlier, Span entry,
                      DiagnosticSink& sink) {
  const auto job = model::job_of(model, model[earlier]);
  if (!job || !job.schedule() || model::scheduler_of(model[later]).valid()) return;
  sink.report(catalog::waits_for_scheduled_job, entry, model[later].path, job->path)
      .with_note(job.schedule().span(), "the job starts only at these times or with `herdc run`")
      .with_hint("remove this entry, or remove `schedule` to run the job once during a deployment")
      .with_fix(diagnostics::removal_fix(entry));
}

/// Reports the `after` and `before` entries that would order a job on a scheduler and anything outside it.
void validate_order(const model::Model& model, DiagnosticSink& sink, std::vector<model::DeclId>& invalid) {
  const auto validate = [&](model::DeclId later, model::DeclId earlier, Span entry) {
    if (model::scheduler_of(model[later]) == model::scheduler_of(model[earlier])) return;
    if (model[later].valid && model[earlier].valid) {  // otherwise `on` may be missing
      sink.report(catalog::order_across_schedulers, entry, model[later].path, model[earlier].path)
          .with_hint(
              "remove this entry; jobs on a scheduler are deployed after all services, other jobs and apps")
          .with_fix(diagnostics::removal_fix(entry));
    }
    if (model::scheduler_of(model[later]).valid()) invalid.push_back(later);
  };
  for (const auto kind : {schema::BlockType::service, schema::BlockType::job}) {
    for (const auto id : model.of_kind(kind)) {
      const auto job =
          kind == schema::BlockType::job ? model::JobView(model[id]) : model::job_of(model, model[id]);
      for (const auto entry : job ? job.after() : model::ServiceView(model[id]).after()) {
        validate(id, *entry, entry.span());
      }
      for (const auto entry : job.before()) validate(*entry, id, entry.span());
    }
  }
}

void validate_scheduler(const model::Model& model, model::JobView job, DiagnosticSink& sink) {
  const auto& scheduler = model[model::scheduler_of(*job)];
  if (scheduler.valid && !schema::traits_of(model::engine_of(scheduler)).runs_jobs) {
    sink.report(catalog::invalid_scheduler, job.on().span(), job->path,
                fmt::format("`{}` cannot run jobs", scheduler.path))
        .with_hint(
            "name one host, an app from `std.chronos.app`, a service from `std.nomad.server` or a "
            "`kubernetes` block");
  }
}

}  // namespace

std::vector<model::DeclId> validate_jobs(const model::Model& model, DiagnosticSink& sink) {
  std::vector<model::DeclId> invalid;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    for (const auto entry : model::ServiceView(model[id]).after()) {
      validate_waiting(model, id, *entry, entry.span(), sink);
    }
    const auto job = model::job_of(model, model[id]);
    if (!job) continue;
    if (const auto entry = job.before().front()) validate_waiting(model, *entry, id, entry.span(), sink);
    const auto errors = sink.errors();
    validate_job_host(model, job, sink);
    report_scheduler_fields(job, sink);
    validate_restores(model, job, sink);
    validate_guards(model, job, sink);
    validate_job_times(job, sink);
    if (sink.errors() != errors) invalid.push_back(id);
  }
  for (const auto job : model::all<model::JobView>(model)) {
    const auto errors = sink.errors();
    validate_scheduler(model, job, sink);
    validate_restores(model, job, sink);
    validate_guards(model, job, sink);
    validate_job_times(job, sink);
    if (sink.errors() != errors) invalid.push_back(model.id_of(*job));
  }
  validate_order(model, sink, invalid);
  return invalid;
}

}  // namespace herdc::checks
