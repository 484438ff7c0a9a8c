// Converts the running containers of hosts (a census) to Compose projects, for `herdc import host`.
// Source of the keys and their defaults: ContainerInspect in Docker's Engine API, versions 1.41 to 1.50.

#include <fmt/format.h>
#include <herdc/embedded_census_script.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <tuple>

#include "compiler/formats/dockerfile/image_name.h"
#include "compiler/formats/oci/history.h"
#include "compiler/model/validation/reported_name.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/tools/import/import.h"

namespace herdc::importer {
namespace {

using json::Value;
using Object = Value::Object;
using Array = Value::Array;
/// The "services", "networks" and "volumes" of a Compose project.
using Sections = std::map<std::string, Object>;

/// A container as a service of Compose.
struct Service {
  Object definition;   ///< only keys that `ContainerConverter` names, so that a host cannot add a `build`
  Object written;      ///< the variables whose values are written out in its Compose files
  Object unconverted;  ///< the other members of `Config` and `HostConfig`
  RunningService running;
};

/// A Compose project on one host.
struct HostProject {
  std::map<std::string, Service> services;
  Sections sections;
};

/// Members of `HostConfig` and `Config` with the key of Compose that has the same value.
constexpr auto same_values = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"CapAdd", "cap_add"},
    {"CapDrop", "cap_drop"},
    {"CgroupParent", "cgroup_parent"},
    {"Cmd", "command"},
    {"CpuShares", "cpu_shares"},
    {"CpusetCpus", "cpuset"},
    {"DeviceCgroupRules", "device_cgroup_rules"},
    {"Dns", "dns"},
    {"DnsOptions", "dns_opt"},
    {"DnsSearch", "dns_search"},
    {"Domainname", "domainname"},
    {"Entrypoint", "entrypoint"},
    {"ExtraHosts", "extra_hosts"},
    {"GroupAdd", "group_add"},
    {"Init", "init"},
    {"IpcMode", "ipc"},
    {"MacAddress", "mac_address"},
    {"Memory", "mem_limit"},
    {"MemoryReservation", "mem_reservation"},
    {"MemorySwappiness", "mem_swappiness"},
    {"OomKillDisable", "oom_kill_disable"},
    {"OomScoreAdj", "oom_score_adj"},
    {"OpenStdin", "stdin_open"},
    {"PidMode", "pid"},
    {"PidsLimit", "pids_limit"},
    {"Privileged", "privileged"},
    {"ReadonlyRootfs", "read_only"},
    {"Runtime", "runtime"},
    {"SecurityOpt", "security_opt"},
    {"ShmSize", "shm_size"},
    {"StopSignal", "stop_signal"},
    {"Sysctls", "sysctls"},
    {"Tty", "tty"},
    {"User", "user"},
    {"UsernsMode", "userns_mode"},
    {"UTSMode", "uts"},
    {"WorkingDir", "working_dir"},
});

const Value& at(const Value& value, const std::string& key) {
  static const Value null;
  const auto* member = value.member(key);
  return member != nullptr ? *member : null;
}

const Object& members_of(const Value& value) {
  static const Object none;
  return value.object() != nullptr ? *value.object() : none;
}

std::int64_t number_at(const Value& value, const std::string& key) {
  return at(value, key).integer() != nullptr ? *at(value, key).integer() : 0;
}

std::string compact(const Value& value) {
  return std::string(trim(json::write_line(value), "\n"));
}

struct Container {
  Value inspection, image = {};
  std::vector<Value> history = {};                ///< newest first
  std::vector<std::string> changes = {};          ///< the paths that `docker diff` lists
  std::map<std::string, std::string> types = {};  ///< of the mounted files and sockets
  std::string compose_text = {};                  ///< the Compose files that have created it

  std::string name() const { return std::string(trim(inspection.text_at("Name"), "/")); }
  std::string label(const std::string& key) const {
    return at(at(inspection, "Config"), "Labels").text_at(key);
  }
};

struct Census {
  std::vector<Container> containers;
  std::map<std::string, Value> networks;
};

