// Rules about the commands that a container runs: its entrypoint, its arguments and its checks.

#include "compiler/formats/dockerfile/commands.h"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/formats/dockerfile/steps.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::checks {
namespace {

using model::HealthView;
using model::StepView;
using StringView = model::Typed<std::string>;

/// Returns the commands of all checks that a service or an image declares.
template <class View>
std::vector<model::ListView<StringView>> check_commands(View owner) {
  std::vector commands{owner.health().command()};
  for (const auto& [name, check] : owner.checks()) commands.push_back(check.command());
  if constexpr (std::is_same_v<View, ServiceView>) commands.push_back(owner.drift_check().command());
  return commands;
}

// Program names

/// Returns whether the first word of a command is a whole command line, as in `["pg_isready -U postgres"]`.
bool is_command_line(StringView program) {
  return program && program->find(' ') != std::string::npos && !program->starts_with('-');
}

void check_program_name(StringView program, DiagnosticSink& sink) {
  if (is_command_line(program)) {
    sink.report(catalog::space_in_program_name, program.span(), *program)
        .with_hint("write each argument as a separate list item, such as [\"sleep\", \"60\"]");
  }
}

/// Checks the first argument if the image has no entrypoint. An entrypoint such as `sh -c` may expect a whole
/// command line.
void check_first_argument(const Model& model, Workload workload, DiagnosticSink& sink) {
  const auto may_have_entrypoint = [](ImageView image) { return image.entrypoint() || image.dockerfile(); };
  if (std::ranges::none_of(image_chain(model, workload.image()), may_have_entrypoint)) {
    check_program_name(workload.args().front().as_string(), sink);
  }
}

// Shell syntax

/// Returns the first `$NAME`, `${NAME}` or Kubernetes-style `$(NAME)` in `text` for which `is_set(NAME)` is
/// true, or "" if there is none.
template <class Predicate>
std::string_view find_variable_reference(std::string_view text, const Predicate& is_set) {
  for (auto at = text.find('$'); at != std::string_view::npos; at = text.find('$', at + 1)) {
    const std::size_t bracket = text.substr(at + 1).starts_with('{') || text.substr(at + 1).starts_with('(');
    const auto begin = at + 1 + bracket;
    auto end = begin;
    while (end < text.size() && (is_letter(text[end]) || is_digit(text[end]) || text[end] == '_')) ++end;
    if (end > begin && is_set(text.substr(begin, end - begin))) return text.substr(at, end + bracket - at);
  }
  return "";
}

bool looks_like_env_name(std::string_view name) {
  return name.size() > 1 && is_upper(name.front()) && std::ranges::none_of(name, is_lower);
}

/// Returns whether `argument` is a shell operator. In `--delimiter |`, it is the value of an option.
bool is_shell_operator(std::string_view argument, std::string_view previous) {
  constexpr std::array<std::string_view, 8> operators = {"&&", "||", "|", ">", ">>", "<", "2>&1", "&"};
  return contains(operators, argument) && !(argument == "|" && previous.starts_with('-'));
}

/// Returns whether a shell interprets the arguments after this one, as in `sh -c` and `bash -lc`.
bool is_shell_command_option(std::string_view argument) {
  return argument.size() < 5 && argument.starts_with('-') && argument.ends_with('c');
}

bool has_shell_entrypoint(const Model& model, ImageRef reference) {
  for (const auto image : image_chain(model, reference)) {
    if (const auto words = image.entrypoint(); !words.empty()) {
      return is_shell_command_option(*words[words.size() - 1]);
    }
  }
  return false;
}

/// Returns the arguments that no shell interprets.
std::vector<ProcessString> literal_arguments(const Model& model, Workload workload) {
  std::vector<ProcessString> arguments;
  if (has_shell_entrypoint(model, workload.image())) return arguments;
  for (const auto& string : process_strings(workload)) {
    if (string.name != "args" && string.name != "entrypoint") continue;
    arguments.push_back(string);
    if (is_shell_command_option(string.text)) break;
  }
  return arguments;
}

/// Returns whether a variable is meant to hold a secret. A server would take its name as the password.
bool is_secret_variable(const Model& model, Workload workload, std::string_view name) {
  const auto value = env_var(workload, name);
  return value && (!model::secrets_in(model, value).empty() || dockerfile::looks_like_secret(name, "word"));
}

/// Returns whether a value has several commands, unlike a connection string such as "Host=db; User Id=app".
bool is_script(std::string_view text) {
  const auto is_setting = [](std::string_view part) {
    const auto is_in_key = [](char c) { return is_letter(c) || c == ' '; };
    const auto equals = part.find('=');
    return equals != part.npos && std::ranges::all_of(part.substr(0, equals), is_in_key);
  };
  const auto parts = split(text, "; ");
  return text.find('\n') != text.npos || (parts.size() > 1 && !std::ranges::all_of(parts, is_setting));
}

/// Returns whether the program of `workload` receives `written` unchanged, in an argument or a variable. A
/// variable with several commands is a script, which the program may pass to a shell.
bool receives_literally(const Model& model, Workload workload, std::string_view written) {
  const auto has_it = [&](const ProcessString& string) {
    return string.text.find(written) != std::string::npos;
  };
  const auto is_plain_variable = [&](const ProcessString& string) {
    return has_it(string) && env_var(workload, string.name) && !is_script(string.text);
  };
  return std::ranges::any_of(process_strings(workload), is_plain_variable) ||
         std::ranges::any_of(literal_arguments(model, workload), has_it);
}

void check_argument_syntax(const Model& model, Workload workload, DiagnosticSink& sink) {
  // The Marathon backend reports `$PORT0` in an app that has no ports.
  const bool ignores_ports = workload.is_app() && workload.ports().empty();
  const auto is_set = [&](std::string_view name) {
    return (looks_like_env_name(name) || env_var(workload, name)) &&
           !(ignores_ports && name.starts_with("PORT"));
  };
  const auto is_secret = [&](std::string_view name) { return is_secret_variable(model, workload, name); };
  std::string previous;
  for (const auto& [name, text, span] : literal_arguments(model, workload)) {
    const bool is_operator = is_shell_operator(text, std::exchange(previous, text));
    const auto found = is_operator ? std::string_view(text) : find_variable_reference(text, is_set);
    if (!found.empty()) {
      sink.report(catalog::unexpanded_variable, span, found)
          .as_harm(!find_variable_reference(text, is_secret).empty())
          .with_hint(
              workload.is_app()
                  ? "use `cmd`, which runs in a shell; inside a container, the port is the one in `ports`"
                  : "write the value itself, or run a shell: \"sh\", \"-c\", \"exec …\"");
    }
  }
}

void check_command_syntax(model::ListView<StringView> command, DiagnosticSink& sink) {
  std::string previous;
  for (const auto word : command) {
    if (is_shell_command_option(*word)) return;
    if (!is_shell_operator(*word, std::exchange(previous, *word))) continue;
    sink.report(catalog::unexpanded_variable, word.span(), *word)
        .with_hint("remove it, or run a shell: \"sh\", \"-c\", \"…\"");
    return;
  }
}

// Executable bits

/// Returns the file that `step` copies to `destination`, or null.
const model::InputFile* file_copied_to(const Model& model, StepView step, const std::string& destination) {
  if (!step.copy() || !step.to()) return nullptr;
  for (const auto id : step.copy()->files) {
    const auto& file = model.files[id];
    if (*step.to() + file.path.substr(step.copy()->path.size()) == destination) return &file;
  }
  return nullptr;
}

bool may_change_modes(StepView step) {
  const auto command = step.run().value_or("");
  return command.find("chmod") != std::string::npos || command.find("install") != std::string::npos;
}

diagnostics::Fix executable_mode_fix(StepView step) {
  if (step.mode()) return diagnostics::replacement_fix(step.mode().span(), "\"0755\"");
  const auto to = step.to().span();
  return {"add `mode = \"0755\"`", false, {{{to.file, to.end, to.end}, ", mode = \"0755\""}}};
}

/// Checks the last step that copies `program`, unless a later step may make the file executable.
void check_executable(const Model& model, ImageView image, StringView program, DiagnosticSink& sink) {
  if (!program) return;
  for (auto index = image.steps().size(); index-- > 0;) {
    const auto step = image.steps()[index];
    if (may_change_modes(step)) return;
    const auto* file = file_copied_to(model, step, *program);
    if (file == nullptr) continue;
    const auto mode = step.mode();
    if (mode ? mode == "0755" : file->executable) return;
    sink.report(catalog::not_executable, mode ? mode.span() : step.copy().span(), *program, file->path)
        .with_note(program.span(), "the image runs it here")
        .with_hint(mode ? "use the mode \"0755\" for programs"
                        : "add `mode = \"0755\"` to the step, or run `chmod +x` on the file")
        .with_fix(executable_mode_fix(step));
    return;
  }
}

// Programs that health checks run

/// A program that health checks often use and that minimal Debian and Ubuntu images lack.
struct Tool {
  std::string_view name;
  std::string_view package;  ///< the package to suggest
  std::string_view family;   ///< a substring of every package that provides it; "" matches all packages
};
constexpr std::array health_tools = {
    Tool{"curl", "curl", "curl"},
    Tool{"wget", "wget", "wget"},
    Tool{"nc", "netcat-openbsd", "netcat"},
    Tool{"jq", "jq", "jq"},
    Tool{"dig", "bind9-dnsutils", "bind9"},
    Tool{"redis-cli", "redis-tools", "redis"},
    Tool{"pg_isready", "postgresql-client", "postgresql"},
    Tool{"psql", "postgresql-client", "postgresql"},
    Tool{"mysqladmin", "default-mysql-client", ""},
    Tool{"busybox", "busybox", "busybox"},
};

/// Returns whether `command` runs a download or mentions a copied file, such as a script or a package list.
bool may_install_anything(const std::string& command, const std::vector<StepView>& steps) {
  using Kind = dockerfile::Finding::Kind;
  for (const auto& finding : dockerfile::Stage().run(dockerfile::shell_words(command))) {
    if (finding.kind == Kind::piped_download || finding.kind == Kind::unchecked_download) return true;
  }
  return std::ranges::any_of(steps, [&](StepView step) {
    return step.to() && command.find(dockerfile::base_name(*step.to())) != std::string::npos;
  });
}

bool may_install(const Model& model, StepView step, const std::vector<StepView>& steps, const Tool& tool) {
  if (step.apt()) {
    return std::ranges::any_of(step.apt(),
                               [&](auto name) { return name->find(tool.family) != std::string::npos; });
  }
  if (step.package()) return true;  // its contents and its dependencies are unknown
  if (const auto command = step.run()) {
    return command->find(tool.name) != std::string::npos || may_install_anything(*command, steps);
  }
  return step.to()->ends_with(tool.name) || std::ranges::any_of(step.copy()->files, [&](auto id) {
           return model.files[id].path.ends_with(tool.name);
         });
}

bool certainly_lacks(const Model& model, ImageRef reference, const Tool& tool) {
  if (!has_known_contents(model, reference)) return false;
  std::vector<StepView> steps;
  for (const auto image : image_chain(model, reference)) {
    for (const auto step : image.steps()) steps.push_back(step);
  }
  return std::ranges::none_of(steps, [&](StepView step) { return may_install(model, step, steps, tool); });
}

/// Returns a fix that appends the tool's package to the first `apt` step of one of the project's images.
std::optional<diagnostics::Fix> package_fix(ImageView image, const Tool& tool) {
  if (!image || image->library) return std::nullopt;
  for (const auto step : image.steps()) {
    if (step.apt().empty()) continue;
    const auto last = step.apt()[step.apt().size() - 1].span();
    return diagnostics::Fix{fmt::format("install `{}`", tool.package),
                            false,
                            {{{last.file, last.end, last.end}, fmt::format(", \"{}\"", tool.package)}}};
  }
  return std::nullopt;
}

/// Returns whether `command` tests for the tool before it runs it, as in `command -v curl && curl …`.
bool probes_for(std::string_view command, const Tool& tool) {
  return command.find(fmt::format("command -v {}", tool.name)) != std::string_view::npos ||
         command.find(fmt::format("which {}", tool.name)) != std::string_view::npos;
}

/// Returns the tools that a shell command needs, in order. `busybox wget` needs only busybox.
std::vector<const Tool*> tools_needed_by(std::string_view command) {
  std::vector<const Tool*> tools;
  for (const auto& pipeline : dockerfile::split_commands(dockerfile::shell_words(command))) {
    for (const auto& words : pipeline) {
      for (const auto at : dockerfile::programs_of(words)) {
        for (const auto& tool : health_tools) {
          if (tool.name == words[at].text && !probes_for(command, tool) &&
              (at == 0 || dockerfile::base_name(words[at - 1].text) != "busybox")) {
            tools.push_back(&tool);
          }
        }
      }
    }
  }
  return tools;
}

void check_tools(const Model& model, const Declaration& owner, ImageRef image, std::string_view command,
                 Span span, DiagnosticSink& sink) {
  for (const auto* tool : tools_needed_by(command)) {
    if (!certainly_lacks(model, image, *tool)) continue;
    auto& finding = sink.report(catalog::missing_program, span, owner.path, tool->name, model[*image].path);
    if (auto fix = package_fix(model::as<ImageView>(model, image), *tool)) {
      finding.with_hint(fmt::format("install the package `{}` in the image", tool->package))
          .with_fix(std::move(*fix));
    } else {
      finding.with_hint(fmt::format("build your own image that installs it: `steps = [{{ apt = [\"{}\"] }}]`",
                                    tool->package));
    }
  }
}

void check_tools(const Model& model, const Declaration& owner, ImageRef image, HealthView health,
                 DiagnosticSink& sink) {
  if (health) {
    check_tools(model, owner, image, join(health.command().to_vector(), " "), health.command().span(), sink);
  }
}

}  // namespace

