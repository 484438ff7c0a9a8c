#include "compiler/backend/docker/scripts.h"

#include <fmt/format.h>
#include <herdc/embedded_docker_scripts.h>

#include <algorithm>
#include <array>

#include "compiler/images/contexts.h"
#include "compiler/runtime/runtime.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

using runtime::add_library;
using runtime::literal;
using runtime::literals;

/// Adds the function `at_host NAME`, which sets the variables of one host.
void add_rows(artifact::Lines& lines, const std::vector<Row>& rows) {
  std::vector<std::string> qualified;
  std::vector<Span> origins;
  for (const auto& row : rows) {
    if (row.host.find('.') != std::string::npos) {
      qualified.push_back(row.host);
      origins.insert(origins.end(), row.origins.begin(), row.origins.end());
    }
  }
  if (!qualified.empty()) lines.add("qualified_hosts=" + literals(qualified), origins);
  lines.add("at_host() {").add("  case $1 in");
  for (const auto& row : rows) {
    auto text = "    " + literal(row.host) + ") address=" + literal(row.address);
    for (const auto& [name, value] : row.columns) text += " " + name + "=" + literal(value);
    lines.add(text + " ;;", row.origins);
  }
  lines.add("    *) return 1 ;;").add("  esac").add("}");
}

std::vector<Row> rows_of(const std::vector<HostAddress>& hosts) {
  std::vector<Row> rows;
  for (const auto& host : hosts) rows.push_back({host.name, host.address, {}, {host.span}});
  return rows;
}

/// The default of scripts/containers.sh.
const auto default_settle_seconds = Container{}.settle_seconds;

/// Adds PREFIX_id and PREFIX_digest, which identify the recorded build of an image for this host.
void add_builds(artifact::Lines& lines, const std::string& prefix, const RecordedBuilds& builds,
                std::initializer_list<Span> spans) {
  for (const auto& [architecture, build] : builds) {
    const auto condition = architecture.empty() ? "" : "[[ $architecture != " + architecture + " ]] || ";
    lines.add(condition + prefix + "_id=" + build.id, spans);
    if (!build.digest.empty()) lines.add(condition + prefix + "_digest=" + build.digest, spans);
    if (!architecture.empty()) lines.add(prefix + "_ids+=" + build.id, spans);
  }
}

void add_names(artifact::Lines& lines, const Container& container) {
  std::vector<std::string> hosts;
  for (const auto& row : container.rows) hosts.push_back(row.host);
  lines.add("cluster=" + literal(container.cluster), container.cluster_span);
  lines.add("service=" + literal(container.service), container.span);
  lines.add("image=" + literal(container.image), container.image_span);
  add_builds(lines, "recorded", container.builds, {container.image_span});
  lines.add("hosts=" + literals(hosts), container.hosts_span);
  if (!container.former_hosts.empty()) {
    lines.add("former_hosts=" + literals(container.former_hosts),
              {container.hosts_span, container.cluster_span});
  }
  if (!container.ready_port.empty()) {
    lines.add("ready_port=" + container.ready_port, {container.ports_span, container.network_span});
  }
  if (container.is_on_cluster_network) {
    lines.add("cluster_network=" + literal(network_name(container)),
              {container.cluster_span, container.network_span});
  }
  for (const auto& [name, words] :
       {std::pair("networks", &container.networks), std::pair("aliases", &container.aliases)}) {
    for (const auto& word : *words) lines.add(fmt::format("{}+=({})", name, word.text.text()), word.origins);
  }
  for (const auto& word : container.adopts) {
    lines.add(fmt::format("adopts+=({})", word.text.text()), word.origins);
  }
  if (container.settle_seconds != default_settle_seconds) {
    lines.add(fmt::format("settle_seconds={}", container.settle_seconds), container.ready_span);
  }
  for (const auto& [name, span] : container.init_variables) {
    lines.add("init_env+=" + literals({name}), {span, container.image_span});
  }
  if (!container.missing_pins.empty()) {
    image::add_missing_pins(lines, {{container.service, container.missing_pins, container.image_span}});
  }
}

