#include "compiler/model/host_layout.h"

#include <herdc/embedded_host_layout.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>

#include "compiler/support/base/text.h"

namespace herdc::model {
namespace {

/// Returns the path of each row of the table, by the name of the row.
const std::map<std::string, std::string>& layout_paths() {
  static const auto paths = [] {
    std::map<std::string, std::string> result;
    for (const auto& line : split(embedded::host_layout.front().bytes, "\n")) {
      std::istringstream row(line);
      std::string name, lifetime, path;
      if (row >> name >> lifetime >> path && !name.starts_with('#')) result.emplace(name, path);
    }
    return result;
  }();
  return paths;
}

/// Returns the start of a row's path. It ends before the first component that varies, or with the first one
/// that is named after herdc, because all of that directory is reserved.
std::string tree_of_row(std::string_view path) {
  std::string tree;
  for (const auto& component : split(path, "/")) {
    if (component.find_first_of("<{") != std::string::npos) break;
    if (!component.empty()) tree += "/" + component;
    if (component.starts_with("herd")) break;
  }
  return tree;
}

}  // namespace

const std::vector<std::string>& herdc_trees() {
  static const auto trees = [] {
    std::set<std::string> distinct;
    for (const auto& [name, path] : layout_paths()) {
      const auto tree = tree_of_row(path);
      if (!tree.empty()) distinct.insert(tree);
    }
    return std::vector(distinct.begin(), distinct.end());
  }();
  return trees;
}

std::string server_storage(std::string_view service) {
  return replace_all(layout_paths().at("storage"), "<service>/", service);
}

bool is_server_storage(std::string_view path) {
  const auto parent = server_storage("");
  if (!path.starts_with(parent)) return false;
  const auto components = split(path.substr(parent.size()), "/");
  const auto is_name = [](const auto& component) { return !component.empty() && component != "."; };
  return std::ranges::any_of(components, is_name) && std::ranges::count(components, "..") == 0;
}

bool is_report_directory(std::string_view path) {
  const auto parent = replace_all(layout_paths().at("reports"), "<deployment>/", "");
  if (!path.starts_with(parent)) return false;
  const auto name = path.substr(parent.size());
  return !name.empty() && !name.starts_with('.') && name.find('/') == std::string_view::npos;
}

}  // namespace herdc::model