/// Tests the names that Docker itself restricts. Labels and paths can be any string.
bool has_valid_names(const Container& container) {
  std::vector names = {container.name()};
  for (const auto& mount : container.inspection.items_at("Mounts")) names.push_back(mount.text_at("Name"));
  return has_syntax(names, NameSyntax::name) &&
         has_syntax(at(container.inspection, "Config").text_at("Image"), NameSyntax::reference);
}

Result<Census> parse_census(const std::string& output) {
  Census census;
  for (const auto& line : split(output, "\n")) {
    const auto tag = line.substr(0, line.find(' ')),
               text = line.substr(std::min(line.size(), tag.size() + 1));
    const auto value = tag != "compose" && text.starts_with('{') ? json::parse(text) : Result<Value>(Value());
    if (!value) return value.failure();
    if (tag == "network") census.networks[value->text_at("Name")] = *value;
    if (tag == "container") census.containers.push_back({*value});
    if (census.containers.empty()) continue;
    auto& container = census.containers.back();
    if (tag == "container" && !has_valid_names(container)) {
      return Failure{"a container, its image or one of its volumes has an invalid name"};
    }
    if (tag == "image") container.image = *value;
    if (tag == "history") container.history.push_back(*value);
    if (tag == "diff" && text.size() > 2) container.changes.push_back(text.substr(2));
    if (tag == "compose") container.compose_text += text + "\n";
    if (tag == "file" || tag == "socket") container.types[text] = tag;
  }
  // Skip the containers that herdc already manages.
  std::erase_if(census.containers,
                [](const Container& one) { return !one.label("org.herdc.service").empty(); });
  return census;
}

/// Returns the changed files that `herdc deploy --adopt` refuses to lose; see
/// runtime/service/container/adoptable.sh.
std::vector<std::string> changed_files(const Container& container) {
  static const Regex temporary(R"(/(tmp|run|var/(tmp|run|lock|cache|log)|(usr/)?sbin/docker-init)(/.*)?)"
                               R"(|.*/(__pycache__|\.cache)(/.*)?|.*\.pid)");
  std::set<std::string> paths(container.changes.begin(), container.changes.end()), others;
  for (const auto& mount : container.inspection.items_at("Mounts")) {
    others.insert(mount.text_at("Destination"));
  }
  for (const auto& [path, options] : members_of(at(at(container.inspection, "HostConfig"), "Tmpfs"))) {
    others.insert(path);
  }
  others.insert(at(container.inspection, "Config").text_at("WorkingDir"));
  // `docker diff` also lists the parents of changed files and of mount points.
  const std::array all{paths, others};
  for (const auto& path : all | std::views::join) {
    for (auto slash = path.find('/', 1); slash != std::string::npos; slash = path.find('/', slash + 1)) {
      others.insert(path.substr(0, slash));
    }
  }
  std::erase_if(paths, [&](const auto& path) { return others.contains(path) || temporary.matches(path); });
  return {paths.begin(), paths.end()};
}

oci::Classification classify(const Container& container) {
  oci::ImageConfig config;
  for (const auto& step : container.history | std::views::reverse) {
    config.history.push_back(
        {step.text_at("CreatedBy"), step.text_at("Comment"), "", step.text_at("Size") == "0"});
    if (!config.history.back().empty_layer) config.diff_ids.emplace_back();
  }
  for (const auto& [key, value] : members_of(at(at(container.image, "Config"), "Labels"))) {
    if (value.text() != nullptr) config.labels[key] = *value.text();
  }
  const auto name = dockerfile::parse_image_name(at(container.inspection, "Config").text_at("Image"));
  return oci::classify(config, name ? name->repository : "");
}

/// Returns the digest of the image in the repository that the container names, or "".
std::string digest_of(const Container& container) {
  const auto wanted = dockerfile::parse_image_name(at(container.inspection, "Config").text_at("Image"));
  for (const auto& text : container.image.texts_at("RepoDigests")) {
    if (const auto name = dockerfile::parse_image_name(text);
        name && wanted && name->repository == wanted->repository) {
      return name->digest;
    }
  }
  return "";
}