void add_configuration(artifact::Lines& lines, const ReloadedFiles& configuration) {
  const auto add = [&](const std::string& name, const std::string& value) {
    lines.add(name + "=" + value, configuration.span);
  };
  lines.add("", configuration.span);
  lines.add("# Configuration files. Changing them does not replace the container.", configuration.span);
  auto origins = configuration.file_origins;
  origins.insert(origins.begin(), configuration.span);
  lines.add("config_files=" + literals(configuration.files), origins);
  if (configuration.mounts.empty()) {
    add("config_directory", literal(configuration.directory));
  } else {
    add("config_mounts", literals(configuration.mounts));
  }
  if (!configuration.validate.empty()) add("config_validate", literals(configuration.validate));
  if (!configuration.verify.empty()) add("config_verify", literals(configuration.verify));
  if (!configuration.signal.empty()) add("config_reload", literal(configuration.signal));
}

/// Returns a comment that names the source of a delivered secret, or "" for a host file.
std::string source_comment(const Secret& secret) {
  return secret.source.empty() ? "" : " # delivered: " + artifact::comment_text(secret.source);
}

void add_secrets(artifact::Lines& lines, const std::vector<Secret>& secrets) {
  std::vector<std::string> names;
  std::vector<Span> origins;
  for (const auto& secret : secrets) {
    names.push_back(secret.name);
    origins.insert(origins.end(), secret.origins.begin(), secret.origins.end());
  }
  lines.add("", origins).add("# Secrets that the container reads as /run/secrets/NAME.", origins);
  lines.add("secret_names=" + literals(names), origins);
  lines.add("secret_files=(", origins);
  for (const auto& secret : secrets) {
    lines.add("  " + secret.path.text() + source_comment(secret), secret.origins);
  }
  lines.add(")", origins);
}

/// Adds the statements of `definition` for a secret variable: one, or one per host if the secrets differ.
void add_secret_variable(artifact::Lines& lines, const Container& container, const SecretVariable& variable) {
  const auto add = [&](const Secret& secret, const std::string& condition, std::vector<Span> origins) {
    origins.insert(origins.begin(), secret.origins.begin(), secret.origins.end());
    lines.add(
        fmt::format("  {}secret_env+=({}) secret_env_files+=({}){}", condition,
                    literal(variable.name + "=" + secret.name), secret.path.text(), source_comment(secret)),
        origins);
  };
  const auto& first = variable.secrets.front();
  if (std::ranges::all_of(variable.secrets, [&](const auto& other) { return other.name == first.name; })) {
    return add(first, "", {});
  }
  for (std::size_t i = 0; i < container.rows.size(); ++i) {
    add(variable.secrets[i], "[[ $address != " + literal(container.rows[i].address) + " ]] || ",
        container.rows[i].origins);
  }
}

void add_secret_variables(artifact::Lines& lines, const Container& container) {
  std::vector<Span> origins;
  for (const auto& variable : container.secret_variables) {
    origins.push_back(variable.secrets[0].origins.back());
  }
  for (const auto& part : container.secret_parts) origins.push_back(part.origins.front());
  lines.add("  secret_env=() secret_env_files=()", origins);
  for (const auto& variable : container.secret_variables) add_secret_variable(lines, container, variable);
  for (const auto& part : container.secret_parts) add_secret_variable(lines, container, {"", {part}});
}

void add_templates(artifact::Lines& lines, const Container& container) {
  for (const auto& [name, templates] : {std::pair{"env", &container.assembled_env},
                                        {"args", &container.assembled_args},
                                        {"files", &container.assembled_files}}) {
    for (const auto& word : *templates) {
      lines.add(fmt::format("assembled_{}+=({}) # contains a secret", name, word.text.text()), word.origins);
    }
  }
}

void add_program(artifact::Lines& lines, std::string_view name, const std::vector<Word>& words, Span span) {
  lines.add(fmt::format("{}=(", name), span);
  for (const auto& word : words) lines.add("  " + word.text.text(), word.origins);
  lines.add(")", span);
}

void add_gate(artifact::Lines& lines, const Gate& gate) {
  lines.add("", gate.span)
      .add("# Rolling-update gate, which must pass before a running container is replaced.", gate.span);
  lines.add("gate_image=" + literal(gate.image), {gate.image_span, gate.span});
  add_builds(lines, "gate", gate.builds, {gate.image_span, gate.span});
  add_program(lines, "gate", gate.words, gate.span);
}

void add_table(artifact::Lines& lines, const Container& container) {
  lines.add("").add("# Per-host values.");
  add_rows(lines, container.rows);
}

