// Source of the keys and their defaults: docs/docs/rest-api/public/api/v2/types/app.raml of Marathon 1.11.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/schema/foreign_fields.h"
#include "compiler/model/validation/mesos_types.h"
#include "compiler/support/base/decimal.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "tools/import/import.h"

namespace herdc::importer {
namespace {

/// What Marathon reports about an app, and does not accept as a part of its definition.
const Regex status_keys(
    "version|versionInfo|tasks.*|deployments|lastTaskFailure|taskStats|readinessCheckResults");

struct App {
  std::string id;  ///< absolute
  Input definition;
};

/// Returns the absolute form of `id`, which may be relative to the group `base`.
std::string absolute_id(const std::string& base, const std::string& id) {
  std::vector<std::string> parts;
  for (const auto& part : split(id.starts_with('/') ? id : base + "/" + id, "/")) {
    if (part == ".." && !parts.empty()) {
      parts.pop_back();
    } else if (!part.empty() && part != "." && part != "..") {
      parts.push_back(part);
    }
  }
  return "/" + join(parts, "/");
}

void find_apps(const Input& input, const std::string& base, std::vector<App>& apps) {
  if (input.is_list()) {
    for (const auto& item : input.items()) find_apps(item, base, apps);
  } else if (input["app"].is_map()) {
    find_apps(input["app"], base, apps);
  } else if (input["apps"] || input["groups"]) {
    input["version"].accept();
    for (const auto* key : {"apps", "groups"}) {
      find_apps(input[key], absolute_id(base, input["id"].text()), apps);
    }
  } else if (input["id"].is_string() && (input["cmd"] || input["args"] || input["container"])) {
    apps.push_back({absolute_id(base, input["id"].text()), input});
  }
}

/// Converts a value for the `marathon` block. The keys of a map with free names stay as they are.
Expression raw_value(const Input& value) {
  static const Regex free_keys("labels|options|env|secrets");
  if (value.is_number()) return number_of(value.text());
  if (!value.is_map() && !value.is_list()) return scalar_of(value);
  List items;
  Map entries;
  for (const auto& item : value.items()) {
    if (!item) continue;
    if (value.is_list()) {
      items.push_back(raw_value(item));
    } else if (free_keys.matches(value.key())) {
      entries.push_back({item.key(), item.is_number() ? scalar_of(item) : raw_value(item)});
    } else {
      entries.push_back({schema::snake_case(item.key()), raw_value(item)});
    }
  }
  return value.is_list() ? Expression(items) : entries;
}

/// Reads a number, however the input spells it.
std::string digits_of(const Input& value, std::string_view fallback = "") {
  return plain_digits(value.text(fallback));
}

/// Converts a number of MiB, which may have a fraction, to a size.
Expression mebibytes(const std::string& text) {
  const auto number = plain_digits(text);
  if (!std::ranges::all_of(number, is_digit)) return number_of(number, "MiB");
  return model::Bytes{std::min<std::int64_t>(integer_of(number), 1 << 30) << 20};
}

class AppConverter {
 public:
  AppConverter(Draft& draft, const App& app, const std::map<std::string, Block*>& blocks)
      : draft_(draft),
        id_(app.id),
        app_(app.definition),
        container_(app_["container"]),
        docker_(container_["docker"]),
        blocks_(blocks),
        block_(*blocks.at(app.id)) {}

  void run() {
    const auto slash = id_.rfind('/');
    if (id_.substr(slash + 1) != block_.name.text()) {
      block_.set("name", id_.substr(slash + 1), app_["id"].path());
    }
    if (slash > 0) block_.set("group", id_.substr(0, slash), app_["id"].path());
    add_container();
    add_network();
    add_docker_parameters();
    add_process();
    add_ports();
    add_volumes();
    add_health_checks();
    add_readiness_check();
    add_downloads();
    add_scheduling();
    for (const auto& member : app_.items()) {
      if (status_keys.matches(member.key())) {
        member.accept();
      } else {
        pass_on(member, "marathon");
      }
    }
  }

 private:
  /// Passes the unread parts of `value` to Marathon unchanged.
  void pass_on(const Input& value, const Name& group) {
    const auto key = schema::snake_case(value.key());
    if (!value.is_touched() && !value.unread().empty()) {
      block_.put(group, key, raw_value(value), value.path());
    } else if (const auto name = Name::parse(key); name && value.is_map()) {
      for (const auto& member : value.items()) pass_on(member, group.member(*name));
    }
  }

