#include "compiler/output/paths.h"

#include <algorithm>

#include "compiler/formats/artifact/tree.h"
#include "compiler/support/base/text.h"

namespace herdc::output {

std::string generated_path_problem(std::string_view path) {
  if (path == attributes_name) return "";
  // Earlier builds wrote agent flags such as `?no-strict`, which the next build must be able to delete.
  return artifact::validate_path(path.starts_with("slaves/") ? replace_all(path, "/?", "/") : path);
}

std::set<std::string> directories_above(std::string_view path) {
  std::set<std::string> directories;
  for (auto slash = path.find('/'); slash != std::string_view::npos; slash = path.find('/', slash + 1)) {
    directories.emplace(path.substr(0, slash));
  }
  return directories;
}

bool is_stage_name(std::string_view name) {
  constexpr std::string_view prefix = ".herdc-";
  if (!name.starts_with(prefix) || name.size() != prefix.size() + 6) return false;
  const auto random = name.substr(prefix.size());
  return std::all_of(random.begin(), random.end(), [](char c) { return is_letter(c) || is_digit(c); });
}

}  // namespace herdc::output