/// Docker does not split the items of a command into words.
void check_program_names(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    if (service.entrypoint()) {
      check_program_name(service.entrypoint().front().as_string(), sink);
    } else {
      check_first_argument(model, service, sink);
    }
    for (const auto command : check_commands(service)) check_program_name(command.front(), sink);
    check_program_name(service.config().validate().front(), sink);
  }
  for (const auto image : all<ImageView>(model)) {
    for (const auto& [name, check] : image.checks()) check_program_name(check.command().front(), sink);
  }
  for (const auto job : all<model::JobView>(model)) {
    check_program_name(job.entrypoint().front().as_string(), sink);
  }
  for (const auto app : all<AppView>(model)) check_first_argument(model, app, sink);
}

/// Arguments reach the program unchanged, so `$NAME` and `&&` have no special meaning.
void check_shell_syntax(const Model& model, DiagnosticSink& sink) {
  for (const auto workload : all<Workload>(model)) check_argument_syntax(model, workload, sink);
  for (const auto job : all<model::JobView>(model)) {
    check_argument_syntax(model, Workload(model::as_service(*job)), sink);
  }
  for (const auto service : all<ServiceView>(model)) {
    for (const auto command : check_commands(service)) check_command_syntax(command, sink);
  }
  for (const auto image : all<ImageView>(model)) {
    for (const auto command : check_commands(image)) check_command_syntax(command, sink);
  }
}

