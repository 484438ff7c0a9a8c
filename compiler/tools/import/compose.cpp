// Source of the keys and their defaults: the Compose Specification, as compose-go 2 normalizes it.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>

#include "compiler/formats/dockerfile/image_name.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/tools/import/import.h"
#include "compiler/tools/import/traefik.h"

namespace herdc::importer {
namespace {

using Pair = std::pair<std::string_view, std::string_view>;

/// Keys with the field that takes the same value.
constexpr auto string_fields = std::to_array<Pair>(
    {{"hostname", "hostname"}, {"stop_signal", "stop_signal"}, {"user", "user"}, {"working_dir", "workdir"}});
constexpr std::array switch_fields = {"init", "privileged", "read_only"};
/// Keys with the flag of `docker create` that takes each of their values.
constexpr auto flag_keys = std::to_array<Pair>({
    {"cgroup", "cgroupns"},
    {"cgroup_parent", "cgroup-parent"},
    {"cpu_shares", "cpu-shares"},
    {"cpuset", "cpuset-cpus"},
    {"device_cgroup_rules", "device-cgroup-rule"},
    {"dns_opt", "dns-option"},
    {"dns_search", "dns-search"},
    {"domainname", "domainname"},
    {"group_add", "group-add"},
    {"ipc", "ipc"},
    {"mac_address", "mac-address"},
    {"mem_reservation", "memory-reservation"},
    {"mem_swappiness", "memory-swappiness"},
    {"oom_kill_disable", "oom-kill-disable"},
    {"oom_score_adj", "oom-score-adj"},
    {"pid", "pid"},
    {"runtime", "runtime"},
    {"security_opt", "security-opt"},
    {"stdin_open", "interactive"},
    {"tty", "tty"},
    {"userns_mode", "userns"},
    {"uts", "uts"},
});
constexpr auto port_names = std::to_array<Pair>({{"22", "ssh"},
                                                 {"25", "smtp"},
                                                 {"80", "http"},
                                                 {"443", "https"},
                                                 {"3306", "mysql"},
                                                 {"5432", "sql"},
                                                 {"6379", "redis"}});

/// Converts a duration in Go's syntax, such as "1m30s", to milliseconds.
std::int64_t milliseconds_of(std::string_view text) {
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
  return static_cast<std::int64_t>(std::min(total, 1e15));
}

bool is_absolute_below(const std::string& path, const std::string& directory) {
  return (path + "/").starts_with(directory);
}

/// What the services of all projects share.
struct Context {
  Draft& draft;
  const ComposeSettings& settings;
  std::map<std::string, std::string> volumes = {};  ///< the blocks, by host path or by Docker's name
  std::set<std::string> external_networks = {};     ///< Docker's names
  std::map<const Block*, std::vector<std::string>> networks = {};
  std::vector<std::pair<Block*, Field>> widened_aliases =
      {};  ///< those that had a smaller scope in the input
  std::set<std::string> declared_networks = {};
  bool has_several_projects = false;
  Block* proxy = nullptr;
};

struct Port {
  std::int64_t listen, last, published;  ///< `published` is 0 for a private port
  std::string protocol, address, source;
};

class ServiceConverter {
 public:
  ServiceConverter(Context& context, const ComposeProject& project,
                   const std::map<std::string, Block*>& blocks, const Input& service)
      : context_(context),
        draft_(context.draft),
        project_(project),
        blocks_(blocks),
        service_(service),
        block_(*blocks.at(service.key())) {}

  void run() {
    add_image();
    block_.set("on", service_["x-herd-hosts"].text(project_.hosts + (is_job() ? ".hosts[0]" : "")));
    if (!is_job())
      block_.set("adopts",
                 quote(service_["x-herd-adopts"].text(project_.model["name"].text() + "/" + service_.key())));
    add_process();
    add_limits();
    add_networks();
    add_dependencies();
    add_ports();
    for (const auto& mount : service_["volumes"].items()) add_mount(mount);
    add_files();
    add_environment();
    add_labels();
    add_health_check();
    add_host_options();
    add_flags();
  }

 private:
  bool is_job() const { return block_.kind == "job"; }
  void copy(std::string field, const Input& value, const std::string& text) {
    if (value) block_.set(std::move(field), text, value.path());
  }
  void flag(std::string_view name, const Input& value) {
    const auto text = value.text();
    if (text.empty() || text == "false") return;
    block_.append("docker_flags",
                  quote(text == "true" ? fmt::format("--{}", name) : fmt::format("--{}={}", name, text)),
                  value.path());
  }
  std::string relative(const std::string& path) const {
    return std::filesystem::path(path).lexically_proximate(context_.settings.directory).string();
  }

