// Converts the command, the environment, the labels and the health check of a Compose service.

#include <algorithm>
#include <array>
#include <charconv>

#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/model/schema/docker_options.h"
#include "compiler/support/base/text.h"
#include "tools/import/compose_converter.h"
#include "tools/import/traefik.h"

namespace herdc::importer {
namespace {

/// Keys whose field has the same name.
constexpr std::array switch_fields = {"init", "privileged", "read_only"};

/// Converts a duration in Go's syntax, such as "1m30s".
model::Duration duration_of(std::string_view text) {
  double total = 0;
  while (!text.empty()) {
    double number = 0;
    const auto* end =
        std::from_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed).ptr;
    if (end == text.data()) break;
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    const auto unit = text.substr(0, text.find_first_of("0123456789"));
    total += number * (unit == "h" ? 3600e3 : unit == "m" ? 60e3 : unit == "s" ? 1e3 : unit == "ms" ? 1 : 0);
    text.remove_prefix(unit.size());
  }
  return {total > 0 ? static_cast<std::int64_t>(std::min(total, 1e15)) : 0};  // also for "nan"
}

/// Converts the value of a Compose key to that of the field which herdc copies to the same flag.
Expression field_value(const schema::DockerOption& option, const Input& value) {
  using Type = schema::DockerOption::Type;
  if (option.type == Type::boolean) return value.is_true();
  if (option.type == Type::number) return number_of(value.text());
  if (option.type == Type::size) return model::Bytes{integer_of(value.text())};
  if (option.type == Type::seconds) return duration_of(value.text());
  return value.text();
}

}  // namespace

List ServiceConverter::words_of(const std::string& key) {
  const auto parts = secrets_.in(templates_[key]);
  List list;
  std::string option;  // the previous word, if it takes this one as its value
  for (const auto& word : strings_of(service_[key])) {
    const auto item = draft_.hide_secrets(block_.name, option, word, parts);
    option = dockerfile::pending_option(word);
    const auto* whole_secret = std::get_if<Name>(&item.data);
    list.push_back(whole_secret ? Interpolation{{*whole_secret}} : item);
  }
  return list;
}

void ServiceConverter::add_command() {
  const auto given = service_["entrypoint"];
  auto entrypoint = words_of("entrypoint"), args = words_of("command");
  // An empty `entrypoint` removes that of the image, so the command starts with the program.
  if (given && join(strings_of(given), "").empty()) {
    entrypoint.clear();
    if (args.empty()) {
      return draft_.lose(given.path(), "set `entrypoint` to the default command of the image");
    }
    entrypoint.push_back(args.front());
    args.erase(args.begin());
  }
  // Only `args` can have a secret, and they follow the entrypoint.
  const auto secret = std::ranges::find_if(entrypoint, [](const auto& word) { return !word.uses().empty(); });
  if (secret != entrypoint.begin()) {
    args.insert(args.begin(), secret, entrypoint.end());
    entrypoint.erase(secret, entrypoint.end());
  }
  if (!entrypoint.empty()) block_.set("entrypoint", entrypoint, given.path());
  if (!args.empty()) block_.set("args", args, service_["command"].path());
}

void ServiceConverter::add_restart_policy() {
  const auto policy = service_["deploy"]["restart_policy"];
  auto restart = service_["restart"].text("no");
  if (const auto condition = policy["condition"].text(policy ? "any" : ""); !condition.empty()) {
    restart = condition == "any" ? "always" : condition == "none" ? "no" : condition;
  }
  if (restart == "on-failure" && policy["max_attempts"]) restart += ":" + policy["max_attempts"].text();
  for (const auto* ignored_by_compose : {"delay", "window", "max_attempts"}) {
    policy[ignored_by_compose].accept();
  }
  if (is_job()) {
    draft_.approximate(
        service_.path(),
        "it is a job, which runs again only after a change, with 512MiB and 1 CPU unless it has limits");
  } else if (restart != "always") {
    block_.set("restart", restart, service_["restart"].path());
  }

  const bool stays_exited = restart == "no" || restart.starts_with("on-failure");
  const bool has_ports = !service_["ports"].items().empty() || !service_["expose"].items().empty();
  if (!is_job() && stays_exited && !has_ports) {
    block_.completion_source = service_.path();
  }
}