void add_directories(artifact::Lines& lines, const Container& container) {
  lines.add("")
      .add("# Directories to create if missing. Existing ones are not changed.")
      .add("directories() {");
  for (const auto& d : container.directories) {
    auto line = fmt::format("  {} {} {} {}", d.is_named ? "named_volume" : "directory", d.path.text(),
                            d.owner, d.mode);
    for (const auto& note : d.notes) line += " " + note.text();
    if (!d.volume.empty()) line += " " + literal("volume=" + d.volume);
    lines.add(line, d.origins);
  }
  if (container.directories.empty()) lines.add("  return 0");
  lines.add("}");
}

void add_words(artifact::Lines& lines, std::string_view name, const std::vector<Word>& words) {
  lines.add(fmt::format("  {}=(", name), words.front().origins);
  for (const auto& word : words) lines.add("    " + word.text.text(), word.origins);
  lines.add("  )", words.front().origins);
}

void add_flags(artifact::Lines& lines, const Container& container) {
  std::vector<Word> words;
  for (const auto& flag : container.flags) words.push_back({flag.word(), flag.origins});
  add_words(lines, "flags", words);
  for (const auto& [flag, except] : container.remote_names) {
    std::vector<std::string> tests;
    for (const auto& address : except) tests.push_back("$address == " + literal(address));
    const auto condition = tests.empty() ? "" : "[[ " + join(tests, " || ") + " ]] || ";
    lines.add(fmt::format("  {}flags+=({})", condition, flag.word().text()), flag.origins);
  }
}

void add_restrictions(artifact::Lines& lines, const std::vector<Restriction>& restrictions) {
  std::vector<Span> origins;
  for (const auto& restriction : restrictions) {
    origins.insert(origins.end(), restriction.target.origins.begin(), restriction.target.origins.end());
  }
  lines.add("", origins).add("# Restricted ports, each with the networks that may connect to it.", origins);
  lines.add("restrictions() {", origins).add("  local -a clients", origins);
  for (const auto& [port, target, clients] : restrictions) {
    lines.add("  clients=(", target.origins);
    for (const auto& client : clients) lines.add("    " + client.text.text(), client.origins);
    lines.add("  )", target.origins);
    lines.add(fmt::format("  restrict {} \"${{clients[@]}}\"", target.text.text()), target.origins);
  }
  lines.add("}", origins);
}

void add_container(artifact::Lines& lines, const Container& container) {
  if (container.configuration) add_configuration(lines, *container.configuration);
  if (!container.secrets.empty()) add_secrets(lines, container.secrets);
  add_templates(lines, container);
  if (container.gate && !container.gate->words.empty()) add_gate(lines, *container.gate);
  if (const auto& check = container.leader_check; !check.empty()) {
    add_program(lines, "leader_check", check, check.front().origins.front());
  }
  add_table(lines, container);
  add_directories(lines, container);
  if (!container.restrictions.empty()) add_restrictions(lines, container.restrictions);
  lines.add("").add("# Arguments for `docker create`.").add("definition() {");
  if (!container.secret_variables.empty() || !container.secret_parts.empty()) {
    add_secret_variables(lines, container);
  }
  add_flags(lines, container);
  if (!container.args.empty()) add_words(lines, "args", container.args);
  lines.add("}");
}

}  // namespace

artifact::Lines service_script(const Container& container) {
  auto lines = runtime::script_head(
      fmt::format("Manages service {} of cluster {}. Run it on each of the service's hosts.",
                  container.service, container.cluster),
      {container.span, container.cluster_span});
  add_library(lines);
  lines.add("");
  add_names(lines, container);
  add_container(lines, container);
  lines.add("").add("service_main \"$@\"");
  return lines;
}

artifact::Lines job_script(const Container& container, const artifact::Lines& settings) {
  auto lines = runtime::script_head(fmt::format("Manages job {} of cluster {}. Run it on the job's host.",
                                                container.service, container.cluster),
                                    {container.span, container.cluster_span});
  add_library(lines);
  lines.add("");
  add_names(lines, container);
  lines.append(settings);
  add_container(lines, container);
  lines.add("").add("job_main \"$@\"");
  return lines;
}

artifact::Lines members_script(const Container& container) {
  auto lines = runtime::script_head(
      fmt::format("Manages the members of ensemble {} in cluster {}. Run it on one of them.",
                  container.service, container.cluster),
      {container.span, container.cluster_span});
  add_library(lines);
  lines.add("");
  add_names(lines, container);
  add_program(lines, "members", container.gate->members, container.gate->span);
  add_table(lines, container);
  lines.add("").add("members_main \"$@\"");
  return artifact::Lines(container.span).append(lines, std::array{container.gate->span});
}

