#include "compiler/backend/chronos/definition.h"

#include <fmt/format.h>
#include <herdc/embedded_chronos_data.h>

#include <algorithm>
#include <array>

#include "compiler/backend/chronos/backend.h"
#include "compiler/backend/chronos/schedule.h"
#include "compiler/formats/artifact/shell_words.h"
#include "compiler/images/deployed_reference.h"
#include "compiler/images/limits.h"
#include "compiler/images/run_options.h"
#include "compiler/model/instances.h"
#include "compiler/model/jobs.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/agents.h"
#include "compiler/model/topology/task_names.h"
#include "compiler/model/units.h"

namespace herdc::chronos {
namespace {

using artifact::Document;
using image::RunOption;
namespace field = schema::field;

constexpr std::string_view use_a_host = "remove the field, or run the job on a host: `on = \"HOST\"`";

using backend::Fidelity;
constexpr backend::FieldSupport supported_fields[] = {
    {field::job::name},
    {field::job::image},
    {field::job::memory},
    {field::job::cpus},
    {field::job::network},
    {field::job::env},
    {field::job::labels},
    {field::job::entrypoint},
    {field::job::args},
    {field::job::user},
    {field::job::workdir},
    {field::job::log},
    {field::job::pids},
    {field::job::stop_signal},
    {field::job::ulimits},
    {field::job::shm_size},
    {field::job::capabilities},
    {field::job::read_only},
    {field::job::tmpfs},
    {field::job::init},
    {field::job::sysctls},
    {field::job::swap},
    {field::job::mounts, Fidelity::approximate, "a volume may have only a `host_path`"},
    {field::job::schedule, Fidelity::approximate, "only schedules with a fixed period are accepted"},
    {field::job::timeout, Fidelity::unsupported, use_a_host},
    {field::job::stop_timeout, Fidelity::unsupported, use_a_host},
    {field::job::secrets, Fidelity::unsupported, use_a_host},
    {field::job::config, Fidelity::unsupported, use_a_host},
    {field::job::links, Fidelity::unsupported, use_a_host},
    {field::job::networks, Fidelity::unsupported, use_a_host},
    {field::job::devices, Fidelity::unsupported, use_a_host},
    {field::job::gpus, Fidelity::unsupported, use_a_host},
    {field::job::hostname, Fidelity::unsupported, use_a_host},
    {field::job::privileged, Fidelity::unsupported, use_a_host},
    {field::job::extra_hosts, Fidelity::unsupported, use_a_host},
    {field::job::docker_flags, Fidelity::unsupported, use_a_host},
    {field::job::dns, Fidelity::unsupported, use_a_host},
};

/// The variables that Chronos sets. It drops those of the job without an error (`MesosTaskBuilder.envs`).
constexpr std::array<std::string_view, 10> reserved_variables = {"mesos_task_id",
                                                                 "MESOS_TASK_ID",
                                                                 "CHRONOS_JOB_OWNER",
                                                                 "CHRONOS_JOB_NAME",
                                                                 "HOST",
                                                                 "CHRONOS_RESOURCE_MEM",
                                                                 "CHRONOS_RESOURCE_CPU",
                                                                 "CHRONOS_RESOURCE_DISK",
                                                                 "CHRONOS_JOB_RUN_TIME",
                                                                 "CHRONOS_JOB_RUN_ATTEMPT"};

/// Returns `{KEY: name, "value": value}`, printed on one line.
Document named_value(const char* key, const RunOption& option) {
  auto result = Document::object(option.span);
  result.on_one_line = true;
  result.put(key, Document::string(option.name, option.span));
  result.put("value", Document::joined(option.value, {option.span, option.other_part}));
  return result;
}

class JobBuilder {
 public:
  JobBuilder(const model::Model& model, model::DeclId id, DiagnosticSink& sink)
      : model_(model), job_(model[id]), service_(model::as_service(model[id])), sink_(sink) {}

  Document build(const image::Contexts& images, const Parents& parents) && {
    const auto mark = sink_.mark();
    put_identity();
    put_trigger(parents);
    put_resources();
    put_command();
    put_env();
    auto& container = document_.put("container", Document::object(job_.image().span()));
    container.put("type", Document::string("DOCKER", container.span));
    container.put("image",
                  Document::string(image::deployed_reference(images, *job_.image()), job_.image().span()));
    container.put("network", network());
    container.put("parameters", parameters());
    container.put("volumes", volumes());
    model::attach_owner(*job_, mark, sink_);
    return std::move(document_);
  }

 private:
  void refuse(Span span, const std::string& what, std::string_view hint) {
    sink_.report(catalog::unsupported_by_engine, span, job_->path, "Chronos", what)
        .with_hint(std::string(hint));
  }