/// Reports the reasons why a container is a "pet", which cannot be recreated from a Dockerfile.
void report_pet(Draft& draft, const std::string& host, const Container& container) {
  const auto report = [&](std::string text) {
    draft.remarks[{Remark::Kind::census, std::move(text)}].insert(host + "/" + container.name());
  };
  const auto image = at(container.inspection, "Config").text_at("Image");
  if (const auto found = classify(container); found.verdict == oci::Verdict::handcrafted) {
    report(fmt::format("the image {} is handcrafted: {}", image, found.evidence));
  } else if (digest_of(container).empty()) {
    report(fmt::format("the image {} is in no registry", image));
  }
  if (const auto files = changed_files(container); !files.empty()) {
    report(fmt::format("{} outside its mounts, such as {}", count_noun(files.size(), "changed file"),
                       files.front()));
  }
}

/// Converts one container to a service of a Compose project, and adds its networks and volumes to that.
class ContainerConverter {
 public:
  ContainerConverter(const Container& container, const Census& census, Sections& project)
      : container_(container),
        census_(census),
        project_(project),
        config_(at(container.inspection, "Config")),
        host_(at(container.inspection, "HostConfig")),
        inherited_(at(container.image, "Config")) {}

  Service run(const std::string& name, const std::string& adopts) && {
    service_ = {{"image", config_.text_at("Image")}};
    for (const auto* section : {&config_, &host_}) {
      for (const auto& [key, value] : members_of(*section)) add_member(key, value);
    }
    if (join(config_.texts_at("Entrypoint"), "").empty() && !inherited_.texts_at("Entrypoint").empty()) {
      service_["entrypoint"] = Array{};
    }
    // Setting the entrypoint discards the command of the image, so that is needed even if it is the same.
    if (service_.contains("entrypoint")) service_["command"] = at(config_, "Cmd");
    // By default, the hostname is the start of the container's ID, or that of the host on its network.
    if (const auto hostname = config_.text_at("Hostname");
        !container_.inspection.text_at("Id").starts_with(hostname) &&
        host_.text_at("NetworkMode") != "host") {
      service_["hostname"] = hostname;
    }
    add_runtime_options();
    add_environment_labels_and_links();
    add_health_check();
    add_networks(name);
    add_ports();
    add_mounts();
    return {std::move(service_),
            std::move(written_),
            std::move(unconverted_),
            {.name = name,
             .adopts = adopts,
             .container = container_.name(),
             .digest = digest_of(container_),
             .mount_types = container_.types}};
  }

 private:
  void add_member(const std::string& key, const Value& value) {
    static const Regex converted(
        "Attach.*|StdinOnce|ArgsEscaped|OnBuild|Shell|Image|Hostname|Env|Labels|Healthcheck|ExposedPorts|"
        "Volumes|StopTimeout|"
        "Binds|Mounts|Tmpfs|PortBindings|NetworkMode|RestartPolicy|LogConfig|NanoCpus|MemorySwap|Ulimits|"
        "Devices|ConsoleSize|"
        "ContainerIDFile|MaskedPaths|ReadonlyPaths|CgroupnsMode|Links");
    static const Regex usual(
        R"re(.*=(0|null|false|""|\[\]|\{\})|ShmSize=67108864|Runtime="runc"|IpcMode="(private|shareable)")re");
    if (converted.matches(key) || usual.matches(key + "=" + compact(value)) ||
        compact(value) == compact(at(inherited_, key))) {
      return;
    }
    const auto known =
        std::ranges::find_if(same_values, [&](const auto& entry) { return entry.first == key; });
    if (known == same_values.end()) {
      unconverted_[key] = value;
    } else {
      service_[std::string(known->second)] = value;
    }
  }

