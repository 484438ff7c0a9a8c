#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/dockerfile/parse.h"

/// A rough, static analysis of shell commands. It ignores quotes on purpose, so that it also sees the
/// commands inside `sh -c '…'`.
namespace herdc::dockerfile {

inline constexpr std::string_view substitution = "$(";  ///< The token for `$(`, `<(` and a backtick.

struct Token {
  std::string text;
  std::size_t word;  ///< Index of the input word that contains the token.
};
using Command = std::vector<Token>;
using Pipeline = std::vector<Command>;

/// Splits a shell script at whitespace and drops comments. A newline that ends a command becomes `;`.
std::vector<std::string> shell_words(std::string_view text);
/// Works like `shell_words`, and adds the range of each word. `script` must be an unchanged part of the file.
std::vector<Word> located_shell_words(const Word& script);
/// Returns the text of each word.
std::vector<std::string> texts_of(const std::vector<Word>& words);

/// Groups the result of `shell_words` into pipelines of commands.
std::vector<Pipeline> split_commands(const std::vector<std::string>& words);

template <std::size_t n>
bool is_one_of(const std::array<std::string_view, n>& list, std::string_view word) {
  return std::ranges::any_of(list, [&](std::string_view one) { return one == word; });
}

inline constexpr std::array<std::string_view, 6> shells = {"sh", "bash", "dash", "ash", "ksh", "zsh"};
inline constexpr std::array<std::string_view, 3> evaluators = {"eval", "source", "."};
inline constexpr std::array<std::string_view, 6> container_clients = {"docker",  "docker-compose", "podman",
                                                                      "nerdctl", "buildah",        "ctr"};

/// Returns whether `name` is an interpreter other than a shell: python (any version), perl, ruby, node or
/// php.
bool is_other_interpreter(std::string_view name);
/// Returns whether `name` is a program that downloads files, such as curl.
bool is_fetcher(std::string_view name);

/// Returns the last component of `path`.
std::string_view base_name(std::string_view path);

/// Returns the index of the program at or after `at`, skipping assignments and wrappers such as `sudo`.
/// Returns `command.size()` if there is none.
std::size_t program_at(const Command& command, std::size_t at);
/// Works like `program_at`, but returns the index of `x` for `sh -c 'x'`.
std::size_t inner_program_at(const Command& command, std::size_t at);

/// Returns the indices of all programs that a command runs: sudo, sh, a and b for `sudo sh -c 'a $(b)'`.
std::vector<std::size_t> programs_of(const Command& command);

}  // namespace herdc::dockerfile