  /// Chronos has no labels, so launch.sh recognizes its own jobs by `ownerName`.
  void put_identity() {
    const auto& cluster = model_[model_.cluster];
    document_.put("name", Document::string(job_->name, job_.name().span()));
    document_.put("ownerName", Document::string("herdc cluster " + cluster.name, cluster.span));
    // As on a host, a failed run is not repeated and runs never overlap.
    document_.put("retries", Document::integer(0, job_->span));
    document_.put("concurrent", Document::boolean(false, job_->span));
  }

  void put_trigger(const Parents& parents) {
    const auto schedule = job_.schedule();
    if (schedule && !parents.empty()) {
      sink_.report(catalog::chronos_trigger, schedule.span(), job_->path, "both a schedule and parent jobs")
          .with_note(parents.begin()->second->span, "the job waits for another job here")
          .with_hint("remove `schedule` to run the job whenever its parents have succeeded");
    } else if (schedule) {
      put_schedule();
    } else if (parents.empty()) {
      sink_.report(catalog::chronos_trigger, job_->span, job_->path, "neither a schedule nor parent jobs")
          .with_hint(
              "set `schedule` or `after`; a job that runs once during a deployment needs a host in `on`");
    } else {
      // Chronos compares the parents' total numbers of successes (`JobGraph.getExecutableChildren`).
      if (parents.size() > 1) {
        sink_.report(catalog::several_parents, std::next(parents.begin())->second->span, job_->path)
            .with_note(job_->span, "the job is declared here")
            .with_hint("form a chain, in which each job has one parent");
      }
      auto& list = document_.put("parents", Document::array(parents.begin()->second->span));
      for (const auto& [name, edge] : parents) list.add(Document::string(name, edge->span));
    }
  }

  void put_schedule() {
    const auto span = job_.schedule().span();
    const auto zone = job_.time_zone().value_or("UTC");
    const auto interval = model::mode_of(job_) == model::JobMode::manual
                              ? Result<std::string>(std::string(manual_schedule))
                              : repeating_interval(*parse_cron(*job_.schedule()), zone == "UTC");
    if (!interval) {
      sink_.report(catalog::inexact_schedule, span, job_->path)
          .with_label(interval.failure().message)
          .with_hint(
              "Chronos repeats a job at one fixed period; declare several jobs, or run the job on a host");
      return;
    }
    if (embedded::chronos_data[0].bytes.find("\n" + zone + "\n") != std::string_view::npos) {
      sink_.report(catalog::outdated_time_zone, job_.time_zone().span(), zone)
          .with_note(job_->span, "the job is declared here")
          .with_hint(
              "its rules date from 2016; use UTC or another zone with the same offsets, or run the job on a "
              "host");
    }
    if (model::mode_of(job_) == model::JobMode::scheduled &&
        parse_cron(*job_.schedule())->minutes.size() > 1) {
      sink_.report(catalog::overlapping_runs, span, job_->path)
          .with_label("a run that lasts longer than this period is affected")
          .with_note(job_->span, "the job is declared here")
          .with_hint("make the program take a lock, or run the job on a host");
    }
    document_.put("schedule", Document::string(*interval, span));
    document_.put("scheduleTimeZone", Document::string(zone, job_.time_zone().span()));
  }

  void put_resources() {
    constexpr std::int64_t mebibyte = 1 << 20;
    image::check_limits(service_, sink_);
    const auto memory = job_.memory();
    const auto cpus = job_.cpus();
    if (memory->count % mebibyte != 0) {
      refuse(memory.span(), "a fraction of a MiB in `memory`", "use a whole number of MiB");
    }
    if (cpus->millionths() % 1000 != 0) {
      refuse(cpus.span(), "a fourth decimal in `cpus`",
             "use at most three decimals, because Mesos rounds to them");
    }
    const auto pools = model::all_on<model::SlavesView>(model_, "marathon");
    if (!pools.empty() && std::ranges::none_of(pools, [&](model::SlavesView pool) {
          return *cpus <= pool.cpus().value_or(*cpus) &&
                 *memory <= topology::offered_memory(pool).value_or(*memory);
        })) {
      sink_
          .report(catalog::larger_than_agents, job_->span, job_->name,
                  fmt::format("it requests {} CPUs and {} of memory", cpus->to_text(), to_text(*memory)))
          .with_hint("lower `cpus` or `memory`, or add a pool of larger hosts");
    }
    document_.put("mem", Document::integer(memory->count / mebibyte, memory.span()));
    document_.put("cpus", Document::number(*cpus, cpus.span()));
  }

  /// Returns whether the job's `entrypoint` and `args` are passed as one shell command.
  bool needs_shell() const { return job_.entrypoint() && job_.entrypoint().size() + job_.args().size() > 1; }

