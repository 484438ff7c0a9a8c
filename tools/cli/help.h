#pragma once

#include <string>
#include <vector>

/// The description of the commands for people and shells. herdc lays out `--help` itself, because each
/// version of CLI11 does that differently.
namespace herdc::cli {

/// An option or positional argument of a command.
struct OptionUsage {
  std::vector<std::string> names;  ///< such as "-q" and "--quiet"; empty for a positional argument
  std::string value;               ///< the placeholder, such as "DIR"; "" for a flag
  std::vector<std::string> words;  ///< the allowed values; empty if unrestricted
  std::string summary;
  std::string default_value;
  std::string needs;    ///< the option without which this one is refused, or ""
  std::string heading;  ///< in `--help`; "" for a common option, which `-h` shows too
  bool is_required = false;
  bool is_repeatable = false;
};

/// A command with its options.
struct CommandUsage {
  std::string name;
  std::string summary;
  std::vector<OptionUsage> options;
  std::string footer;  ///< what only this command has to add, such as its own exit statuses, or ""
};

/// Describes all commands and their options, sorted by name.
std::vector<CommandUsage> usage();

/// Returns the summary of `option`, followed by its values and its default: "Output format [values: text,
/// json] [default: text]".
std::string describe(const OptionUsage& option);

/// Returns `herdc --help`, wrapped to `width` columns.
std::string overview(std::size_t width);

/// Returns `herdc COMMAND --help`, wrapped to `width` columns. The short form has only the common options.
std::string help_of(const CommandUsage& command, bool is_short, std::size_t width);

}  // namespace herdc::cli