  /// Sets a field to `converted`, unless `value` is missing or that is the default of both Marathon and herd.
  void copy(const Name& field, const Input& value, const Expression& converted,
            const std::optional<Expression>& usual = {}) {
    if (value && converted != usual) block_.set(field, converted, value.path());
  }

  void add_container() {
    if (docker_["image"]) {
      block_.set("image", with_tag(docker_["image"].text()), docker_["image"].path());
    }
    if (to_upper(container_["type"].text()) == "MESOS" && docker_["image"]) {
      copy("containerizer", container_["type"], "mesos");
    }
    copy("force_pull", docker_["forcePullImage"], scalar_of(docker_["forcePullImage"]), false);
  }

  /// Reads `networks`, or else `docker.network`, which Marathon used before 1.5.
  void add_network() {
    auto mode = to_lower(docker_["network"].text("host"));
    if (const auto networks = app_["networks"].items(); !networks.empty()) {
      mode = networks.size() > 1 || networks.front()["name"] || networks.front()["labels"]
                 ? "user"
                 : networks.front()["mode"].text("user");
    }
    is_on_host_ = mode == "host" && !app_["ipAddress"];
    is_bridged_ = mode.ends_with("bridge");
    if (is_on_host_ && docker_["image"]) block_.set("network", "host");
    if (mode == "container") {
      block_.put("marathon", "networks", List{Map{{"mode", "container"}}}, app_["networks"].path());
    }
  }

  void add_docker_parameters() {
    List parameters;
    for (const auto& parameter : docker_["parameters"].items()) {
      const auto key = parameter["key"].text(), value = parameter["value"].text();
      const auto equals = value.find('=');
      if (key != "env" || equals == std::string::npos) {
        parameters.push_back(raw_value(parameter));
        continue;
      }
      add_variable(value.substr(0, equals), value.substr(equals + 1), parameter.path());
      draft_.approximate(parameter.path(), "it is a variable in `env`");
    }
    if (!parameters.empty()) {
      block_.put("marathon.container.docker", "parameters", parameters, docker_["parameters"].path());
    }
  }

  void add_variable(const std::string& name, const std::string& value, const std::string& source) {
    block_.put("env", name, draft_.hide_secrets(block_.name, name, value), source);
  }

  void add_process() {
    copy("cmd", app_["cmd"], app_["cmd"].text(), "");
    copy("args", app_["args"], strings_of(app_["args"]), List{});
    if (app_["user"] && docker_["image"] && to_upper(container_["type"].text()) != "MESOS") {
      block_.put("marathon", "user", app_["user"].text(), app_["user"].path());
    } else {
      copy("user", app_["user"], app_["user"].text());
    }
    copy("instances", app_["instances"], number_of(app_["instances"].text()), 1);
    block_.set("cpus", number_of(app_["cpus"].text("1")), app_["cpus"].path());
    block_.set("memory", mebibytes(app_["mem"].text("128")), app_["mem"].path());
    copy("disk", app_["disk"], mebibytes(app_["disk"].text()), model::Bytes{0});
    copy("gpus", app_["gpus"], number_of(app_["gpus"].text()), 0);
    copy("stop_timeout", app_["taskKillGracePeriodSeconds"],
         number_of(app_["taskKillGracePeriodSeconds"].text(), "s"));
    for (const auto& variable : app_["env"].items()) {
      if (!variable.is_map()) {
        add_variable(variable.key(), variable.text(), variable.path());
        continue;
      }
      auto& secret = draft_.add("secret", variable["secret"].text());
      secret.set("marathon", app_["secrets"][variable["secret"].text()]["source"].text());
      block_.put("env", variable.key(), secret.name, variable.path());
    }
    for (const auto& label : app_["labels"].items()) {
      block_.put("labels", label.key(), label.text(), label.path());
    }
  }

  /// Returns a valid name for the next of `ports`, which no other has.
  std::string port_name(const Input& port, const Input& ports) {
    auto name = port["name"].text();
    if (sema::validate_port_name(name).empty() && std::ranges::count(port_names_, name) == 0) return name;
    auto other = fmt::format("port{}", port_names_.size());
    const auto has_it = [&](const Input& one) { return one["name"].peek() == other; };
    while (std::ranges::any_of(ports.items(), has_it)) other += "x";
    if (!name.empty()) draft_.lose(port["name"].path(), "it is invalid or taken; the port is named " + other);
    return other;
  }