bool is_harmful_literal(const Model& model, std::string_view written) {
  const auto name = trim(written, "${} ");
  const bool names_secret = std::ranges::any_of(model.declarations, [&](const Declaration& declaration) {
    return declaration.kind == schema::BlockType::secret && declaration.name == name;
  });
  // No shell has a variable with a hyphen. It reads `${session-key}` as `$session` with the default "key".
  if (names_secret && name.find('-') != std::string_view::npos) return true;
  if (!names_secret && !written.starts_with('$')) return false;  // many programs fill in `{{ name }}`
  return std::ranges::any_of(all<Workload>(model),
                             [&](Workload one) { return receives_literally(model, one, written); }) ||
         std::ranges::any_of(all<model::JobView>(model), [&](model::JobView job) {
           return receives_literally(model, Workload(model::as_service(*job)), written);
         });
}

/// A copied program without the executable bit fails with "permission denied".
void check_executable_bits(const Model& model, DiagnosticSink& sink) {
  for (const auto image : all<ImageView>(model)) {
    check_executable(model, image, image.entrypoint().front(), sink);
    for (const auto command : check_commands(image)) check_executable(model, image, command.front(), sink);
  }
}

/// A health check whose program is missing always fails, and only the health log says why.
void check_health_programs(const Model& model, DiagnosticSink& sink) {
  for (const auto image : all<ImageView>(model)) {
    const model::Value self(model.id_of(*image), {});
    check_tools(model, *image, ImageRef(self), image.health(), sink);
  }
  for (const auto service : all<ServiceView>(model)) {
    if (!is_command_line(service.health().command().front())) {  // `check_program_names` reports that
      check_tools(model, *service, service.image(), service.health(), sink);
    }
  }
  for (const auto app : all<AppView>(model)) {
    for (const auto check : topology::health_checks_of(app)) {
      if (const auto command = check.command(); command && app.image()) {
        check_tools(model, *app, app.image(),
                    topology::shell_command(check).value_or(join(command.to_vector(), " ")), command.span(),
                    sink);
      }
    }
  }
}

/// No scheduler runs a command in a task and only reports the result. A job has no lasting outcome to check.
void check_inherited_checks(const Model& model, DiagnosticSink& sink) {
  for (const auto app : all<AppView>(model)) {
    for (const auto& [name, check] : model::checks_of(model, *app)) {
      sink.report(catalog::checks_not_run, app.image().span(), name, app->path)
          .with_note(check.key_span(), "the check is declared here")
          .with_hint("run the image as a service, or let your monitoring watch this outcome");
    }
  }
}

}  // namespace herdc::checks