  /// Compose builds an image only if it cannot pull it.
  void add_image() {
    const auto built = service_["build"] ? add_build(service_["build"]) : "";
    const auto policy = service_["pull_policy"];
    if (policy) draft_.approximate(policy.path(), "herd.lock pins the image");
    if (service_["platform"].text().starts_with("linux/"))
      draft_.approximate(service_["platform"].path(), "the `architecture` of the hosts selects the image");
    auto reference = service_["image"].text();
    if (policy.text() == "build" || reference.empty())
      return block_.set("image", {built, {built}}, service_["build"].path());
    if (const auto digest = service_["x-herd-digest"]; digest) {
      const auto name = dockerfile::parse_image_name(reference);
      if (!name || digest.text().empty()) {
        const auto skeleton =
            draft_.add_skeleton(block_.name, service_["image"].path(), reference + " is in no registry");
        return block_.set("image", {skeleton, {skeleton}});
      }
      if (name->digest.empty() &&
          draft_.pins.emplace(name->text(), digest.text()).first->second != digest.text())
        reference += "@" + digest.text();
    }
    block_.set("image", image_literal(reference), service_["image"].path());
    block_.fields.back().fallback = built;
  }

  std::string add_build(const Input& build) {
    auto& image = draft_.add("image", block_.name + "-image", build.path());
    const std::filesystem::path context = build["context"].text();
    auto dockerfile = (context / build["dockerfile"].text("Dockerfile")).lexically_normal();
    if (const auto text = build["dockerfile_inline"].text(); !text.empty()) {
      dockerfile = fmt::format("{}images/{}/Dockerfile", context_.settings.directory, image.name);
      image.files[relative(dockerfile)] = text;
    }
    image.dockerfile = relative(dockerfile);
    image.context = relative(context);
    image.set("dockerfile", quote(image.dockerfile));
    if (relative(dockerfile.parent_path()) != image.context) image.set("context", quote(image.context));
    if (build["target"]) image.set("target", quote(build["target"].text()));
    for (const auto& argument : build["args"].items())
      if (argument) image.put("build_args", argument.key(), quote(argument.text()), argument.path());
    for (const auto& label : build["labels"].items())
      image.put("labels", label.key(), quote(label.text()), label.path());
    for (const auto* key : {"cache_from", "cache_to", "no_cache", "pull", "network", "tags"})
      if (build[key]) {
        build[key].accept();
        draft_.approximate(build[key].path(), "herdc decides how to build and name an image");
      }
    return image.name;
  }

  void add_words(const char* field, const Input& words) {
    Expression list("");
    std::string option;
    for (const auto& word : strings_of(words)) {
      auto item =
          draft_.hide_secrets(block_.name, std::exchange(option, dockerfile::pending_option(word)), word);
      if (!item.text.starts_with('"')) item.text = "\"\\(" + item.text + ")\"";
      list.text += (list.text.empty() ? "" : ", ") + item.text;
      list.uses.insert(list.uses.end(), item.uses.begin(), item.uses.end());
    }
    // An empty `entrypoint` removes that of the image, whereas an empty `command` has no effect.
    if (!list.text.empty() || (words && words.key() == "entrypoint"))
      block_.set(field, {"[" + list.text + "]", list.uses}, words.path());
  }

  void add_process() {
    const auto policy = service_["deploy"]["restart_policy"];
    auto restart = service_["restart"].text("no");
    if (const auto condition = policy["condition"].text(policy ? "any" : ""); !condition.empty())
      restart = condition == "any" ? "always" : condition == "none" ? "no" : condition;
    if (restart == "on-failure" && policy["max_attempts"]) restart += ":" + policy["max_attempts"].text();
    for (const auto* ignored_by_compose : {"delay", "window", "max_attempts"})
      policy[ignored_by_compose].accept();
    if (is_job())
      draft_.approximate(
          service_.path(),
          "it is a job, which runs again only after a change, with 512MiB and 1 CPU unless it has limits");
    else if (restart != "always")
      block_.set("restart", quote(restart), service_["restart"].path());
    add_words("entrypoint", service_["entrypoint"]);
    add_words("args", service_["command"]);
    for (const auto& [key, field] : string_fields)
      if (const auto text = service_[key].text(); !text.empty())
        copy(std::string(field), service_[key], quote(text));
    for (const auto* key : switch_fields)
      if (service_[key].is_true()) copy(key, service_[key], "true");
    copy("stop_timeout", service_["stop_grace_period"],
         duration_literal(milliseconds_of(service_["stop_grace_period"].text())));
    for (const auto& count : {service_["scale"], service_["deploy"]["replicas"]})
      if (count.text() != "1") copy("replicas", count, count.text());
    for (const auto* only_for_swarm :
         {"endpoint_mode", "labels", "mode", "placement", "rollback_config", "update_config"})
      service_["deploy"][only_for_swarm].accept();
    service_["profiles"].accept();  // Compose has applied them
  }

