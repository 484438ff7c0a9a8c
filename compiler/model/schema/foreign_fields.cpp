#include "compiler/model/schema/foreign_fields.h"

#include <algorithm>
#include <array>

#include "compiler/support/base/text.h"

namespace herdc::schema {
namespace {

/// A row of the table. `Equivalent` describes the columns after `names`.
struct ForeignField {
  std::string_view owners = {};  ///< separated by spaces; if empty, all that have the field of `path`
  std::string_view names;        ///< separated by spaces
  std::string_view path = {};
  std::string_view advice = {};
  bool is_exact = false;
};

constexpr std::string_view workloads = "service app job";

// The first row that matches applies. A unit test compares the rows for apps with Marathon's API.
constexpr auto foreign_fields = std::to_array<ForeignField>({
    // Images and commands
    {.owners = workloads,
     .names = "build dockerfile context",
     .advice = R"(declare `image NAME { dockerfile = "Dockerfile" }`, and write `image = NAME` here)"},
    {.owners = "app",
     .names = "container docker",
     .advice = "remove it, and set the image, the ports and the mounts directly in the app"},
    {.owners = "app",
     .names = "command entrypoint",
     .advice = R"(write `cmd = "COMMAND"` for a shell command, or `args = ["ARGUMENT"]` for arguments)"},
    {.owners = "service job",
     .names = "cmd CMD command",
     .advice = R"(write `args = ["ARGUMENT"]` to pass arguments to the image's entrypoint, or )"
               R"(`entrypoint = ["PROGRAM"]` to replace it)"},
    {.names = "cmd CMD test", .path = "command", .advice = R"(write `command = ["PROGRAM", "ARGUMENT"]`)"},
    {.owners = "base",
     .names = "image from",
     .advice = R"(write the two parts separately: `repository = "docker.io/library/debian", tag = "13"`)"},
    {.owners = "image", .names = "image FROM", .path = "base"},
    {.owners = "image", .names = "build", .advice = R"(write `dockerfile = "Dockerfile"`)"},
    {.owners = "image", .names = "args", .path = "build_args"},
    {.owners = "image", .names = "apt packages", .advice = R"(write `steps = [{ apt = ["PACKAGE"] }]`)"},
    {.owners = "image",
     .names = "copy COPY add ADD",
     .advice = R"(write `steps = [{ copy = "FILE", to = "/PATH" }]`)"},
    {.owners = "image", .names = "run RUN", .advice = R"(write `steps = [{ run = "COMMAND" }]`)"},
    {.owners = "image",
     .names = "expose EXPOSE ports",
     .advice = "remove it; services and apps declare ports"},
    {.names = "force_pull_image", .path = "force_pull"},
    {.names = "working_dir", .path = "workdir"},

    // Names and placement
    {.owners = workloads, .names = "container_name id", .path = "name", .advice = R"(write `name = "NAME"`)"},
    {.owners = "service job proxy", .names = "host hosts machines", .path = "on"},
    {.owners = "app", .names = "replicas count scale", .path = "instances"},
    {.owners = "service",
     .names = "instances count scale",
     .advice = "remove it; a service runs one container on each host in `on`, or as many as `replicas`"},
    {.owners = "app",
     .names = "depends_on dependencies",
     .path = "after",
     .advice = "name other apps, without quotes: `after = [NAME]`"},
    {.names = "depends_on dependencies",
     .path = "after",
     .advice = "name the declarations without quotes: `after = [NAME]`"},
    {.names = "cron", .path = "schedule"},
    {.names = "accepted_resource_roles", .path = "accepted_roles"},

    // Resources
    {.names = "mem mem_limit ram", .path = "memory", .advice = "a size has a unit: `memory = 256MiB`"},
    {.owners = workloads,
     .names = "resources",
     .advice = "set the limits directly: `memory = 1GiB, cpus = 1`"},
    {.owners = workloads,
     .names = "memswap_limit",
     .advice = "write `swap = 256MiB`, which is added to the memory limit and does not include it"},
    {.names = "pids_limit", .path = "pids"},
    {.owners = "service job",
     .names = "device_requests",
     .path = "gpus",
     .advice = R"(write `gpus = "all"`)"},
    {.names = "cap_add", .path = "capabilities.add", .is_exact = true},
    {.names = "cap_drop", .path = "capabilities.drop", .is_exact = true},
    {.owners = "app", .names = "privileged", .path = "marathon.container.docker.privileged"},

    // Environment, storage and logs
    {.names = "environment", .path = "env", .advice = R"(write `env { NAME = "VALUE" }`)"},
    {.owners = workloads, .names = "env_file", .advice = R"(write `env = yaml("FILE.yml")`)"},
    {.names = "volumes volume",
     .path = "mounts",
     .advice = R"(declare `volume NAME { host_path = "/srv/data" }`, and write )"
               R"(`mounts { "/data" = NAME }` here)"},
    {.names = "uris", .path = "fetch"},
    {.names = "logging", .path = "log", .advice = R"(write `log { driver = "journald" }`)"},
    {.names = "log_driver", .path = "log.driver"},
    {.names = "log_opt", .path = "log.options"},

    // Networks
    {.owners = "service",
     .names = "expose",
     .advice = "declare a private port: `ports { NAME = { listen = 5432, publish = false } }`"},
    {.owners = "service app",
     .names = "port expose port_mappings port_definitions",
     .path = "ports",
     .advice = "each port has a name: `ports { NAME = 8080 }`"},
    {.owners = "app",
     .names = "networks",
     .advice = R"(write `network = "bridge"`; Marathon's own list belongs in the `marathon` block)"},
    {.names = "network_mode net", .path = "network"},
    {.names = "add_host", .path = "extra_hosts", .advice = R"(write `extra_hosts { NAME = "10.0.0.9" }`)"},

    // Life cycle
    {.owners = "app",
     .names = "health_checks",
     .path = "health_checks",
     .advice = R"(write `health_checks = [{ path = "/", interval = 30s }]`)",
     .is_exact = true},
    {.names = "healthcheck health_check health_checks liveness_probe",
     .path = "health",
     .advice = R"(write `health { path = "/" }` for an HTTP request, or `health { command = "COMMAND" }`)"},
    {.names = "readiness_checks readiness_probe",
     .path = "readiness",
     .advice = R"(write `readiness = "/"`)"},
    {.names = "restart_policy", .path = "restart", .advice = R"(write `restart = "on-failure"`)"},
    {.owners = "app", .names = "restart restart_policy", .advice = "remove it; the scheduler restarts tasks"},
    {.names = "stop_grace_period task_kill_grace_period_seconds",
     .path = "stop_timeout",
     .advice = "a duration has a unit: `stop_timeout = 30s`"},
    {.owners = "app",
     .names = "upgrade_strategy",
     .path = "upgrade",
     .advice = R"(write `upgrade { batch_size = "50%" }`)"},
    {.owners = "service",
     .names = "rolling_update",
     .path = "upgrade",
     .advice = R"(write `upgrade { gate = ["PROGRAM"] }`)"},

    // Hosts, volumes, secrets and routes
    {.owners = "machines slaves", .names = "ip", .path = "address"},
    {.owners = "machines slaves", .names = "user ssh_user ansible_user", .path = "ssh.user"},
    {.owners = "machines",
     .names = "rack",
     .advice = R"(each host has its own rack: `hosts = { "PATTERN" = { rack = "a" } }`)"},
    {.owners = "slaves",
     .names = "master master_detector zk",
     .advice = "name the service of the Mesos masters: `masters = NAME`"},
    {.owners = "slaves",
     .names = "log_dir ip_discovery_command",
     .advice = "remove it; the Mesos package and provision.sh set the log directory and the address"},
    {.owners = "slaves",
     .names = "version help",
     .advice = "remove it; the cluster's `targets` has the version of Mesos"},
    {.owners = "slaves",
     .names = "gpus gpu",
     .advice = R"(remove it; an agent offers its GPUs if the `isolation` in its `flags` has "gpu/nvidia")"},
    {.owners = "slaves", .names = "workdir", .path = "flags.work_dir"},
    {.owners = "machines slaves",
     .names = "count instances replicas",
     .advice = R"(a pattern determines the number of hosts: `hosts = "NAME[1..3]"`)"},
    {.owners = "volume", .names = "path source device", .path = "host_path"},
    {.owners = "volume",
     .names = "name mode container_path target",
     .advice = "remove it; the `mounts` of a service or an app say where and how it is mounted"},
    {.owners = "secret", .names = "env environment", .path = "from_env"},
    {.owners = "secret",
     .names = "value old_file",
     .advice = "remove it, and store the value with `herdc secret set`"},
    {.owners = "proxy",
     .names = "routes frontend backend to",
     .advice = R"(write `route "www.example.com" { to = NAME.ports.PORT }`)"},
    {.owners = "route", .names = "backend target app service", .advice = "write `to = NAME.ports.PORT`"},
    {.owners = "route", .names = "backends", .path = "servers"},
    {.owners = "route",
     .names = "path prefix path_prefix",
     .advice = R"(remove it, and put the path into the route's label, as in "example.com/admin")"},
    {.owners = "route",
     .names = "tls ssl https",
     .advice = "remove it; the proxy's `tls` block turns on HTTPS for all of its routes"},
    {.names = "allow allowlist whitelist", .path = "allow_from"},

    // Records
    {.owners = "port",
     .names = "host_port",
     .path = "host_port",
     .advice = "write a port from 1 to 65535, or omit it to let the scheduler choose",
     .is_exact = true},
    {.owners = "port", .names = "published host", .path = "host_port"},
    {.owners = "port", .names = "container_port", .path = "listen", .is_exact = true},
    {.owners = "port", .names = "target container port", .path = "listen"},
    {.owners = "port", .names = "service_port", .path = "service", .is_exact = true},
    {.names = "interval_seconds", .path = "interval", .advice = "a duration has a unit: `interval = 30s`"},
    {.names = "timeout_seconds", .path = "timeout", .advice = "a duration has a unit: `timeout = 5s`"},
    {.names = "grace_period_seconds grace_period",
     .path = "start_period",
     .advice = "a duration has a unit: `start_period = 30s`"},
    {.names = "max_consecutive_failures", .path = "retries"},
    {.owners = "upgrade",
     .names = "minimum_health_capacity",
     .advice = R"(write the share that may be unavailable: `batch_size = "25%"` for 0.75, )"
               R"(`batch_size = "100%"` for 0, and no field for 1)"},
    {.owners = "app_fetch", .names = "dest_path", .path = "to", .is_exact = true},
    {.owners = "log", .names = "max_file max_files", .path = "files", .is_exact = true},
    {.owners = "device", .names = "source", .path = "host_path"},
    {.owners = "device", .names = "target", .path = "to"},
    {.owners = "gpus", .names = "device_ids", .path = "ids", .is_exact = true},
});

// The fields of a Marathon app that belong in the `marathon` block.
constexpr std::string_view marathon_fields =
    "backoff_factor backoff_seconds check executor executor_resources ip_address kill_selection "
    "max_launch_delay_seconds require_ports residency resource_limits role store_urls tty "
    "unreachable_strategy";

// The flags of a Mesos agent, which belong in the `flags` block.
#define FLAG(name, ...) " " #name
#define RENAMED(...)
#define ISOLATOR(...)
constexpr std::string_view agent_flags =
#include "compiler/model/schema/mesos_flags.def"
    ;

bool is_among(std::string_view word, std::string_view words) {
  return std::ranges::count(split(words, " "), word) > 0;
}

bool applies_to(const ForeignField& row, BlockType owner) {
  if (!row.owners.empty()) return is_among(info(owner).name, row.owners);
  return find_field(owner, split(row.path, ".").front()).has_value();
}

}  // namespace

std::optional<Equivalent> find_equivalent(BlockType owner, std::string_view word) {
  if (word.empty()) return std::nullopt;
  const auto name = replace_all(snake_case(word), "-", "_");
  for (const auto& row : foreign_fields) {
    if (applies_to(row, owner) && (is_among(name, row.names) || is_among(word, row.names))) {
      return Equivalent{.path = std::string(row.path), .advice = row.advice, .is_exact = row.is_exact};
    }
  }
  if (find_field(owner, name)) return Equivalent{.path = name, .is_exact = true};
  if (owner == BlockType::app && is_among(name, marathon_fields)) return Equivalent{"marathon." + name};
  if (owner == BlockType::slaves && is_among(name, agent_flags)) return Equivalent{"flags." + name};
  if (!find_field(owner, "docker_flags")) return std::nullopt;
  for (const auto& option : docker_options()) {
    if (option.compose == name && option.field.empty()) return Equivalent{.docker_flag = &option};
  }
  return std::nullopt;
}

std::string snake_case(std::string_view camel) {
  std::string result;
  for (const char c : camel) {
    if (is_upper(c)) {
      result += "_" + to_lower(std::string_view(&c, 1));
    } else {
      result += c;
    }
  }
  return result;
}

}  // namespace herdc::schema
