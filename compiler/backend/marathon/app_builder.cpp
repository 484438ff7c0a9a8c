#include "compiler/backend/marathon/app_builder.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>

#include "compiler/backend/marathon/validate.h"
#include "compiler/images/data_owner.h"
#include "compiler/images/deployed_reference.h"
#include "compiler/images/limits.h"
#include "compiler/images/run_options.h"
#include "compiler/model/credentials/agent_secrets.h"
#include "compiler/model/instances.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/placement.h"
#include "compiler/model/topology/task_names.h"
#include "compiler/support/base/text.h"

namespace herdc::marathon {
namespace {

namespace field = schema::field;

constexpr std::array<std::string_view, 3> reserved_ids = {"restart", "tasks", "versions"};

std::vector<Port> declared_ports(model::AppView app) {
  std::vector<Port> ports;
  for (const auto& [name, port] : app.ports().in_written_order()) {
    ports.push_back({name, port.listen().optional(), port.host_port().optional(), port.service().optional(),
                     *port.protocol(), port, port.span()});
  }
  return ports;
}

/// Returns whether `marathon { … }` selects a network.
bool has_raw_network(model::AppView app) {
  const auto raw = app.marathon();
  return raw.contains("networks") || raw.contains("ip_address");
}

Network network_of(model::AppView app) {
  if (app.network()) return app.network() == "host" ? Network::host : Network::bridge;
  if (has_raw_network(app)) return Network::container;
  return app.image() ? Network::bridge : Network::host;
}

void build_id(AppBuilder& builder) {
  const auto app = builder.app();
  const auto id = app_id(app);
  const auto name = id.substr(id.rfind('/') + 1);
  if (std::find(reserved_ids.begin(), reserved_ids.end(), name) != reserved_ids.end()) {
    builder.sink()
        .report(catalog::reserved_app_id, app.name().span(), name)
        .with_hint("choose another `name`");
  }
  // Below the top level, these are also paths of Marathon's API: /v2/apps/GROUP/tasks/NAME.
  const auto groups = id.substr(0, id.rfind('/') + 1);
  for (const std::string_view component : {"/tasks/", "/versions/"}) {
    if (groups.find(component, 1) != std::string::npos) {
      report_rejection(builder, app.group().span(),
                       fmt::format("its API reserves `{}`, which is part of the group", trim(component, "/")))
          .with_hint("choose another `group`");
    }
  }
  builder.document.put("id", Document::string(id, builder.app().group().span()));
}

/// Adds the variables that are not secrets.
void build_env(AppBuilder& builder) {
  const auto env = builder.app().env();
  for (const auto& [name, value] : env) {
    if (!model::as<model::SecretView>(builder.model(), value.as<model::DeclId>())) {
      builder.document.object_at("env", env.span())
          .put(name, Document::string(model::word(builder.model(), *value), value.span()));
    }
  }
}

/// launch.sh manages only the apps whose `org.herdc.cluster` label names this cluster.
void build_labels(AppBuilder& builder) {
  const auto& model = builder.model();
  auto& object = builder.document.put("labels", Document::object(builder.app().labels().span()));
  for (const auto& [name, value] : builder.app().labels()) {
    object.put(name, Document::string(model::word(model, *value), value.span()));
  }
  object.put("org.herdc.cluster", Document::string(model[model.cluster].name, model[model.cluster].span));
}

void build_dependencies(AppBuilder& builder) {
  const auto after = builder.app().after();
  if (after.empty()) return;
  std::map<std::string, Document> ids;
  for (const auto reference : after) {
    const model::AppView other(builder.model()[*reference]);
    ids.emplace(app_id(other), Document::string(app_id(other), reference.span()));
  }
  auto& list = builder.document.put("dependencies", Document::array(after.span()));
  for (auto& [name, id] : ids) list.add(std::move(id));
}

/// Returns whether no error was reported since `mark`. Refusals do not count, because they can be suppressed.
bool has_no_errors(DiagnosticSink& sink, std::size_t mark) {
  bool valid = true;
  for (auto& found : sink.take_since(mark)) {
    valid &= sink.add(std::move(found)).code.severity != diagnostics::Severity::error;
  }
  return valid;
}

/// Reports the fields that need a container in an app without an image.
void check_without_image(const AppBuilder& builder) {
  for (const auto id :
       {field::app::args, field::app::mounts, field::app::log, field::app::pids, field::app::stop_signal,
        field::app::ulimits, field::app::shm_size, field::app::capabilities, field::app::read_only,
        field::app::tmpfs, field::app::init, field::app::sysctls, field::app::swap, field::app::secrets,
        field::app::config, field::app::containerizer, field::app::force_pull}) {
    if (const model::AnyView value(builder.app()->find(id));
        value && !(value.as_list() && value.as_list().empty())) {
      builder.sink()
          .report(catalog::needs_image, model::field_span(builder.app(), id), schema::info(id).name,
                  builder.app()->name)
          .with_hint("set `image`");
    }
  }
  if (builder.network == Network::bridge) {
    builder.sink()
        .report(catalog::needs_image, builder.app().network().span(), "network = \"bridge\"",
                builder.app()->name)
        .with_hint("set `image`, or remove `network`: an app without an image uses the host network")
        .with_fix(diagnostics::removal_fix(builder.app().network().span()));
  }
}

/// An app runs a shell command, or the image's entrypoint with or without arguments.
void check_command(const AppBuilder& builder) {
  const auto app = builder.app();
  if (builder.app().cmd() && !app.args().empty()) {
    builder.sink()
        .report(catalog::both_cmd_and_args, builder.app().args().span(), app->name)
        .with_note(builder.app().cmd().span(), "`cmd` is set here")
        .with_hint(
            "`cmd` runs in a shell and replaces the image's entrypoint; `args` are passed to the entrypoint")
        .with_fix(diagnostics::removal_fix(builder.app().args().span()))
        .with_fix(diagnostics::removal_fix(builder.app().cmd().span(), "remove `cmd`"));
  } else if (!builder.app().cmd() && !builder.app().image()) {
    builder.sink().report(catalog::nothing_to_run, app->span, app->name).with_hint("set `image` or `cmd`");
  } else if (!builder.app().image()) {
    check_without_image(builder);
  }
}

void put_container(AppBuilder& builder) {
  const auto span = builder.app().image().span();
  auto& container = builder.document.put("container", Document::object(span));
  const auto containerizer = builder.app().containerizer();
  auto type = Document::string(to_upper(containerizer.value_or("docker")),
                               containerizer ? containerizer.span() : span);
  type.is_default = !containerizer;
  container.put("type", type);
  auto& docker = container.put("docker", Document::object(span));
  docker.put("image", Document::string(
                          image::deployed_reference(builder.cluster().images, *builder.app().image()), span));
  put_flag(docker, "forcePullImage", builder.app().force_pull());
}

void put_args(AppBuilder& builder) {
  auto& args = builder.document.put("args", Document::array(builder.app().args().span()));
  for (const auto value : builder.app().args()) {
    args.add(Document::string(model::word(builder.model(), *value), value.span()));
  }
}

/// Emits Marathon's top-level `user`, which Mesos looks up by name on the agent (`os::getuid` in stout).
void put_agent_user(AppBuilder& builder) {
  const auto& user = *builder.app().user();
  const auto span = builder.app().user().span();
  builder.document.put("user", Document::string(user, span));
  if (user.find(':') != std::string::npos || image::is_numeric_user(user)) {
    builder.sink()
        .report(catalog::agent_user_not_a_name, span, user)
        .with_hint("use the name of an account that exists on the agents, such as \"nobody\"");
  }
}

constexpr std::int64_t mebibyte = 1 << 20;
// Mesos rounds amounts to three decimals. The sizes in MiB that survive this are the multiples of 128 KiB.
constexpr std::int64_t memory_granularity = mebibyte / 8;
constexpr std::int64_t cpu_granularity = Decimal::scale / 1000;

void put_mebibytes(AppBuilder& builder, model::Typed<model::Bytes> size, std::string_view field_name,
                   const std::string& name) {
  if (!size) return;
  const auto count = size->count;
  if (count % memory_granularity != 0) {
    builder.sink()
        .report(catalog::platform_limit, size.span(), field_name, fmt::format("{} bytes", count), "Mesos",
                "a multiple of 128KiB")
        .with_hint("Mesos rounds to a thousandth of a MiB, so the task would get a different amount");
  }
  constexpr std::array eighths = {"", ".125", ".25", ".375", ".5", ".625", ".75", ".875"};
  const auto* fraction = eighths[static_cast<std::size_t>(std::abs(count % mebibyte) / memory_granularity)];
  builder.document.put(name, {artifact::Number{std::to_string(count / mebibyte) + fraction}, size.span()});
}

void put_cpus(AppBuilder& builder) {
  const auto cpus = *builder.app().cpus();
  const auto span = builder.app().cpus().span();
  if (cpus.millionths() % cpu_granularity != 0) {
    builder.sink().report(catalog::platform_limit, span, "cpus", cpus.to_text(), "Mesos",
                          "at most three decimals");
  }
  builder.document.put("cpus", Document::number(cpus, span));
}

/// Marathon would wait indefinitely for an offer that is large enough.
void check_fits_an_agent(const AppBuilder& builder) {
  const auto& agents = builder.cluster().agents;
  const auto app = builder.app();
  const auto cpus = *app.cpus();
  const auto memory = *app.memory();
  if (agents.max_cpus && *agents.max_cpus < cpus) {
    builder.sink()
        .report(catalog::larger_than_agents, builder.app().cpus().span(), app->name,
                fmt::format("it requests {} CPUs, and the largest has {}", cpus.to_text(),
                            agents.max_cpus->to_text()))
        .with_fix(diagnostics::replacement_fix(builder.app().cpus().span(), agents.max_cpus->to_text()));
  } else if (agents.max_memory && *agents.max_memory < memory) {
    builder.sink()
        .report(catalog::larger_than_agents, builder.app().memory().span(), app->name,
                fmt::format("it requests {} MiB of memory, and the largest offers {}",
                            memory.count / mebibyte, agents.max_memory->count / mebibyte))
        .with_hint("an agent reserves 1 GiB for the system unless its `resources` flag sets `mem`")
        .with_fix(diagnostics::replacement_fix(builder.app().memory().span(),
                                               fmt::format("{}MiB", agents.max_memory->count / mebibyte)));
  }
}

using image::RunOption;

/// Returns the `docker run` options that `image::run_options` does not cover.
std::vector<RunOption> basic_options(const AppBuilder& builder) {
  const auto app = builder.app();
  std::vector<RunOption> options;
  if (app.swap()) {
    options.push_back({"memory-swap",
                       image::docker_size(image::memory_with_swap(app)),
                       builder.app().swap().span(),
                       {builder.app().memory().span()}});
  }
  if (app.pids()) options.push_back({"pids-limit", std::to_string(*app.pids()), builder.app().pids().span()});
  if (builder.app().stop_signal()) {
    options.push_back({"stop-signal", *app.stop_signal(), builder.app().stop_signal().span()});
  }
  if (builder.app().user() && topology::runs_in_docker(builder.app())) {
    options.push_back({"user", *app.user(), builder.app().user().span()});
  }
  return options;
}

Document parameter(const RunOption& option) {
  auto result = Document::object(option.span);
  result.put("key", Document::string(option.name, option.span));
  result.put("value", Document::joined(option.value, {option.span, option.other_part}));
  return result;
}

void put_stop_timeout(AppBuilder& builder) {
  const auto timeout = builder.app().stop_timeout();
  if (!timeout) return;
  const auto seconds = timeout->milliseconds / 1000;
  builder.document.put("taskKillGracePeriodSeconds",
                       Document::integer(seconds, builder.app().stop_timeout().span()));
}

/// Converts a constraint, with the operator in uppercase because Marathon returns it that way.
Document constraint(const AppBuilder& builder, model::ListView<model::AnyView> value) {
  auto entry = Document::array(value.span());
  for (const auto word : value) {
    const auto text = model::word(builder.model(), *word);
    entry.add(Document::string(entry.as_array()->size() == 1 ? to_upper(text) : text, word.span()));
  }
  return entry;
}

/// Converts an entry of `placement`. Without a number of groups, `GROUP_BY` would accept all tasks in the
/// first group that Marathon sees (`Constraints.checkGroupBy`).
Document constraint(const AppBuilder& builder, const topology::Constraint& rule) {
  auto entry = Document::array(rule.span);
  entry.add(Document::string(rule.field, rule.span));
  entry.add(Document::string(rule.operation, rule.span));
  if (rule.operation == "CLUSTER") entry.add(Document::string(rule.value, rule.span));
  if (rule.operation != "GROUP_BY") return entry;
  const auto& cluster = builder.cluster();
  const auto app = builder.app();
  if (const auto count = cluster.spread_values.at({builder.model().id_of(*app), rule.field}); count > 0) {
    entry.add(Document::string(std::to_string(count), rule.span));
  }
  return entry;
}

/// Returns the constraint that keeps an app off the agents to which no deployment has delivered its files, if
/// it needs one. Unlike `CLUSTER`, `LIKE` ignores the agents of the app's other tasks.
std::optional<Document> deployed_constraint(const AppBuilder& builder) {
  const auto uses = model::secret_uses(builder.model(), builder.app());
  const auto config = builder.app().config();
  if ((uses.empty() && !config) || !builder.cluster().has_deployed_attribute) return std::nullopt;
  auto entry = Document::array(uses.empty() ? config.span() : uses.front().span);
  for (const auto* word : {backend::deployed_attribute, "LIKE", backend::deployed_value}) {
    entry.add(Document::string(word, entry.span));
  }
  return entry;
}

void put_constraints(AppBuilder& builder) {
  const auto app = builder.app();
  std::map<std::string, Document> sorted;  // Marathon treats constraints as a set
  const auto add = [&](Document entry) {
    std::string words;
    for (const auto& word : *entry.as_array()) words += *word.as_string() + '\n';
    sorted.emplace(std::move(words), std::move(entry));
  };
  for (const auto& value : app.constraints()) add(constraint(builder, value));
  for (const auto& rule : topology::placement_constraints(*app)) add(constraint(builder, rule));
  auto list = Document::array(app.constraints() ? app.constraints().span() : app.placement().span());
  if (auto entry = deployed_constraint(builder)) {
    if (sorted.empty()) list.span = entry->span;
    add(std::move(*entry));
  }
  if (sorted.empty()) return;
  for (auto& [words, entry] : sorted) list.add(std::move(entry));
  builder.document.put("constraints", std::move(list));
}

void build_command(AppBuilder& builder) {
  check_command(builder);
  const auto app = builder.app();
  if (builder.app().image()) put_container(builder);
  if (const auto command = app.cmd()) {
    builder.document.put("cmd", Document::string(*command, builder.app().cmd().span()));
    if (command->size() < 2) {
      builder.sink().report(catalog::platform_limit, builder.app().cmd().span(), "cmd", "one character long",
                            "Marathon", "at least two");
    }
  }
  if (builder.app().args()) put_args(builder);
  if (builder.app().user() && !topology::runs_in_docker(builder.app())) put_agent_user(builder);
}

void build_resources(AppBuilder& builder) {
  builder.document.put("instances",
                       Document::integer(*builder.app().instances(), builder.app().instances().span()));
  put_cpus(builder);
  put_mebibytes(builder, builder.app().memory(), "memory", "mem");
  put_mebibytes(builder, builder.app().disk(), "disk", "disk");
  if (const auto gpus = builder.app().gpus()) {
    builder.document.put("gpus", Document::integer(*gpus, gpus.span()));
  }
  check_fits_an_agent(builder);
}

/// Adds the settings that Marathon's API lacks as `parameters`, which Mesos passes to `docker run`.
void build_docker_options(AppBuilder& builder) {
  image::check_limits(builder.app(), builder.sink());
  put_stop_timeout(builder);
  if (!builder.app().image()) return;
  auto options = basic_options(builder);
  const auto add = [&](const std::vector<RunOption>& more) {
    options.insert(options.end(), more.begin(), more.end());
  };
  add(image::run_options(builder.model(), builder.app(), builder.sink()));
  if (const auto log = builder.app().log()) add(image::log_options(builder.model(), log));
  if (options.empty()) return;
  if (!topology::runs_in_docker(builder.app())) {
    builder.sink()
        .report(catalog::needs_docker, options.front().span,
                fmt::format("the option `--{}`", options.front().name), builder.app()->path,
                "uses the Mesos containerizer")
        .with_note(topology::containerizer_span(builder.app()), "the containerizer is selected here")
        .with_hint("remove one of them");
    return;
  }
  auto list = Document::array(options.front().span);
  for (const auto& option : options) list.add(parameter(option));
  builder.document.object_at("container", list.span)
      .object_at("docker", list.span)
      .put("parameters", std::move(list));
}

void build_host_entries(AppBuilder& builder) {
  for (const auto& entry : topology::task_host_entries(builder.model(), *builder.app(), "marathon")) {
    const auto span = entry.origins.front();
    auto added = parameter({"add-host", entry.to_text(), span, entry.origins.back()});
    added.is_default = true;
    append(builder.document.object_at("container", span).object_at("docker", span), "parameters",
           std::move(added));
  }
}

void build_placement(AppBuilder& builder) {
  put_constraints(builder);
  if (const auto roles = builder.app().accepted_roles()) {
    auto& list = builder.document.put("acceptedResourceRoles", Document::array(roles.span()));
    for (const auto role : roles) list.add(Document::string(*role, role.span()));
  }
}

}  // namespace

AppBuilder::AppBuilder(const ClusterContext& cluster, model::DeclId id, DiagnosticSink& sink)
    : cluster_(cluster), app_(cluster.model[id]), sink_(sink) {
  document = Document::object(app()->span);
  ports = declared_ports(app());
  network = network_of(app());
}

AppBuilder build_app(const ClusterContext& cluster, model::DeclId app, DiagnosticSink& sink) {
  AppBuilder builder(cluster, app, sink);
  const auto mark = sink.mark();
  build_id(builder);
  build_command(builder);
  build_resources(builder);
  build_docker_options(builder);
  build_host_entries(builder);
  build_ports(builder);
  build_volumes(builder);
  build_env(builder);
  build_secrets(builder);
  build_config_files(builder);
  build_fetch(builder);
  build_labels(builder);
  build_health_checks(builder);
  build_readiness_check(builder);
  build_placement(builder);
  build_dependencies(builder);
  merge_raw_fields(builder);
  build_strategies(builder);
  if (has_no_errors(sink, mark)) validate_fields(builder);
  if (has_no_errors(sink, mark)) validate_app(builder);
  if (has_no_errors(sink, mark)) check_marathon_support(builder);
  model::attach_owner(builder.app(), mark, sink);
  return builder;
}

void append(Document& object, const std::string& name, Document item) {
  object.as_object()->try_emplace(name, Document::array(item.span)).first->second.add(std::move(item));
}

void put_flag(Document& object, std::string name, model::Typed<bool> flag) {
  if (flag.exists()) object.put(std::move(name), Document::boolean(*flag, flag.span()));
}

}  // namespace herdc::marathon