namespace {

using Parts = std::vector<std::string_view>;

/// Returns the shared parts of the runtime, followed by those of this backend.
Parts parts(const Parts& shared, const Parts& own) {
  Parts bodies;
  for (const auto name : shared) bodies.push_back(runtime::part(name));
  for (const auto name : own) bodies.push_back(runtime::part(name, embedded::docker_scripts));
  return bodies;
}

void add_owner(artifact::Lines& lines, const Identity& identity) {
  lines.add("deployment=" + literal(identity.deployment), identity.span);
  lines.add("identity=" + literal(identity.text), identity.span);
}

}  // namespace

artifact::Lines core_library(Span origin) {
  return runtime::library(
      origin,
      parts({"messages", "report", "host_name", "assemble", "logins", "pins"},
            {"project",  "log",     "host",    "owner",      "inventory", "image",    "volumes", "data",
             "firewall", "network", "names",   "containers", "apply",     "health",   "start",   "roll",
             "leave",    "inputs",  "secrets", "surge",      "exec",      "commands", "job",     "timer",
             "members",  "entries", "group",   "retire",     "adoption"}));
}

artifact::Lines images_library(Span origin) {
  return runtime::library(origin,
                          parts({"messages", "report", "logins", "pins"},
                                {"project", "log", "image", "context", "builder", "entries", "build", "gc"}));
}

artifact::Lines prepare_library(Span origin) {
  return runtime::library(
      origin, parts({"messages", "report", "host_name"}, {"log", "host", "owner", "inventory", "takeover",
                                                          "daemon", "clock", "boot", "firewall", "prepare"}));
}

artifact::Lines project_settings(const model::Model& model, const Identity& identity) {
  auto lines = entry_head(identity.span, "The values that lib.sh needs.");
  add_owner(lines, identity);
  lines.append(runtime::login_table(model, topology::all_logins(model)));
  return lines;
}

artifact::Lines deploy_script(Span cluster) {
  auto lines = runtime::script_head("Runs one step of a deployment on a host.", {cluster});
  lines.add("").add("deployment=${1-} identity=${2-}");
  for (const auto text :
       parts({"messages", "report", "capture"}, {"log", "owner", "inventory", "takeover", "deploy", "probe",
                                                 "proxy", "drain", "maintenance", "reinstall", "adoption"})) {
    lines.add("").add(text);
  }
  lines.add("").add("deploy_main \"$@\"");
  return lines;
}

artifact::Lines entry_head(Span span, std::string_view about) {
  artifact::Lines lines(span);
  lines.add(image::banner).add("# shellcheck shell=bash disable=SC2016,SC2034,SC2154").add("");
  return lines.add(fmt::format("# {}", about));
}

artifact::Lines group_script(const GroupServices& group) {
  auto lines = runtime::script_head(
      fmt::format("Manages all services on a host of group {} in cluster {}.", group.group, group.cluster),
      {group.span, group.cluster_span});
  add_library(lines);
  lines.add("").add("cluster=" + literal(group.cluster), {group.span, group.cluster_span});
  lines.add("group=" + literal(group.group));
  if (!group.services.empty()) {
    auto origins = origins_of_only_service(group);
    origins.push_back(group.span);
    lines.add("has_services=yes", origins);
  }
  lines.add("");
  add_rows(lines, rows_of(group.hosts));
  lines.add("").add("group_main \"$@\"");
  return lines;
}

artifact::Lines group_entry(const GroupServices::Service& service) {
  auto lines = entry_head(service.origins.front(), "A service and its hosts.");
  lines.add("services+=(" + literal(service.name + " " + join(service.hosts, " ")) + ")");
  if (!service.after.empty()) {
    lines.add(fmt::format("comes_after[{}]={}", literal(service.name),
                          literal(fmt::format("{}", fmt::join(service.after, " ")))));
  }
  if (service.runs_once) lines.add("blocking_jobs+=(" + literal(service.name) + ")");
  return artifact::Lines(service.origins.front()).append(lines, service.origins);
}

