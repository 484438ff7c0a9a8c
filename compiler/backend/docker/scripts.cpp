#include "compiler/backend/docker/scripts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "compiler/backend/api/deployment.h"
#include "compiler/backend/docker/run_command.h"
#include "compiler/images/contexts.h"
#include "compiler/linker/runtime.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

using runtime::literal;
using runtime::literals;

/// Adds the function `at_host NAME`, which sets the variables of one host.
void add_rows(artifact::Lines& lines, const std::vector<Row>& rows, Span hosts) {
  std::vector<std::string> qualified;
  for (const auto& row : rows) {
    if (row.host.find('.') != std::string::npos) qualified.push_back(row.host);
  }
  if (!qualified.empty()) lines.add("qualified_hosts=" + literals(qualified), hosts);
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

/// The default of runtime/service/container/settings.sh.
const auto default_settle_seconds = Container{}.settle_seconds;

/// Adds PREFIX_id and PREFIX_digest, which identify the recorded build of an image for this host.
void add_builds(artifact::Lines& lines, const std::string& prefix, const RecordedBuilds& builds, Span span) {
  for (const auto& [architecture, build] : builds) {
    const auto condition = architecture.empty() ? "" : "[[ $architecture != " + architecture + " ]] || ";
    lines.add(condition + prefix + "_id=" + build.id, span);
    if (!build.digest.empty()) lines.add(condition + prefix + "_digest=" + build.digest, span);
    if (!architecture.empty()) lines.add(prefix + "_ids+=" + build.id, span);
  }
}

/// Adds all networks of the container. Its command has only the first.
void add_networks(artifact::Lines& lines, const Container& container) {
  if (container.is_on_cluster_network) lines.add("networks=(default)");
  for (const auto& word : container.networks) {
    lines.add(fmt::format("networks+=({})", word.text.text()), word.span);
  }
}

void add_names(artifact::Lines& lines, const Container& container) {
  std::vector<std::string> hosts;
  for (const auto& row : container.rows) hosts.push_back(row.host);
  lines.add("service=" + literal(container.service));
  add_builds(lines, "recorded", container.builds, container.source.image().span());
  if (const auto& names = container.missing_builds; !names.empty()) {
    lines.add("missing_builds=" + literals(std::vector(names.begin(), names.end())),
              container.source.image().span());
  }
  lines.add("hosts=" + literals(hosts), container.source.on().span());
  if (!container.former_hosts.empty()) {
    lines.add("former_hosts=" + literals(container.former_hosts), container.source.on().span());
  }
  if (const auto& port = container.ready_port) lines.add("ready_port=" + port->text.text(), port->span);
  add_networks(lines, container);
  for (const auto& word : container.adopts) {
    lines.add(fmt::format("adopts+=({})", word.text.text()), word.span);
  }
  if (container.settle_seconds != default_settle_seconds) {
    lines.add(fmt::format("settle_seconds={}", container.settle_seconds), container.source.ready().span());
  }
  if (container.shares_volumes) lines.add("shares_volumes=yes", *container.shares_volumes);
  if (container.completes) lines.add("completes=yes", *container.completes);
  for (const auto& [name, span] : container.init_variables) lines.add("init_env+=" + literals({name}), span);
  for (const auto& word : container.external_init_variables) {
    lines.add(fmt::format("external_init_env+=({})", word.text.text()), word.span);
  }
  for (const auto& word : container.data_versions) {
    lines.add(fmt::format("data_versions+=({})", word.text.text()), word.span);
  }
  if (const auto& word = container.password_change) {
    lines.add("password_change=" + word->text.text(), word->span);
  }
  if (!container.missing_pins.empty()) {
    image::add_missing_pins(lines,
                            {{container.service, container.missing_pins, container.source.image().span()}});
  }
}

void add_configuration(artifact::Lines& lines, const ReloadedFiles& configuration) {
  const auto add = [&](const std::string& name, const std::string& value) {
    lines.add(name + "=" + value, configuration.span);
  };
  lines.add("", configuration.span);
  lines.add("# Configuration files. Changing them does not replace the container.", configuration.span);
  add("config_files", literals(configuration.files));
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
  for (const auto& secret : secrets) names.push_back(secret.name);
  lines.add("").add("# Secrets that the container reads as /run/secrets/NAME.");
  lines.add("secret_names=" + literals(names));
  lines.add("secret_files=(");
  for (const auto& secret : secrets) {
    lines.add("  " + secret.path.text() + source_comment(secret), secret.origins);
  }
  lines.add(")");
  for (const auto& secret : secrets) {
    if (secret.file_settings.empty()) continue;
    lines.add(fmt::format("secret_file {} {}", literal(secret.name), join(secret.file_settings, " ")),
              secret.origins);
  }
}

/// Adds the secrets that a container with a reload signal reads only when it starts.
void add_startup_secrets(artifact::Lines& lines, const Container& container) {
  if (!container.configuration || container.configuration->signal.empty()) return;
  for (const auto& secret : container.secrets) {
    if (!secret.is_reloaded) lines.add("startup_secrets+=" + literals({secret.name}), secret.origins.front());
  }
}

/// Adds the statements of `definition` for a secret variable: one, or one per host if the secrets differ.
void add_secret_variable(artifact::Lines& lines, const Container& container, const SecretVariable& variable) {
  const auto add = [&](const Secret& secret, const std::string& condition) {
    lines.add(
        fmt::format("  {}secret_env+=({}) secret_env_files+=({}){}", condition,
                    literal(variable.name + "=" + secret.name), secret.path.text(), source_comment(secret)),
        secret.origins);
  };
  const auto& first = variable.secrets.front();
  if (std::ranges::all_of(variable.secrets, [&](const auto& other) { return other.name == first.name; })) {
    return add(first, "");
  }
  for (std::size_t i = 0; i < container.rows.size(); ++i) {
    add(variable.secrets[i], "[[ $address != " + literal(container.rows[i].address) + " ]] || ");
  }
}

void add_secret_variables(artifact::Lines& lines, const Container& container) {
  lines.add("  secret_env=() secret_env_files=()");
  for (const auto& variable : container.secret_variables) add_secret_variable(lines, container, variable);
  for (const auto& part : container.secret_parts) add_secret_variable(lines, container, {"", {part}});
}

void add_templates(artifact::Lines& lines, const Container& container) {
  for (const auto& [name, templates] : {std::pair{"env", &container.assembled_env},
                                        {"args", &container.assembled_args},
                                        {"files", &container.assembled_files}}) {
    for (const auto& word : *templates) {
      lines.add(fmt::format("assembled_{}+=({}) # contains a secret", name, word.text.text()), word.span);
    }
  }
}

void add_program(artifact::Lines& lines, std::string_view name, const std::vector<Word>& words, Span span) {
  lines.add(fmt::format("{}=(", name), span);
  for (const auto& word : words) lines.add("  " + word.text.text(), word.span);
  lines.add(")", span);
}

void add_gate(artifact::Lines& lines, const Gate& gate) {
  lines.add("", gate.span)
      .add("# The program that must approve each replacement of a running container.", gate.span);
  lines.add("gate_image=" + literal(gate.image), gate.image_span);
  add_builds(lines, "gate", gate.builds, gate.image_span);
  add_program(lines, "gate", gate.words, gate.span);
}

void add_table(artifact::Lines& lines, const std::vector<Row>& rows, Span hosts) {
  lines.add("").add("# Per-host values.");
  add_rows(lines, rows, hosts);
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

/// Adds an array to the function `definition`, with one element per line.
void add_array(artifact::Lines& lines, std::string_view name, const std::vector<RunCommand::Line>& elements) {
  if (elements.empty()) return;
  lines.add(fmt::format("  {}=(", name));
  for (const auto& element : elements) lines.add("    " + element.text, element.origins);
  lines.add("  )");
}

void add_definition(artifact::Lines& lines, const Container& container, const RunCommand& command) {
  lines.add("");
  lines.add(
      "# The command for this host, which --print shows. At run time, the script adds only its bookkeeping");
  lines.add(
      "# labels, the secrets in variables, and a health check without a shell. A replacement creates the");
  lines.add("# container under a temporary name first, and with the anonymous volumes of the previous one.");
  lines.add("definition() {").add("  run_command=(").add("    docker run --detach");
  for (const auto& word : command.words) lines.add("    " + word.text, word.origins);
  lines.add("  )");
  if (const auto& check = command.exec_check) lines.add("  health_command=" + check->text, check->origins);
  if (!container.secret_variables.empty() || !container.secret_parts.empty()) {
    add_secret_variables(lines, container);
  }
  add_array(lines, "host_names", command.host_names);
  add_array(lines, "host_name_groups", command.host_groups);
  add_array(lines, "linked_services", command.linked_services);
  std::vector<RunCommand::Line> ports;
  for (const auto& port : container.host_network_ports) ports.push_back({port.text.text(), {port.span}});
  add_array(lines, "host_network_ports", ports);
  lines.add("}");
}

void add_restrictions(artifact::Lines& lines, const std::vector<Restriction>& restrictions) {
  lines.add("");
  lines.add("# Restricted ports: the address, the protocol, both numbers, and who may connect.");
  lines.add("restrictions() {");
  for (const auto& restriction : restrictions) {
    auto text = fmt::format("  restrict {} {}", restriction.address.text.text(), restriction.target);
    for (const auto& client : restriction.clients) text += " " + client.text.text();
    lines.add(text, restriction.address.span);
  }
  lines.add("}");
}

/// Returns the timeout and the command of a check as shell words.
std::string check_words(const Check& check) {
  auto text = std::to_string(check.timeout_seconds);
  for (const auto& word : check.command) text += " " + literal(word);
  return text;
}

void add_checks(artifact::Lines& lines, const std::vector<Check>& checks) {
  lines.add("");
  lines.add("# Checks of outcomes: the name, the timeout in seconds, and the command.");
  lines.add("declared_checks() {");
  for (const auto& check : checks) {
    lines.add(fmt::format("  run_check {} {}", literal(check.name), check_words(check)), check.span);
  }
  lines.add("}");
}

/// Adds everything between the import and the last line. `settings` are those that only a job has.
void add_container(artifact::Lines& lines, const Container& container, const artifact::Lines& settings) {
  const auto command = run_command(container);
  add_definition(lines, container, command);
  add_table(lines, command.rows, container.source.on().span());
  add_names(lines.add(""), container);
  if (container.is_isolated) lines.add("is_isolated=yes");
  lines.append(settings);
  if (container.configuration) add_configuration(lines, *container.configuration);
  if (!container.secrets.empty()) add_secrets(lines, container.secrets);
  add_startup_secrets(lines, container);
  add_templates(lines, container);
  if (container.gate && !container.gate->words.empty()) add_gate(lines, *container.gate);
  if (const auto& check = container.leader_check; !check.empty()) {
    add_program(lines, "leader_check", check, check.front().span);
  }
  if (const auto& check = container.drift_check) {
    lines.add(fmt::format("drift_check=({})", check_words(*check)), check->span);
  }
  add_directories(lines, container);
  if (!container.restrictions.empty()) add_restrictions(lines, container.restrictions);
  if (!container.checks.empty()) add_checks(lines, container.checks);
}

/// Adds the port of a pool's agents, which may differ between its `hosts`, and who may connect to it.
void add_agent_restriction(artifact::Lines& lines, const AgentRestriction& agent,
                           const std::vector<HostAddress>& hosts) {
  lines.add("").add("# The clients that may connect to the agent.");
  lines.add("agent_clients=" + literals(agent.clients), agent.span);
  lines.add("agent_units=" + literal(agent.unit_prefix));
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const auto [port, span] = agent.ports[i];
    if (i == 0) {
      lines.add(fmt::format("agent_port={}", port), span);
    } else if (port != agent.ports[0].first) {
      lines.add(fmt::format("agent_port_of[{}]={}", literal(hosts[i].name), port), span);
    }
  }
}

/// Does the same for the ports of the tasks.
void add_task_restriction(artifact::Lines& lines, const TaskRestriction& tasks,
                          const std::vector<HostAddress>& hosts) {
  lines.add("").add("# The clients that may connect to the tasks.");
  lines.add("task_clients=" + literals(tasks.clients), tasks.span);
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (i == 0) {
      lines.add("task_ports=" + literal(tasks.ports[i]));
    } else if (tasks.ports[i] != tasks.ports[0]) {
      lines.add(fmt::format("task_ports_of[{}]={}", literal(hosts[i].name), literal(tasks.ports[i])));
    }
  }
}

}  // namespace

