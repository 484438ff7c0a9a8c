#include "compiler/linker/launch_script.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/linker/runtime.h"
#include "compiler/model/environment.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/topology/engines/storage.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/workloads.h"

namespace herdc::runtime {
namespace {

using artifact::posix_word;

void add_table(artifact::Lines& lines, const std::string& comment, const std::string& name,
               const std::vector<Row>& rows) {
  lines.add("").add("# " + comment).add(name + "=(");
  for (const auto& row : rows) lines.add("  " + posix_word(row.text), row.origins);
  lines.add(")");
}

using Rows = std::map<std::string, Row>;

void add_map(artifact::Lines& lines, const std::string& comment, const std::string& name, const Rows& rows) {
  lines.add("").add("# " + comment).add("declare -A " + name + "=(");
  for (const auto& [key, row] : rows) {
    lines.add(fmt::format("  [{}]={}", posix_word(key), posix_word(row.text)), row.origins);
  }
  lines.add(")");
}

bool is_launched_by(const model::Model& model, const model::Declaration& one, std::string_view engine) {
  return (one.kind == schema::BlockType::app || one.kind == schema::BlockType::job) &&
         model::runs_on(model, one, engine);
}

Rows dependencies_of(const model::Model& model, std::string_view engine) {
  const auto is_launched = [&](const model::Declaration& one) { return is_launched_by(model, one, engine); };
  std::map<std::string, std::set<std::string>> names;
  Rows rows;
  for (const auto& edge : model.edges) {
    const auto &from = model[edge.from], &to = model[edge.to];
    if (edge.kind != model::EdgeKind::starts || !is_launched(from) || !is_launched(to)) continue;
    names[from.name].insert(to.name);
    rows[from.name].origins.push_back(edge.span);
  }
  for (auto& [name, row] : rows) row.text = fmt::format("{}", fmt::join(names[name], " "));
  return rows;
}

/// Returns the default of --wait, in seconds, for each app whose health check has a long start period.
/// The script's own default allows five minutes for pulling the image, and five for starting.
Rows default_waits_of(const model::Model& model, std::string_view engine) {
  constexpr std::int64_t five_minutes = 300;
  Rows rows;
  for (const auto app : model::all_on<model::AppView>(model, engine)) {
    std::int64_t seconds = 0;
    Row row;
    for (const auto check : topology::health_checks_of(app)) {
      seconds = std::max(seconds, check.start_period()->milliseconds / 1000);
      row.origins.push_back(check.start_period().span());
    }
    if (seconds <= five_minutes) continue;
    row.text = std::to_string(five_minutes + seconds);
    rows.emplace(app->name, std::move(row));
  }
  return rows;
}

/// Returns the image of each app and job whose definition has only a tag, although a particular build must
/// run: one that herd.lock records without a digest, a signed one, or one of the checkout.
Rows missing_digests_of(const model::Model& model, const image::Contexts& images, std::string_view engine) {
  Rows rows;
  const bool has_registry = model::ClusterView(model[model.cluster]).registry().exists();
  for (const auto& edge : model.edges) {
    const auto& workload = model[edge.from];
    if (edge.kind != model::EdgeKind::builds || !images.contexts.contains(edge.to)) continue;
    const auto& context = images.contexts.at(edge.to);
    const bool is_recorded = context.any_build() != nullptr;
    const bool lacks_build = context.reads_checkout && !is_recorded;
    const bool needs_digest = has_registry && (model.signs_builds || is_recorded);
    const bool lacks_digest = needs_digest && context.pinned_reference().empty();
    if ((lacks_build || lacks_digest) && is_launched_by(model, workload, engine)) {
      rows.emplace(workload.name, Row{model[edge.to].name, {edge.span}});
    }
  }
  return rows;
}

/// Returns the mounts with data of all apps. A launcher also reports those of an app that has left it.
Rows data_mounts_of(const model::Model& model) {
  Rows rows;
  for (const auto app : model::all<model::AppView>(model)) {
    for (const auto& mount : topology::scheduled_mounts(model, *app)) {
      if (!mount.holds_data) continue;
      const auto* place = topology::needs_its_host(model, *app, mount) ? "local" : "-";
      Row row{fmt::format("{} {} {}", mount.volume->name,
                          mount.volume.transient().is_true() ? "transient" : place,
                          mount.source.empty() ? "-" : mount.source),
              {mount.span, mount.volume.host_path().span(), mount.volume.external().span(),
               mount.volume.transient().span()}};
      rows.emplace(app->name + ":" + mount.container, std::move(row));
    }
  }
  return rows;
}

std::vector<Row> left_locations_of(const model::Model& model) {
  std::vector<Row> rows;
  for (const auto volume : model::all<model::VolumeView>(model)) {
    const auto previous = volume.previous();
    if (!previous || previous.data() != "leave") continue;
    for (const auto location : previous.at()) rows.push_back({*location, {location.span()}});
  }
  return rows;
}

/// Returns the address of each Mesos agent, if Marathon has an app that must not run twice.
Rows agent_addresses_of(const model::Model& model, std::string_view engine) {
  const auto must_run_once = [&](model::AppView app) {
    return topology::exclusivity_of(model, app).single_writer || topology::has_persistent_volume(model, app);
  };
  Rows rows;
  if (std::ranges::none_of(model::all_on<model::AppView>(model, engine), must_run_once)) return rows;
  for (const auto& agent : topology::agents_of(model)) {
    const model::SlavesView pool(model[agent.pool]);
    const auto& host = model.hosts[agent.host];
    const auto port = topology::agent_port(model, *pool, agent.host);
    if (!port) continue;
    Row row{fmt::format("{}:{}", host.address.empty() ? host.name : host.address, port->number),
            {host.span, port->span}};
    rows.emplace(topology::agent_flag_text(*pool, "hostname", agent.host).value_or(host.name),
                 std::move(row));
  }
  return rows;
}

void add_data_tables(artifact::Lines& lines, const model::Model& model, std::string_view engine) {
  if (!schema::traits_of(engine).runs_apps) return;
  add_map(lines, "The mounts with data, by APP:PATH: volume, `transient` or `local` (on one host), source.",
          "data_mounts", data_mounts_of(model));
  add_table(lines, "The data that a `previous` block leaves behind.", "left_locations",
            left_locations_of(model));
  if (!schema::traits_of(engine).uses_mesos) return;
  add_map(lines, "The addresses of the agents, if an app must not run twice.", "agent_addresses",
          agent_addresses_of(model, engine));
}

void add_tables(artifact::Lines& lines, const LaunchScript& script, const model::Model& model) {
  add_table(lines, fmt::format("Schedulers: name, {}.", script.scheduler_columns), "schedulers",
            script.schedulers);
  add_table(lines,
            fmt::format("Apps and jobs in launch order: name, scheduler, kind{}{}.",
                        script.workload_columns.empty() ? "" : ", ", script.workload_columns),
            "workloads", script.workloads);
  add_map(lines, "The apps and jobs that each one depends on.", "dependencies",
          dependencies_of(model, script.engine));
  add_map(lines, "The default of --wait, for the apps that need longer to start.", "default_waits",
          default_waits_of(model, script.engine));
  Rows templates, files = script.secret_files;
  for (const auto kind : {schema::BlockType::app, schema::BlockType::job}) {
    for (const auto id : model::of_kind_on(model, kind, script.engine)) {
      for (const auto value : model::possible_templates(model[id])) {
        if (!model::is_template(value)) continue;
        templates.emplace(model::assembled_name(*value.as_string()), Row{*value.as_string(), {value.span()}});
        for (const auto secret : model::secrets_in(model, value)) {
          if (secret.file()) files.emplace(secret->name, Row{*secret.file(), {secret.file().span()}});
        }
      }
    }
  }
  add_map(lines, "The paths of the secrets that are not read from $HERD_SECRETS.", "secret_files", files);
  add_map(lines, "The strings that contain secrets.", "secret_templates", templates);
}

}  // namespace

std::string use_secret(LaunchScript& script, model::SecretView secret) {
  if (secret.file()) script.secret_files.emplace(secret->name, Row{*secret.file(), {secret.file().span()}});
  return secret->name;
}

void add_api_password(LaunchScript& script, Row& row, const model::Model& model, model::DeclId scheduler) {
  const auto secret = model::as<model::SecretView>(model, topology::api_password_of(model, scheduler));
  row.text += " " + (secret ? use_secret(script, secret) : "-");
}

void add_mesos_login(LaunchScript& script, Row& row, const model::Model& model, model::DeclId marathon) {
  const auto variable = [&](const char* name) {
    return model::AnyView(model::env_value(model[marathon], name));
  };
  const auto principal = variable("MARATHON_MESOS_AUTHENTICATION_PRINCIPAL").as_string();
  const auto secret = model::as<model::SecretView>(
      model, variable("MARATHON_MESOS_AUTHENTICATION_SECRET").as<model::DeclId>());
  if (principal && secret && principal->find_first_of(" \t\n") == std::string::npos) {
    row.text += fmt::format(" {}:{}", *principal, use_secret(script, secret));
    row.origins.push_back(principal.span());
  } else {
    row.text += " -";
  }
}

void add_launch_script(const LaunchScript& script, const model::Model& model, const image::Contexts& images,
                       artifact::Tree& tree) {
  const auto& cluster = model[model.cluster];
  auto lines = script_head(
      fmt::format("Launches the apps and jobs of cluster {} in this directory.", cluster.name), cluster.span);
  const auto module = script.engine + "/launch";
  add_import(lines, module);
  lines.add("");
  lines.add("own_marker=" + posix_word(script.marker)).add("deployment_name=" + posix_word(tree.name));
  lines.add("own_identity=" +
            posix_word(fmt::format("{}/{}/{}", cluster.name, model.environment, model.project_id)) +
            " # cluster, environment and project");
  add_tables(lines, script, model);
  add_data_tables(lines, model, script.engine);
  if (!script.logins.empty()) lines.append(login_table(model, script.logins));
  if (const auto rows = missing_digests_of(model, images, script.engine); !rows.empty()) {
    add_map(lines, "The apps and jobs that this script refuses to launch, and their image without a digest.",
            "missing_digests", rows);
  }
  const auto& pins = images.missing_pins;
  std::vector<image::Blocked> blocked;
  for (const auto kind : {schema::BlockType::app, schema::BlockType::job}) {
    for (const auto id : model::of_kind_on(model, kind, script.engine)) {
      if (pins.contains(id)) blocked.push_back({model[id].name, pins.at(id), model[id].span});
    }
  }
  image::add_missing_pins(lines, blocked);
  lines.add("").add("launch_main \"$@\"");
  tree.add(std::move(lines).finish(script.engine + "/launch.sh", "cluster " + cluster.name, true));
  add_module(tree, module, cluster);
}

}  // namespace herdc::runtime
