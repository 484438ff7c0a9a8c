#include "compiler/support/base/file_system.h"

#include <algorithm>

#include "compiler/support/base/text.h"

namespace herdc {

std::string normalize_path(std::string_view path) {
  std::vector<std::string> parts;
  for (auto& part : split(path, "/")) {
    if (part == ".." && !parts.empty() && parts.back() != "..") {
      parts.pop_back();
    } else if (!part.empty() && part != ".") {
      parts.push_back(std::move(part));
    }
  }
  return join(parts, "/");
}

std::size_t levels_up(std::string_view path) {
  std::size_t levels = 0;
  for (; path == ".." || path.starts_with("../"); ++levels) {
    path.remove_prefix(std::min<std::size_t>(3, path.size()));
  }
  return levels;
}

std::string path_to_top(std::string_view directory) {
  return directory.empty() ? "" : join_path("..", path_to_top(parent_path(directory)));
}

bool is_within(std::string_view path, std::string_view directory) {
  if (levels_up(path) != levels_up(directory) || !path.starts_with(directory)) return false;
  return directory.empty() || directory == "/" || path == directory || path[directory.size()] == '/';
}

}  // namespace herdc