  void add_limits() {
    const auto resources = service_["deploy"]["resources"], limits = resources["limits"];
    std::int64_t memory = 0;
    for (const auto& value : {service_["mem_limit"], limits["memory"]})
      if (const auto bytes = integer_of(value.text()); bytes > 0)
        copy("memory", value, size_literal(memory = bytes));
    if (const auto total = service_["memswap_limit"]; total && integer_of(total.text()) != memory)
      copy("swap", total, size_literal(integer_of(total.text()) - memory));
    for (const auto& value : {service_["cpus"], limits["cpus"]})
      if (value.text() != "0") copy("cpus", value, value.text());
    for (const auto& value : {service_["pids_limit"], limits["pids"]}) copy("pids", value, value.text());
    copy("shm_size", service_["shm_size"], size_literal(integer_of(service_["shm_size"].text())));
    flag("memory-reservation", resources["reservations"]["memory"]);
    resources["reservations"]["cpus"].accept();  // only Swarm reads it
    for (const auto& request : {resources["reservations"]["devices"], service_["gpus"]})
      for (const auto& device : request.items()) add_gpus(device);
    for (const auto& limit : service_["ulimits"].items()) {
      static const Regex sizes("memlock|core|stack|data|fsize|msgqueue");
      const auto literal = [&](const Input& value) {
        const auto number = integer_of(value.text());
        return number < 0                   ? quote("unlimited")
               : sizes.matches(limit.key()) ? size_literal(number)
                                            : std::to_string(number);
      };
      const auto soft = literal(limit.is_map() ? limit["soft"] : limit),
                 hard = literal(limit.is_map() ? limit["hard"] : limit);
      block_.put("ulimits", limit.key(), soft == hard ? soft : record({"soft = " + soft, "hard = " + hard}),
                 limit.path());
    }
  }

  void add_gpus(const Input& device) {
    if (device["driver"] && device["driver"].text() != "nvidia")
      return draft_.lose(device.path(), "only NVIDIA's GPUs are supported");
    auto capabilities = strings_of(device["capabilities"]);
    std::erase(capabilities, "gpu");
    const auto count = integer_of(device["count"].text());
    std::vector entries{device["device_ids"]
                            ? "ids = " + quote_all(strings_of(device["device_ids"]))
                            : "count = " + (count > 0 ? std::to_string(count) : quote("all"))};
    if (!capabilities.empty()) entries.push_back("capabilities = " + quote_all(capabilities));
    block_.set("gpus", record(entries), device.path());
  }

  /// Declares a network of the project. Returns its name in the source.
  std::string declare_network(const std::string& key) {
    const auto network = project_.model["networks"][key];
    const auto docker_name = network["name"].text(key);
    // Other projects may join a network that has a name of its own, so it keeps that.
    const bool is_external = context_.external_networks.contains(docker_name) ||
                             (docker_name != key && docker_name != project_.model["name"].text() + "_" + key);
    if (is_external && !network["external"].is_true())
      draft_.approximate(network.path(), "the network is external, so create it on a host that lacks it");
    const bool is_internal = network["internal"].is_true();
    if (const auto driver = network["driver"]; driver && driver.text() != "bridge")
      draft_.lose(driver.path(), "the network is a bridge; create it yourself, and declare it as `external`");
    network["attachable"].accept();
    if (network["ipam"]["driver"].is_string() && network["ipam"]["driver"].text() != "default")
      draft_.lose(network["ipam"]["driver"].path(), "herd has no equivalent");
    const auto name = is_external || context_.has_several_projects ? docker_name
                      : key == "default" && is_internal            ? "internal"
                                                                   : key;
    if (!is_external && name != "default")
      draft_.approximate(network.path(), "the network has another name in Docker");
    if (name != "default" && context_.declared_networks.insert(name).second)
      draft_.blocks.front().put("networks", name,
                                is_external   ? "{ external = true }"
                                : is_internal ? "{ internal = true }"
                                              : "{}",
                                network.path());
    if (!is_internal) has_outside_network_ = true;
    return name;
  }