artifact::Lines retirement_script(const std::vector<HostAddress>& hosts, const Identity& identity) {
  std::vector origins = {identity.span};
  for (const auto& host : hosts) origins.push_back(host.span);
  auto lines =
      runtime::script_head(fmt::format("Retires a host of cluster {}.", identity.cluster), {identity.span});
  add_library(lines);
  lines.add("").add("cluster=" + literal(identity.cluster)).add("");
  add_rows(lines, rows_of(hosts));
  lines.add("").add("retire_main \"$@\"");
  return artifact::Lines(identity.span).append(lines, origins);
}

std::vector<std::string> hosts_entries(const std::vector<HostAddress>& hosts, const std::string& domain) {
  const auto first_label = [](const HostAddress& host) { return host.name.substr(0, host.name.find('.')); };
  std::map<std::string, int> uses;
  for (const auto& host : hosts) ++uses[first_label(host)];
  std::vector<std::string> entries;
  for (const auto& host : hosts) {
    // The fully qualified name comes first, so that `hostname -f` finds it.
    auto& entry = entries.emplace_back(host.address + " " + host.name);
    const auto label = first_label(host);
    if (label == host.name && !domain.empty()) entry += "." + domain + " " + label;
    if (label != host.name && uses[label] == 1) entry += " " + label;
  }
  return entries;
}

artifact::Lines prepare_script(const HostSetup& host_setup, const Identity& identity) {
  auto lines =
      runtime::script_head(fmt::format("Prepares a host of group {} to run the containers of cluster {}.",
                                       host_setup.group, host_setup.cluster),
                           {host_setup.span, host_setup.cluster_span});
  lines.add("").add("cluster=" + literal(host_setup.cluster), {host_setup.span, host_setup.cluster_span});
  add_owner(lines, identity);
  lines.add("group=" + literal(host_setup.group));
  lines.add("declared_architecture=" + host_setup.architecture,
            {host_setup.span, host_setup.architecture_span});
  lines.add("").add("# The machines of the cluster, for /etc/hosts.").add("names=(");
  const auto entries = hosts_entries(host_setup.machines, host_setup.domain);
  for (std::size_t i = 0; i < entries.size(); ++i) {
    lines.add("  " + literal(entries[i]), {host_setup.machines[i].span, host_setup.domain_span});
  }
  lines.add(")");
  lines.add("").add("directories=(");
  for (const auto& directory : host_setup.directories) {
    lines.add("  " + literal(directory.path), directory.span);
  }
  lines.add(")").add("");
  auto rows = rows_of(host_setup.hosts);
  if (const auto& agent = host_setup.agent) {
    lines.add("# The clients that may connect to the agent.", agent->origins);
    lines.add("agent_clients=" + literals(agent->clients), agent->origins);
    lines.add("agent_units=" + literal(agent->unit_prefix), agent->origins).add("", agent->origins);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      rows[i].columns.emplace_back("agent_port", std::to_string(agent->ports[i].first));
      rows[i].origins.push_back(agent->ports[i].second);
      std::ranges::copy(agent->origins, std::back_inserter(rows[i].origins));
    }
  }
  add_rows(lines, rows);
  add_library(lines.add(""));
  std::vector spans{host_setup.span, host_setup.cluster_span};
  spans.insert(spans.end(), host_setup.boot_origins.begin(), host_setup.boot_origins.end());
  if (!host_setup.boot_unit.empty()) {
    lines.add("", spans).add("boot_unit=" + literal(host_setup.boot_unit), spans);
  }
  lines.add("").add("prepare_main \"$@\"");
  return lines;
}

artifact::Lines build_script(const model::Declaration& cluster, const std::string& registry,
                             Span registry_span, bool is_locked) {
  auto lines =
      runtime::script_head(fmt::format("Builds the images of cluster {}.", cluster.name), {cluster.span});
  add_library(lines);
  lines.add("").add("cluster=" + literal(cluster.name));
  lines.add("registry=" + literal(registry), registry_span);
  lines.add("").add("read_images");
  if (!is_locked) lines.add("recorded=()");
  lines.add("build_main \"$@\"");
  return lines;
}

artifact::Lines image_removal_script(const Identity& identity) {
  auto lines = runtime::script_head(
      fmt::format("Removes unused images of cluster {} from this host.", identity.cluster), {identity.span});
  add_library(lines);
  lines.add("").add("cluster=" + literal(identity.cluster));
  lines.add("").add("read_images").add("gc_main \"$@\"");
  return lines;
}

}  // namespace herdc::docker
