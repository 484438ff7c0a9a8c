#include "tools/cli/help.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/wrap.h"
#include "tools/cli/command_table.h"

namespace herdc::cli {
namespace {

/// Indexed by `Topic`.
constexpr std::array topic_headings = {"Start a project", "Write the source", "Review",
                                       "Deploy",          "Operate",          "Get help"};

constexpr const char* local_exit_statuses = R"(Exit status:
  0  success
  1  errors or differences were reported
  2  invalid usage, or the command could not run)";

constexpr const char* remote_exit_statuses = R"(Exit status:
  0    success
  1    a host failed or has a problem, or a deployment was refused or declined
  2    the command could not start, and no host was changed
  130  interrupted)";

/// A command or an option in the help.
struct HelpRow {
  std::string heading;
  std::string label;
  std::string description;
};

/// Lists the rows under their headings, in the order of first occurrence, and aligns the descriptions.
std::string help_sections(const std::vector<HelpRow>& rows, std::size_t width) {
  constexpr std::size_t margins = 4, last_column = 30;
  std::size_t column = 0;
  std::vector<std::string> headings;
  for (const auto& row : rows) {
    column = std::max(column, row.label.size() + margins);
    if (std::ranges::count(headings, row.heading) == 0) headings.push_back(row.heading);
  }
  column = std::min({column, last_column, width / 3});

  std::string text;
  for (const auto& heading : headings) {
    text += fmt::format("\n{}:\n", heading);
    for (const auto& row : rows) {
      if (row.heading != heading) continue;
      const bool needs_own_line = row.label.size() + margins > column;
      if (needs_own_line) text += fmt::format("  {}\n", row.label);
      text += fmt::format("{:<{}}{}\n", needs_own_line ? "" : "  " + row.label, column,
                          wrapped(row.description, {.width = width, .indent = column, .used = column}));
    }
  }
  return text;
}

/// Wraps each line of `text`. In a row of a table, which has two spaces before its last column, only that
/// column is wrapped.
std::string wrapped_lines(std::string_view text, std::size_t width) {
  std::string result;
  for (const auto& line : split(text, "\n")) {
    const auto gap = line.rfind("  ");
    const auto column = gap == line.npos ? 0 : gap + 2;
    result += line.substr(0, column);
    result += wrapped(line.substr(column), {.width = width, .indent = column, .used = column}) + "\n";
  }
  return result;
}

/// Returns "-o, --output DIR", or "[FILE...]" for a positional argument.
std::string help_label(const OptionUsage& option) {
  if (!option.names.empty()) {
    return join(option.names, ", ") + (option.value.empty() ? "" : " " + option.value);
  }
  const auto value = option.value + (option.is_repeatable ? "..." : "");
  return option.is_required ? value : "[" + value + "]";
}

}  // namespace

std::string describe(const OptionUsage& option) {
  auto text = option.summary;
  if (!option.words.empty()) text += fmt::format(" [values: {}]", join(option.words, ", "));
  if (!option.default_value.empty()) text += fmt::format(" [default: {}]", option.default_value);
  if (!option.needs.empty()) text += fmt::format(" [requires {}]", option.needs);
  if (option.is_repeatable && !option.names.empty()) text += " [repeatable]";
  return text;
}

std::string overview(std::size_t width) {
  constexpr const char* introduction =
      "Check a description of hosts, images and services, compile it into files that you review, and deploy "
      "it over SSH.\n\n"
      "Usage: herdc COMMAND [OPTIONS]";
  constexpr const char* advice =
      "Run `herdc init` to create a project, and `herdc explain CODE` for help with a diagnostic. "
      "`herdc COMMAND -h` shows the common options, `--help` all of them, and `herdc --version` the version.";
  std::vector<HelpRow> rows;
  for (const auto& command : all_commands()) {
    rows.push_back({.heading = topic_headings[static_cast<std::size_t>(command.topic)],
                    .label = std::string(command.name),
                    .description = std::string(command.summary)});
  }
  return wrapped_lines(introduction, width) + help_sections(rows, width) +
         wrapped_lines(fmt::format("\n{}\n\n{}", local_exit_statuses, advice), width);
}

std::string help_of(const CommandUsage& command, bool is_short, std::size_t width) {
  const auto& traits = *find_command(command.name);
  auto synopsis = artifact::advice("Usage: herdc {} [OPTIONS]", command.name);
  std::vector<HelpRow> arguments, common, others;
  for (const auto& option : command.options) {
    const auto label = help_label(option);
    if (option.names.empty()) {
      synopsis += " " + label;
      arguments.push_back({"Arguments", label, describe(option)});
    } else if (option.heading.empty()) {
      common.push_back({"Options", label, describe(option)});
    } else {
      others.push_back({option.heading, label, describe(option)});
    }
  }
  if (traits.takes_arguments) synopsis += " [-- ARGUMENT...]";

  auto rows = arguments;
  rows.insert(rows.end(), common.begin(), common.end());
  if (!is_short) rows.insert(rows.end(), others.begin(), others.end());

  auto footer = command.footer;
  if (footer.empty()) footer = traits.contacts_hosts ? remote_exit_statuses : local_exit_statuses;
  if (is_short && !others.empty()) {
    footer += artifact::advice("\n\nRun `herdc {} --help` to see all options.", command.name);
  }
  return wrapped_lines(command.summary + "\n\n" + synopsis, width) + help_sections(rows, width) +
         wrapped_lines("\n" + footer, width);
}

}  // namespace herdc::cli
