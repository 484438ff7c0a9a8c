#include "compiler/schema/other_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/base/text.h"

namespace herdc::schema {
namespace {

struct OtherWord {
  BlockType owner;
  std::string_view theirs;
  std::string_view ours;  ///< "" for one of the further fields, written in `marathon { … }`
};

// Marathon's fields of an app that are no fields of ours. A unit test holds this against the table of them
// all.
constexpr std::array other_words = {
    OtherWord{BlockType::app, "accepted_resource_roles", ""},
    OtherWord{BlockType::app, "backoff_factor", ""},
    OtherWord{BlockType::app, "backoff_seconds", ""},
    OtherWord{BlockType::app, "check", ""},
    OtherWord{BlockType::app, "container", ""},
    OtherWord{BlockType::app, "dependencies", "after"},
    OtherWord{BlockType::app, "executor", ""},
    OtherWord{BlockType::app, "executor_resources", ""},
    OtherWord{BlockType::app, "fetch", ""},
    OtherWord{BlockType::app, "gpus", ""},
    OtherWord{BlockType::app, "health_checks", "health"},
    OtherWord{BlockType::app, "id", "name"},
    OtherWord{BlockType::app, "ip_address", ""},
    OtherWord{BlockType::app, "kill_selection", ""},
    OtherWord{BlockType::app, "max_launch_delay_seconds", ""},
    OtherWord{BlockType::app, "mem", "memory"},
    OtherWord{BlockType::app, "networks", ""},
    OtherWord{BlockType::app, "port_definitions", "ports"},
    OtherWord{BlockType::app, "readiness_checks", ""},
    OtherWord{BlockType::app, "require_ports", ""},
    OtherWord{BlockType::app, "residency", ""},
    OtherWord{BlockType::app, "resource_limits", ""},
    OtherWord{BlockType::app, "role", ""},
    OtherWord{BlockType::app, "secrets", ""},
    OtherWord{BlockType::app, "store_urls", ""},
    OtherWord{BlockType::app, "task_kill_grace_period_seconds", "stop_timeout"},
    OtherWord{BlockType::app, "tty", ""},
    OtherWord{BlockType::app, "unreachable_strategy", ""},
    OtherWord{BlockType::app, "upgrade_strategy", "upgrade"},
    OtherWord{BlockType::app, "uris", ""},
};

// What users of other tools write.
constexpr std::array familiar_words = {
    OtherWord{BlockType::base, "image", "repository = \"…\", tag = \"…\""},
    OtherWord{BlockType::image, "apt", "steps = [{ apt = […] }]"},
    OtherWord{BlockType::image, "copy", "steps = [{ copy = …, to = … }]"},
    OtherWord{BlockType::image, "run", "steps = [{ run = … }]"},
    OtherWord{BlockType::app, "replicas", "instances"},
    OtherWord{BlockType::app, "port_mappings", "ports { NAME = … }"},
    OtherWord{BlockType::volume, "path", "host_path"},
    OtherWord{BlockType::volume, "source", "host_path"},
    OtherWord{BlockType::volume, "device", "host_path"},
    OtherWord{BlockType::machines, "ip", "address"},
    OtherWord{BlockType::slaves, "ip", "address"},
    OtherWord{BlockType::service, "hosts", "on"},
    OtherWord{BlockType::service, "host", "on"},
    OtherWord{BlockType::service, "machines", "on"},
    OtherWord{BlockType::proxy, "hosts", "on"},
    OtherWord{BlockType::proxy, "machines", "on"},
    OtherWord{BlockType::service, "port", "ports { NAME = … }"},
    OtherWord{BlockType::app, "port", "ports { NAME = … }"},
    OtherWord{BlockType::service, "cap_add", "capabilities { add = […] }"},
    OtherWord{BlockType::service, "cap_drop", "capabilities { drop = […] }"},
    OtherWord{BlockType::app, "cap_add", "capabilities { add = […] }"},
    OtherWord{BlockType::app, "cap_drop", "capabilities { drop = […] }"},
};

// Of docker, docker-compose and Marathon.
constexpr std::array same_fields = {
    OtherWord{BlockType::port, "host_port", "host_port"},
    OtherWord{BlockType::port, "published", "host_port"},
    OtherWord{BlockType::port, "container_port", "listen"},
    OtherWord{BlockType::port, "target", "listen"},
    OtherWord{BlockType::port, "container", "listen"},
    OtherWord{BlockType::port, "port", "listen"},
    OtherWord{BlockType::port, "host", "host_port"},
    OtherWord{BlockType::health, "test", "command"},
    OtherWord{BlockType::port, "service_port", "service"},
    OtherWord{BlockType::log, "max_file", "files"},
    OtherWord{BlockType::log, "max_files", "files"},
};

constexpr std::string_view swap_alone =
    "`swap` is what comes on top of `memory`; `memswap_limit` is both together";
constexpr std::string_view target_of_route = "did you mean `to` or `servers`?";
constexpr std::string_view not_exposed =
    "leave it out: `ports` are what the machine publishes, and nothing else has to be opened";
constexpr std::string_view command_of_app = "with a shell it is `cmd = \"…\"`, without one `args = [\"…\"]`";
constexpr std::string_view command_of_service =
    "`args` passes arguments to the image's entrypoint; `entrypoint` replaces it";
constexpr std::string_view one_each = "one container runs on each machine that `on` names";
constexpr std::string_view plain_fields = "`memory` and `cpus` are fields of their own: `memory = 1GiB`";
constexpr std::array sentences = {
    OtherWord{BlockType::service, "instances", one_each},
    OtherWord{BlockType::service, "replicas", one_each},
    OtherWord{BlockType::service, "count", one_each},
    OtherWord{BlockType::service, "scale", one_each},
    OtherWord{BlockType::service, "resources", plain_fields},
    OtherWord{BlockType::app, "resources", plain_fields},
    OtherWord{BlockType::service, "expose", not_exposed},
    OtherWord{BlockType::app, "expose", not_exposed},
    OtherWord{BlockType::app, "command", command_of_app},
    OtherWord{BlockType::service, "cmd", command_of_service},
    OtherWord{BlockType::service, "CMD", command_of_service},
    OtherWord{BlockType::service, "memswap_limit", swap_alone},
    OtherWord{BlockType::app, "memswap_limit", swap_alone},
    OtherWord{BlockType::route, "backend", target_of_route},
    OtherWord{BlockType::route, "backends", target_of_route},
    OtherWord{BlockType::route, "target", target_of_route},
};

// Names from earlier versions of the language.
constexpr std::array renamed_fields = {
    OtherWord{BlockType::port, "machine", "host_port"},
    OtherWord{BlockType::health, "grace", "start_period"},
    OtherWord{BlockType::app_health, "grace", "start_period"},
    OtherWord{BlockType::service, "roll", "rolling_update"},
    OtherWord{BlockType::service, "command", "entrypoint"},
};

template <class Table>
std::optional<std::string_view> find(const Table& table, BlockType owner, std::string_view word) {
  const auto theirs = replace_all(snake_case(word), "-", "_");
  const auto found = std::find_if(table.begin(), table.end(), [&](const OtherWord& other) {
    return other.owner == owner && (other.theirs == theirs || other.theirs == word);
  });
  return found == table.end() ? std::nullopt : std::optional(found->ours);
}

}  // namespace

std::optional<std::string> instead_of(BlockType owner, std::string_view word) {
  if (const auto ours = find(familiar_words, owner, word)) return std::string(*ours);
  const auto ours = find(other_words, owner, word);
  if (!ours) return std::nullopt;
  return ours->empty() ? fmt::format("marathon {{ {} = … }}", snake_case(word)) : std::string(*ours);
}

std::optional<std::string_view> same_field(BlockType owner, std::string_view word) {
  return find(same_fields, owner, word);
}

std::string_view told_apart(BlockType owner, std::string_view word) {
  return find(sentences, owner, word).value_or("");
}

std::optional<std::string_view> renamed_field(BlockType owner, std::string_view old_name) {
  return find(renamed_fields, owner, old_name);
}

std::optional<std::string_view> renamed_type(std::string_view old_name) {
  if (old_name == "text") return "string";
  if (old_name == "roll") return "rolling_update";
  return std::nullopt;
}

std::string snake_case(std::string_view camel) {
  std::string result;
  for (const char c : camel)
    if (is_upper(c))
      result += "_" + to_lower(std::string_view(&c, 1));
    else
      result += c;
  return result;
}

}  // namespace herdc::schema