  Map port_entries(const Input& port, bool is_fixed) {
    Map entries;
    const auto add = [&](const char* field, const Input& number) {
      if (digits_of(number, "0") != "0") entries.push_back({field, number_of(number.text())});
    };
    if (is_on_host_) add(is_fixed ? "host_port" : "service", port.is_map() ? port["port"] : port);
    add("listen", port["containerPort"]);
    add("host_port", port["hostPort"]);
    if (!is_on_host_ && !is_bridged_ && digits_of(port["hostPort"]) == "0") {
      draft_.lose(port["hostPort"].path(), "on a container network, a port on the host needs a fixed number");
    }
    add("service", port["servicePort"]);
    const auto protocol = to_lower(replace_all(port["protocol"].text("tcp"), " ", ""));
    if (protocol != "tcp") entries.push_back({"protocol", protocol == "tcp,udp" ? "udp,tcp" : protocol});
    if (!port["labels"].items().empty()) entries.push_back({"labels", raw_value(port["labels"])});
    return entries;
  }

  /// The order is significant, because `$PORT0` and `portIndex` refer to it.
  void add_ports() {
    const auto mappings = container_["portMappings"] ? container_["portMappings"] : docker_["portMappings"];
    const auto ports = !is_on_host_              ? mappings
                       : app_["portDefinitions"] ? app_["portDefinitions"]
                                                 : app_["ports"];
    app_["ports"].accept();  // otherwise they repeat the service ports
    if (!is_on_host_) app_["portDefinitions"].accept();
    const bool is_fixed = app_["requirePorts"].is_true();
    if (is_on_host_ && !ports) {  // Marathon then assigns one port
      port_names_.emplace_back("default");
      block_.put("ports", "default", Map{});
    }
    for (const auto& port : ports.items()) {
      port_names_.push_back(port_name(port, ports));
      block_.fields.push_back({.group = "ports",
                               .key = port_names_.back(),
                               .value = port_entries(port, is_fixed),
                               .source = port.path(),
                               .optional_entries = {"listen", "host_port", "service", "protocol", "labels"},
                               .keeps_position = true});
    }
    if (!port_names_.empty()) {
      draft_.approximate(app_.path(),
                         "once you declare agents or a proxy, its ports admit only the cluster; name other "
                         "clients in `tasks_allow_from`, and in the `allow_from` of `service_ports`");
    }
  }

  /// Passes the volumes to Marathon unchanged unless `mounts` can express all of them.
  void add_volumes() {
    const auto volumes = container_["volumes"].items();
    const auto is_mount = [&](const Input& volume) {
      const auto is_mounted = [&](const Input& other) {
        return other["hostPath"].text() == volume["containerPath"].text();
      };
      if (volume["persistent"]) {
        // Marathon finds the data by the name of the volume, which is that of its block.
        return volume["persistent"]["constraints"].items().empty() &&
               draft_.is_available(volume["containerPath"].text()) &&
               std::ranges::any_of(volumes, is_mounted);
      }
      const auto is_source = [&](const Input& other) {
        return other["containerPath"].text() == volume["hostPath"].text();
      };
      return volume["containerPath"].text().starts_with('/') && !volume["external"] &&
             (volume["hostPath"].text().starts_with('/') || std::ranges::any_of(volumes, is_source));
    };
    if (volumes.empty()) return;
    if (docker_["image"] && std::ranges::all_of(volumes, is_mount)) {
      for (const auto& volume : volumes) add_volume(volume);
      return;
    }
    if (!docker_["image"]) block_.put("marathon.container", "type", "MESOS");
    block_.put("marathon.container", "volumes", raw_value(container_["volumes"]),
               container_["volumes"].path());
  }