artifact::Lines service_script(const Container& container) {
  auto lines = runtime::script_head(
      fmt::format("Manages service {} of cluster {}. Run it on each of the service's hosts.",
                  container.service, container.cluster),
      container.source->span);
  runtime::add_import(lines, "service/main");
  add_container(lines, container, artifact::Lines(container.source->span));
  lines.add("").add("service_main \"$@\"");
  return lines;
}

artifact::Lines job_script(const Container& container, const artifact::Lines& settings) {
  auto lines = runtime::script_head(fmt::format("Manages job {} of cluster {}. Run it on the job's host.",
                                                container.service, container.cluster),
                                    container.source->span);
  runtime::add_import(lines, "job/main");
  add_container(lines, container, settings);
  lines.add("").add("job_main \"$@\"");
  return lines;
}

artifact::Lines members_script(const Container& container) {
  auto lines = runtime::script_head(
      fmt::format("Manages the members of ensemble {} in cluster {}. Run it on one of them.",
                  container.service, container.cluster),
      container.source->span);
  runtime::add_import(lines, "service/members");
  add_names(lines.add(""), container);
  add_program(lines, "members", container.gate->members, container.gate->span);
  add_table(lines, container.rows, container.source.on().span());
  lines.add("").add("members_main \"$@\"");
  return lines;
}

