// Rules about images that would run without an `image` or `base` declaration, and so without a pin.

#include <array>
#include <functional>

#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/formats/dockerfile/commands.h"
#include "compiler/model/apps.h"
#include "compiler/model/instances.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/engines/kubernetes.h"
#include "compiler/model/topology/engines/nomad.h"
#include "compiler/support/base/text.h"

namespace herdc::checks {
namespace {

/// Calls `visit` for `value` and for everything nested in it, with the key of the nearest enclosing map.
void visit_nested(AnyView value, std::string_view key,
                  const std::function<void(std::string_view key, AnyView value)>& visit) {
  if (value.varies()) {
    for (const auto variant : value.variants()) visit_nested(variant, key, visit);
  } else if (value) {
    visit(key, value);
    for (const auto item : value.as_list()) visit_nested(item, key, visit);
    for (const auto& [name, member] : value.as_map()) visit_nested(member, name, visit);
  }
}

// Commands

/// The subcommands that only group others, as in `docker container run`.
constexpr auto subcommand_groups = std::to_array<std::string_view>(
    {"container", "image", "images", "compose", "buildx", "service", "stack"});
/// The subcommands that start a container, or that add an image to the engine or rename one.
constexpr auto image_subcommands = std::to_array<std::string_view>(
    {"run", "create", "up", "deploy", "from", "load", "import", "pull", "commit", "build", "tag"});
/// The programs that run a command which follows their own arguments.
constexpr auto command_launchers =
    std::to_array<std::string_view>({"timeout", "xargs", "flock", "ssh", "chroot", "nsenter"});

/// Returns the subcommand of the client at index `client` if it is one of `image_subcommands`, or null.
const dockerfile::Token* image_subcommand(const dockerfile::Command& command, std::size_t client) {
  for (auto at = client + 1; at < command.size(); ++at) {
    const auto& word = command[at].text;
    if (contains(image_subcommands, word)) return &command[at];
    const bool may_be_option_value = command[at - 1].text.starts_with('-');
    if (std::ranges::all_of(word, is_lower) && !may_be_option_value && !contains(subcommand_groups, word)) {
      break;
    }
  }
  return nullptr;
}

/// Returns the index of the container client that the program at index `program` is or launches, or
/// `command.size()`.
std::size_t container_client(const dockerfile::Command& command, std::size_t program) {
  const bool launches = contains(command_launchers, dockerfile::base_name(command[program].text));
  for (auto at = program; at < (launches ? command.size() : program + 1); ++at) {
    if (contains(dockerfile::container_clients, dockerfile::base_name(command[at].text))) return at;
  }
  return command.size();
}

/// Returns whether `text` has the name of a container client. A command without one need not be parsed.
bool mentions_client(model::Typed<std::string> text) {
  return std::ranges::any_of(dockerfile::container_clients,
                             [&](auto client) { return text->find(client) != std::string::npos; });
}

/// Checks one command line. `parts` are shell commands or lists of arguments, which are joined with spaces.
void check_command_line(std::initializer_list<const model::Value*> parts, DiagnosticSink& sink) {
  std::vector<model::Typed<std::string>> strings;
  for (const auto* part : parts) {
    visit_nested(AnyView(part), "", [&](std::string_view, AnyView value) {
      if (value.as_string()) strings.push_back(value.as_string());
    });
  }
  if (std::ranges::none_of(strings, mentions_client)) return;
  std::vector<std::string> words;
  std::vector<Span> spans;
  for (const auto text : strings) {
    std::ranges::move(dockerfile::shell_words(*text), std::back_inserter(words));
    spans.resize(words.size(), text.span());
  }
  for (const auto& pipeline : dockerfile::split_commands(words)) {
    for (const auto& command : pipeline) {
      for (const auto program : dockerfile::programs_of(command)) {
        const auto client = container_client(command, program);
        const auto* subcommand = image_subcommand(command, client);
        if (subcommand == nullptr) continue;
        const std::string name(dockerfile::base_name(command[client].text));
        sink.report(catalog::docker_in_command, spans[command[client].word], name + " " + subcommand->text)
            .with_hint("declare the image, and run it with the `image` field of an app or a service");
        return;
      }
    }
  }
}

/// Checks the commands of containers, probes and hooks in `kubernetes { … }`.
void check_kubernetes_commands(const Declaration& workload, DiagnosticSink& sink) {
  for (const auto map : topology::raw_kubernetes_maps(workload)) {
    check_command_line({map["command"].raw(), map["args"].raw()}, sink);
  }
}

/// Checks the commands in `marathon { … }`: a custom executor, and those of raw health checks.
void check_raw_commands(AppView app, DiagnosticSink& sink) {
  visit_nested(AnyView(app.marathon().raw()), "", [&](std::string_view key, AnyView value) {
    if (key == "executor" || key == "command") check_command_line({value.raw()}, sink);
  });
}

/// Checks the commands of the tasks in `nomad { … }`.
void check_nomad_commands(const Declaration& workload, DiagnosticSink& sink) {
  for (const auto task : topology::raw_nomad_tasks(workload)) {
    const auto config = task["Config"].as_map();
    check_command_line({config["entrypoint"].raw(), config["command"].raw(), config["args"].raw()}, sink);
  }
}

/// Runs `check` on each declaration of a kind, so that a suppression in one instance of a component applies
/// only to that instance.
template <class View, class Check>
void check_instances(const Model& model, DiagnosticSink& sink, const Check& check) {
  for (const auto view : all<View>(model)) {
    const auto mark = sink.mark();
    check(view);
    model::attach_owner(*view, mark, sink);
  }
}

// Settings

void report_image_setting(std::string_view name, Span span, DiagnosticSink& sink) {
  sink.report(catalog::image_in_setting, span, name)
      .with_hint("herdc neither pins nor checks this image; remove the setting, and set `image` in each app");
}

/// Returns whether a ContainerInfo, written as a map or as a JSON string, has an `image` at any depth.
bool has_image_member(AnyView container_info) {
  bool found = false;
  visit_nested(container_info, "", [&](std::string_view key, AnyView value) {
    found |= key == "image" || value.as_string().value_or("").find("\"image\"") != std::string::npos;
  });
  return found;
}

/// Checks a flag of a Mesos agent, given by name, as the variable MESOS_NAME or as the argument --NAME.
/// Source: Mesos 1.0 and 1.11, `src/slave/flags.cpp`.
void check_agent_flag(std::string_view name, AnyView value, DiagnosticSink& sink) {
  const auto flag = to_lower(name.substr(name.starts_with("MESOS_") ? 6 : name.starts_with("--") ? 2 : 0));
  if (flag == "docker_mesos_image" || flag == "default_container_image" ||
      (flag == "default_container_info" && has_image_member(value))) {
    report_image_setting(name, value.span(), sink);
  }
}

/// Checks the flags of an agent that runs in a container.
void check_containerized_agent(Workload workload, DiagnosticSink& sink) {
  for (const auto& [name, value] : workload.env()) {
    if (name.starts_with("MESOS_")) check_agent_flag(name, value, sink);
  }
  visit_nested(AnyView(workload.args().raw()), "", [&](std::string_view, AnyView value) {
    if (const auto word = value.as_string(); word && word->starts_with("--")) {
      check_agent_flag(word->substr(0, word->find('=')), value, sink);
    }
  });
}

}  // namespace

/// A command can start any image, including one that was made with `docker commit`.
void check_docker_commands(const Model& model, DiagnosticSink& sink) {
  check_instances<AppView>(model, sink, [&](AppView app) {
    check_command_line({app.cmd().raw(), app.args().raw()}, sink);
    for (const auto check : topology::health_checks_of(app)) {
      check_command_line({check.command().raw()}, sink);
    }
    check_kubernetes_commands(app, sink);
    check_raw_commands(app, sink);
    check_nomad_commands(app, sink);
  });
  check_instances<ServiceView>(model, sink, [&](ServiceView service) {
    check_command_line({service.entrypoint().raw(), service.args().raw()}, sink);
    check_command_line({service.health().command().raw()}, sink);
    check_command_line({service.drift_check().command().raw()}, sink);
    for (const auto& [name, check] : service.checks()) check_command_line({check.command().raw()}, sink);
  });
  check_instances<model::JobView>(model, sink, [&](model::JobView job) {
    check_kubernetes_commands(job, sink);
    check_command_line({job.entrypoint().raw(), job.args().raw()}, sink);
    check_nomad_commands(job, sink);
  });
  check_instances<ImageView>(model, sink, [&](ImageView image) {
    check_command_line({image.entrypoint().raw(), image.command().raw()}, sink);
    check_command_line({image.health().command().raw()}, sink);
    for (const auto& [name, check] : image.checks()) check_command_line({check.command().raw()}, sink);
  });
}

/// Mesos pulls the images that these settings name. The raw field `container.docker.image` is not among them,
/// because the Marathon backend always rejects it.
void check_image_settings(const Model& model, DiagnosticSink& sink) {
  check_instances<model::SlavesView>(model, sink, [&](model::SlavesView pool) {
    for (const auto flags : pool.flags().variants()) {
      for (const auto& [name, value] : flags) check_agent_flag(name, value, sink);
    }
  });
  check_instances<Workload>(model, sink,
                            [&](Workload workload) { check_containerized_agent(workload, sink); });
  check_instances<AppView>(model, sink, [&](AppView app) {
    if (const auto* image = model::raw_field(*app, {"container", "appc", "image"})) {
      report_image_setting("container.appc.image", image->span, sink);
    }
  });
}

}  // namespace herdc::checks
