#include "compiler/backend/docker/container.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/docker/container_builder.h"
#include "compiler/images/health.h"
#include "compiler/images/limits.h"
#include "compiler/images/quoting.h"
#include "compiler/images/run_options.h"
#include "compiler/model/jobs.h"
#include "compiler/model/official_images.h"
#include "compiler/model/tables.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {

ContainerBuilder::ContainerBuilder(const model::Model& model, model::DeclId service, DiagnosticSink& sink)
    : model_(model), id_(service), hosts_(model.hosts_of(service)), sink_(sink) {
  container.source = this->service();
  for (const auto id : this->service().on()) {
    const auto& host = model_.hosts[*id];
    container.rows.push_back({host.name, host.address, {}, {host.span, id.span()}});
  }
}

void ContainerBuilder::flag(std::string_view name, const ShellWord& value, std::vector<Span> origins) {
  container.flags.push_back({std::string(name), value, std::move(origins)});
}

void ContainerBuilder::flag(std::string_view name, std::string_view value, std::vector<Span> origins) {
  HERDC_ASSERT(!origins.empty(), "every flag must have an origin");
  check_argument(value, fmt::format("`{}`", name), origins.front(), name.size() + 3);
  flag(name, ShellWord::literal(value), std::move(origins));
}

ShellWord ContainerBuilder::word(model::View value, const std::string& column, std::string_view subject,
                                 std::size_t overhead, const ValueFormatter& format) {
  const auto checked_text = [&](const model::Value& own, Span span) {
    auto text = format ? format(own) : model::word(model_, own);
    check_argument(text, subject, span, overhead);
    return text;
  };
  const model::AnyView any(value);
  if (!any.varies()) return ShellWord::literal(checked_text(*any, any.span()));
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    const auto span = any.at(hosts_[i]).span();
    container.rows[i].columns.emplace_back(column, checked_text(model::for_host(*any, hosts_[i]), span));
    container.rows[i].origins.push_back(span);
  }
  return ShellWord::variable(column);
}

void ContainerBuilder::check_argument(std::string_view value, std::string_view subject, Span span,
                                      std::size_t overhead) {
  if (value.find('\0') != std::string_view::npos) {
    sink_.report(catalog::nul_byte, span, subject)
        .with_fix({"remove the NUL byte", false, {{span, "", "\\u{0}"}}});
  }
  if (value.size() + overhead > artifact::max_argument_bytes) {
    sink_.report(catalog::argument_too_long, span, subject, value.size())
        .with_label(fmt::format("the limit here is {} bytes", artifact::max_argument_bytes - overhead));
  }
}