artifact::Lines project_settings(const model::Model& model, const Identity& identity) {
  auto lines = entry_head(identity.span, "The name and the identity of the deployment.");
  lines.add(fmt::format("set_project {} {}", literal(identity.deployment), literal(identity.text)));
  lines.append(runtime::login_table(model, model::all_logins(model)));
  return lines;
}

artifact::Lines deploy_script(Span cluster) {
  auto lines = runtime::script_head("Runs one step of a deployment on a host.", cluster);
  runtime::add_import(lines, backend::host_script_module);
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
      group.span);
  runtime::add_import(lines, "group/main");
  lines.add("").add("group=" + literal(group.group));
  if (!group.services.empty()) lines.add("has_services=yes");
  lines.add("").add("group_main \"$@\"");
  return lines;
}

artifact::Lines group_entry(const GroupServices::Service& service) {
  auto lines = entry_head(service.span, "A service and its hosts.");
  lines.add("services+=(" + literal(service.name + " " + join(service.hosts, " ")) + ")", service.on);
  if (!service.after.empty()) {
    lines.add(fmt::format("comes_after[{}]={}", literal(service.name),
                          literal(fmt::format("{}", fmt::join(service.after, " ")))));
  }
  if (!service.after_start.empty()) {
    lines.add(fmt::format("comes_after_start[{}]={}", literal(service.name),
                          literal(fmt::format("{}", fmt::join(service.after_start, " ")))));
  }
  if (service.runs_once) lines.add("blocking_jobs+=(" + literal(service.name) + ")");
  return lines;
}

