#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/support/base/file_system.h"
#include "compiler/support/base/spelling.h"

namespace herdc::sema {

inline constexpr std::uint64_t max_input_bytes = 64u << 20;
inline constexpr std::size_t max_input_files = 10'000;

/// Returns the directory part of a project-relative path, or "" for the project root.
std::string parent_of(const std::string& path);

/// Suggests a similar name from the same directory if `path` does not exist. Otherwise returns an empty
/// suggestion.
Suggestion suggest_file(const FileSystem& files, const std::string& path);

/// Resolves `path` against the directory of `file`. Returns std::nullopt if `path` is empty or absolute.
std::optional<std::string> resolve_relative_path(const std::string& file, std::string_view path);

/// Returns a failure if `path`, a result of `resolve_relative_path`, is outside the repository or outside the
/// package in the directory `root`, or if it is in `.git`. `root` is "" for the project itself.
std::optional<Failure> check_inside(const FileSystem& files, const std::optional<std::string>& path,
                                    const std::string& root);

/// Returns a failure if the project, or the package in `root`, makes git ignore `path`. Such a file is often
/// a secret, so the compiler interprets none as a source, a template, a data file or a Dockerfile. A file
/// that is only copied gets HERD6046 instead.
std::optional<Failure> check_committed(const FileSystem& files, const std::string& path,
                                       const std::string& root);

/// Appends the regular files under `path` to `found`, depth first and sorted by name, except those in `.git`.
///
/// Returns an error message for a missing path, a symbolic link, a special file, or more than
/// `max_input_files` files.
std::optional<std::string> collect_files(const FileSystem& files, const std::string& path,
                                         std::vector<std::string>& found);

}  // namespace herdc::sema