namespace {

constexpr std::string_view hostname_variable = "HOSTNAME";

/// Returns the hosts that no longer run the service. They are known because herd.lock keeps their ordinals.
std::vector<std::string> former_hosts_of(const model::Model& model, const Container& container) {
  std::vector<std::string> hosts;
  const auto ordinals = model.ordinals.find(container.service);
  if (ordinals == model.ordinals.end()) return hosts;
  for (const auto& [host, ordinal] : ordinals->second) {
    if (std::ranges::count(container.rows, host, &Row::host) == 0) hosts.push_back(host);
  }
  return hosts;
}

/// Returns the reference of an image or base and its recorded builds. The reference is empty if the image
/// has errors. Adds the image to `Container::missing_builds` if it needs a build that herd.lock lacks.
std::pair<std::string, RecordedBuilds> resolve_image(ContainerBuilder& builder, const image::Contexts& images,
                                                     model::DeclId id) {
  RecordedBuilds builds;
  if (const auto context = images.contexts.find(id); context != images.contexts.end()) {
    const auto needed =
        topology::host_architectures(builder.model(), builder.model().id_of(builder.service()));
    for (const auto& architecture : needed) {
      if (const auto* build = context->second.build_for(architecture)) {
        builds[needed.size() == 1 ? "" : architecture] = *build;
      } else if (context->second.reads_checkout) {
        builder.container.missing_builds.insert(builder.model()[id].name);
      }
    }
  }
  const auto reference = images.references.find(id);
  return {reference == images.references.end() ? "" : reference->second, std::move(builds)};
}

void add_identity(ContainerBuilder& builder, const image::Contexts& images) {
  const auto& cluster = builder.model()[builder.model().cluster];
  const auto service = builder.service();
  auto& container = builder.container;
  container.cluster = cluster.name;
  container.environment = builder.model().environment;
  container.service = service->name;
  container.is_job = static_cast<bool>(model::job_of(builder.model(), service));
  std::tie(container.image, container.builds) = resolve_image(builder, images, *service.image());
  if (const auto pins = images.missing_pins.find(builder.model().id_of(service));
      pins != images.missing_pins.end()) {
    container.missing_pins = pins->second;
  }
  if (const auto field = service.upgrade().share_volumes(); field.is_true()) {
    container.shares_volumes = field.span();
  }
  if (service.completes().is_true()) container.completes = service.completes().span();
  // The service of a proxy has no `ready`, because its image has a health check.
  if (service.ready()) container.settle_seconds = service.ready()->milliseconds / 1000;
  if (!container.is_job) {
    container.init_variables = model::init_variables(builder.model(), service);
  }
  for (const auto& [name, variable] : model::external_init_variables(builder.model(), service)) {
    container.external_init_variables.push_back(
        {ShellWord::literal(name + " " + variable.location), variable.span});
  }
  if (const auto official = model::official_database(builder.model(), service)) {
    const auto word = [&](const std::string& text) { return Word{ShellWord::literal(text), official->span}; };
    for (const auto& [variable, pattern, subject, in_tag] : official->facts->versions) {
      container.data_versions.push_back(word(fmt::format("{} {} {}", variable, pattern, subject)));
    }
    if (const auto& variable = official->facts->data_variable; !variable.empty()) {
      container.data_versions.push_back(word(variable + " .*[^/] data directory"));
    }
    if (const auto& command = official->facts->password_change; !command.empty()) {
      container.password_change = word(command);
    }
  }
  container.former_hosts = former_hosts_of(builder.model(), container);
}

void add_adoption(ContainerBuilder& builder) {
  static const Regex grammar("([a-z0-9][a-z0-9_-]*/)?[A-Za-z0-9_][A-Za-z0-9_.-]*");
  const auto own = builder.service().adopts();
  if (!own) return;
  if (!grammar.matches(*own)) {
    builder.sink().report(catalog::bad_text, own.span(), *own, "a container",
                          "write its name, or PROJECT/SERVICE for one of Docker Compose");
  }
  builder.container.adopts.push_back({ShellWord::literal(*own + " " + builder.service()->name), own.span()});
  const auto project = own->substr(0, own->find('/') + 1);
  for (const auto other : model::services_adopting(builder.model(), project)) {
    if (const auto name = other.adopts(); *name != *own) {
      builder.container.adopts.push_back({ShellWord::literal(*name + " " + other->name), name.span()});
    }
  }
}

void check_workdir(const ContainerBuilder& builder) {
  const auto path = builder.service().workdir();
  if (path && image::is_kernel_directory(*path)) {
    builder.sink()
        .report(catalog::kernel_directory, path.span(), *path)
        .with_fix(diagnostics::removal_fix(path.span()));
  }
}

void add_run_options(ContainerBuilder& builder, const std::vector<image::RunOption>& options) {
  for (const auto& option : options) {
    builder.flag(option.name, option.value, {option.span, option.other_part});
  }
}

void add_runtime_flags(ContainerBuilder& builder) {
  const auto service = builder.service();
  const auto add_size = [&](std::string_view flag, model::Bytes size, std::vector<Span> origins) {
    builder.flag(flag, image::docker_size(size), std::move(origins));
    builder.container.flags.back().size = size;
  };
  if (const auto restart = service.restart()) builder.flag("restart", *restart, {restart.span()});
  if (const auto memory = service.memory()) {
    add_size("memory", *memory, {memory.span()});
    add_size("memory-swap", image::memory_with_swap(service),
             {service.swap() ? service.swap().span() : memory.span(), memory.span()});
  }
  add_run_options(builder, image::copied_options(service));
  builder.flag("security-opt", "no-new-privileges", {service->span});
  add_run_options(builder, image::run_options(builder.model(), service, builder.sink()));
  add_run_options(builder, image::log_options(builder.model(), service.log()));
}

/// Returns the variables that herdc sets if the image lists them in `reads`: HOSTNAME, and PORT_NAME for each
/// port, which is named as in a Marathon task.
model::Map implicit_variables(const ContainerBuilder& builder) {
  const auto hosts_span = builder.service().on().span();
  model::PerHost names;
  for (const auto host : builder.hosts()) names.values.emplace_back(host, model::Value{host, hosts_span});
  model::Map variables{
      {std::string(hostname_variable), model::make_shared_value(std::move(names), hosts_span)}};
  for (const auto& [name, port] : builder.service().ports()) {
    if (port.listen()) {
      variables.emplace("PORT_" + to_upper(replace_all(name, "-", "_")), *port.listen().raw());
    }
  }
  return variables;
}

void add_env(ContainerBuilder& builder) {
  const auto service = builder.service();
  const auto reads = model::as<model::ImageView>(builder.model(), service.image()).reads();
  auto variables = service.env().items();
  const auto implicit = implicit_variables(builder);
  for (const auto name : reads) {
    if (const auto found = implicit.find(*name); found != implicit.end()) variables.insert(*found);
  }
  std::size_t numbered = 0;
  for (const auto& [key, value] : variables) {
    if (add_secret_variable(builder, key, model::AnyView(value))) continue;
    add_template(builder, model::View(value), key, builder.container.assembled_env);
    const auto column = "env_" + (artifact::is_shell_name(key) ? key : std::to_string(++numbered));
    const auto text = builder.word(model::View(value), column, "`" + key + "`", key.size() + 8);
    builder.flag("env", ShellWord::literal(key + "=") + text, {value.span});
  }
}

void add_labels(ContainerBuilder& builder) {
  std::size_t number = 0;
  for (const auto& [key, value] : builder.service().labels()) {
    const auto text =
        builder.word(value, fmt::format("label_{}", ++number), "`" + key + "`", key.size() + 10);
    builder.flag("label", ShellWord::literal(key + "=") + text, {value.span()});
  }
}

/// Describes an HTTP or TCP check in a label, which runtime/service/health.sh reads.
void add_network_check(ContainerBuilder& builder, model::HealthView health) {
  const auto service = builder.service();
  const auto protocol = health.protocol().value_or("HTTP");
  model::PortView port;
  std::vector<std::string> names;
  for (const auto& [name, candidate] : service.ports().in_written_order()) {
    if (candidate.protocol() == "udp" || !candidate.listen()) continue;
    names.push_back(name);
    if (!port && (!health.port() || health.port() == name)) port = candidate;
  }
  if (!port) {
    builder.sink()
        .report(catalog::no_such_port, health.port() ? health.port().span() : health.span(), service->name,
                health.port() ? fmt::format(" `{}` for TCP", *health.port()) : " for TCP")
        .with_hint(names.empty() ? "add a port, such as `ports { http = 80 }`, or use a `command` check"
                                 : suggest(*health.port(), names, "the TCP ports are"));
    return;
  }
  if (protocol == "HTTP" && port.speaks().value_or("http") != "http") {
    builder.sink()
        .report(catalog::out_of_range, health.span(), "protocol",
                fmt::format("\"TCP\" for a port that speaks {}", *port.speaks()), "\"HTTP\"")
        .with_note(port.speaks().span(), "the protocol of the port is set here");
  }
  builder.flag("no-healthcheck", "true", {health.span()});
  const auto timeout = health.timeout()->milliseconds;
  const auto start_period = health.start_period()->milliseconds / 1000;
  const auto host = health.host().value_or("localhost");
  const auto path = health.path().value_or("/");
  builder.flag("label",
               fmt::format("org.herdc.check={} {} {} {} {} {} {}", protocol, *port.listen(), timeout,
                           start_period, *health.retries(), host, path),
               {health.span(), port.listen().span()});
  builder.container.flags.back().fields = {{"health.protocol", protocol},
                                           {"health.port", std::to_string(*port.listen())},
                                           {"health.timeout", fmt::format("{}ms", timeout)},
                                           {"health.start_period", fmt::format("{}s", start_period)},
                                           {"health.retries", std::to_string(*health.retries())},
                                           {"health.host", host},
                                           {"health.path", path}};
}

void add_health_check(ContainerBuilder& builder, const image::Contexts& images) {
  const auto health = builder.service().health();
  if (!health) return;
  if (!health.command()) return add_network_check(builder, health);
  for (const auto word : health.command()) builder.check_argument(*word, "this argument", word.span(), 0);
  auto words = health.command().to_vector();
  if (image::has_shell(builder.model(), images, builder.model()[builder.id()])) {
    // `exec` makes the check the same as without a shell: it runs no builtin, and a timeout ends the program.
    builder.container.shell_check = "exec";
    for (const auto& word : words) builder.container.shell_check += " " + artifact::posix_word(word);
  }
  words.insert(words.begin(), "CMD");
  builder.flag("health-cmd", image::exec_form(words), {health.span()});
  builder.flag("health-interval", image::docker_duration(*health.interval()), {health.span()});
  builder.flag("health-timeout", image::docker_duration(*health.timeout()), {health.span()});
  builder.flag("health-start-period", image::docker_duration(*health.start_period()), {health.span()});
  builder.flag("health-retries", std::to_string(*health.retries()), {health.span()});
}

Check describe_check(ContainerBuilder& builder, const std::string& name, model::CheckView check) {
  for (const auto word : check.command()) builder.check_argument(*word, "this argument", word.span(), 0);
  return {.name = name,
          .timeout_seconds = (check.timeout()->milliseconds + 999) / 1000,
          .command = check.command().to_vector(),
          .span = check.span()};
}

void add_checks(ContainerBuilder& builder) {
  if (builder.container.is_job) return;
  for (const auto& [name, check] : model::checks_of(builder.model(), *builder.service())) {
    builder.container.checks.push_back(describe_check(builder, name, check));
  }
  if (const auto check = builder.service().drift_check()) {
    builder.container.drift_check = describe_check(builder, "", check);
  }
}

// `--entrypoint` takes only the program. The rest of `entrypoint` goes before the `args`.
void add_command(ContainerBuilder& builder) {
  const auto entrypoint = builder.service().entrypoint();
  std::size_t number = 0;
  const auto word = [&](model::AnyView value) {
    return builder.word(value, fmt::format("arg_{}", ++number), "this argument", 16);
  };
  if (entrypoint && entrypoint.empty()) {
    builder.sink()
        .report(catalog::empty_command, entrypoint.span())
        .with_fix(diagnostics::removal_fix(entrypoint.span()));
  }
  if (const auto program = entrypoint.front()) builder.flag("entrypoint", word(program), {program.span()});
  for (std::size_t i = 1; i < entrypoint.size(); ++i) {
    builder.container.args.push_back({word(entrypoint[i]), entrypoint[i].span()});
  }
  auto& container = builder.container;
  for (const auto arg : builder.service().args()) {
    add_template(builder, arg, std::to_string(container.args.size()), container.assembled_args);
    container.args.push_back({word(arg), arg.span()});
  }
}

void add_rolling_update(ContainerBuilder& builder, const image::Contexts& images) {
  const auto words = [&](model::ListView<model::AnyView> list, const char* column = "gate") {
    std::vector<Word> result;
    for (const auto value : list) {
      result.push_back({builder.word(value, column, "this argument", 16), value.span()});
    }
    return result;
  };
  builder.container.leader_check = words(builder.service().leader_check().command(), "leader_check");
  if (!model::is_gated(builder.service())) return;
  const auto update = builder.service().upgrade();
  const auto image = update.image() ? update.image() : builder.service().image();
  auto [reference, builds] = resolve_image(builder, images, *image);
  builder.container.gate = Gate{std::move(reference),    std::move(builds), words(update.gate()),
                                words(update.members()), update.span(),     image.span()};
}

}  // namespace

Container build_container(const model::Model& model, const image::Contexts& images, model::DeclId service,
                          DiagnosticSink& sink, bool is_identified) {
  ContainerBuilder builder(model, service, sink);
  image::check_limits(builder.service(), sink);
  check_workdir(builder);
  add_identity(builder, images);
  add_adoption(builder);
  // The flags appear in the script in this order.
  add_runtime_flags(builder);
  add_networking(builder);
  add_isolation(builder, is_identified);
  add_options(builder);
  add_storage(builder);
  add_env(builder);
  add_labels(builder);
  add_health_check(builder, images);
  add_checks(builder);
  add_command(builder);
  add_rolling_update(builder, images);
  return std::move(builder.container);
}

}  // namespace herdc::docker
