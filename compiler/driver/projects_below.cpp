#include "compiler/driver/projects_below.h"

#include <fmt/format.h>

#include "compiler/driver/options.h"
#include "compiler/output/paths.h"

namespace herdc::driver {
namespace {

using output::joined;

Status look_into(const FileSystem& files, const std::string& directory, std::vector<std::string>& found) {
  if (const auto entry = joined(directory, usual_entry); files.status(entry).kind == FileKind::regular)
    return found.push_back(entry), success();
  if (files.status(joined(directory, output::manifest_name)).kind != FileKind::missing) return success();
  const auto names = files.list(directory);
  if (!names) return names.failure();
  for (const auto& name : *names) {
    const auto path = joined(directory, name);
    if (name.starts_with('.') || files.status(path).kind != FileKind::directory) continue;
    if (const auto status = look_into(files, path, found); !status) return status;
  }
  return success();
}

/// Whether a path can only be a directory, or the one above it says so.
Result<bool> is_directory(const std::string& path, const Environment& environment) {
  const auto name = output::leaf_of(path);
  if (name.empty() || name == "." || name == "..") return true;
  const auto parent = output::parent_of(path);
  const auto above = environment.open(parent.empty() ? (path[0] == '/' ? "/" : ".") : parent);
  if (!above) return above.failure();
  return (*above)->status(name).kind == FileKind::directory;
}

}  // namespace

Result<std::vector<std::string>> projects_below(const std::string& path, const Environment& environment) {
  const auto directory = is_directory(path, environment);
  if (!directory) return directory.failure();
  if (!*directory) return std::vector{path};
  const auto files = environment.open(path);
  if (!files) return files.failure();
  std::vector<std::string> found;
  if (const auto status = look_into(**files, "", found); !status) return status.failure();
  if (found.empty()) return Failure{fmt::format("there is no {} in `{}`, nor below it", usual_entry, path)};
  const auto root = path == "." || path == "./" ? "" : path.ends_with('/') ? path : path + "/";
  for (auto& file : found) file = root + file;
  return found;
}

}  // namespace herdc::driver
