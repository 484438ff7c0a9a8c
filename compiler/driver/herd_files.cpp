#include "compiler/driver/herd_files.h"

#include <fmt/format.h>

#include <cerrno>

#include "compiler/load/packages.h"

namespace herdc::driver {
namespace {

std::string beneath(const std::string& directory, std::string_view name) {
  return directory.empty() ? std::string(name) : fmt::format("{}/{}", directory, name);
}

bool is_package(const FileSystem& files, const std::string& directory) {
  return files.status(beneath(directory, sema::package_file)).kind == FileKind::regular;
}

/// A directory that cannot be listed is a failure: it may hold files that were meant.
Status collect(const FileSystem& files, const std::string& directory, std::vector<std::string>& found) {
  const auto names = files.list(directory);
  if (!names) return names.failure();
  for (const auto& name : *names) {
    const auto path = beneath(directory, name);
    const auto kind = files.status(path).kind;
    if (kind == FileKind::regular && name.ends_with(".herd")) found.push_back(path);
    if (kind != FileKind::directory || name.starts_with('.') || name == "generated" ||
        is_package(files, path))
      continue;
    if (const auto inside = collect(files, path, found); !inside) return inside;
  }
  return success();
}

}  // namespace

Result<std::vector<std::string>> find_herd_files(const std::string& path, const Environment& environment) {
  const auto directory = environment.open(path);
  if (!directory && directory.failure().error_number == ENOTDIR) return std::vector{path};
  if (!directory) return directory.failure();
  std::vector<std::string> files;
  if (const auto collected = collect(**directory, "", files); !collected) return collected.failure();
  if (path != ".")
    for (auto& file : files) file = fmt::format("{}{}{}", path, path.ends_with('/') ? "" : "/", file);
  return files;
}

}  // namespace herdc::driver