  void add_volume(const Input& volume) {
    const auto target = volume["containerPath"].text(), path = volume["hostPath"].text();
    const auto siblings = container_["volumes"].items();
    // Marathon mounts a persistent volume in the sandbox, and a second entry brings it into the container.
    const auto find = [&](const char* key, const std::string& text) {
      return std::ranges::find_if(siblings, [&](const Input& other) { return other[key].text() == text; });
    };
    if (volume["persistent"] && find("hostPath", target) != siblings.end()) return volume["mode"].accept();
    const auto origin = path.starts_with('/') || find("containerPath", path) == siblings.end()
                            ? volume
                            : *find("containerPath", path);
    const auto persistent = origin["persistent"];
    const auto name = persistent ? path : block_.name.text() + "-" + target.substr(target.rfind('/') + 1);
    auto& block = draft_.add("volume", name);
    if (persistent) {
      if (block.name.text() != name) {
        draft_.lose(origin.path(), "the volume is now named " + block.name.text());
      }
      block.set("size", mebibytes(persistent["size"].text()));
      if (persistent["type"].text("root") != "root") block.set("disk", persistent["type"].text());
      if (persistent["maxSize"]) block.set("max_size", mebibytes(persistent["maxSize"].text()));
      app_["residency"].accept();  // Marathon derives it
    } else {
      block.set("host_path", path);
    }
    const bool is_read_only = volume["mode"].text() == "RO";
    const Expression read_only = Map{{"volume", block.name}, {"read_only", true}};
    block_.put("mounts", target, is_read_only ? read_only : block.name, volume.path());
  }

  /// Adds `field = VALUE` unless the value is `usual`.
  static void add_entry(Map& entries, const char* field, const Input& value, std::string_view usual,
                        std::string_view unit = "") {
    if (digits_of(value, usual) == usual) return;
    entries.push_back({field, unit.empty() ? raw_value(value) : number_of(value.text(), unit)});
  }

  /// Passes the checks to Marathon unchanged if one has a setting that `health` lacks.
  void add_health_checks() {
    const auto checks = app_["healthChecks"];
    if (std::ranges::any_of(checks.items(), [](const Input& check) {
          return check["port"] || digits_of(check["delaySeconds"], "15") != "15" ||
                 check["ipProtocol"].text("IPv4") != "IPv4" || check["ignoreHttp1xx"].is_true();
        })) {
      return block_.put("marathon", "health_checks", raw_value(checks), checks.path());
    }
    for (const auto& check : checks.items()) {
      const auto protocol = check["protocol"].text("HTTP");
      Map entries{{"protocol", protocol}};
      const auto index = static_cast<std::size_t>(integer_of(digits_of(check["portIndex"])));
      if (index > 0 && protocol != "COMMAND") {
        entries.push_back({"port", index < port_names_.size() ? port_names_[index] : ""});
      }
      if (protocol.find("HTTP") != std::string::npos) add_entry(entries, "path", check["path"], "/");
      check["path"].accept();
      add_entry(entries, "command", check["command"]["value"], "");
      add_entry(entries, "interval", check["intervalSeconds"], "60", "s");
      add_entry(entries, "timeout", check["timeoutSeconds"], "20", "s");
      add_entry(entries, "retries", check["maxConsecutiveFailures"], "3");
      add_entry(entries, "start_period", check["gracePeriodSeconds"], "300", "s");
      if (std::ranges::none_of(block_.fields, [](const Field& field) { return field.is("health"); })) {
        block_.set("health", entries, check.path());
      } else {
        block_.append("health_checks", entries, check.path());
      }
    }
  }

  void add_readiness_check() {
    if (const auto checks = app_["readinessChecks"].items(); !checks.empty()) {
      const auto& check = checks.front();
      Map entries{{"port", check["portName"].text("http-api")}};
      add_entry(entries, "protocol", check["protocol"], "HTTP");
      add_entry(entries, "path", check["path"], "/");
      add_entry(entries, "interval", check["intervalSeconds"], "30", "s");
      add_entry(entries, "timeout", check["timeoutSeconds"], "10", "s");
      if (check["httpStatusCodesForReady"]) {
        entries.push_back({"statuses", raw_value(check["httpStatusCodesForReady"])});
      }
      check["name"].accept();
      block_.set("readiness", entries, check.path());
    }
  }

  void add_downloads() {
    if (!app_["fetch"].items().empty()) app_["uris"].accept();  // they repeat `fetch`
    for (const auto& file : (app_["fetch"].items().empty() ? app_["uris"] : app_["fetch"]).items()) {
      Map entries{{"uri", (file.is_map() ? file["uri"] : file).text()}};
      add_entry(entries, "to", file["destPath"], "");
      add_entry(entries, "extract", file["extract"], "true");
      add_entry(entries, "executable", file["executable"], "false");
      add_entry(entries, "cache", file["cache"], "false");
      block_.append("fetch", entries, file.path());
    }
  }

