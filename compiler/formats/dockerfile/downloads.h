#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/dockerfile/commands.h"

/// Recognizes the commands that download files, and those that verify them.
namespace herdc::dockerfile {

inline constexpr std::array<std::string_view, 4> movers = {"mv", "cp", "ln", "install"};
inline constexpr std::array<std::string_view, 4> compression_suffixes = {".gz", ".xz", ".bz2", ".zst"};

/// Returns whether `word` is an option. `-` is an operand.
bool is_flag(std::string_view word);
/// Returns whether a short option contains `letter`, as in `-x` or `-vx`.
bool has_letter(std::string_view flag, char letter);
/// Returns whether `word` is or contains `<` or `>`.
bool is_redirection(std::string_view word);

/// Returns the files that the fetcher at index `program` may have written.
std::vector<std::string> files_of_fetcher(const Command& command, std::size_t program);
/// Returns the files that a command writes through `>`, `>>` or `tee`.
std::vector<std::string> files_written(const Command& command);
/// Returns the key under which a download is tracked: its base name, with `${X}` written as `$X`.
std::string file_key(std::string_view path);

/// Returns whether the program at `program` verifies a signature or a checksum. A checksum counts unless it
/// is merely printed, because scripts compare it in too many ways: `grep`, `test`, `case`, `diff`.
bool verifies(const Command& command, std::size_t program, bool is_piped);
/// Returns whether a command of `pipeline` verifies a signature or a checksum.
bool verifies(const Pipeline& pipeline);

}  // namespace herdc::dockerfile
