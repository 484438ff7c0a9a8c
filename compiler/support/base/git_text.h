#pragma once

#include <optional>
#include <string>
#include <string_view>

/// Undoes the two changes that git makes to the text of a checked-out file: conflict markers and CRLF.
namespace herdc {

/// The two versions of a file that has an unresolved merge conflict.
struct ConflictSides {
  std::string ours;
  std::string theirs;
  std::size_t first_marker = 0;  ///< Byte offset of the first `<<<<<<<` in the conflicted text.
};

/// Splits `text` at git's conflict markers. Both sides keep the lines that merged cleanly.
///
/// Accepts the `merge`, `diff3` and `zdiff3` styles and any marker size from 7. Returns std::nullopt if there
/// is no conflict or a conflict is not closed. Source: git-merge(1), "How conflicts are presented".
std::optional<ConflictSides> split_conflict(std::string_view text);

/// Converts CRLF to LF if `bytes` is text in which every line ends with CRLF; returns anything else
/// unchanged.
///
/// This reverses a checkout with `core.autocrlf=true`, which leaves a file alone if it contains a NUL byte or
/// a CR. Source: git 2.39, `convert.c`, `will_convert_lf_to_crlf`.
std::string normalize_line_endings(std::string bytes);

}  // namespace herdc
