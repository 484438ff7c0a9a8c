// Parses the command line, and runs the selected command. options.cpp defines the commands.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <ostream>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"
#include "tools/cli/command_table.h"
#include "tools/cli/commands.h"
#include "tools/cli/help.h"

namespace herdc::cli {
namespace {

constexpr const char* help_summary = "Show this help and exit";

std::vector<std::string> command_names() {
  std::vector<std::string> names;
  for (const auto& command : all_commands()) names.emplace_back(command.name);
  return names;
}

/// Suggests a command for `word`, which may be misspelled or the name that other tools use.
std::string suggest_command(const std::string& word) {
  constexpr std::pair<std::string_view, std::string_view> synonyms[] = {
      {"apply", "deploy"},   {"compile", "build"},    {"diff", "plan"},    {"format", "fmt"},
      {"generate", "build"}, {"lint", "check"},       {"preview", "plan"}, {"ps", "status"},
      {"validate", "check"}, {"version", "--version"}};
  for (const auto& [synonym, command] : synonyms) {
    if (word == synonym) return fmt::format("did you mean `{}`?", command);
  }
  return did_you_mean(word, command_names()).text;
}

std::vector<std::string> option_names(const CLI::App& app) {
  std::vector<std::string> names;
  for (const auto* option : app.get_options()) {
    for (const auto& name : split(option->get_name(false, true), ",")) {
      if (name.starts_with('-')) names.push_back(name);
    }
  }
  return names;
}

/// Suggests a command or option for the first unrecognized argument.
std::string suggestion(const CLI::App& app, const CLI::App* chosen, const std::vector<std::string>& words) {
  if (chosen == nullptr) {
    for (const auto& word : words) {
      if (!word.starts_with('-')) return suggest_command(word);
    }
    return words.empty() ? "" : did_you_mean(words.front(), option_names(app)).text;
  }
  const auto known = option_names(*chosen);
  for (const auto& word : words) {
    const auto name = word.substr(0, word.find('='));
    if (!word.starts_with('-') || std::ranges::count(known, name) > 0) continue;
    if (name == "--limit" && !find_command(chosen->get_name())->contacts_hosts &&
        std::ranges::count(known, "--max") > 0) {
      return "to override a resource limit, use `--max NAME=N`";
    }
    return did_you_mean(name, known).text;
  }
  return "";
}

int usage_error(const CLI::App& app, const CLI::Error& error, const std::vector<std::string>& words,
                Environment& environment) {
  const auto chosen = app.get_subcommands();
  const auto* command = chosen.empty() ? nullptr : chosen.front();
  std::string message = error.what();
  if (dynamic_cast<const CLI::ExtrasError*>(&error) != nullptr) {  // CLI11 lists them in reverse order
    message = fmt::format("unexpected argument: {}", join(app.remaining(true), " "));
  }
  const bool unknown_command = command == nullptr && !words.empty() && !words.front().starts_with('-');
  if (unknown_command) message = fmt::format("unknown command `{}`", words.front());
  environment.err << fmt::format("herdc: {}\n", printable(message));
  if (const auto near = suggestion(app, command, words); !near.empty()) {
    environment.err << fmt::format("  help: {}\n", near);
  }
  environment.err << (command == nullptr ? "  help: run `herdc --help` for usage\n"
                                         : artifact::advice("  help: run `herdc {} --help` for usage\n",
                                                            command->get_name()));
  return exit_fatal;
}

int reject_arguments(const Command& command, Environment& environment) {
  environment.err << artifact::advice("herdc: `herdc {}` takes no arguments after `--`\n", command.name);
  environment.err << artifact::advice("  help: run `herdc {} --help` for usage\n", command.name);
  return exit_fatal;
}

/// Describes an option. `common_group` is the group of the options that have no heading.
OptionUsage usage_of(const CLI::Option& option, const std::string& common_group) {
  OptionUsage usage;
  for (const auto& name : option.get_snames()) usage.names.push_back("-" + name);
  for (const auto& name : option.get_lnames()) usage.names.push_back("--" + name);
  usage.summary = option.get_description();
  if (option.get_group() != common_group) usage.heading = option.get_group();
  for (const auto* needed : option.get_needs()) usage.needs = needed->get_name();
  usage.is_required = option.get_required();
  if (option.get_items_expected_max() == 0) return usage;  // a flag

  usage.value = option.get_type_name();
  usage.default_value = option.get_default_str();
  // CLI11 appends the validator's description, as in "WHEN:{auto,always,never}".
  if (const auto brace = usage.value.find(":{"); brace != std::string::npos) {
    usage.words = split(usage.value.substr(brace + 2, usage.value.size() - brace - 3), ",");
    usage.value.resize(brace);
  }
  if (usage.names.empty()) usage.value = option.get_name(true);
  if (option.get_delimiter() == ',') {
    usage.value += ",...";
  } else {
    usage.is_repeatable = option.get_items_expected_max() > 1;
  }
  return usage;
}

/// Describes the parser of one command.
CommandUsage usage_of(const CLI::App& command) {
  CommandUsage usage{.name = command.get_name(),
                     .summary = command.get_description(),
                     .options = {},
                     .footer = command.get_footer()};
  const auto common_group = command.get_help_ptr()->get_group();
  for (const auto* option : command.get_options()) usage.options.push_back(usage_of(*option, common_group));
  return usage;
}

/// Returns what users typically do after `command` has succeeded, or "". `init`, `lock` and `build` print
/// their own advice, which depends on what they wrote.
std::string_view next_step(std::string_view command, const Options& options) {
  if (options.print || options.staged || !options.layers.empty() || options.format != "text") return "";
  if (command == "check" || command == "test") {
    return "run `herdc plan` to preview the changes, or `herdc deploy` to apply them";
  }
  if (command == "plan" || (command == "deploy" && options.dry_run)) {
    return "run `herdc deploy` to update the hosts";
  }
  if (command == "deploy") return "run `herdc status` to check the services, or `herdc logs SERVICE`";
  if (command == "drain" && !options.dry_run) return "run `herdc undrain HOST` when the work is done";
  if (command == "history" && options.remote.entry.empty()) {
    return "run `herdc rollback --to ENTRY` to repeat a deployment";
  }
  if (command == "status") return "run `herdc logs SERVICE`, or edit the source and run `herdc deploy`";
  return "";
}

}  // namespace

std::vector<CommandUsage> usage() {
  std::vector<CommandUsage> commands;
  for (const auto& command : all_commands()) {
    Options options;
    CLI::App app(std::string(command.summary), std::string(command.name));
    app.set_help_flag("-h,--help", help_summary);
    command.add_options(app, options);
    commands.push_back(usage_of(app));
  }
  std::ranges::sort(commands, {}, &CommandUsage::name);
  return commands;
}

int run(const std::vector<std::string>& words, Environment& environment) {
  if (!words.empty() && words.front() == "help") {
    std::vector<std::string> request{"--help"};
    if (words.size() > 1 && !words[1].starts_with('-')) request.insert(request.begin(), words[1]);
    return run(request, environment);
  }
  Options options;
  options.line = words;
  CLI::App app("", "herdc");
  app.set_version_flag("--version", fmt::format("herdc {}", pipeline::version()),
                       "Show the version and exit");
  app.set_help_flag("-h,--help", help_summary);
  app.require_subcommand(1);
  app.failure_message(CLI::FailureMessage::simple);
  const Command* selected = nullptr;
  for (const auto& command : all_commands()) {
    auto* subcommand = app.add_subcommand(std::string(command.name), std::string(command.summary));
    // Building the options of all commands would slow down every start.
    if (std::ranges::count(words, command.name) > 0) command.add_options(*subcommand, options);
    subcommand->callback([&selected, &command] { selected = &command; });
  }
  const auto width = platform::terminal_size().columns;
  if (words.empty()) {
    environment.err << overview(width);
    return exit_fatal;
  }
  const auto* named = find_command(words.front());
  if (named == nullptr && !words.front().starts_with('-')) {  // even with --help
    return usage_error(app, CLI::ExtrasError(words), words, environment);
  }
  const auto end = named != nullptr && named->contacts_hosts ? std::ranges::find(words, "--") : words.end();
  if (end != words.end()) options.remote.arguments.assign(end + 1, words.end());
  if (!options.remote.arguments.empty() && !named->takes_arguments) {
    return reject_arguments(*named, environment);
  }
  std::vector<std::string> reversed(std::make_reverse_iterator(end), words.rend());
  try {
    app.parse(reversed);
  } catch (const CLI::CallForVersion& version_text) {
    environment.out << version_text.what() << "\n";
    return exit_success;
  } catch (const CLI::CallForHelp&) {
    const auto chosen = app.get_subcommands();
    const bool is_short = std::find(words.begin(), end, "--help") == end;
    environment.out << (chosen.empty() ? overview(width)
                                       : help_of(usage_of(*chosen.front()), is_short, width));
    return exit_success;
  } catch (const CLI::ParseError& error) {
    return usage_error(app, error, words, environment);
  }
  const int status = selected->run(options, environment);
  if (const auto step = next_step(selected->name, options);
      status == exit_success && environment.terminal && !options.quiet && !step.empty()) {
    environment.err << fmt::format("next: {}\n", step);
  }
  return status;
}

}  // namespace herdc::cli