  void add_networks() {
    const auto mode = service_["network_mode"];
    mode_ = mode.text("bridge");
    if (mode_ == "host" || mode_ == "none") return copy("network", mode, quote(mode_));
    if (mode_ != "bridge" && mode_ != "default") {
      draft_.lose(mode.path(), "containers cannot share a network namespace, so this one has no network");
      return block_.set("network", quote(mode_ = "none"));
    }
    if (mode)
      draft_.approximate(mode.path(), "it is on the cluster's network instead of Docker's default bridge");
    std::vector<std::string> names;
    for (const auto& network : service_["networks"].items()) {
      names.push_back(declare_network(network.key()));
      for (const auto& alias : network["aliases"].items()) {
        add_alias(alias.text(), alias.path());
        if (service_["networks"].items().size() > 1)
          context_.widened_aliases.push_back({&block_, {"aliases", "", quote(alias.text()), alias.path()}});
      }
    }
    if (names.empty()) has_outside_network_ = true;
    if (context_.proxy != nullptr && has_routes(service_["labels"]) &&
        std::ranges::count(names, "default") == 0) {
      names.emplace_back("default");
      has_outside_network_ = true;
    }
    context_.networks[&block_] = names.empty() ? std::vector<std::string>{"default"} : names;
    if (!names.empty() && names != std::vector<std::string>{"default"})
      block_.set("networks", quote_all(names), service_["networks"].path());
    add_alias(service_["x-herd-name"].text(service_.key()), service_.path());
    add_alias(service_["container_name"].text(), service_["container_name"].path());
  }

  void add_alias(const std::string& name, const std::string& source) {
    if (!name.empty() && name != block_.name && !is_job()) block_.append("aliases", quote(name), source);
  }

  void add_dependencies() {
    if (const auto name = service_["container_name"]; name && name.text() != block_.name)
      draft_.approximate(name.path(),
                         "the container is named after its service, and has this name as an alias");
    for (const auto& dependency : service_["depends_on"].items()) {
      dependency.accept();  // `after` waits for the health check or the job, which is the strictest condition
      if (const auto other = blocks_.find(dependency.key()); other != blocks_.end())
        block_.append("after", other->second->name, dependency.path());
    }
    for (const auto& link : service_["links"].items()) {
      const auto names = split(link.text(), ":");
      const auto other = blocks_.find(names.front());
      if (other == blocks_.end()) draft_.lose(link.path(), "that container is not imported");
      if (other == blocks_.end() || names.back() == other->second->name) continue;
      other->second->append("aliases", quote(names.back()), link.path());
      context_.widened_aliases.push_back({other->second, {"aliases", "", quote(names.back()), link.path()}});
    }
  }

  /// Refers to the services whose names a variable uses as a host. Returns one that is the whole value.
  const Block* add_links(const std::string& variable, const std::string& value) {
    static const Regex host_variable("(?i).*(host|hostname|server|addr|address)");
    for (const auto& [key, other] : blocks_) {
      if (other == &block_ || other->name != key || other->kind != "service") continue;
      const bool is_whole = value == key && host_variable.matches(variable);
      if (service_["depends_on"][key] && is_whole) return other;
      if (!service_["depends_on"][key] &&
          (is_whole || Regex(fmt::format("(.*[/@ ,=])?{0}:[0-9].*|.*(//|@){0}(/.*)?", key)).matches(value)))
        block_.append("links", other->name);
    }
    return nullptr;
  }

  std::vector<Port> read_ports() {
    std::vector<Port> ports;
    for (const auto& entry : service_["ports"].items()) {
      const auto listen = integer_of(entry["target"].text());
      Port port{listen,
                listen,
                integer_of(entry["published"].text()),
                entry["protocol"].text("tcp"),
                entry["host_ip"].text("0.0.0.0"),
                entry.path()};
      for (const auto* key : {"mode", "name", "app_protocol"}) entry[key].accept();
      if (port.published == 0)
        draft_.approximate(entry.path(), "it is published under its own number instead of a random one");
      port.published = !has_outside_network_ ? 0 : port.published == 0 ? listen : port.published;
      auto* previous = ports.empty() ? nullptr : &ports.back();
      // Compose expands ranges. Two neighbors are probably not one.
      if (previous != nullptr && previous->last + 1 == listen &&
          previous->published - previous->listen == port.published - listen &&
          previous->protocol == port.protocol && previous->address == port.address &&
          service_["ports"].items().size() > 8)
        previous->last = listen;
      else
        ports.push_back(port);
    }
    const auto add_private = [&](const std::string& text, const std::string& source) {
      const auto parts = split(text, "/"), range = split(parts.front(), "-");
      const Port port{integer_of(range.front()),
                      integer_of(range.back()),
                      0,
                      parts.size() > 1 ? parts[1] : "tcp",
                      "",
                      source};
      if (std::ranges::none_of(ports, [&](const Port& other) {
            return other.listen <= port.listen && port.listen <= other.last &&
                   other.protocol == port.protocol;
          }))
        ports.push_back(port);
    };
    for (const auto& entry : service_["expose"].items()) add_private(entry.text(), entry.path());
    if (context_.proxy != nullptr && has_routes(service_["labels"]))
      for (const auto& route : traefik_routes(service_["labels"]))
        if (!route.port.empty()) add_private(route.port, route.source);
    return ports;
  }

