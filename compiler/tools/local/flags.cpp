#include "compiler/tools/local/flags.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "compiler/images/limits.h"
#include "compiler/images/quoting.h"
#include "compiler/images/run_options.h"
#include "compiler/model/apps.h"
#include "compiler/model/schedulers.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"

namespace herdc::local {
namespace {

using artifact::Document;

/// Docker runs the first check after one interval, for which `herdc up` waits. The default of apps is a
/// minute.
constexpr model::Duration max_health_interval{5000};

enum class Shape { string, number, boolean, seconds, list, map };

struct Translation {
  std::string_view flag;
  std::string_view key;  ///< A path in the definition of a service.
  Shape shape;
};
/// Source: the Compose Specification, "Services top-level element".
constexpr auto translations = std::to_array<Translation>({
    {"", "command", Shape::list},
    {"cap-add", "cap_add", Shape::list},
    {"cap-drop", "cap_drop", Shape::list},
    {"entrypoint", "entrypoint", Shape::list},
    {"env", "environment", Shape::map},
    {"health-cmd", "healthcheck.test", Shape::list},
    {"health-interval", "healthcheck.interval", Shape::string},
    {"health-retries", "healthcheck.retries", Shape::number},
    {"health-start-period", "healthcheck.start_period", Shape::string},
    {"health-timeout", "healthcheck.timeout", Shape::string},
    {"hostname", "hostname", Shape::string},
    {"init", "init", Shape::boolean},
    {"label", "labels", Shape::map},
    {"memory", "mem_limit", Shape::string},
    {"memory-swap", "memswap_limit", Shape::string},
    {"no-healthcheck", "healthcheck.disable", Shape::boolean},
    {"pids-limit", "pids_limit", Shape::number},
    {"read-only", "read_only", Shape::boolean},
    {"security-opt", "security_opt", Shape::list},
    {"shm-size", "shm_size", Shape::string},
    {"stop-signal", "stop_signal", Shape::string},
    {"stop-timeout", "stop_grace_period", Shape::seconds},
    {"sysctl", "sysctls", Shape::map},
    {"tmpfs", "tmpfs", Shape::list},
    {"user", "user", Shape::string},
    {"workdir", "working_dir", Shape::string},
});

Document number(std::string digits) {
  return {artifact::Number{std::move(digits)}, {}};
}

/// Returns the flag `flag` with the value that `word` has in one row of the host table.
Flag evaluate(const std::string& flag, const docker::ShellWord& word, const docker::Row& row) {
  Flag result{flag, ""};
  result.value = word.expand([&](const std::string& name) {
    result.varies = true;
    const auto column = std::ranges::find(row.columns, name, [](const auto& pair) { return pair.first; });
    return column == row.columns.end() ? row.address : column->second;
  });
  return result;
}

/// Adds the variables that an app has on every scheduler. Source: Marathon 1.11, `EnvironmentHelper.scala`.
void add_task_variables(const model::Model& model, const Unit& unit, std::size_t index,
                        std::vector<Flag>& flags) {
  const auto set = [&](const std::string& name, const std::string& value) {
    flags.push_back({"env", name + "=" + value});
  };
  set("HOST", unit.containers[index]);
  if (model::engine_with(model, *unit.view, &schema::EngineTraits::uses_mesos)) {
    set("MARATHON_APP_ID", model::app_id(unit.view));
  }
  std::vector<std::string> numbers;
  for (const auto& [name, port] : unit.view.ports().in_written_order()) {
    const auto text = std::to_string(unit.ports.at(name));
    set(fmt::format("PORT{}", numbers.size()), text);
    set("PORT_" + to_upper(name), text);
    if (port.listen()) set("PORT_" + text, text);
    numbers.push_back(text);
  }
  if (numbers.empty()) return;
  set("PORT", numbers.front());
  set("PORTS", join(numbers, ","));
}

/// Adds the flags for the fields that only apps have.
void add_app_flags(model::AppView app, std::vector<Flag>& flags) {
  flags.push_back({"restart", "always"});
  if (const auto health = app.health(); health.command()) {
    flags.push_back({"health-cmd", "CMD"});
    for (const auto word : health.command()) flags.push_back({"health-cmd", *word});
    flags.insert(flags.end(), {{"health-interval",
                                image::docker_duration(std::min(*health.interval(), max_health_interval))},
                               {"health-timeout", image::docker_duration(*health.timeout())},
                               {"health-start-period", image::docker_duration(*health.start_period())},
                               {"health-retries", std::to_string(*health.retries())}});
  }
  if (app.cmd()) flags.insert(flags.end(), {{"entrypoint", "/bin/sh"}, {"", "-c"}, {"", *app.cmd()}});
}

/// Adds the flags for the fields that only jobs have.
void add_job_flags(const model::Model& model, model::JobView job, std::vector<Flag>& flags) {
  if (job.workdir()) flags.push_back({"workdir", *job.workdir()});
  if (const auto hostname = job.hostname().uniform()) flags.push_back({"hostname", *hostname});
  if (job.network()) flags.push_back({"network", *job.network()});
  const char* name = "entrypoint";
  for (const auto word : job.entrypoint()) {
    flags.push_back({std::exchange(name, ""), model::word(model, *word)});
  }
}

}  // namespace

Document literal(std::string_view text) {
  return Document::string(replace_all(text, "$", "$$"), {});
}

void append(Document& object, const std::string& key, Document item) {
  object.as_object()->try_emplace(key, Document::array({})).first->second.add(std::move(item));
}

std::vector<Flag> service_flags(const docker::Container& container, std::size_t index) {
  std::vector<Flag> flags;
  for (const auto& [name, value, origins] : container.flags) {
    const auto flag = evaluate(name, value, container.rows[index]);
    if (name != "health-cmd") {
      flags.push_back(flag);
    } else if (const auto check = json::parse(R"({"test": )" + flag.value + "}")) {
      for (const auto& item : check->texts_at("test")) flags.push_back({name, item});
    }
  }
  for (const auto& word : container.args) flags.push_back(evaluate("", word.text, container.rows[index]));
  return flags;
}

std::vector<Flag> task_flags(const model::Model& model, const Unit& unit, std::size_t index) {
  const auto task = unit.view;
  std::vector<Flag> flags{{"memory", image::docker_size(*task.memory())}};
  if (task.swap()) flags.push_back({"memory-swap", image::memory_with_swap(task)});
  if (task.pids()) flags.push_back({"pids-limit", std::to_string(*task.pids())});
  if (task.user()) flags.push_back({"user", *task.user()});
  if (task.stop_signal()) flags.push_back({"stop-signal", *task.stop_signal()});
  if (task.stop_timeout()) {
    flags.push_back({"stop-timeout", std::to_string(task.stop_timeout()->milliseconds / 1000)});
  }
  DiagnosticSink reported_earlier;
  for (const auto& options :
       {image::run_options(model, task, reported_earlier), image::log_options(model, task.log())}) {
    for (const auto& option : options) flags.push_back({option.name, option.value});
  }
  if (unit.job) {
    add_job_flags(model, unit.job, flags);
  } else {
    add_app_flags(model::AppView(*task), flags);
    add_task_variables(model, unit, index, flags);
  }
  for (const auto& [name, value] : task.env()) {
    flags.push_back({"env", name + "=" + model::word(model, *value)});
  }
  for (const auto& [name, value] : task.labels()) {
    flags.push_back({"label", name + "=" + model::word(model, *value)});
  }
  for (const auto value : task.args()) flags.push_back({"", model::word(model, *value)});
  return flags;
}

void apply(const Flag& flag, Document& service) {
  const auto equals = flag.value.find('=');
  const auto name = flag.value.substr(0, equals), value = flag.value.substr(equals + 1);
  // Any other policy would start the containers whenever this machine boots.
  if (flag.name == "restart" && flag.value != "no") {
    service.put("restart", literal(flag.value.starts_with("on-failure") ? flag.value : "on-failure"));
  }
  if (flag.name == "network" && flag.value == "none") service.put("network_mode", literal("none"));
  if (flag.name == "log-opt" && (name == "max-size" || name == "max-file")) {
    auto& logging = service.object_at("logging", {});
    logging.put("driver", literal("json-file"));
    logging.object_at("options", {}).put(name, literal(value));
  }
  if (flag.name == "ulimit") {
    const auto limits = split(value, ":");
    auto& entry = service.object_at("ulimits", {}).object_at(name, {});
    entry.put("soft", number(limits.front()));
    entry.put("hard", number(limits.back()));
  }
  const auto row = std::ranges::find(translations, flag.name, &Translation::flag);
  // Other security options come from `docker_flags`, and may name files of the host.
  if (row == translations.end() || (flag.name == "security-opt" && flag.value != "no-new-privileges")) return;
  const auto path = split(row->key, ".");
  auto& parent = path.size() == 1 ? service : service.object_at(path.front(), {});
  const auto& key = path.back();
  switch (row->shape) {
    case Shape::string:
      parent.put(key, literal(flag.value));
      break;
    case Shape::number:
      parent.put(key, number(flag.value));
      break;
    case Shape::boolean:
      parent.put(key, Document::boolean(flag.value == "true", {}));
      break;
    case Shape::seconds:
      parent.put(key, literal(flag.value + "s"));
      break;
    case Shape::list:
      append(parent, key, literal(flag.value));
      break;
    case Shape::map:
      parent.object_at(key, {}).put(name, literal(value));
      break;
  }
}

void shorten_default_interval(std::string_view image_interval, Document& service) {
  const auto* own = service.find("healthcheck.interval");
  const std::string_view interval = own != nullptr ? std::string_view(*own->as_string()) : image_interval;
  if (interval != "60s" && interval != "1m") return;
  apply({"health-interval", "2s"}, service);
  apply({"health-retries", "30"}, service);  // a minute, for which a deployment waits too
}

}  // namespace herdc::local
