#include "compiler/output/head_start.h"

#include <algorithm>
#include <map>

#include "compiler/output/in_order.h"
#include "compiler/output/paths.h"

namespace herdc::output {
namespace {

bool link_all(const Directory& from, const Directory& to, const std::vector<std::string>& names) {
  for (const auto& name : names) to.expect(name);
  return std::ranges::all_of(names, [&](const auto& name) { return to.link_from(from, name).ok(); });
}

}  // namespace

bool HeadStart::is_good(const Directory& tree, const std::vector<std::string>& unchanged) const {
  return std::ranges::includes(unchanged, linked) &&
         std::ranges::all_of(directories, [&](const auto& before) {
           const auto now = tree.open_below(before.first);
           return now && now->self() == before.second;
         });
}

std::vector<std::string> worth_linking(const Manifest& old, const Content& content) {
  std::vector<std::string> paths;
  InOrder files(content.files);
  for (const auto& [path, facts] : old.files)
    if (const auto* file = files.find(path);
        file != nullptr && file->sha256 == facts.sha256 && file->executable == facts.executable)
      paths.push_back(path);
  const bool same = paths.size() == old.files.size() && paths.size() == content.manifest.files.size();
  if (same || paths.size() < many_files) paths.clear();
  return paths;
}

std::optional<HeadStart> link_ahead(const Directory& output, const std::string& name, const Directory& tree,
                                    std::vector<std::string> paths) {
  auto stage = Stage::create(output);
  if (!stage) return std::nullopt;
  std::map<std::string, std::vector<std::string>> by_directory;
  for (const auto& path : paths) by_directory[parent_of(path)].push_back(leaf_of(path));
  HeadStart start{std::move(*stage), std::move(paths)};
  for (const auto& [directory, names] : by_directory) {
    const auto from = tree.open_below(directory);
    const auto to = start.stage.directory().make_below(joined(name, directory));
    if (!from || !to) return std::nullopt;
    start.directories.emplace(directory, from->self());
    if (!link_all(*from, *to, names)) return std::nullopt;
  }
  return start;
}

}  // namespace herdc::output