  void add_runtime_options() {
    const auto& policy = at(host_, "RestartPolicy");
    const auto retries = number_at(policy, "MaximumRetryCount");
    if (!policy.text_at("Name").empty()) {
      service_["restart"] = policy.text_at("Name") + (retries > 0 ? fmt::format(":{}", retries) : "");
    }
    if (const auto nano = number_at(host_, "NanoCpus"); nano > 0) {
      service_["cpus"] = fmt::format("{}", static_cast<double>(nano) / 1e9);
    }
    // Twice the memory is Docker's default, and -1 also means that the kernel has no swap accounting.
    if (const auto swap = number_at(host_, "MemorySwap");
        swap > 0 && swap != 2 * number_at(host_, "Memory")) {
      service_["memswap_limit"] = swap;
    }
    if (at(config_, "StopTimeout").integer() != nullptr) {
      service_["stop_grace_period"] = fmt::format("{}s", number_at(config_, "StopTimeout"));
    }
    Object ulimits;
    for (const auto& limit : host_.items_at("Ulimits")) {
      ulimits[limit.text_at("Name")] = Object{{"soft", at(limit, "Soft")}, {"hard", at(limit, "Hard")}};
    }
    service_["ulimits"] = ulimits;
    Array devices;
    for (const auto& device : host_.items_at("Devices")) {
      devices.push_back(Object{{"source", at(device, "PathOnHost")},
                               {"target", at(device, "PathInContainer")},
                               {"permissions", at(device, "CgroupPermissions")}});
    }
    service_["devices"] = devices;
    service_["logging"] = Object{{"driver", at(at(host_, "LogConfig"), "Type")},
                                 {"options", at(at(host_, "LogConfig"), "Config")}};
  }

  void add_environment_labels_and_links() {
    Object variables, labels, dependencies;
    for (const auto& entry : config_.texts_at("Env")) {
      if (const auto equals = entry.find('=');
          equals != std::string::npos && std::ranges::count(inherited_.texts_at("Env"), entry) == 0) {
        const auto name = entry.substr(0, equals), value = entry.substr(equals + 1);
        variables[name] = value;
        if (container_.compose_text.find(value) != std::string::npos) {
          written_[name] = replace_all(value, "$", "$$");
        }
      }
    }
    for (const auto& [key, value] : members_of(at(config_, "Labels"))) {
      if (!key.starts_with("com.docker.compose.") &&
          compact(value) != compact(at(at(inherited_, "Labels"), key))) {
        labels[key] = value;
      }
    }
    for (const auto& entry : split(container_.label("com.docker.compose.depends_on"), ",")) {
      const auto parts = split(entry, ":");  // "db:service_healthy:false"
      if (parts.size() > 1) dependencies[parts[0]] = Object{{"condition", parts[1]}};
    }
    Array links;  // "/db:/web/alias"
    for (const auto& link : host_.texts_at("Links")) {
      links.push_back(std::string(trim(split(link, ":").front(), "/")) + ":" + split(link, "/").back());
    }
    service_.merge(Object{
        {"environment", variables}, {"labels", labels}, {"depends_on", dependencies}, {"links", links}});
  }

  void add_health_check() {
    const auto& check = at(config_, "Healthcheck");
    if (compact(check) == compact(at(inherited_, "Healthcheck"))) return;
    Object result{{"test", at(check, "Test")}};
    for (const auto& [from, to] :
         {std::pair("Interval", "interval"), std::pair("Timeout", "timeout"),
          std::pair("StartPeriod", "start_period"), std::pair("StartInterval", "start_interval")}) {
      if (number_at(check, from) > 0) result[to] = fmt::format("{}ms", number_at(check, from) / 1'000'000);
    }
    if (number_at(check, "Retries") > 0) result["retries"] = at(check, "Retries");
    service_["healthcheck"] = result;
  }