artifact::Lines retirement_script(const std::vector<HostAddress>& hosts, const Identity& identity) {
  auto lines =
      runtime::script_head(fmt::format("Retires a host of cluster {}.", identity.cluster), identity.span);
  runtime::add_import(lines, "group/retire");
  add_table(lines, rows_of(hosts), hosts.front().span);
  lines.add("").add("retire_main \"$@\"");
  return lines;
}

artifact::Lines prepare_script(const HostSetup& host_setup) {
  auto lines =
      runtime::script_head(fmt::format("Prepares a host of group {} to run the containers of cluster {}.",
                                       host_setup.group, host_setup.cluster),
                           host_setup.span);
  runtime::add_import(lines, "prepare/main", 2);
  lines.add("").add("group=" + literal(host_setup.group));
  lines.add("declared_architecture=" + host_setup.architecture, host_setup.architecture_span);
  if (!host_setup.boot_unit.empty()) lines.add("boot_unit=" + literal(host_setup.boot_unit));
  if (host_setup.is_isolated) lines.add("is_isolated=yes");
  if (host_setup.is_encrypted) lines.add("is_encrypted=yes");
  if (const auto interval = host_setup.report_interval) {
    lines.add(fmt::format("report_seconds={}", interval->milliseconds / 1000), interval.span());
  }
  lines.add("directories=(");
  for (const auto& directory : host_setup.directories) {
    lines.add("  " + literal(directory.path), directory.span);
  }
  lines.add(")");
  if (host_setup.agent) add_agent_restriction(lines, *host_setup.agent, host_setup.hosts);
  if (host_setup.tasks) add_task_restriction(lines, *host_setup.tasks, host_setup.hosts);
  lines.add("").add("prepare_main \"$@\"");
  return lines;
}

artifact::Lines build_script(const model::Declaration& cluster, const std::string& registry,
                             Span registry_span, bool is_locked) {
  auto lines =
      runtime::script_head(fmt::format("Builds the images of cluster {}.", cluster.name), cluster.span);
  runtime::add_import(lines, "images/build");
  lines.add("").add("registry=" + literal(registry), registry_span);
  if (!is_locked) lines.add("ignores_recorded_builds=yes");
  lines.add("").add("build_main \"$@\"");
  return lines;
}

artifact::Lines image_removal_script(const Identity& identity) {
  auto lines = runtime::script_head(
      fmt::format("Removes unused images of cluster {} from this host.", identity.cluster), identity.span);
  runtime::add_import(lines, "images/gc");
  lines.add("").add("gc_main \"$@\"");
  return lines;
}

}  // namespace herdc::docker
