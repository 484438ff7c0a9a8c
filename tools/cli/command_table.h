#pragma once

#include <span>
#include <string_view>

#include "tools/cli/options.h"

namespace CLI {
class App;
}

/// The list of commands, from which the parser, the help, the completion and the man page are made.
namespace herdc::cli {

/// The headings of `herdc --help`, in order.
enum class Topic { start, write, review, deploy, operate, help };

/// One subcommand. `add_options` binds its options to `Options`, and `run` returns its exit status.
struct Command {
  Topic topic;
  std::string_view name;
  std::string_view summary;
  void (*add_options)(CLI::App& app, Options& options);
  int (*run)(const Options& options, Environment& environment);
  bool contacts_hosts = false;
  bool takes_arguments = false;  ///< after `--`
};

/// Returns all commands, in the order of `herdc --help`.
std::span<const Command> all_commands();
/// Returns the command with this name, or null.
const Command* find_command(std::string_view name);

}  // namespace herdc::cli
