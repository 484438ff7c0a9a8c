#include "compiler/driver/manifest_lines.h"

#include "compiler/artifact/lines.h"
#include "compiler/base/text.h"
#include "compiler/output/content.h"
#include "compiler/output/paths.h"

namespace herdc::driver {
namespace {

/// `    "core/web.sh": {` → core/web.sh; "" for a line without a key.
std::string key_of(std::string_view line) {
  const auto begin = line.find('"'), end = line.find("\": ");
  if (begin == std::string_view::npos || end == std::string_view::npos) return "";
  return std::string(line.substr(begin + 1, end - begin - 1));
}

/// Returns the origins of the manifest entry of `path`.
std::vector<Span> entry_origins(const artifact::Tree& tree, const std::string& path) {
  const auto file = tree.artifacts.find(path);
  if (file == tree.artifacts.end()) return {};
  const auto all = file->second.origins.all();
  return {all.begin(), all.end()};
}

}  // namespace

std::vector<artifact::Artifact> writer_files(const Output& output, const output::ManifestFacts& facts) {
  const auto& cluster = output.model[output.model.cluster];
  output::Content content;
  output::fill(content, output.tree, facts);
  std::vector<artifact::Artifact> files;
  for (const auto& name : {std::string(output::attributes_name), std::string(output::manifest_name)}) {
    auto text = split(content.files.at(name).bytes, "\n");
    text.pop_back();
    artifact::Lines lines(cluster.span);
    std::vector<Span> origins;
    for (const auto& line : text) {
      constexpr std::size_t entry_indent = 6;  // Below `files` and the owner.
      const auto indent = line.find_first_not_of(' ');
      if (indent < entry_indent) origins.clear();
      if (indent == entry_indent && !key_of(line).empty()) origins = entry_origins(output.tree, key_of(line));
      lines.add(line, origins);
    }
    files.push_back(lines.finish(name, "cluster " + cluster.name, false));
  }
  return files;
}

}  // namespace herdc::driver