  void add_networks(const std::string& name) {
    const auto mode = host_.text_at("NetworkMode");
    if (mode == "host" || mode == "none" || mode.starts_with("container:")) {
      service_["network_mode"] = mode;
      return;
    }
    Object joined;
    for (const auto& [docker_name, endpoint] :
         members_of(at(at(container_.inspection, "NetworkSettings"), "Networks"))) {
      const auto network =
          census_.networks.contains(docker_name) ? census_.networks.at(docker_name) : Value();
      const auto& labels = at(network, "Labels");
      const auto key = docker_name == "bridge" ? "default" : labels.text_at("com.docker.compose.network");
      // A network that the container's own project has not created may have other users.
      const bool is_own = !key.empty() && labels.text_at("com.docker.compose.project") ==
                                              container_.label("com.docker.compose.project");
      project_["networks"][is_own ? key : docker_name] =
          is_own ? Object{{"name", docker_name == "bridge" ? "default" : docker_name},
                          {"internal", network.is_true_at("Internal")},
                          {"driver", at(network, "Driver")}}
                 : Object{{"name", docker_name}, {"external", true}};
      Array aliases;
      for (const auto& alias : endpoint.texts_at("Aliases")) {
        if (alias != name && alias != container_.name() &&
            !container_.inspection.text_at("Id").starts_with(alias)) {
          aliases.push_back(alias);
        }
      }
      joined[is_own ? key : docker_name] =
          Object{{"aliases", aliases}, {"ipv4_address", at(at(endpoint, "IPAMConfig"), "IPv4Address")}};
    }
    service_["networks"] = joined;
  }

  void add_ports() {
    Array ports, exposed;
    for (const auto& [key, bindings] : members_of(at(host_, "PortBindings"))) {
      for (const auto& binding : at(host_, "PortBindings").items_at(key)) {
        ports.push_back(
            Object{{"target", split(key, "/").front()},
                   {"protocol", split(key, "/").back()},
                   {"published", at(binding, "HostPort")},
                   {"host_ip", binding.text_at("HostIp").empty() ? Value() : at(binding, "HostIp")}});
      }
    }
    for (const auto& [key, value] : members_of(at(config_, "ExposedPorts"))) exposed.push_back(key);
    service_.merge(Object{{"ports", ports}, {"expose", exposed}});
  }

  void add_mounts() {
    static const Regex anonymous("[0-9a-f]{64}");
    std::map<std::string, Value> mounts;  // Docker lists them in random order
    for (const auto& mount : container_.inspection.items_at("Mounts")) {
      const auto name = mount.text_at("Name"), source = mount.text_at("Source"),
                 target = mount.text_at("Destination");
      if (anonymous.matches(name)) continue;  // the adoption carries it over
      Object entry{{"type", at(mount, "Type")},
                   {"source", name.empty() ? source : name},
                   {"target", target},
                   {"read_only", !mount.is_true_at("RW")}};
      if (!mount.text_at("Propagation").empty()) {
        entry["bind"] = Object{{"propagation", at(mount, "Propagation")}};
      }
      for (const auto& declared : host_.items_at("Mounts")) {
        if (declared.text_at("Target") == target) {
          entry["tmpfs"] = Object{{"size", at(at(declared, "TmpfsOptions"), "SizeBytes")}};
          entry["volume"] = Object{{"subpath", at(at(declared, "VolumeOptions"), "Subpath")}};
        }
      }
      if (!name.empty()) project_["volumes"][name] = Object{{"driver", at(mount, "Driver")}};
      mounts[target] = entry;
    }
    Array volumes, tmpfs;
    for (const auto& [target, entry] : mounts) volumes.push_back(entry);
    for (const auto& [path, options] : members_of(at(host_, "Tmpfs"))) {
      tmpfs.push_back(at(host_, "Tmpfs").text_at(path).empty() ? path : path + ":" + *options.text());
    }
    service_.merge(Object{{"volumes", volumes}, {"tmpfs", tmpfs}});
  }

  const Container& container_;
  const Census& census_;
  Sections& project_;
  const Value &config_, &host_;
  const Value& inherited_;  ///< the `Config` of the image, whose values need not be repeated
  Object service_, written_, unconverted_;
};