  /// Converts the fraction of the tasks that must stay healthy to the percentage of the others.
  void add_batch_size(const Input& capacity) {
    const auto healthy = Decimal::parse_scientific(capacity.text("1"));
    if (!healthy || healthy->millionths() < 0 || healthy->millionths() > Decimal::scale) {
      draft_.lose(capacity.path(), "it is not a number from 0 to 1 with at most six decimal places");
    } else if (healthy->millionths() < Decimal::scale) {
      const auto percent = Decimal::from_millionths(100 * (Decimal::scale - healthy->millionths()));
      block_.put("upgrade", "batch_size", percent.to_text() + "%", capacity.path());
    }
  }

  /// Writes Marathon's defaults too, because herdc would choose others.
  void add_strategies() {
    const auto volumes = container_["volumes"].items();
    const auto is_persistent = [](const Input& volume) { return bool(volume["persistent"]); };
    const bool is_resident = std::ranges::any_of(volumes, is_persistent);
    const auto upgrade = app_["upgradeStrategy"];
    if (upgrade || !is_resident) {  // herdc leaves the default for such an app to Marathon
      add_batch_size(upgrade["minimumHealthCapacity"]);
      const auto surge = upgrade["maximumOverCapacity"];
      block_.put("upgrade", "maximum_over_capacity", number_of(surge.text("1")), surge.path());
    }
    if (!volumes.empty() && !is_resident && !app_["unreachableStrategy"]) {
      draft_.approximate(app_["unreachableStrategy"].path(),
                         "a task that is the only writer of a volume is not replaced while its agent is "
                         "unreachable");
    }
  }

  void add_scheduling() {
    for (const auto& constraint : app_["constraints"].items()) {
      block_.append("constraints", strings_of(constraint), constraint.path());
    }
    copy("accepted_roles", app_["acceptedResourceRoles"], strings_of(app_["acceptedResourceRoles"]), List{});
    add_strategies();
    for (const auto& dependency : app_["dependencies"].items()) {
      const auto other = blocks_.find(absolute_id(id_.substr(0, id_.rfind('/')), dependency.text()));
      if (other == blocks_.end()) {
        draft_.lose(dependency.path(), "it is not an imported app");
      } else {
        block_.append("after", other->second->name, dependency.path());
      }
    }
  }

  Draft& draft_;
  const std::string id_;
  const Input app_, container_, docker_;
  const std::map<std::string, Block*>& blocks_;  ///< by ID
  Block& block_;
  bool is_on_host_ = true, is_bridged_ = false;
  std::vector<std::string> port_names_;
};

/// An app needs a scheduler, of which its definition says nothing. The placeholder needs no package that
/// `herdc lock` cannot verify, and its address is reserved for documentation (RFC 5737).
void add_placeholder_scheduler(Draft& draft) {
  auto& machines = draft.add("machines", "masters");
  machines.comment = "Replace this host and its service with your Mesos cluster, or with another scheduler.";
  machines.set("hosts", "master1");
  machines.set("address", "192.0.2.1");
  auto& scheduler = draft.add("service", "marathon");
  scheduler.comment =
      "To keep the apps open to everyone, set `tasks_allow_from = \"0.0.0.0/0\"` in your agents.";
  scheduler.set("image", Name("std.marathon.base"));
  scheduler.set("provides", "marathon");
  scheduler.set("on", machines.name);
  scheduler.set("memory", model::Bytes{1 << 30});
  scheduler.set("cpus", 1);
  scheduler.put("ports", "http", Map{{"listen", 8080}, {"allow_from", "cluster"}});
}

}  // namespace

Status add_marathon_apps(Draft& draft, const std::vector<Input>& inputs) {
  std::vector<App> apps;
  for (const auto& input : inputs) {
    const auto before = apps.size();
    find_apps(input, "", apps);
    if (apps.size() == before) {
      return Failure{fmt::format("`{}` has no app, which needs an `id`, and `cmd`, `args` or `container`",
                                 input.path())};
    }
  }
  add_placeholder_scheduler(draft);
  std::map<std::string, Block*> blocks;
  for (const auto& app : apps) {
    if (!blocks.emplace(app.id, &draft.add("app", app.id.substr(app.id.rfind('/') + 1))).second) {
      return Failure{fmt::format("the app `{}` is defined twice", app.id)};
    }
  }
  for (const auto& app : apps) AppConverter(draft, app, blocks).run();
  for (const auto& input : inputs) draft.lose_unread(input);
  draft.drop_exposed_secrets();
  return success();
}

}  // namespace herdc::importer
