// Assembles the Deployment, StatefulSet, Job or CronJob, and the PodDisruptionBudget.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "compiler/backend/kubernetes/builder.h"
#include "compiler/model/instances.h"
#include "compiler/model/jobs.h"
#include "compiler/model/topology/task_names.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/cron.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/text.h"

namespace herdc::kubernetes {
namespace {

/// The controllers of StatefulSets and CronJobs append 11 characters, and the result must be a DNS label.
constexpr std::size_t max_name_length = 52;
/// The time for which a new pod must be ready before an old one stops, so that all nodes forward to it.
constexpr std::int64_t settle_seconds = 2;

void check_name(const Builder& builder) {
  if (builder.name.size() > max_name_length || !is_lower(builder.name.front())) {
    builder
        .reject(builder.workload.name().span(),
                fmt::format("the name `{}` must start with a letter and have at most {} characters",
                            builder.name, max_name_length))
        .with_hint("set another `name`; the `group` of an app is part of it");
  }
}

/// Adds the `labels` as annotations, whose values can be any string.
void annotate(const Builder& builder, Document& object) {
  for (const auto& [key, value] : builder.workload.labels()) {
    object_at(object, "metadata.annotations", builder.workload.labels().span())
        .put(key, text(model::word(builder.model, *value), value.span()));
  }
}

/// Adds the names of hosts and services, except those that the pod already has.
void add_host_aliases(Builder& builder) {
  std::set<std::string> taken;
  for (const auto& alias : builder.pod.array_at("spec.hostAliases")) {
    for (const auto& name : alias.array_at("hostnames")) {
      if (name.as_string() != nullptr) taken.insert(*name.as_string());
    }
  }
  for (const auto& entry :
       topology::task_host_entries(builder.model, builder.model[builder.id], engine_name)) {
    if (!taken.contains(entry.name)) {
      add_host_alias(builder, Document::joined(entry.address, entry.origins),
                     Document::joined(entry.name, entry.origins));
    }
  }
}

Document finish_pod(Builder& builder, model::KubernetesFieldsView raw) {
  for (const auto& [key, value] : builder.workload.labels()) check_key(builder, key, value.key_span());
  merge_raw_fields(builder, builder.container, raw.container());
  append(builder.pod, "spec.containers", std::move(builder.container));
  put(builder.pod, "metadata.labels", builder.labels());
  annotate(builder, builder.pod);
  if (builder.job) put(builder.pod, "spec.restartPolicy", text("Never", builder.job->span));
  merge_raw_fields(builder, builder.pod, raw.pod());
  add_host_aliases(builder);
  return std::move(builder.pod);
}

/// Returns how many pods an update may add. Reports an error unless `maximum_over_capacity` is from 0 to 1.
std::int64_t extra_pods(const Builder& builder) {
  const auto fraction = builder.app.upgrade().maximum_over_capacity();
  if (fraction->millionths() >= 0 && fraction->millionths() <= Decimal::scale) {
    return multiply(*builder.app.instances(), fraction->millionths()).value_or(0) / Decimal::scale;
  }
  builder.sink.report(catalog::out_of_range, fraction.span(), "maximum_over_capacity", "from 0 to 1",
                      fraction->to_text());
  return 0;
}

/// Rounds as Marathon does, which also allows one additional task if an update could not proceed otherwise.
/// Source: Marathon 1.11, `TaskReplaceActor.computeRestartStrategy`.
Document update_strategy(const Builder& builder) {
  const auto app = builder.app;
  const auto upgrade = app.upgrade();
  const auto minimum = model::minimum_health_capacity(app);
  const auto over = upgrade.maximum_over_capacity();
  const auto span = upgrade.span();
  auto strategy = Document::object(span);
  const bool stops_first =
      upgrade ? minimum == Decimal{} && *over == Decimal{} : builder.exclusivity.stops_first;
  strategy.put("type", text(stops_first ? "Recreate" : "RollingUpdate", span));
  if (stops_first) return strategy;
  std::int64_t unavailable = builder.exclusive.empty() ? 0 : 1;
  // An additional pod may never find a node, and the update would wait for it.
  auto surge = builder.exclusive.empty() ? text("100%", span) : Document::integer(0, span);
  if (upgrade) {
    const auto healthy = multiply(*app.instances(), minimum.millionths()).value_or(0);
    const auto extra = extra_pods(builder);
    unavailable = *app.instances() - (healthy + Decimal::scale - 1) / Decimal::scale;
    surge = Document::integer(extra == 0 && unavailable == 0 ? 1 : extra, span);
    if (unavailable == 0 && *app.instances() > 0 && !builder.exclusive.empty()) {
      builder.sink.report(catalog::update_needs_spare_node, span, app->path)
          .with_label("this keeps all pods running")
          .with_note(builder.exclusive.front(), "this allows only one pod on each node")
          .with_note(app->span, "in this block")
          .with_hint("set `batch_size = 1` so that one pod may stop, or remove `upgrade`");
    }
  }
  put(strategy, "rollingUpdate.maxUnavailable", Document::integer(unavailable, span));
  put(strategy, "rollingUpdate.maxSurge", std::move(surge));
  return strategy;
}

void add_disruption_budget(Builder& builder) {
  const auto span = builder.app.instances().span();
  if (*builder.app.instances() < 2) return;
  auto& spec = builder.objects.emplace_back(builder.new_object("policy/v1", "PodDisruptionBudget", span))
                   .object_at("spec", span);
  spec.put("maxUnavailable", Document::integer(1, span));
  put(spec, "selector.matchLabels", builder.selector());
  spec.put("unhealthyPodEvictionPolicy", text("AlwaysAllow", span));  // a broken app must not block a drain
}

Document app_object(Builder& builder, Document pod) {
  const auto app = builder.app;
  auto object = builder.new_object("apps/v1", "Deployment", app->span);
  auto& spec = object.object_at("spec", app->span);
  if (*app.instances() < 0) {
    builder.sink.report(catalog::out_of_range, app.instances().span(), "instances", "at least 0",
                        std::to_string(*app.instances()));
  }
  spec.put("minReadySeconds", Document::integer(settle_seconds, app->span));
  spec.put("replicas", Document::integer(*app.instances(), app.instances().span()));
  put(spec, "selector.matchLabels", builder.selector());
  spec.put("template", std::move(pod));
  if (builder.is_stateful_set()) {
    const auto span = builder.exclusivity.single_writer.value_or(builder.claims.span);
    object.put("kind", text("StatefulSet", span));
    spec.put("podManagementPolicy", text("Parallel", span));
    spec.put("serviceName", builder.name_with("-pods"));
    if (!builder.claims.as_array()->empty()) spec.put("volumeClaimTemplates", builder.claims);
  } else {
    spec.put("strategy", update_strategy(builder));
  }
  return object;
}

/// Converts a schedule for robfig/cron 3, which has no weekday 7 and never combines the days with "and".
Document cron_schedule(const Builder& builder) {
  const auto source = builder.job.schedule();
  if (source->starts_with('@')) return text(*source, source.span());
  const auto schedule = *parse_cron(*source);
  auto words = split(replace_all(*source, "\t", " "), " ");
  std::erase(words, "");
  if (!schedule.either_day && schedule.days.size() < 31 && schedule.weekdays.size() < 7) {
    builder.report_unsupported(source.span(), fmt::format("schedule = \"{}\"", *source),
                               "restrict either the day of the month or the day of the week");
  }
  if (words.back().find('7') != std::string::npos) {
    std::set<int> weekdays;
    for (const auto day : schedule.weekdays) weekdays.insert(day % 7);
    words.back() = fmt::format("{}", fmt::join(weekdays, ","));
  }
  return text(join(words, " "), source.span());
}

/// launch.sh can order only the jobs that it runs itself.
void check_job_order(const Builder& builder) {
  for (const auto& [field, list] :
       {std::pair("after", builder.job.after()), std::pair("before", builder.job.before())}) {
    for (const auto entry : list) {
      if (builder.job.schedule() || model::as<model::JobView>(builder.model, entry).schedule()) {
        builder.report_unsupported(entry.span(), field,
                                   "only jobs without a `schedule` can be ordered; remove this entry");
      }
    }
  }
}

Document job_object(const Builder& builder, Document pod) {
  const auto job = builder.job;
  const auto mode = model::mode_of(job);
  const auto span = job.schedule().span();
  check_job_order(builder);
  auto spec = Document::object(job->span);
  spec.put("backoffLimit", Document::integer(0, job->span));
  if (job.timeout()) spec.put("activeDeadlineSeconds", builder.seconds(job.timeout(), 1));
  spec.put("template", std::move(pod));
  auto object = builder.new_object("batch/v1", mode == model::JobMode::once ? "Job" : "CronJob", span);
  if (mode == model::JobMode::once) {
    object.put("spec", std::move(spec));
    return object;
  }
  const bool is_manual = mode == model::JobMode::manual;
  // Otherwise a run whose pod is evicted from an unreachable node counts as ended while it may be running.
  spec.put("podReplacementPolicy", text("Failed", span));
  put(object, "spec.concurrencyPolicy", text("Forbid", span));
  put(object, "spec.jobTemplate.metadata.labels", builder.labels());
  put(object, "spec.jobTemplate.spec", std::move(spec));
  put(object, "spec.schedule", is_manual ? text("@yearly", span) : cron_schedule(builder));
  put(object, "spec.suspend", Document::boolean(is_manual, span));
  put(object, "spec.timeZone", text(job.time_zone().value_or("Etc/UTC"), job.time_zone().span()));
  return object;
}

/// Appends a digest of all objects to the name of the Job. A Job is immutable, so a change needs a new one,
/// and an unchanged job does not run again.
void add_digest_to_name(Builder& builder) {
  Sha256 digest;
  for (const auto& object : builder.objects) {
    digest.update(artifact::print_json(object).finish("", "", false).bytes);
  }
  put(builder.objects.back(), "metadata.name", builder.name_with("-" + digest.finish().substr(0, 8)));
}

void check_raw_targets(const Builder& builder, model::KubernetesFieldsView raw) {
  if (raw.service() && builder.ports.empty()) {
    builder.sink
        .report(catalog::invalid_raw_value, raw.service().span(), "service", "Kubernetes",
                "only an app with `ports` has a Service")
        .with_hint("remove it, or add a port");
  }
  if (raw.ingress() && builder.app.ingress().empty()) {
    builder.sink
        .report(catalog::invalid_raw_value, raw.ingress().span(), "ingress", "Kubernetes",
                "only an app with `ingress` has an Ingress")
        .with_hint("remove it, or add `ingress = [\"HOST\"]` to the app");
  }
}

}  // namespace

void build_objects(Builder& builder) {
  const auto mark = builder.sink.mark();
  const auto raw = builder.app ? builder.app.kubernetes() : builder.job.kubernetes();
  check_name(builder);
  build_ports(builder);
  build_volumes(builder);
  build_container(builder);
  build_probes(builder);
  build_placement(builder);
  check_raw_targets(builder, raw);
  if (builder.app) {
    add_services(builder);
    add_disruption_budget(builder);
  }
  auto pod = finish_pod(builder, raw);
  auto& object = builder.objects.emplace_back(builder.app ? app_object(builder, std::move(pod))
                                                          : job_object(builder, std::move(pod)));
  annotate(builder, object);
  merge_raw_fields(builder, object, raw.workload());
  if (builder.job && !builder.job.schedule()) add_digest_to_name(builder);
  model::attach_owner(builder.model[builder.id], mark, builder.sink);
}

}  // namespace herdc::kubernetes
