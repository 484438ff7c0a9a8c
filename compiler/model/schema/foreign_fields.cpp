#include "compiler/model/schema/foreign_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/support/base/text.h"

namespace herdc::schema {
namespace {

struct ForeignField {
  BlockType owner;
  std::string_view foreign;
  std::string_view replacement;  ///< Empty for a field that belongs in the `marathon` block.
};

// The fields of a Marathon app that herd spells differently. A unit test compares this with Marathon's API.
constexpr std::array marathon_fields = {
    ForeignField{BlockType::app, "accepted_resource_roles", "accepted_roles"},
    ForeignField{BlockType::app, "backoff_factor", ""},
    ForeignField{BlockType::app, "backoff_seconds", ""},
    ForeignField{BlockType::app, "check", ""},
    ForeignField{BlockType::app, "container", ""},
    ForeignField{BlockType::app, "dependencies", "after"},
    ForeignField{BlockType::app, "executor", ""},
    ForeignField{BlockType::app, "executor_resources", ""},
    ForeignField{BlockType::app, "id", "name"},
    ForeignField{BlockType::app, "ip_address", ""},
    ForeignField{BlockType::app, "kill_selection", ""},
    ForeignField{BlockType::app, "max_launch_delay_seconds", ""},
    ForeignField{BlockType::app, "mem", "memory"},
    ForeignField{BlockType::app, "networks", ""},
    ForeignField{BlockType::app, "port_definitions", "ports"},
    ForeignField{BlockType::app, "readiness_checks", "readiness"},
    ForeignField{BlockType::app, "require_ports", ""},
    ForeignField{BlockType::app, "residency", ""},
    ForeignField{BlockType::app, "resource_limits", ""},
    ForeignField{BlockType::app, "role", ""},
    ForeignField{BlockType::app, "store_urls", ""},
    ForeignField{BlockType::app, "task_kill_grace_period_seconds", "stop_timeout"},
    ForeignField{BlockType::app, "tty", ""},
    ForeignField{BlockType::app, "unreachable_strategy", ""},
    ForeignField{BlockType::app, "upgrade_strategy", "upgrade"},
    ForeignField{BlockType::app, "uris", "fetch"},
};

// Fields from other tools that need a different construct in herd.
constexpr std::array foreign_constructs = {
    ForeignField{BlockType::base, "image", "repository = \"…\", tag = \"…\""},
    ForeignField{BlockType::image, "apt", "steps = [{ apt = […] }]"},
    ForeignField{BlockType::image, "copy", "steps = [{ copy = …, to = … }]"},
    ForeignField{BlockType::image, "run", "steps = [{ run = … }]"},
    ForeignField{BlockType::app, "replicas", "instances"},
    ForeignField{BlockType::app, "port_mappings", "ports { NAME = … }"},
    ForeignField{BlockType::volume, "path", "host_path"},
    ForeignField{BlockType::volume, "source", "host_path"},
    ForeignField{BlockType::volume, "device", "host_path"},
    ForeignField{BlockType::machines, "ip", "address"},
    ForeignField{BlockType::slaves, "ip", "address"},
    ForeignField{BlockType::service, "hosts", "on"},
    ForeignField{BlockType::service, "host", "on"},
    ForeignField{BlockType::service, "machines", "on"},
    ForeignField{BlockType::job, "host", "on"},
    ForeignField{BlockType::job, "cron", "schedule"},
    ForeignField{BlockType::proxy, "hosts", "on"},
    ForeignField{BlockType::proxy, "machines", "on"},
    ForeignField{BlockType::service, "port", "ports { NAME = … }"},
    ForeignField{BlockType::app, "port", "ports { NAME = … }"},
    ForeignField{BlockType::service, "cap_add", "capabilities { add = […] }"},
    ForeignField{BlockType::service, "cap_drop", "capabilities { drop = […] }"},
    ForeignField{BlockType::app, "cap_add", "capabilities { add = […] }"},
    ForeignField{BlockType::app, "cap_drop", "capabilities { drop = […] }"},
    ForeignField{BlockType::service, "log_driver", "log { driver = … }"},
    ForeignField{BlockType::service, "log_opt", "log { options { … } }"},
    ForeignField{BlockType::service, "add_host", "extra_hosts { NAME = … }"},
    ForeignField{BlockType::service, "env_file", "env = yaml(\"FILE.yml\")"},
    ForeignField{BlockType::service, "device_requests", "gpus"},
    ForeignField{BlockType::app, "privileged", "marathon { container = { docker = { privileged = true } } }"},
};

// Exact synonyms from Docker, Compose and Marathon.
constexpr std::array synonyms = {
    ForeignField{BlockType::port, "host_port", "host_port"},
    ForeignField{BlockType::port, "published", "host_port"},
    ForeignField{BlockType::port, "container_port", "listen"},
    ForeignField{BlockType::port, "target", "listen"},
    ForeignField{BlockType::port, "container", "listen"},
    ForeignField{BlockType::port, "port", "listen"},
    ForeignField{BlockType::port, "host", "host_port"},
    ForeignField{BlockType::health, "test", "command"},
    ForeignField{BlockType::app, "force_pull_image", "force_pull"},
    ForeignField{BlockType::app_fetch, "dest_path", "to"},
    ForeignField{BlockType::port, "service_port", "service"},
    ForeignField{BlockType::log, "max_file", "files"},
    ForeignField{BlockType::log, "max_files", "files"},
    ForeignField{BlockType::device, "source", "host_path"},
    ForeignField{BlockType::device, "target", "to"},
    ForeignField{BlockType::gpus, "device_ids", "ids"},
};

// Fields of a Compose service that are available only as flags. Source: the Compose Specification.
constexpr std::array compose_flags = {
    ForeignField{BlockType::service, "annotations", "--annotation=…"},
    ForeignField{BlockType::service, "cgroup", "--cgroupns=…"},
    ForeignField{BlockType::service, "cgroup_parent", "--cgroup-parent=…"},
    ForeignField{BlockType::service, "cpu_shares", "--cpu-shares=…"},
    ForeignField{BlockType::service, "cpuset", "--cpuset-cpus=…"},
    ForeignField{BlockType::service, "device_cgroup_rules", "--device-cgroup-rule=…"},
    ForeignField{BlockType::service, "dns_opt", "--dns-option=…"},
    ForeignField{BlockType::service, "dns_search", "--dns-search=…"},
    ForeignField{BlockType::service, "domainname", "--domainname=…"},
    ForeignField{BlockType::service, "group_add", "--group-add=…"},
    ForeignField{BlockType::service, "ipc", "--ipc=…"},
    ForeignField{BlockType::service, "mac_address", "--mac-address=…"},
    ForeignField{BlockType::service, "mem_reservation", "--memory-reservation=…"},
    ForeignField{BlockType::service, "mem_swappiness", "--memory-swappiness=…"},
    ForeignField{BlockType::service, "oom_kill_disable", "--oom-kill-disable"},
    ForeignField{BlockType::service, "oom_score_adj", "--oom-score-adj=…"},
    ForeignField{BlockType::service, "pid", "--pid=…"},
    ForeignField{BlockType::service, "runtime", "--runtime=…"},
    ForeignField{BlockType::service, "security_opt", "--security-opt=…"},
    ForeignField{BlockType::service, "stdin_open", "--interactive"},
    ForeignField{BlockType::service, "storage_opt", "--storage-opt=…"},
    ForeignField{BlockType::service, "tty", "--tty"},
    ForeignField{BlockType::service, "userns_mode", "--userns=…"},
    ForeignField{BlockType::service, "uts", "--uts=…"},
};

constexpr std::string_view swap_hint =
    "use `swap`, which is added to `memory`; `memswap_limit` is the sum of both";
constexpr std::string_view route_target_hint = "did you mean `to` or `servers`?";
constexpr std::string_view expose_hint =
    "remove it: `ports` publishes ports on the host, and no other port has to be exposed";
constexpr std::string_view private_port_hint =
    "declare a private port: `ports { NAME = { listen = 5432, publish = false } }`";
constexpr std::string_view app_command_hint =
    "use `cmd = \"…\"` to run a shell command, or `args = [\"…\"]` to pass arguments";
constexpr std::string_view command_of_service =
    "`args` passes arguments to the image's entrypoint; `entrypoint` replaces it";
constexpr std::string_view scaling_hint = "a service runs one container on each host in `on`";
constexpr std::string_view resources_hint = "set `memory` and `cpus` directly: `memory = 1GiB`";
constexpr std::array hints = {
    ForeignField{BlockType::service, "instances", scaling_hint},
    ForeignField{BlockType::service, "replicas", scaling_hint},
    ForeignField{BlockType::service, "count", scaling_hint},
    ForeignField{BlockType::service, "scale", scaling_hint},
    ForeignField{BlockType::service, "resources", resources_hint},
    ForeignField{BlockType::app, "resources", resources_hint},
    ForeignField{BlockType::service, "expose", private_port_hint},
    ForeignField{BlockType::app, "expose", expose_hint},
    ForeignField{BlockType::app, "command", app_command_hint},
    ForeignField{BlockType::service, "cmd", command_of_service},
    ForeignField{BlockType::service, "command", command_of_service},
    ForeignField{BlockType::job, "cmd", command_of_service},
    ForeignField{BlockType::job, "command", command_of_service},
    ForeignField{BlockType::service, "CMD", command_of_service},
    ForeignField{BlockType::service, "memswap_limit", swap_hint},
    ForeignField{BlockType::app, "memswap_limit", swap_hint},
    ForeignField{BlockType::route, "backend", route_target_hint},
    ForeignField{BlockType::route, "backends", route_target_hint},
    ForeignField{BlockType::route, "target", route_target_hint},
};

template <class Table>
std::optional<std::string_view> find(const Table& table, BlockType owner, std::string_view word) {
  const auto foreign = replace_all(snake_case(word), "-", "_");
  const auto found = std::find_if(table.begin(), table.end(), [&](const ForeignField& other) {
    return other.owner == owner && (other.foreign == foreign || other.foreign == word);
  });
  return found == table.end() ? std::nullopt : std::optional(found->replacement);
}

}  // namespace

std::optional<std::string> replacement_for(BlockType owner, std::string_view word) {
  if (const auto replacement = find(foreign_constructs, owner, word)) return std::string(*replacement);
  if (const auto flag = find(compose_flags, owner == BlockType::job ? BlockType::service : owner, word)) {
    return fmt::format("docker_flags = [\"{}\"]", *flag);
  }
  const auto replacement = find(marathon_fields, owner, word);
  if (!replacement) return std::nullopt;
  return replacement->empty() ? fmt::format("marathon {{ {} = … }}", snake_case(word))
                              : std::string(*replacement);
}

std::optional<std::string_view> synonym_of(BlockType owner, std::string_view word) {
  return find(synonyms, owner, word);
}

std::string_view hint_for_foreign_field(BlockType owner, std::string_view word) {
  return find(hints, owner, word).value_or("");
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
