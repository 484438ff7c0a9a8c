#include "compiler/formats/artifact/tree.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <unordered_map>
#include <unordered_set>

#include "compiler/support/base/git_names.h"
#include "compiler/support/base/text.h"

namespace herdc::artifact {
namespace {

constexpr std::size_t max_component = 255;
constexpr std::size_t max_path = 1024;

bool is_path_character(char c) {
  return is_letter(c) || is_digit(c) || c == '.' || c == '_' || c == '+' || c == '-' || c == '@';
}

bool is_device_name(std::string_view component) {
  constexpr std::array<std::string_view, 6> names = {"con", "prn", "aux", "nul", "com", "lpt"};
  const auto written = component.substr(0, component.find('.'));
  if (written.size() > 4) return false;
  const auto stem = to_lower(written);
  const bool numbered = stem.size() == 4 && is_digit(stem[3]);
  const auto word = numbered ? stem.substr(0, 3) : stem;
  const auto found = std::find(names.begin(), names.end(), word);
  return found != names.end() && (numbered == (found - names.begin() >= 4));
}

std::string validate_component(std::string_view component) {
  if (component.empty()) return "it has an empty component";
  if (component == "." || component == "..") return fmt::format("`{}` is not a file name", component);
  if (component.size() > max_component) {
    return fmt::format("a component is longer than {} bytes", max_component);
  }
  if (!std::ranges::all_of(component, is_path_character)) {
    return fmt::format("`{}` contains characters other than letters, digits and `. _ + - @`", component);
  }
  if (component.front() == '-') return fmt::format("`{}` starts with a dash", component);
  if (component.back() == '.') return fmt::format("`{}` ends with a dot", component);
  if (is_git_metadata(component)) return fmt::format("`{}` is reserved by Git", component);
  if (is_device_name(component)) return fmt::format("`{}` is a device name on Windows", component);
  return "";
}

/// Adds a message for each directory of `paths` that differs from an earlier one only in case.
void add_directory_collisions(const std::vector<std::string_view>& paths,
                              std::vector<std::string>& problems) {
  std::unordered_set<std::string_view> seen;
  std::unordered_map<std::string, std::string_view> by_lower_case;
  for (const auto path : paths) {
    for (auto slash = path.find('/'); slash != std::string_view::npos; slash = path.find('/', slash + 1)) {
      const auto directory = path.substr(0, slash);
      if (!seen.insert(directory).second) continue;
      const auto [known, is_new] = by_lower_case.emplace(to_lower(directory), directory);
      if (!is_new) {
        problems.push_back(fmt::format("`{}` and `{}` differ only in case", known->second, directory));
      }
    }
  }
}

std::string format_origins(std::span<const Span> origins, const SourceMap& sources) {
  std::vector<std::string> locations;
  for (const auto& span : origins) {
    auto location = sources.place(span);
    if (std::find(locations.begin(), locations.end(), location) == locations.end()) {
      locations.push_back(std::move(location));
    }
  }
  return join(locations, ", ");
}

}  // namespace

void Tree::add(Artifact file) {
  auto [stored, is_new] = artifacts.try_emplace(file.path);
  size = size - stored->second.bytes.size() + file.bytes.size();
  if (!is_too_large()) {
    stored->second = std::move(file);
  } else if (is_new) {
    artifacts.erase(stored);
  } else {
    size += stored->second.bytes.size();  // the earlier file stays
  }
}

std::string validate_path(std::string_view path) {
  if (path.size() > max_path) return fmt::format("it is longer than {} bytes", max_path);
  for (auto slash = path.find('/'); slash != std::string_view::npos; slash = path.find('/')) {
    if (auto problem = validate_component(path.substr(0, slash)); !problem.empty()) return problem;
    path.remove_prefix(slash + 1);
  }
  return validate_component(path);
}

std::vector<std::string> collisions(const std::vector<std::string_view>& paths) {
  std::unordered_map<std::string, std::string_view> by_lower_case(paths.size());
  std::vector<std::string> problems;
  for (const auto path : paths) {
    const auto [known, is_new] = by_lower_case.emplace(to_lower(path), path);
    if (!is_new) problems.push_back(fmt::format("`{}` and `{}` differ only in case", known->second, path));
  }
  if (problems.empty()) add_directory_collisions(paths, problems);
  std::string_view checked_parent;  // The last directory without a collision. Adjacent paths often share it.
  for (const auto path : paths) {
    const auto parent = path.substr(0, path.rfind('/') + 1);
    if (parent == checked_parent) continue;
    const auto before = problems.size();
    for (auto slash = path.find('/'); slash != std::string_view::npos; slash = path.find('/', slash + 1)) {
      const auto directory = by_lower_case.find(to_lower(path.substr(0, slash)));
      if (directory != by_lower_case.end()) {
        problems.push_back(
            fmt::format("`{}` is both a file and a parent directory of `{}`", directory->second, path));
      }
    }
    if (problems.size() == before) checked_parent = parent;
  }
  return problems;
}

std::string dump(const Tree& tree, const SourceMap& sources) {
  std::string text;
  for (const auto& [path, artifact] : tree.artifacts) {
    for (std::size_t i = 0; i < artifact.origins.size(); ++i) {
      text += fmt::format("{}:{} <- {}\n", path, i + 1, format_origins(artifact.origins[i], sources));
    }
  }
  return text;
}

}  // namespace herdc::artifact
