// Marathon's validation of containers, volumes, secrets, networks and fetched files, and the checks that keep
// a task isolated from its agent.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/marathon/validate.h"
#include "compiler/model/credentials/agent_secrets.h"
#include "compiler/model/host_paths.h"
#include "compiler/model/schema/docker_options.h"
#include "compiler/support/base/text.h"

namespace herdc::marathon {
namespace {

/// The agent passes `--KEY=VALUE`, so a `=` in the key would smuggle in a value. Docker has no long option
/// with a single letter.
bool is_option_name(std::string_view key) {
  return key.size() > 1 &&
         key.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos &&
         key.front() != '-';
}

std::string_view hint_for(std::string_view key) {
  return key == "volume" || key == "mount" ? "use `mounts` to mount a directory of the agent" : "";
}

/// Mesos passes parameters to Docker unchecked, so any that is not known to be harmless may expose the agent.
void check_parameter(const AppBuilder& builder, const Document& key) {
  const auto& name = *key.as_string();
  if (!is_option_name(name)) {
    report_rejection(builder, key.span,
                     fmt::format("`{}` is not a valid name for a `docker run` option", printable(name)));
  } else if (!schema::docker_option(name).is_harmless) {
    builder.sink()
        .report(catalog::exposes_agent, key.span, fmt::format("the Docker parameter `{}`", name))
        .with_hint(std::string(hint_for(name)));
  }
}

void check_parameters(const AppBuilder& builder) {
  std::map<std::string, Span> seen;
  for (const auto& parameter : builder.document.array_at("container.docker.parameters")) {
    const auto* key = parameter.find("key");
    if (key == nullptr || key->as_string() == nullptr) continue;
    if (!parameter.is_default) check_parameter(builder, *key);  // the default ones are herdc's own
    // Docker silently uses the last value of an option that cannot be repeated.
    const auto type = schema::docker_option(*key->as_string()).type;
    const bool once = type != schema::DockerOption::Type::list && type != schema::DockerOption::Type::map;
    if (const auto [first, is_new] = seen.emplace(*key->as_string(), key->span); once && !is_new) {
      builder.sink()
          .report(catalog::engine_rule, key->span,
                  fmt::format("`{}` is set twice", printable(*key->as_string())))
          .with_note(first->second, "first set here");
    }
  }
}

/// Reports the fields of Marathon's API, other than parameters and volumes, that weaken the isolation.
void check_isolation(const AppBuilder& builder) {
  const auto report = [&](const Document& field, std::string_view subject) {
    builder.sink().report(catalog::exposes_agent, field.span, subject);
  };
  const auto& document = builder.document;
  if (const auto* field = document.find("container.docker.privileged");
      field != nullptr && *field->as_bool()) {
    report(*field, "a privileged container");
  }
  if (const auto* field = document.find("container.linuxInfo.seccomp")) {
    report(*field, "another seccomp profile");
  }
  if (document.string_at("container.linuxInfo.ipcInfo.mode") == "SHARE_PARENT") {
    report(*document.find("container.linuxInfo.ipcInfo.mode"), "a shared IPC namespace");
  }
  if (const auto& executor = document.string_at("executor"); !executor.empty() && executor != "//cmd") {
    report(*document.find("executor"), "a custom executor");
  }
}

/// Reports settings that the selected containerizer does not support.
void check_container_type(const AppBuilder& builder) {
  const auto& document = builder.document;
  const bool is_mesos = document.string_at("container.type") == "MESOS";
  const auto* docker = document.find("container.docker");
  const auto option = [&](std::string_view name) { return docker == nullptr ? nullptr : docker->find(name); };
  for (const auto* name : {"network", "parameters", "portMappings"}) {
    if (const auto* found = option(name);
        is_mesos && found != nullptr && (found->as_array() == nullptr || !found->as_array()->empty())) {
      report_rejection(builder, found->span,
                       fmt::format("a container of type MESOS does not support docker.{}", name));
    }
  }
  if (const auto* gpus = document.find("gpus");
      gpus != nullptr && docker != nullptr && !is_mesos && integer_of(*gpus) > 0) {
    report_rejection(builder, gpus->span, "`gpus` requires a container of type MESOS")
        .with_hint("set `containerizer = \"mesos\"`");
  }
  for (const auto* name : {"credential", "pullConfig"}) {
    if (const auto* found = option(name); !is_mesos && found != nullptr) {
      report_rejection(
          builder, found->span,
          "registry credentials require a container of type MESOS; use `fetch` for Docker containers");
    }
  }
}

void check_mappings(const AppBuilder& builder) {
  const auto& networks = builder.document.array_at("networks");
  const bool host = std::any_of(networks.begin(), networks.end(),
                                [](const Document& network) { return network.string_at("mode") == "host"; });
  const auto* mappings = builder.document.find("container.portMappings");
  if (host && mappings != nullptr && !mappings->as_array()->empty()) {
    report_rejection(builder, mappings->span,
                     "`port_mappings` cannot be used with the host network; use the app's `ports`");
  }
}

bool is_one_component(const std::string& path) {
  return path.find('/') == std::string::npos && path != "." && path != "..";
}

bool is_on_dedicated_disk(const Document& volume) {
  const auto* type = volume.find("persistent.type");
  return type != nullptr && type->as_string() != nullptr && *type->as_string() != "root";
}

void check_persistent(const AppBuilder& builder, const Document& volume) {
  if (!is_one_component(volume.string_at("containerPath"))) {
    report_rejection(builder, volume.span,
                     "`container_path` of a persistent volume must be a single name without `/`");
  } else if (volume.string_at("mode") != "RW") {
    report_rejection(builder, volume.span, "a persistent volume must have the mode \"RW\"");
  } else if (integer_of(*volume.find("persistent.size")) <= 0) {
    report_rejection(builder, volume.span, "a persistent volume must have a positive size");
  } else if (volume.find("persistent.maxSize") != nullptr && volume.string_at("persistent.type") != "mount") {
    report_rejection(builder, volume.span, "`max_size` requires a persistent volume of type \"mount\"");
  } else if (volume.find("persistent.maxSize") != nullptr &&
             integer_of(*volume.find("persistent.maxSize")) <= integer_of(*volume.find("persistent.size"))) {
    report_rejection(builder, volume.find("persistent.maxSize")->span,
                     "`max_size` must be larger than `size`");
  } else if (const auto* constraints = volume.find("persistent.constraints");
             constraints != nullptr && !constraints->as_array()->empty() && !is_on_dedicated_disk(volume)) {
    report_rejection(builder, constraints->span,
                     "`constraints` require a dedicated disk of type \"path\" or \"mount\"");
  }
}

/// Checks `ip_address`, which selects a network in Marathon before 1.5.
void check_ip_address(const AppBuilder& builder, const Document& address) {
  const auto& document = builder.document;
  const auto* discovery = address.find("discovery");
  const auto& networks = document.array_at("networks");
  const auto& ports = ports_of(document);
  const bool is_mesos = document.string_at("container.type") != "DOCKER";
  if (!networks.empty()) {
    report_rejection(builder, address.span,
                     "`ip_address` and `networks` are mutually exclusive; use `networks`");
  } else if (discovery != nullptr && !is_mesos) {
    report_rejection(
        builder, discovery->span,
        "`discovery` requires a container of type MESOS; use the app's `ports` for Docker containers");
  } else if (builder.network == Network::host && !ports.empty()) {
    report_rejection(builder, address.span, "a task with its own IP address cannot have host ports");
  } else if (!address.array_at("discovery.ports").empty() && !ports.empty()) {
    report_rejection(builder, address.find("discovery.ports")->span,
                     "`discovery.ports` and the app's `ports` are mutually exclusive; remove one of them");
  }
}

std::string required_port_hint(const AppBuilder& builder, std::int64_t number) {
  if (builder.app().marathon().contains("require_ports")) {
    return "remove `require_ports` if any free port will do";
  }
  return fmt::format("if load balancers should use {0}, write `{{ service = {0} }}`", number);
}

/// Marathon waits indefinitely for an offer if no agent has the fixed host port.
void check_raw_port_offered(const AppBuilder& builder, const Document& entry, const Document* number,
                            std::string_view hint) {
  if (integer_of(*number) == 0) return;
  if (builder.cluster().agents.offers_port(integer_of(*number))) return;
  const auto& name = entry.string_at("name");
  builder.sink()
      .report(catalog::port_not_offered, number->span, integer_of(*number))
      .with_label(name.empty() ? fmt::format("a port of `{}`", builder.app()->name)
                               : fmt::format("port `{}` of `{}`", name, builder.app()->name))
      .with_hint(std::string(hint))
      .with_hint("otherwise make the agents offer it: `flags { resources = \"ports:[…]\" }`");
}

bool is_hex(char c) {
  return is_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
}

bool needs_percent_encoding(char c) {
  return static_cast<unsigned char>(c) <= ' ' || c == 0x7F ||
         std::string_view("\"<>\\^`{|}").find(c) != std::string_view::npos;
}

bool has_bad_escape(std::string_view uri) {
  for (auto at = uri.find('%'); at != std::string_view::npos; at = uri.find('%', at + 1)) {
    if (at + 2 >= uri.size() || !is_hex(uri[at + 1]) || !is_hex(uri[at + 2])) return true;
  }
  return false;
}

/// Returns the part before the first `:`, unless a `/`, `?` or `#` comes first.
std::optional<std::string_view> scheme_of(std::string_view uri) {
  const auto end = uri.find_first_of(":/?#");
  if (end == std::string_view::npos || uri[end] != ':') return std::nullopt;
  return uri.substr(0, end);
}

bool is_scheme(std::string_view scheme) {
  return !scheme.empty() && is_letter(scheme.front()) &&
         std::all_of(scheme.begin(), scheme.end(),
                     [](char c) { return is_letter(c) || is_digit(c) || c == '+' || c == '-' || c == '.'; });
}

/// Returns why `java.net.URI` would reject `uri`, or "" if it is valid.
std::string_view validate_uri(std::string_view uri) {
  if (std::any_of(uri.begin(), uri.end(), needs_percent_encoding)) {
    return "the URI contains a character that must be percent-encoded";
  }
  if (has_bad_escape(uri)) return "the URI contains a `%` that is not followed by two hexadecimal digits";
  if (uri.find('#') != uri.rfind('#')) return "the URI contains more than one `#`";
  const auto authority = uri.find("//");
  const auto path = authority == std::string_view::npos ? 0 : uri.find_first_of("/?#", authority + 2);
  if (uri.find_first_of("[]", path) < uri.find_first_of("?#")) {
    return "the brackets in the path of the URI must be percent-encoded";
  }
  const auto scheme = scheme_of(uri);
  if (!scheme) return "";
  if (!is_scheme(*scheme)) return "the URI has an invalid scheme";
  const auto rest = uri.substr(scheme->size() + 1);
  if (rest.empty() || rest == "//") return "the URI has nothing after its scheme";
  return "";
}

void check_uri(const AppBuilder& builder, const Document& uri) {
  const auto* text = uri.as_string();
  if (text == nullptr) return;
  if (const auto problem = validate_uri(*text); !problem.empty()) {
    report_rejection(builder, uri.span, problem);
  } else if (text->starts_with("/") || to_lower(scheme_of(*text).value_or("")) == "file") {
    builder.sink().report(catalog::exposes_agent, uri.span, fmt::format("`{}`", printable(*text)));
  }
}

/// Applies the restrictions on `host_path` to the raw volumes in `marathon { … }`.
void check_host_path(const AppBuilder& builder, const Document& volume) {
  const auto* path = volume.find("hostPath");
  if (path == nullptr || path->as_string() == nullptr || volume.is_default) return;
  if (*path->as_string() == model::secret_directory(builder.app()) + "/secrets") return;
  if (!model::exposes_host(*path->as_string(), volume.string_at("mode") != "RO")) return;
  builder.sink()
      .report(catalog::exposes_agent, path->span, fmt::format("`{}`", printable(*path->as_string())))
      .with_hint("keep app data in a dedicated directory, such as one below /srv or on a data disk");
}

}  // namespace

void check_container(const AppBuilder& builder) {
  check_parameters(builder);
  check_isolation(builder);
  check_container_type(builder);
  const auto& networks = builder.document.array_at("networks");
  if (networks.size() > 1 && builder.document.string_at("container.type") == "DOCKER") {
    report_rejection(builder, networks[1].span, "a Docker container can join only one network");
  }
  check_mappings(builder);
}

void check_volumes(const AppBuilder& builder) {
  std::map<std::string, Span> mount_points;
  for (const auto& volume : builder.document.array_at("container.volumes")) {
    if (volume.find("persistent") != nullptr) check_persistent(builder, volume);
    check_host_path(builder, volume);
    const auto& path = volume.string_at("containerPath");
    if (const auto [first, is_new] = mount_points.emplace(path, volume.span); !is_new) {
      builder.sink()
          .report(catalog::reserved_raw_key, volume.span, "container.volumes", "Marathon",
                  "a field of the app sets it too")
          .with_note(first->second, fmt::format("`{}` is mounted here", printable(path)));
    }
  }
}

void check_secrets(const AppBuilder& builder) {
  std::vector<const Document*> references;
  if (const auto* env = builder.document.find("env")) {
    for (const auto& [name, value] : *env->as_object()) {
      if (const auto* secret = value.find("secret")) references.push_back(secret);
    }
  }
  for (const auto& volume : builder.document.array_at("container.volumes")) {
    if (const auto* secret = volume.find("secret")) references.push_back(secret);
  }
  if (const auto* secret = builder.document.find("container.docker.pullConfig.secret")) {
    references.push_back(secret);
  }
  const auto* declared = builder.document.find("secrets");
  for (const auto* secret : references) {
    if (declared == nullptr || !declared->as_object()->contains(*secret->as_string())) {
      report_rejection(builder, secret->span,
                       fmt::format("there is no secret `{}` in `secrets`", printable(*secret->as_string())))
          .with_hint(fmt::format("declare it with `marathon {{ secrets = {{ {} = {{ source = \"…\" }} }} }}`",
                                 printable(*secret->as_string())));
    }
  }
}

void check_ip_per_task(const AppBuilder& builder) {
  if (const auto* address = builder.document.find("ipAddress")) check_ip_address(builder, *address);
}

void check_required_ports(const AppBuilder& builder) {
  for (const auto* path : {"container.portMappings", "container.docker.portMappings"}) {
    for (const auto& mapping : builder.document.array_at(path)) {
      if (const auto* port = mapping.find("hostPort"); port != nullptr && port->key_span.known()) {
        check_raw_port_offered(
            builder, mapping, port,
            "set `host_port = 0` if any free port will do");  // only raw mappings have a key span
      }
    }
  }
  const auto* required = builder.document.find("requirePorts");
  if (required == nullptr || !*required->as_bool()) return;
  if (builder.network != Network::host) {
    return void(report_rejection(
        builder, required->span,
        "`require_ports` applies only to the host network; in other networks, set `host_port` in the port"));
  }
  for (const auto& entry : ports_of(builder.document)) {
    if (const auto* number = entry.as_number() == nullptr ? entry.find("port") : &entry) {
      check_raw_port_offered(builder, entry, number, required_port_hint(builder, integer_of(*number)));
    }
  }
}

void check_fetches(const AppBuilder& builder) {
  const auto* uris = builder.document.find("uris");
  if (!builder.document.array_at("fetch").empty() && !builder.document.array_at("uris").empty()) {
    report_rejection(builder, uris->span, "`uris` and `fetch` are mutually exclusive; use `fetch`");
  }
  for (const auto& uri : builder.document.array_at("uris")) check_uri(builder, uri);
  for (const auto& artifact : builder.document.array_at("fetch")) {
    if (const auto* uri = artifact.find("uri")) check_uri(builder, *uri);
  }
}

}  // namespace herdc::marathon
