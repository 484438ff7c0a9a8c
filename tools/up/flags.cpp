#include "tools/up/flags.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "compiler/images/limits.h"
#include "compiler/images/quoting.h"
#include "compiler/images/run_options.h"
#include "compiler/model/apps.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/schema/docker_options.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"

namespace herdc::local {
namespace {

using artifact::Document;

/// Docker runs the first check after one interval, for which `herdc up` waits. The default of apps is a
/// minute.
constexpr model::Duration max_health_interval{5000};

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
  for (const auto& own : container.flags) {
    const auto flag = evaluate(own.name, own.value, container.rows[index]);
    if (flag.name != "health-cmd") {
      flags.push_back(flag);
    } else if (const auto check = json::parse(R"({"test": )" + flag.value + "}")) {
      for (const auto& item : check->texts_at("test")) flags.push_back({flag.name, item});
    }
  }
  for (const auto& word : container.args) flags.push_back(evaluate("", word.text, container.rows[index]));
  return flags;
}

std::vector<Flag> task_flags(const model::Model& model, const Unit& unit, std::size_t index) {
  const auto task = unit.view;
  std::vector<Flag> flags{{"memory", image::docker_size(*task.memory())}};
  if (task.swap()) flags.push_back({"memory-swap", image::docker_size(image::memory_with_swap(task))});
  DiagnosticSink reported_earlier;
  for (const auto& options : {image::copied_options(task), image::run_options(model, task, reported_earlier),
                              image::log_options(model, task.log())}) {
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
  if (flag.name.empty()) return append(service, "command", literal(flag.value));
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
  const auto option = schema::docker_option(flag.name);
  // Any other flag without a field comes from `docker_flags`, and may expose this machine.
  const bool is_own =
      flag.name == "no-healthcheck" || (flag.name == "security-opt" && flag.value == "no-new-privileges");
  if (option.compose.empty() || (option.field.empty() && !is_own)) return;
  const auto path = split(option.compose, ".");
  auto& parent = path.size() == 1 ? service : service.object_at(path.front(), {});
  const auto& key = path.back();
  using Type = schema::DockerOption::Type;
  switch (option.type) {
    case Type::string:
    case Type::size:
      parent.put(key, literal(flag.value));
      break;
    case Type::number:
      parent.put(key, number(flag.value));
      break;
    case Type::boolean:
      parent.put(key, Document::boolean(flag.value == "true", {}));
      break;
    case Type::seconds:
      parent.put(key, literal(flag.value + "s"));
      break;
    case Type::words:
    case Type::list:
      append(parent, key, literal(flag.value));
      break;
    case Type::map:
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
