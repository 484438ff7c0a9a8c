// Converts the resource limits of a Compose service, and its other options for the container runtime.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/schema/docker_options.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "tools/import/compose_converter.h"

namespace herdc::importer {
namespace {

constexpr int most_processes = 1 << 22;  ///< Linux's PID_MAX_LIMIT, which is the same as no limit

}  // namespace

/// Adds `--name=VALUE` to `docker_flags`, or `--name` for true.
void ServiceConverter::add_flag(std::string_view name, const Input& value) {
  const auto text = value.text();
  if (text.empty() || text == "false") return;
  block_.append("docker_flags",
                text == "true" ? fmt::format("--{}", name) : fmt::format("--{}={}", name, text),
                value.path());
}

void ServiceConverter::add_limits() {
  const auto resources = service_["deploy"]["resources"], limits = resources["limits"];
  std::int64_t memory = 0;
  for (const auto& value : {service_["mem_limit"], limits["memory"]}) {
    if (const auto bytes = integer_of(value.text()); bytes > 0) {
      memory = bytes;
      copy("memory", value, model::Bytes{bytes});
    }
  }
  // Docker's limit includes the memory, whereas `swap` does not.
  if (const auto total = service_["memswap_limit"]; integer_of(total.text()) < 0) {
    draft_.lose(total.path(), "`swap` cannot be unlimited");
  } else if (total && integer_of(total.text()) != memory) {
    copy("swap", total, model::Bytes{integer_of(total.text()) - memory});
  }
  for (const auto& value : {service_["cpus"], limits["cpus"]}) {
    if (value.text() != "0") copy("cpus", value, number_of(value.text()));
  }
  for (const auto& value : {service_["pids_limit"], limits["pids"]}) {
    copy("pids", value, integer_of(value.text()) > 0 ? number_of(value.text()) : most_processes);
  }
  copy("shm_size", service_["shm_size"], model::Bytes{integer_of(service_["shm_size"].text())});
  add_flag("memory-reservation", resources["reservations"]["memory"]);
  resources["reservations"]["cpus"].accept();  // only Swarm reads it
  for (const auto& request : {resources["reservations"]["devices"], service_["gpus"]}) {
    for (const auto& device : request.items()) add_gpus(device);
  }
}

void ServiceConverter::add_ulimits() {
  for (const auto& limit : service_["ulimits"].items()) {
    static const Regex sizes("memlock|core|stack|data|fsize|msgqueue");
    const auto literal = [&](const Input& value) -> Expression {
      const auto number = integer_of(value.text());
      if (number < 0) return "unlimited";
      return sizes.matches(limit.key()) ? Number(model::Bytes{number}) : Number(number);
    };
    const auto soft = literal(limit.is_map() ? limit["soft"] : limit),
               hard = literal(limit.is_map() ? limit["hard"] : limit);
    block_.put("ulimits", limit.key(), soft == hard ? soft : Map{{"soft", soft}, {"hard", hard}},
               limit.path());
  }
}

void ServiceConverter::add_gpus(const Input& device) {
  if (device["driver"] && device["driver"].text() != "nvidia") {
    return draft_.lose(device.path(), "only NVIDIA's GPUs are supported");
  }
  auto capabilities = strings_of(device["capabilities"]);
  std::erase(capabilities, "gpu");
  const auto count = integer_of(device["count"].text());
  Map entries{device["device_ids"] ? Entry{"ids", strings_of(device["device_ids"])}
                                   : Entry{"count", count > 0 ? Expression(count) : "all"}};
  if (!capabilities.empty()) entries.push_back({"capabilities", capabilities});
  block_.set("gpus", entries, device.path());
}

void ServiceConverter::add_host_options() {
  for (const auto& [key, field] : {StringPair{"cap_add", "add"}, StringPair{"cap_drop", "drop"}}) {
    auto names = strings_of(service_[key]);
    for (auto& name : names) name = replace_all(to_upper(name), "CAP_", "");
    if (!names.empty()) {
      block_.put("capabilities", std::string(field), names, service_[key].path());
    }
  }
  for (const auto& device : service_["devices"].items()) {
    const auto source = device["source"].text(), target = device["target"].text(source),
               permissions = device["permissions"].text("rwm");
    Map entries{{"host_path", source}};
    if (target != source) entries.push_back({"to", target});
    if (permissions != "rwm") entries.push_back({"permissions", permissions});
    block_.append("devices", entries.size() == 1 ? Expression(source) : entries, device.path());
  }
  for (const auto& server : service_["dns"].items()) {
    block_.append("dns", server.text(), server.path());
  }
  for (const auto& entry : service_["extra_hosts"].items()) {
    const auto text = entry.text();
    const auto separator = std::min(text.find_first_of("=:"), text.size());
    block_.put("extra_hosts", text.substr(0, separator), text.substr(std::min(separator + 1, text.size())),
               entry.path());
  }
  for (const auto& sysctl : service_["sysctls"].items()) {
    block_.put("sysctls", sysctl.key(), sysctl.text(), sysctl.path());
  }
}

void ServiceConverter::add_logging() {
  const auto logging = service_["logging"];
  const auto driver = logging["driver"].text("json-file");
  if (driver != "json-file") block_.put("log", "driver", driver, logging["driver"].path());
  for (const auto& option : logging["options"].items()) {
    const auto text = to_lower(option.text());
    const auto unit = text.find_first_of("kmg");
    if (option.key() == "max-file") {
      block_.put("log", "files", integer_of(text), option.path());
    } else if (option.key() == "max-size" && unit != std::string::npos) {
      block_.put("log", "max_size",
                 number_of(std::string(trim(text.substr(0, unit))), to_upper(text.substr(unit, 1)) + "iB"),
                 option.path());
    } else {
      block_.put("log.options", option.key(), option.text(), option.path());
    }
  }
}

/// Skips `no-new-privileges`, which herdc sets for every container. A map remains unconverted.
void ServiceConverter::add_flags() {
  for (const auto& option : schema::docker_options()) {
    if (!option.field.empty() || option.compose.empty() || service_[option.compose].is_map()) continue;
    for (const auto& value : service_[option.compose].items()) {
      if (const auto text = value.text(); text.starts_with("service:") || text.starts_with("container:")) {
        draft_.lose(value.path(), "containers cannot share a namespace");
      } else if (!text.starts_with("no-new-privileges") || text.ends_with("false")) {
        add_flag(option.flag, value);
      }
    }
  }
}

}  // namespace herdc::importer
