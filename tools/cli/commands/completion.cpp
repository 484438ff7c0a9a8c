#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ostream>

#include "compiler/support/base/text.h"
#include "tools/cli/commands.h"
#include "tools/cli/help.h"

namespace herdc::cli {
namespace {

bool is_positional(const OptionUsage& option) {
  return option.names.empty();
}

std::vector<std::string> names_of(const CommandUsage& command) {
  std::vector<std::string> names;
  for (const auto& option : command.options) {
    names.insert(names.end(), option.names.begin(), option.names.end());
  }
  return names;
}

/// Returns the allowed values of the positional argument, if they are restricted.
std::vector<std::string> words_of(const CommandUsage& command) {
  for (const auto& option : command.options) {
    if (is_positional(option) && !option.words.empty()) return option.words;
  }
  return {};
}

/// Builds a bash `case` pattern such as `build:--output|build:-o`.
std::string pattern(const CommandUsage& command, const OptionUsage& option) {
  std::vector<std::string> patterns;
  for (const auto& name : option.names) patterns.push_back(command.name + ":" + name);
  return join(patterns, "|");
}

std::string bash(const std::vector<CommandUsage>& commands) {
  std::string values, options;
  std::vector<std::string> names;
  for (const auto& command : commands) {
    names.push_back(command.name);
    for (const auto& option : command.options) {
      if (!is_positional(option) && !option.value.empty()) {
        values += fmt::format("    {}) words='{}' takes_value=yes ;;\n", pattern(command, option),
                              join(option.words, " "));
      }
    }
    options += fmt::format("    {}) options='{}' words='{}' ;;\n", command.name, join(names_of(command), " "),
                           join(words_of(command), " "));
  }
  return fmt::format(R"(# bash completion for herdc. Load it with: source <(herdc completion bash)
_herdc() {{
  local current=${{COMP_WORDS[COMP_CWORD]}} previous=${{COMP_WORDS[COMP_CWORD - 1]}}
  local command='' word options='' words='' takes_value=''
  for word in "${{COMP_WORDS[@]:1:COMP_CWORD-1}}"; do
    if [[ $word != -* ]]; then command=$word && break; fi
  done
  if [[ $current == = ]]; then # bash splits `--color=` into `--color` and `=`
    current=''
  elif [[ $previous == = ]]; then
    previous=${{COMP_WORDS[COMP_CWORD - 2]}}
  fi
  case $command:$previous in
{}  esac
  if [[ ! $takes_value ]]; then
    case $command in
      '') words='{}' options='--help --version' ;;
{}    esac
    if [[ $current == -* ]]; then words=$options; fi
  fi
  COMPREPLY=()
  if [[ $words ]]; then
    mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
  else
    compopt -o default # files
  fi
}}
complete -F _herdc herdc
)",
                     values, join(names, " "), options);
}

/// Escapes `text` for a single-quoted `_arguments` specification.
std::string zsh_text(std::string_view text) {
  std::string result;
  for (const char c : text) {
    if (c == '\'') {
      result += "'\\''";
    } else if (c == '[' || c == ']' || c == ':' || c == '\\') {
      result += std::string("\\") + c;
    } else {
      result += c;
    }
  }
  return result;
}

/// Appends `=` to long options, so that zsh accepts the value after `=` or as the next argument.
std::string zsh_name(const std::string& name, const OptionUsage& option) {
  return name.starts_with("--") && !option.value.empty() ? name + "=" : name;
}

/// Builds the value specification of an option, such as `:DIR:_files`.
std::string zsh_value(const OptionUsage& option) {
  if (option.value.empty()) return "";
  return fmt::format(":{}:{}", zsh_text(option.value),
                     option.words.empty() ? "_files" : fmt::format("({})", join(option.words, " ")));
}

std::string zsh(const std::vector<CommandUsage>& commands) {
  std::string list, cases;
  for (const auto& command : commands) {
    list += fmt::format("    '{}:{}'\n", command.name, zsh_text(command.summary));
    cases += fmt::format("    {}) _arguments", command.name);
    for (const auto& option : command.options) {
      for (const auto& name : option.names) {
        cases += fmt::format(" \\\n      '{}[{}]{}'", zsh_name(name, option), zsh_text(option.summary),
                             zsh_value(option));
      }
      if (is_positional(option)) cases += fmt::format(" \\\n      '*{}'", zsh_value(option));
    }
    cases += " ;;\n";
  }
  return fmt::format(R"(#compdef herdc
# zsh completion for herdc. Save it as _herdc in a directory on $fpath.
_herdc() {{
  local -a commands=(
{}  )
  if ((CURRENT == 2)); then
    _describe command commands
    return
  fi
  shift words
  ((CURRENT--))
  case $words[1] in
{}  esac
}}
if [[ $funcstack[1] == _herdc ]]; then _herdc "$@"; else compdef _herdc herdc; fi
)",
                     list, cases);
}

std::string fish_text(std::string_view text) {
  std::string result;
  for (const char c : text) {
    if (c == '\'' || c == '\\') result += '\\';
    result += c;
  }
  return result;
}

std::string fish_option(const std::string& command, const OptionUsage& option) {
  auto line = fmt::format("complete -c herdc -n '__fish_seen_subcommand_from {}'", command);
  for (const auto& name : option.names) {
    line += name.starts_with("--") ? " -l " + name.substr(2) : " -s " + name.substr(1);
  }
  if (!option.words.empty()) {
    line += fmt::format(" -x -a '{}'", join(option.words, " "));
  } else if (!option.value.empty() && !is_positional(option)) {
    line += " -r";
  }
  return line + fmt::format(" -d '{}'\n", fish_text(option.summary));
}

std::string fish(const std::vector<CommandUsage>& commands) {
  std::string text = "# fish completion for herdc. Save it as ~/.config/fish/completions/herdc.fish\n";
  for (const auto& command : commands) {
    text += fmt::format("complete -c herdc -f -n __fish_use_subcommand -a {} -d '{}'\n", command.name,
                        fish_text(command.summary));
  }
  for (const auto& command : commands) {
    for (const auto& option : command.options) {
      if (!is_positional(option) || !option.words.empty()) text += fish_option(command.name, option);
    }
  }
  return text;
}

struct Shell {
  std::string_view name;
  std::string (*script)(const std::vector<CommandUsage>& commands);
};
constexpr std::array known_shells = {Shell{"bash", bash}, Shell{"zsh", zsh}, Shell{"fish", fish}};

}  // namespace

std::vector<std::string> shells() {
  std::vector<std::string> names;
  for (const auto& shell : known_shells) names.emplace_back(shell.name);
  return names;
}

int run_completion(const Options& options, Environment& environment) {
  environment.out << std::ranges::find(known_shells, options.shell, &Shell::name)->script(usage());
  return exit_success;
}

}  // namespace herdc::cli