  void add_ports() {
    if (mode_ == "host" || mode_ == "none") {  // Docker ignores them
      service_["ports"].accept();
      return service_["expose"].accept();
    }
    std::set<std::string> names;
    for (const auto& port : read_ports()) {
      const auto known = std::ranges::find(port_names, std::to_string(port.listen), &Pair::first);
      auto name = known != port_names.end() && port.protocol == "tcp"
                      ? std::string(known->second)
                      : fmt::format("{}{}", port.protocol, port.listen);
      while (!names.insert(name).second) name += fmt::format("-{}", names.size());
      std::vector entries{fmt::format("listen = {}", port.listen)};
      if (port.last != port.listen) entries.push_back(fmt::format("last = {}", port.last));
      if (port.protocol != "tcp") entries.push_back("protocol = " + quote(port.protocol));
      if (port.published != 0 && port.published != port.listen)
        entries.push_back(fmt::format("host_port = {}", port.published));
      entries.push_back(port.published == 0 ? "publish = false" : "address = " + quote(port.address));
      if (port.published != 0 && port.address == "0.0.0.0")
        draft_.approximate(port.source, "it is published on all IPv4 addresses, but not on IPv6");
      block_.put("ports", name, record(entries), port.source);
      if (port.protocol == "tcp") port_names_.emplace(std::to_string(port.listen), name);
    }
  }

  /// Keeps Docker's name of the volume, so that the service finds the data.
  std::string declare_named_volume(const std::string& key) {
    const auto volume = project_.model["volumes"][key];
    const auto docker_name = volume["name"].text(key), driver = volume["driver"].text("local");
    volume["external"].accept();
    std::vector<std::string> entries{"driver = " + quote(driver), "name = " + quote(docker_name)}, options;
    for (const auto& option : volume["driver_opts"].items())
      options.push_back(key_literal(option.key()) + " = " + quote(option.text()));
    if (!options.empty()) entries.push_back("options = " + record(options));
    auto& name = context_.volumes[docker_name];
    if (name.empty()) {
      auto& block = draft_.add("volume", context_.has_several_projects ? docker_name : key, volume.path());
      block.set("external", record(entries));
      name = block.name;
    }
    return name;
  }

  std::string declare_host_path(const std::string& path, const std::string& type) {
    auto& name = context_.volumes[path];
    if (!name.empty()) return name;
    const auto last = path == "/" ? "host-root" : path.substr(path.rfind('/') + 1);
    const bool is_obvious = path.ends_with(".sock") || path == "/etc/localtime" || path == "/etc/timezone";
    auto& block =
        draft_.add("volume", is_obvious || last.starts_with(block_.name) ? last : block_.name + "-" + last);
    block.set("host_path", quote(path));
    if (type != "directory" && !is_obvious) block.set("type", quote(type));
    if (is_absolute_below(path, context_.settings.directory))
      draft_.approximate(path, "the relative path has become this absolute one, on each host");
    return name = block.name;
  }