void ServiceConverter::add_process() {
  add_command();
  if (const auto name = service_["hostname"]; !name.text().empty()) copy("hostname", name, name.text());
  for (const auto& option : schema::docker_options()) {
    if (option.set_by != schema::DockerOption::SetBy::copy || option.compose.empty()) continue;
    if (const auto value = service_[option.compose]; !value.text().empty()) {
      copy(*Name::parse(option.field), value, field_value(option, value));
    }
  }
  for (const auto* key : switch_fields) {
    if (service_[key].is_true()) copy(key, service_[key], true);
  }
  for (const auto& count : {service_["scale"], service_["deploy"]["replicas"]}) {
    if (count.text() != "1") copy("replicas", count, number_of(count.text()));
  }
  for (const auto* only_for_swarm :
       {"endpoint_mode", "labels", "mode", "placement", "rollback_config", "update_config"}) {
    service_["deploy"][only_for_swarm].accept();
  }
  service_["profiles"].accept();  // Compose has applied them
}

Expression ServiceConverter::value_of(const Input& variable) {
  if (const auto* other = add_links(variable.key(), variable.text())) return other->name.member("name");
  if (const auto value = secrets_.as_written(service_, variable)) return *value;
  const auto first_user = blocks_.find(secrets_.first_user_of(service_, variable));
  const auto& owner = first_user == blocks_.end() ? block_.name : first_user->second->name;
  return draft_.hide_secrets(owner, variable.key(), variable.text(),
                             secrets_.in_environment(service_, variable));
}

void ServiceConverter::add_environment() {
  for (const auto& variable : service_["environment"].items()) {
    if (variable) block_.put("env", variable.key(), value_of(variable), variable.path());
  }
}

/// Returns whether `text`, a part of the service's `key`, has a secret that Compose has substituted there.
bool ServiceConverter::has_substituted_secret(const std::string& key, const std::string& text) const {
  return std::ranges::any_of(secrets_.in(templates_[key]), [&](const Secret& secret) {
    return text.find(secret.variable.value) != std::string::npos;
  });
}

void ServiceConverter::add_labels() {
  const auto labels = service_["labels"];
  if (context_.proxy != nullptr) add_routes(draft_, *context_.proxy, block_.name, labels, port_names_);
  for (const auto& label : labels.items()) {
    if (context_.proxy != nullptr && label.key().starts_with("traefik.")) continue;
    if (draft_.has_secret(label.key(), label.text()) || has_substituted_secret("labels", label.text())) {
      draft_.lose(label.path(), "a label cannot contain a secret");
    } else {
      block_.put("labels", label.key(), label.text(), label.path());
    }
  }
}

/// Replaces each secret in a shell command with a variable of the container that has it as its value.
std::string ServiceConverter::with_variables(std::string command) const {
  if (command.find('\'') != std::string::npos) return command;  // single quotes would prevent the expansion
  const auto parts = secrets_.in(templates_["healthcheck"]);
  for (const auto& variable : service_["environment"].items()) {
    for (const auto& secret : secrets_.in_environment(service_, variable)) {
      const auto& value = secret.variable.value;
      const auto is_same = [&](const Secret& part) { return part.variable.value == value; };
      if (value == variable.text() &&
          (draft_.has_secret("", command) || std::ranges::any_of(parts, is_same))) {
        command = replace_all(command, value, "${" + variable.key() + "}");
      }
    }
  }
  return command;
}

void ServiceConverter::add_health_check() {
  const auto check = service_["healthcheck"];
  if (!check) return;
  auto words = strings_of(check["test"]);
  if (check["disable"].is_true() || (!words.empty() && words.front() == "NONE")) {
    check.accept();
    return block_.append("docker_flags", "--no-healthcheck", check.path());
  }
  if (words.size() < 2) return;
  if (words.front() == "CMD-SHELL") {
    words = {"/bin/sh", "-c", with_variables(join({words.begin() + 1, words.end()}, " "))};
  } else {
    words.erase(words.begin());
  }
  if (const auto line = join(words, " ");
      draft_.has_secret("", line) || has_substituted_secret("healthcheck", line)) {
    check.accept();
    return draft_.lose(check.path(),
                       "a health check cannot contain a secret; let a shell read it from a variable");
  }
  block_.put("health", "command", words, check.path());
  // Each key with Docker's default, and then herd's.
  for (const auto& [key, theirs, ours] : std::to_array<std::array<const char*, 3>>(
           {{"interval", "30s", "1m"}, {"timeout", "30s", "5s"}, {"start_period", "0s", "30s"}})) {
    if (const auto value = duration_of(check[key].text(theirs)); value != duration_of(ours)) {
      block_.put("health", key, value, check[key].path());
    }
  }
  if (const auto retries = check["retries"].text("3"); retries != "3") {
    block_.put("health", "retries", number_of(retries), check["retries"].path());
  }
  add_flag("health-start-interval", check["start_interval"]);
}

}  // namespace herdc::importer
