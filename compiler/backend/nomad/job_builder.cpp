#include "compiler/backend/nomad/job_builder.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "compiler/images/limits.h"
#include "compiler/model/instances.h"
#include "compiler/model/jobs.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/placement.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/cron.h"
#include "compiler/support/base/text.h"

namespace herdc::nomad {
namespace {

using model::Duration;

/// launch.sh manages only the jobs whose `org.herdc.cluster` names this cluster and environment.
void put_identity(JobBuilder& builder) {
  const auto span = builder.declaration.span;
  const auto& cluster = builder.model[builder.model.cluster];
  put_members(builder.root, "ID", text(builder.id, builder.declaration.span), "Type",
              text(builder.app ? "service" : "batch", span));
  auto& datacenters = append(builder.root, "Datacenters", text("*", span));
  datacenters.on_one_line = datacenters.is_default = true;
  auto& meta = builder.root.object_at("Meta", span);
  for (const auto& [name, value] : builder.workload.labels()) {
    meta.put(name, text(builder.word(value), value.span()));
  }
  meta.put("org.herdc.cluster", text(builder.cluster.owner, cluster.span));
  builder.group.put("Name", text(builder.id, builder.declaration.span));
  // A task cannot have the name of the directory that the tasks of a group share.
  builder.task.put("Name",
                   text(builder.id == "alloc" ? "main" : builder.declaration.name, builder.declaration.span));
}

std::int64_t mebibytes_rounded_up(model::Bytes size) {
  return size.count / mebibyte + (size.count % mebibyte != 0 ? 1 : 0);
}

void put_resources(JobBuilder& builder) {
  constexpr std::int64_t megahertz = Decimal::scale / 1000;  // in millionths of a CPU
  const auto cpus = builder.workload.cpus();
  const auto memory = builder.workload.memory();
  if (cpus->millionths() % megahertz != 0) {
    builder.invalid(cpus.span(), "`cpus` has more than three decimals",
                    "round it; Nomad allocates whole MHz, and one CPU counts as 1000 MHz");
  }
  if (memory->count % mebibyte != 0 || memory->count < 10 * mebibyte) {
    builder.invalid(memory.span(), "`memory` must be a whole number of MiB, and at least 10MiB",
                    fmt::format("use {}MiB", std::max<std::int64_t>(10, mebibytes_rounded_up(*memory))));
  }
  builder.task.put(
      "Resources",
      record(memory.span(), "CPU", Document::integer(cpus->millionths() / megahertz, cpus.span()), "MemoryMB",
             Document::integer(memory->count / mebibyte, memory.span())));
}

/// Nomad keeps the logs on the group's disk, which must be larger than they are.
void put_storage(JobBuilder& builder) {
  const auto log = builder.workload.log();
  const auto disk = builder.app.disk();
  const auto span = builder.declaration.span;
  const auto files = std::clamp<std::int64_t>(log.files().value_or(3), 1, 1000);  // see `check_limits`
  const auto size = mebibytes_rounded_up(log.max_size().value_or({10 * mebibyte}));
  builder.task.put("LogConfig", record(span, "MaxFiles", Document::integer(files, log.files().span()),
                                       "MaxFileSizeMB", Document::integer(size, log.max_size().span())));
  auto total = Document::integer(
      files * size + std::max<std::int64_t>(1, mebibytes_rounded_up(disk.value_or({}))), disk.span());
  total.is_default = !disk;
  builder.group.put("EphemeralDisk", record(span, "SizeMB", std::move(total)));
}

void put_update(JobBuilder& builder) {
  const auto app = builder.app;
  const auto span = app->span;
  if (const auto share = app.upgrade().maximum_over_capacity();
      share && (share->millionths() < 0 || share->millionths() > Decimal::scale)) {
    builder.invalid(share.span(), "`maximum_over_capacity` must be from 0 to 1",
                    "it is a fraction of `instances`");
  }
  const auto rollout = rollout_of(builder.model, app, *app.instances());
  auto& update = builder.group.object_at("Update", span);
  const auto put_planned = [&](const char* name, Document value) {
    value.parts = {app.instances().span(), app.upgrade().span()};
    value.is_default = !app.upgrade();
    update.put(name, std::move(value));
  };
  put_planned("Canary", Document::integer(rollout.canaries, span));
  put_planned("AutoPromote", Document::boolean(rollout.canaries > 0, span));
  put_planned("MaxParallel", Document::integer(rollout.parallel, span));
  // Five minutes is the Docker driver's timeout for pulling an image.
  auto start = app.health().start_period();
  for (const auto check : app.health_checks()) {
    if (!start || *start < *check.start_period()) start = check.start_period();
  }
  const Duration deadline{std::min<std::int64_t>(start.value_or({}).milliseconds, 86'400'000) + 300'000};
  put_members(update, "AutoRevert", by_default(Document::boolean(true, span)), "HealthyDeadline",
              by_default(nanoseconds(deadline, start ? start.span() : span)),
              // This is the time in which proxies find and check a new task.
              "MinHealthyTime", by_default(nanoseconds({5000}, span)),
              // Without a deadline, the first unhealthy task fails the deployment.
              "ProgressDeadline", by_default(nanoseconds({0}, span)));
}

/// Keeps Nomad from starting a task elsewhere if that could add a writer, overlap a run or change the data.
void put_failover(JobBuilder& builder) {
  const auto span = builder.declaration.span;
  const auto exclusivity =
      builder.app ? topology::exclusivity_of(builder.model, builder.app) : topology::Exclusivity{};
  const bool has_volume = topology::has_persistent_volume(builder.model, builder.app);
  if (builder.app && !exclusivity.single_writer && !has_volume) return;
  // Nomad 1.11 replaces the task after `LostAfter` in any case (`Allocation.Expired`).
  constexpr Duration ten_years{3650 * std::int64_t{86'400'000}};
  auto disconnect = record(span, "LostAfter", by_default(nanoseconds(ten_years, span)), "Replace",
                           by_default(Document::boolean(false, span)));
  builder.group.put("Disconnect", std::move(disconnect));
  // In the mode "fail", Nomad would reschedule a task that keeps crashing, preferably on another client.
  if (has_volume) {
    builder.group.put("RestartPolicy", by_default(record(span, "Mode", text("delay", span), "Interval",
                                                         nanoseconds({60'000}, span))));
  }
}

std::string cron_field(const std::set<int>& values, std::size_t all) {
  return values.size() == all ? "*" : fmt::format("{}", fmt::join(values, ","));
}

/// Writes the schedule as plain lists, because Nomad reads steps and nicknames differently than cron. If both
/// day fields are restricted, Nomad runs the job when either of them matches.
void put_schedule(JobBuilder& builder) {
  const auto schedule = builder.job.schedule();
  const auto zone = builder.job.time_zone();
  const auto cron = *parse_cron(*schedule);
  std::set<int> weekdays;
  for (const int weekday : cron.weekdays) weekdays.insert(weekday % 7);
  auto by_date = cron_field(cron.days, 31), by_weekday = cron_field(weekdays, 7);
  if (cron.either_day && (by_date == "*" || by_weekday == "*")) by_date = by_weekday = "*";
  if (!cron.either_day && by_date != "*" && by_weekday != "*") {
    builder.invalid(schedule.span(), "the schedule requires both a day of the month and a day of the week",
                    "set one of these fields to `*`");
  }
  auto periodic =
      record(schedule.span(), "ProhibitOverlap", Document::boolean(true, schedule.span()), "SpecType",
             text("cron", schedule.span()), "TimeZone", text(zone.value_or("UTC"), zone.span()));
  append(periodic, "Specs",
         text(join({cron_field(cron.minutes, 60), cron_field(cron.hours, 24), by_date,
                    cron_field(cron.months, 12), by_weekday},
                   " "),
              schedule.span()));
  builder.root.put("Periodic", std::move(periodic));
}

/// A job without a cron schedule is parameterized: registering it does not run it, and Nomad does not
/// garbage-collect it. As on a host, a failed run is not repeated.
void put_trigger(JobBuilder& builder) {
  const auto span = builder.declaration.span;
  if (model::mode_of(builder.job) == model::JobMode::scheduled) {
    put_schedule(builder);
  } else {
    builder.root.put("ParameterizedJob", Document::object(builder.job.schedule().span()));
  }
  put_members(builder.group, "RestartPolicy",
              record(span, "Attempts", by_default(Document::integer(0, span))), "ReschedulePolicy",
              record(span, "Attempts", by_default(Document::integer(0, span))));
  const auto check_order = [&](model::JobView earlier, Span entry) {
    if (earlier.schedule()) {
      builder.invalid(entry, fmt::format("no job can wait for `{}`, which has a `schedule`", earlier->path),
                      "remove this entry; only jobs that run during a deployment can be ordered");
    }
  };
  for (const auto entry : builder.job.after()) {
    check_order(model::as<model::JobView>(builder.model, entry), entry.span());
  }
  if (const auto entry = builder.job.before().front()) check_order(builder.job, entry.span());
}

/// Returns whether a second task of the app may be unable to run beside the first.
bool excludes_neighbors(model::AppView app) {
  for (const auto& constraint : topology::constraints_of(app)) {
    if (constraint.operation == "UNIQUE" || constraint.operation == "MAX_PER") return true;
  }
  return topology::has_fixed_port(app);
}

}  // namespace

ClusterContext::ClusterContext(const model::Model& of_cluster, const image::Contexts& built, std::string tree)
    : model(of_cluster), images(built), owner(std::move(tree)) {
  for (const auto pool : model::all_on<model::SlavesView>(model, "nomad")) {
    auto& values = attributes[*pool.masters()];
    for (const auto host : model.hosts_of(model.id_of(*pool))) {
      values["hostname"].try_emplace(model.hosts[host].name, model.hosts[host].span);
      for (const auto& [name, value] : model::host_attributes(model, pool, host)) {
        values[name].try_emplace(model::word(model, value), value.span);
      }
    }
  }
}

JobBuilder::JobBuilder(const ClusterContext& context, model::DeclId declared, DiagnosticSink& diagnostics)
    : cluster(context),
      model(context.model),
      declaration(model[declared]),
      app(model::as<model::AppView>(declaration)),
      job(model::as<model::JobView>(declaration)),
      job_as_service(job ? std::optional(model::as_service(declaration)) : std::nullopt),
      workload(job ? *job_as_service : declaration),
      id(job_id(declaration)),
      sink(diagnostics),
      root(Document::object(declaration.span)),
      group(root),
      task(root),
      config(root) {}

std::string JobBuilder::word(model::AnyView value) const {
  auto result = model::word(model, *value);
  if (result.find('\0') != std::string::npos) sink.report(catalog::nul_byte, value.span(), "this value");
  return result;
}

void JobBuilder::unsupported(Span span, const std::string& what, const std::string& hint) const {
  sink.report(catalog::unsupported_by_engine, span, declaration.path, "Nomad",
              fmt::format("`{}`", printable(what)))
      .with_hint(hint);
}

void JobBuilder::invalid(Span span, const std::string& problem, const std::string& hint) const {
  sink.report(catalog::invalid_nomad_job, span, declaration.path, problem).with_hint(hint);
}

std::string job_id(const model::Declaration& declaration) {
  return replace_all(declaration.name, ".", "~");
}

Rollout rollout_of(const model::Model& model, model::AppView app, std::int64_t count) {
  const auto instances = std::clamp<std::int64_t>(count, 0, std::int64_t{1} << 31);
  const auto stopped =
      instances * (Decimal::scale - model::minimum_health_capacity(app).millionths()) / Decimal::scale;
  const bool owns_volume = std::ranges::any_of(app.mounts(), [&](const auto& entry) {
    return !model::as<model::VolumeView>(model, entry.second.volume()).host_path();
  });
  if (stopped > 0 || owns_volume || (!app.upgrade() && topology::exclusivity_of(model, app).stops_first)) {
    return {0, std::max<std::int64_t>(stopped, 1)};
  }
  // Nomad promotes canaries only when all are healthy, so more than one might never find room.
  if (excludes_neighbors(app)) return {1, 1};
  const auto surge = app.upgrade().maximum_over_capacity();
  const auto millionths = surge ? surge->millionths() : Decimal::scale;
  const auto added = instances * std::clamp<std::int64_t>(millionths, 0, Decimal::scale) / Decimal::scale;
  return {std::max<std::int64_t>(added, 1), 1};
}

Document build_job(const ClusterContext& cluster, model::DeclId id, DiagnosticSink& sink) {
  JobBuilder builder(cluster, id, sink);
  const auto mark = sink.mark();
  image::check_limits(builder.workload, sink);
  put_identity(builder);
  put_resources(builder);
  put_storage(builder);
  if (const auto instances = builder.app.instances()) {
    builder.group.put("Count", Document::integer(*instances, instances.span()));
    put_update(builder);
  } else {
    put_trigger(builder);
  }
  put_failover(builder);
  build_driver(builder);
  build_network(builder);
  build_environment(builder);
  build_placement(builder);
  builder.task.put("Config", std::move(builder.config));
  merge_raw_fields(builder);
  model::attach_owner(builder.declaration, mark, sink);
  // The generated task comes before any sidecars, because launch.sh reads the first one.
  auto& tasks = *append(builder.group, "Tasks", std::move(builder.task)).as_array();
  std::rotate(tasks.begin(), tasks.end() - 1, tasks.end());
  for (auto& sidecar : std::span(tasks).subspan(1)) {
    if (sidecar.string_at("Driver") == "docker") {
      put_host_entries(builder, sidecar.object_at("Config", sidecar.span));
    }
  }
  append(builder.root, "TaskGroups", std::move(builder.group));
  auto request = Document::object(builder.declaration.span);
  request.put("Job", std::move(builder.root));
  return request;
}

Document& append(Document& object, const std::string& name, Document item) {
  auto& list = object.as_object()->try_emplace(name, Document::array(item.span)).first->second;
  list.add(std::move(item));
  return list;
}

}  // namespace herdc::nomad
