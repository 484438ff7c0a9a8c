#include "tools/project/file_discovery.h"

#include <fmt/format.h>

#include <cerrno>

#include "compiler/frontend/load/packages.h"
#include "compiler/output/paths.h"
#include "tools/project/project.h"

namespace herdc::tools {
namespace {

bool is_package(const FileSystem& files, const std::string& directory) {
  return files.status(join_path(directory, sema::package_file)).kind == FileKind::regular;
}

/// Fails on an unreadable directory instead of silently skipping its files.
Status collect(const FileSystem& files, const std::string& directory, std::vector<std::string>& found) {
  const auto names = files.list(directory);
  if (!names) return names.failure();
  for (const auto& name : *names) {
    const auto path = join_path(directory, name);
    const auto kind = files.status(path).kind;
    if (kind == FileKind::regular && name.ends_with(".herd")) found.push_back(path);
    if (kind != FileKind::directory || name.starts_with('.') || name == "generated" ||
        is_package(files, path)) {
      continue;
    }
    if (const auto inside = collect(files, path, found); !inside) return inside;
  }
  return success();
}

}  // namespace

Result<std::vector<std::string>> find_herd_files(const std::string& path,
                                                 const platform::Environment& environment) {
  const auto directory = environment.open(path);
  if (!directory && directory.failure().error_number == ENOTDIR) return std::vector{path};
  if (!directory) return directory.failure();
  std::vector<std::string> files;
  if (const auto collected = collect(**directory, "", files); !collected) return collected.failure();
  if (path != ".") {
    for (auto& file : files) file = fmt::format("{}{}{}", path, path.ends_with('/') ? "" : "/", file);
  }
  return files;
}

namespace {

Status collect_projects(const FileSystem& files, const std::string& directory,
                        std::vector<std::string>& found) {
  if (const auto entry = join_path(directory, default_entry); files.status(entry).kind == FileKind::regular) {
    return found.push_back(entry), success();
  }
  if (files.status(join_path(directory, output::manifest_name)).kind != FileKind::missing) return success();
  const auto names = files.list(directory);
  if (!names) return names.failure();
  for (const auto& name : *names) {
    const auto path = join_path(directory, name);
    if (name.starts_with('.') || files.status(path).kind != FileKind::directory) continue;
    if (const auto status = collect_projects(files, path, found); !status) return status;
  }
  return success();
}

/// Returns true if `path` names a directory.
Result<bool> is_directory(const std::string& path, const platform::Environment& environment) {
  const auto name = base_name(path);
  if (name.empty() || name == "." || name == "..") return true;
  const auto parent = parent_path(path);
  const auto above = environment.open(parent.empty() ? (path[0] == '/' ? "/" : ".") : parent);
  if (!above) return above.failure();
  return (*above)->status(name).kind == FileKind::directory;
}

}  // namespace

Result<std::vector<std::string>> find_projects(const std::string& path,
                                               const platform::Environment& environment) {
  const auto directory = is_directory(path, environment);
  if (!directory) return directory.failure();
  if (!*directory) return std::vector{path};
  const auto files = environment.open(path);
  if (!files) return files.failure();
  std::vector<std::string> found;
  if (const auto status = collect_projects(**files, "", found); !status) return status.failure();
  if (found.empty()) {
    return Failure{fmt::format("no {} found in `{}` or its subdirectories", default_entry, path)};
  }
  const auto root = path == "." || path == "./" ? "" : path.ends_with('/') ? path : path + "/";
  for (auto& file : found) file = root + file;
  return found;
}

}  // namespace herdc::tools