  void add_mount(const Input& mount) {
    const auto type = mount["type"].text(), source = mount["source"].text();
    auto target = std::filesystem::path(mount["target"].text()).lexically_normal().string();
    if (target.size() > 1 && target.ends_with('/')) target.pop_back();
    if (type == "tmpfs")
      return add_tmpfs(target, integer_of(mount["tmpfs"]["size"].text()), false, mount.path());
    if (type != "bind" && type != "volume") return draft_.lose(mount.path(), "herd has no equivalent");
    const bool is_read_only = mount["read_only"].is_true();
    for (const auto& no_effect : {mount["consistency"], mount["bind"]["create_host_path"]})
      no_effect.accept();
    if (mount["bind"]["selinux"].text() != "")
      draft_.approximate(mount.path(), "the files are not relabeled, which matters only with SELinux");
    std::string volume;
    if (type == "bind") {
      const auto path =
          source == "/"
              ? source
              : "/" + std::string(trim(std::filesystem::path(source).lexically_normal().string(), "/"));
      const auto kind = mount["x-herd-type"] ? mount["x-herd-type"].text() : context_.settings.type_of(path);
      // A delivered file is copied to the generated directory.
      const bool is_local =
          is_read_only && !mount["x-herd-type"] && is_absolute_below(path, context_.settings.directory);
      if (const auto text = is_local ? context_.settings.read_public(path) : std::nullopt;
          text && !draft_.has_secret("", *text))
        return block_.put("config.mounts", target, quote(relative(path)), mount.path());
      volume = declare_host_path(path, kind);
    } else if (source.empty()) {
      volume = draft_.add("volume", block_.name + "-" + target.substr(target.rfind('/') + 1)).name;
      draft_.approximate(mount.path(),
                         "the anonymous volume has a name; to adopt its data, use `herdc import host`");
    } else {
      volume = declare_named_volume(source);
    }
    std::vector entries{"volume = " + volume};
    if (is_read_only) entries.emplace_back("read_only = true");
    if (const auto propagation = mount["bind"]["propagation"].text("rprivate"); propagation != "rprivate")
      entries.push_back("propagation = " + quote(propagation));
    block_.put("mounts", target, {entries.size() == 1 ? volume : record(entries), {volume}}, mount.path());
  }

  void add_tmpfs(const std::string& path, std::int64_t size, bool is_executable, const std::string& source) {
    std::vector<std::string> entries;
    if (size > 0) entries.push_back("size = " + size_literal(size));
    if (is_executable) entries.emplace_back("exec = true");
    block_.put("tmpfs", path, record(entries), source);
  }

  void add_files() {
    for (const auto& entry : service_["tmpfs"].items()) {
      const auto parts = split(entry.text(), ":"), options = split(parts.size() > 1 ? parts[1] : "rw", ",");
      std::int64_t size = 0;
      for (const auto& option : options) {
        static const Regex usual("rw|exec|noexec|nosuid|nodev|mode=1777");
        const auto unit = std::string_view("kmg").find(to_lower(option.empty() ? " " : option).back());
        if (option.starts_with("size=") && !option.ends_with('%'))
          size = std::min(integer_of(option.substr(5)), std::int64_t{1} << 32)
                 << (unit == std::string_view::npos ? 0 : 10 * (unit + 1));
        else if (!usual.matches(option))
          draft_.lose(entry.path(), fmt::format("a tmpfs has no option `{}`", option));
      }
      add_tmpfs(parts.front(), size, std::ranges::count(options, "exec") > 0, entry.path());
    }
    for (const auto& use : service_["secrets"].items()) add_secret_file(use);
    for (const auto& use : service_["configs"].items()) {
      const auto config = project_.model["configs"][use["source"].text()];
      const auto target = use["target"].text("/" + config.key());
      config["name"].accept();
      if (config["file"])
        block_.put("config.mounts", target, quote(relative(config["file"].text())), use.path());
      else if (config["content"])
        block_.put("config.content", target,
                   draft_.hide_secrets(block_.name, config.key(), config["content"].text()), use.path());
    }
  }

  /// The name of a secret is that of its file in the container.
  void add_secret_file(const Input& use) {
    const auto secret = project_.model["secrets"][use["source"].text()];
    const auto file = replace_all(use["target"].text(secret.key()), "/run/secrets/", "");
    secret["name"].accept();
    if (secret["external"].is_true()) return draft_.lose(use.path(), "only Swarm has external secrets");
    const auto field = secret["file"]
                           ? Field{"", "command", quote_all({"cat", relative(secret["file"].text())}), ""}
                           : Field{"", "from_env", quote(secret["environment"].text()), ""};
    auto* block = draft_.find(file);
    if (block == nullptr || block->kind != "secret" || block->fields.front().value.text != field.value.text) {
      block = &draft_.add("secret", file);
      block->fields = {field};
    }
    if (block->name != file)
      draft_.lose(use.path(), fmt::format("its file is now /run/secrets/{}", block->name));
    draft_.approximate(use.path(),
                       "the file has no final newline, and only the container's user can read it");
    block_.append("secrets", {block->name, {block->name}}, use.path());
  }

  void add_environment() {
    for (const auto& variable : service_["environment"].items()) {
      if (!variable) continue;  // it is not set
      const auto* other = add_links(variable.key(), variable.text());
      block_.put("env", variable.key(),
                 other != nullptr ? other->name + ".name"
                                  : draft_.hide_secrets(block_.name, variable.key(), variable.text()),
                 variable.path());
    }
  }