/// Returns the running Compose projects of a host, by name. Other containers form the project "".
std::map<std::string, HostProject> projects_of(Draft& draft, const std::string& host, const Census& census) {
  std::map<std::string, HostProject> projects;
  for (const auto& container : census.containers) {
    report_pet(draft, host, container);
    // An image that was committed from a container of Compose passes its labels on.
    const auto hash = "com.docker.compose.config-hash";
    const bool is_service =
        container.label("com.docker.compose.oneoff") == "False" &&
        container.label(hash) != at(at(container.image, "Config"), "Labels").text_at(hash);
    const auto project = is_service ? container.label("com.docker.compose.project") : "";
    const auto name = is_service ? container.label("com.docker.compose.service") : container.name();
    const auto adopts = project.empty() ? name : project + "/" + name;
    auto service = ContainerConverter(container, census, projects[project].sections).run(name, adopts);
    if (is_service && !container.name().starts_with(project + "-" + name + "-") &&
        !container.name().starts_with(project + "_" + name + "_")) {
      service.definition["container_name"] = container.name();
    }
    if (!projects[project].services.emplace(name, std::move(service)).second) {
      draft.lose(host + "/" + container.name(), "its service has several containers; set `replicas`");
    }
  }
  return projects;
}

/// Reports the `members` of the service at `path` as lost, unless they are empty.
void lose_members(Draft& draft, const std::string& path, const Object& members) {
  const auto input = Input::parse(json::write(members), path);
  if (!input) return draft.lose(path, input.failure().message);
  for (const auto& member : input->items()) draft.lose_unread(member);
}

}  // namespace

std::string_view census_script() {
  return embedded::census_script.front().bytes;
}

Result<std::vector<ComposeProject>> read_census(Draft& draft,
                                                const std::map<std::string, std::string>& outputs,
                                                const Name& all_hosts) {
  // Each distinct service with all its hosts, by its project, its name and everything else about it.
  std::map<std::tuple<std::string, std::string, std::string, std::string, RunningService>, Service> services;
  std::map<std::string, Sections> merged;
  for (const auto& [host, output] : outputs) {
    const auto census = parse_census(output);
    if (!census) {
      return Failure{
          fmt::format("cannot read the answer of Docker on {}: {}", host, census.failure().message)};
    }
    for (auto& [project, model] : projects_of(draft, host, *census)) {
      for (const auto& [name, service] : model.services) {
        const std::tuple identity{project, name, compact(service.definition), compact(service.unconverted),
                                  service.running};
        services.try_emplace(identity, service).first->second.running.hosts.push_back(host);
      }
      for (const auto* key : {"networks", "volumes"}) merged[project][key].merge(model.sections[key]);
    }
  }
  if (services.empty()) return Failure{"no container is running that herdc does not manage"};
  std::map<std::string, std::map<std::string, RunningService>> running;  // by project and key
  std::map<std::string, Object> templates;                               // the same
  for (auto& [identity, service] : services) {
    const auto& project = std::get<0>(identity);
    auto& known = merged[project]["services"];
    // A service that differs between hosts becomes several, each named after its first host.
    auto key = service.running.name;
    while (known.contains(key)) key += "-" + service.running.hosts.front();
    if (service.running.hosts.size() == outputs.size()) service.running.hosts.clear();
    known[key] = service.definition;
    templates[project][key] = Object{{"environment", service.written}};
    running[project].emplace(key, service.running);
    lose_members(draft, (project.empty() ? "" : project + ".") + "services." + key, service.unconverted);
  }
  std::vector<ComposeProject> projects;
  for (const auto& [name, model] : merged) {
    Object document(model.begin(), model.end());
    document["name"] = name;
    const auto input = Input::parse(json::write(document), name);
    if (!input) return input.failure();
    const auto written = Input::parse(json::write(Object{{"services", templates[name]}}), name);
    if (!written) return written.failure();
    projects.push_back({.model = *input,
                        .hosts = all_hosts,
                        .running = running[name],
                        .directory = name + "/",
                        .origins = {.templates = *written}});
  }
  return projects;
}

}  // namespace herdc::importer