  /// `arguments` stays empty, because Chronos passes them twice and puts them in the task's ID, which a slash
  /// makes invalid (`TaskUtils.getTaskId`). Without a shell, `command` is a single argument.
  void put_command() {
    std::vector<model::AnyView> values(job_.args().begin(), job_.args().end());
    std::string command;
    if (needs_shell()) {
      values.insert(values.begin(), job_.entrypoint().begin(), job_.entrypoint().end());
      command = "exec";
      for (const auto value : values) command += " " + artifact::posix_word(word(value));
    } else if (!values.empty()) {
      command = word(values.front());
      // Chronos downloads a command that starts with "http" or "ftp".
      if (values.size() > 1 || command.empty() || command.starts_with("http") || command.starts_with("ftp")) {
        refuse(job_.args().span(), "`args` without `entrypoint`",
               "also set `entrypoint` to the program that the image runs; the image then needs /bin/sh");
      }
    }
    document_.put("shell", Document::boolean(needs_shell(), job_->span));
    document_.put("command", Document::joined(command, {job_.args().span(), job_.entrypoint().span()}));
    document_.put("arguments", Document::array(job_->span));
  }

  void put_env() {
    auto& list = document_.put("environmentVariables", Document::array(job_.env().span()));
    for (const auto& [name, value] : job_.env()) {
      if (value.as<model::DeclId>()) {
        refuse(value.span(), "a secret", "Chronos shows every variable in its API; run the job on a host");
      } else if (std::ranges::count(reserved_variables, name) > 0) {
        refuse(value.key_span(), fmt::format("setting `{}`", name),
               "use another name; Chronos sets this variable");
      } else {
        list.add(named_value("name", {name, word(value), value.span()}));
      }
    }
  }

  Document network() {
    const auto mode = job_.network();
    if (mode == "none") refuse(mode.span(), "`network = \"none\"`", use_a_host);
    return Document::string(mode == "host" ? "HOST" : "BRIDGE", mode.span());
  }

  /// Returns the options that Mesos passes to `docker run`.
  Document parameters() {
    auto options = image::run_options(model_, service_, sink_);
    const auto add = [&](const char* name, model::Typed<std::string> value) {
      if (value) options.push_back({name, *value, value.span()});
    };
    if (const auto program = job_.entrypoint().front(); job_.entrypoint() && !needs_shell()) {
      options.push_back({"entrypoint", program ? word(program) : "", program.span()});
    }
    add("user", job_.user());
    add("workdir", job_.workdir());
    add("stop-signal", job_.stop_signal());
    options.push_back({"pids-limit", std::to_string(*job_.pids()), job_.pids().span()});
    if (const auto swap = job_.swap()) {
      options.push_back({"memory-swap", image::docker_size(image::memory_with_swap(service_)), swap.span(),
                         job_.memory().span()});
    }
    for (const auto& [name, value] : job_.labels()) {
      options.push_back({"label", name + "=" + word(value), value.span()});
    }
    for (const auto& entry : topology::task_host_entries(model_, *job_, "chronos")) {
      options.push_back({"add-host", entry.to_text(), entry.origins.front(), entry.origins.back()});
    }
    if (job_.log()) std::ranges::move(image::log_options(model_, job_.log()), std::back_inserter(options));
    auto list = Document::array(job_->span);
    for (const auto& option : options) list.add(named_value("key", option));
    return list;
  }

  Document volumes() {
    auto list = Document::array(job_.mounts().span());
    for (const auto& [target, mount] : job_.mounts()) {
      const model::VolumeView volume(model_[*mount.volume()]);
      const auto path = volume.host_path().uniform();
      if (!path || volume.owner() || volume.requires_mount()) {
        refuse(
            mount.span(), fmt::format("the volume `{}`", volume->path),
            "mount a volume that has only a `host_path`, and create it with `slaves { directories = […] }`");
        continue;
      }
      if ((*path + target).find(':') != std::string::npos) {
        refuse(mount.span(), "a mount with `:` in a path", "rename the directory");
      }
      auto entry = Document::object(mount.span());
      entry.on_one_line = true;
      entry.put("containerPath", Document::string(target, mount.key_span()));
      entry.put("hostPath", Document::string(*path, path.span()));
      entry.put("mode",
                Document::string(mount.read_only().is_true() ? "RO" : "RW", mount.read_only().span()));
      list.add(std::move(entry));
    }
    return list;
  }

  std::string word(model::AnyView value) const { return model::word(model_, *value); }

  const model::Model& model_;
  const model::JobView job_;
  const model::Declaration service_;  ///< for the functions that translate the container fields of services
  DiagnosticSink& sink_;
  Document document_ = Document::object(job_->span);
};

}  // namespace

const backend::Engine engine = {.support = supported_fields};

std::map<model::DeclId, Parents> parents_by_job(const model::Model& model) {
  std::map<model::DeclId, Parents> parents;
  for (const auto& edge : model.edges) {
    if (edge.kind == model::EdgeKind::starts && model[edge.from].kind == schema::BlockType::job) {
      parents[edge.from].emplace(model[edge.to].name, &edge);
    }
  }
  return parents;
}

Document build_job(const model::Model& model, const image::Contexts& images, model::DeclId job,
                   const Parents& parents, DiagnosticSink& sink) {
  return JobBuilder(model, job, sink).build(images, parents);
}

}  // namespace herdc::chronos