  void add_labels() {
    const auto labels = service_["labels"];
    if (context_.proxy != nullptr) add_routes(draft_, *context_.proxy, block_.name, labels, port_names_);
    for (const auto& label : labels.items()) {
      if (context_.proxy != nullptr && label.key().starts_with("traefik.")) continue;
      if (draft_.has_secret(label.key(), label.text()))
        draft_.lose(label.path(), "a label cannot contain a secret");
      else
        block_.put("labels", label.key(), quote(label.text()), label.path());
    }
  }

  /// Replaces each secret in a shell command with a variable of the container that has it as its value.
  std::string with_variables(std::string command) const {
    if (command.find('\'') != std::string::npos) return command;
    for (const auto& variable : service_["environment"].items())
      if (const auto value = variable.text();
          draft_.secrets.contains(value) && draft_.has_secret("", command))
        command = replace_all(command, value, "${" + variable.key() + "}");
    return command;
  }

  void add_health_check() {
    const auto check = service_["healthcheck"];
    if (!check) return;
    auto words = strings_of(check["test"]);
    if (check["disable"].is_true() || (!words.empty() && words.front() == "NONE")) {
      check.accept();
      return block_.append("docker_flags", quote("--no-healthcheck"), check.path());
    }
    if (words.size() < 2) return;
    if (words.front() == "CMD-SHELL")
      words = {"/bin/sh", "-c", with_variables(join({words.begin() + 1, words.end()}, " "))};
    else
      words.erase(words.begin());
    if (draft_.has_secret("", join(words, " "))) {
      check.accept();
      return draft_.lose(check.path(),
                         "a health check cannot contain a secret; let a shell read it from a variable");
    }
    block_.put("health", "command", quote_all(words), check.path());
    // Each key with Docker's default, and then herd's.
    for (const auto& [key, theirs, ours] : std::to_array<std::array<const char*, 3>>(
             {{"interval", "30s", "10s"}, {"timeout", "30s", "5s"}, {"start_period", "0s", "30s"}}))
      if (const auto value = duration_literal(milliseconds_of(check[key].text(theirs))); value != ours)
        block_.put("health", key, value, check[key].path());
    if (const auto retries = check["retries"].text("3"); retries != "3")
      block_.put("health", "retries", retries, check["retries"].path());
    flag("health-start-interval", check["start_interval"]);
  }

  void add_host_options() {
    for (const auto& [key, field] : {Pair{"cap_add", "add"}, Pair{"cap_drop", "drop"}}) {
      auto names = strings_of(service_[key]);
      for (auto& name : names) name = replace_all(to_upper(name), "CAP_", "");
      if (!names.empty())
        block_.put("capabilities", std::string(field), quote_all(names), service_[key].path());
    }
    for (const auto& device : service_["devices"].items()) {
      const auto source = device["source"].text(), target = device["target"].text(source),
                 permissions = device["permissions"].text("rwm");
      std::vector entries{"host_path = " + quote(source)};
      if (target != source) entries.push_back("to = " + quote(target));
      if (permissions != "rwm") entries.push_back("permissions = " + quote(permissions));
      block_.append("devices", entries.size() == 1 ? quote(source) : record(entries), device.path());
    }
    for (const auto& server : service_["dns"].items())
      block_.append("dns", quote(server.text()), server.path());
    for (const auto& entry : service_["extra_hosts"].items()) {
      const auto text = entry.text();
      const auto separator = std::min(text.find_first_of("=:"), text.size());
      block_.put("extra_hosts", text.substr(0, separator), quote(trim(text.substr(separator), "=:")),
                 entry.path());
    }
    for (const auto& sysctl : service_["sysctls"].items())
      block_.put("sysctls", sysctl.key(), quote(sysctl.text()), sysctl.path());
    const auto logging = service_["logging"];
    const auto driver = logging["driver"].text("json-file");
    if (driver != "json-file") block_.put("log", "driver", quote(driver), logging["driver"].path());
    for (const auto& option : logging["options"].items()) {
      const auto text = to_lower(option.text());
      const auto unit = std::string_view("kmg").find(text[std::min(text.find_first_of("kmg"), text.size())]);
      if (option.key() == "max-file")
        block_.put("log", "files", std::to_string(integer_of(text)), option.path());
      else if (option.key() == "max-size" && unit != std::string_view::npos)
        block_.put("log", "max_size", fmt::format("{}{}iB", integer_of(text), "KMG"[unit]), option.path());
      else
        block_.put("log.options", option.key(), quote(option.text()), option.path());
    }
  }

