#include "compiler/frontend/load/paths.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/dockerfile/git_ignore.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {

namespace {

/// Case is ignored, as on macOS and Windows.
bool is_git_directory(const std::string& name) {
  return to_lower(name) == ".git";
}

}  // namespace

std::string parent_of(const std::string& path) {
  const auto slash = path.rfind('/');
  return slash == std::string::npos ? "" : path.substr(0, slash);
}

Suggestion suggest_file(const FileSystem& files, const std::string& path) {
  const auto parent = parent_of(path);
  const auto siblings = files.status(path).kind == FileKind::missing ? files.list(parent) : Failure{""};
  if (!siblings) return "";
  return did_you_mean(std::string_view(path).substr(parent.empty() ? 0 : parent.size() + 1), *siblings);
}

std::optional<std::string> resolve_relative_path(const std::string& file, std::string_view path) {
  if (path.empty() || path.starts_with('/')) return std::nullopt;
  return normalize_path(join_path(parent_of(file), path));
}

std::optional<Failure> check_inside(const FileSystem& files, const std::optional<std::string>& path,
                                    const std::string& root) {
  if (!path) return Failure{"the path must be relative to the source file"};
  if (const auto levels = levels_up(*path);
      levels > 0 && files.status(path->substr(0, 3 * levels - 1)).kind != FileKind::directory) {
    return Failure{"the path is outside the project and its git repository"};
  }
  if (std::ranges::any_of(split(*path, "/"), is_git_directory)) {
    return Failure{"the path is in `.git`, which is not part of the project and may hold credentials"};
  }
  if (root.empty() || is_within(*path, root)) return std::nullopt;
  return Failure{"the path is outside the package, so the digest in herd.lock would not cover it"};
}

std::optional<Failure> check_committed(const FileSystem& files, const std::string& path,
                                       const std::string& root) {
  if (dockerfile::git_ignored_files(files, {path}, root).empty()) return std::nullopt;
  return Failure{"git ignores it, so it may be a secret, which must not enter the generated files"};
}

std::optional<std::string> collect_files(const FileSystem& files, const std::string& path,
                                         std::vector<std::string>& found) {
  const auto status = files.status(path);
  if (found.size() > max_input_files) return fmt::format("it contains more than {} files", max_input_files);
  if (status.kind == FileKind::regular) return found.push_back(path), std::nullopt;
  if (status.kind == FileKind::symlink) {
    return fmt::format("`{}` is a symbolic link, and links are not followed", path);
  }
  if (status.kind == FileKind::missing) return fmt::format("`{}` does not exist", path);
  if (status.kind == FileKind::other) return fmt::format("`{}` is neither a file nor a directory", path);
  const auto names = files.list(path);
  if (!names) return names.failure().message;
  for (const auto& name : *names) {
    if (is_git_directory(name)) continue;
    if (auto problem = collect_files(files, join_path(path, name), found)) return problem;
  }
  return std::nullopt;
}

}  // namespace herdc::sema