  void add_flags() {
    for (const auto& [key, name] : flag_keys)
      for (const auto& value : service_[key].items())
        if (const auto text = value.text(); text.starts_with("service:") || text.starts_with("container:"))
          draft_.lose(value.path(), "containers cannot share a namespace");
        else if (!text.starts_with("no-new-privileges") || text.ends_with("false"))
          flag(name, value);
  }

  Context& context_;
  Draft& draft_;
  const ComposeProject& project_;
  const std::map<std::string, Block*>& blocks_;  ///< by the name in the project
  const Input service_;
  Block& block_;
  std::string mode_;
  bool has_outside_network_ = false;
  std::map<std::string, std::string> port_names_;  ///< by TCP port in the container
};

bool runs_to_completion(const Input& project, const std::string& name) {
  return std::ranges::any_of(project["services"].items(), [&](const Input& service) {
    return service["depends_on"][name]["condition"].text() == "service_completed_successfully";
  });
}

/// Declares the services of a project first, so that they keep their names and can refer to each other.
std::map<std::string, Block*> declare_services(Context& context, const Input& project,
                                               const std::multiset<std::string>& all_names) {
  std::map<std::string, Block*> blocks;
  for (const auto& service : project["services"].items()) {
    if (context.settings.converts_routes && is_traefik(service)) {
      service.accept();
      context.draft.lose(service.path(), "a proxy replaces Traefik; add its `tls` settings");
      continue;
    }
    const auto prefix = all_names.count(service.key()) > 1 ? project["name"].text() + "-" : "";
    blocks[service.key()] = &context.draft.add(runs_to_completion(project, service.key()) ? "job" : "service",
                                               prefix + service.key(), service.path());
  }
  return blocks;
}

/// An alias applies to all networks and clients of a container. Drops those that would then lead to two
/// services.
void drop_ambiguous_aliases(Context& context) {
  std::vector<std::pair<Block*, Field>> ambiguous;
  for (const auto& [block, alias] : context.widened_aliases)
    for (const auto& [other, networks] : context.networks) {
      const auto is_same = [&](const Field& f) {
        return f.group == "aliases" && f.value.text == alias.value.text;
      };
      if (other != block && context.networks.contains(block) &&
          std::ranges::find_first_of(networks, context.networks.at(block)) != networks.end() &&
          (quote(other->name) == alias.value.text || std::ranges::any_of(other->fields, is_same)))
        ambiguous.emplace_back(block, alias);
    }
  for (const auto& [block, alias] : ambiguous) {
    std::erase_if(block->fields,
                  [&](const Field& f) { return f.group == "aliases" && f.value.text == alias.value.text; });
    context.draft.lose(alias.source, "the name would also lead to another service");
  }
}

}  // namespace

void add_compose_projects(Draft& draft, const std::vector<ComposeProject>& projects,
                          const ComposeSettings& settings) {
  Context context{.draft = draft, .settings = settings, .has_several_projects = projects.size() > 1};
  std::multiset<std::string> names;
  for (const auto& project : projects) {
    for (const auto& service : project.model["services"].items()) names.insert(service.key());
    for (const auto& network : project.model["networks"].items())
      if (network["external"].is_true()) context.external_networks.insert(network["name"].text());
  }
  std::vector<std::map<std::string, Block*>> blocks;
  for (const auto& project : projects) blocks.push_back(declare_services(context, project.model, names));
  if (settings.converts_routes && !projects.empty()) {
    context.proxy = &draft.add("proxy", "edge");
    context.proxy->set("on", projects.front().hosts);
  }
  // Whole secrets come first, so that they are recognized in the strings of every service.
  for (const auto& project : projects)
    for (const auto& service : project.model["services"].items())
      for (const auto& variable : service["environment"].items())
        if (dockerfile::looks_like_secret(variable.key(), variable.text()))
          draft.add_secret(variable.key(), variable.text());
  for (std::size_t i = 0; i < projects.size(); ++i) {
    const auto& model = projects[i].model;
    for (const auto& service : model["services"].items())
      if (blocks[i].contains(service.key())) ServiceConverter(context, projects[i], blocks[i], service).run();
    model["name"].accept();
    for (const auto* kind : {"networks", "volumes", "secrets", "configs"})
      for (const auto& item : model[kind].items()) item["name"].accept();
    draft.lose_unread(model);
  }
  drop_ambiguous_aliases(context);
  draft.drop_exposed_secrets();
}

}  // namespace herdc::importer
