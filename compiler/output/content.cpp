#include "compiler/output/content.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "compiler/base/hash.h"
#include "compiler/base/in_halves.h"
#include "compiler/output/paths.h"

namespace herdc::output {
namespace {

Span origin_of(const artifact::Artifact& artifact) {
  const auto places = artifact.origins.all();
  return places.empty() ? Span{} : places.front();
}

/// What herdc keeps for itself in every directory, beside the general rules.
std::string problem_of(const std::string& path) {
  if (auto problem = artifact::path_problem(path); !problem.empty()) return problem;
  if (path.find(".herdc-") == std::string::npos) return "";
  for (const auto& component : split(path, "/"))
    if (component.starts_with(".herdc-")) return fmt::format("names such as `{}` are herdc's own", component);
  return "";
}

using File = std::map<std::string, artifact::Artifact>::const_iterator;
std::vector<FileFacts> facts_of(File begin, File end) {
  std::vector<FileFacts> facts;
  for (; begin != end; ++begin) {
    const auto& artifact = begin->second;
    facts.push_back({artifact.executable, artifact.bytes.size(), sha256(artifact.bytes), artifact.owner});
  }
  return facts;
}

// `all` is in the order of the tree.

std::string manifest_text(const artifact::Tree& tree, const ManifestFacts& facts,
                          const std::vector<FileFacts>& all) {
  Manifest manifest{facts, {}};
  for (const auto& [path, artifact] : tree.artifacts)
    manifest.files.emplace_hint(manifest.files.end(), path, all[manifest.files.size()]);
  return render(manifest);
}

std::map<std::string, NewFile> files_of(const artifact::Tree& tree, const std::vector<FileFacts>& all) {
  std::map<std::string, NewFile> files;
  for (const auto& [path, artifact] : tree.artifacts)
    files.emplace_hint(
        files.end(), path,
        NewFile{artifact.bytes, artifact.executable, all[files.size()].sha256, origin_of(artifact)});
  return files;
}

}  // namespace

void validate(const artifact::Tree& tree, Sink& sink) {
  const auto name_problem =
      tree.name.find('/') == std::string::npos ? problem_of(tree.name) : "it has a slash";
  if (!name_problem.empty()) sink.report(catalog::output_path, {}, tree.name, name_problem);
  for (const auto& [path, artifact] : tree.artifacts)
    if (const auto problem = problem_of(path); !problem.empty())
      sink.report(catalog::output_path, origin_of(artifact), path, problem);
  const auto manifest = tree.artifacts.find(std::string(manifest_name));
  if (manifest != tree.artifacts.end())
    sink.report(catalog::output_path, origin_of(manifest->second), manifest_name,
                "it is herdc's own manifest");
  std::vector<std::string_view> paths{manifest_name};
  for (const auto& [path, artifact] : tree.artifacts) paths.push_back(path);
  for (const auto& sentence : artifact::collisions(paths))
    sink.report(catalog::output_collision, {}, sentence);
}

void fill(Content& content, const artifact::Tree& tree, const ManifestFacts& facts) {
  auto halves = in_halves(tree.artifacts.begin(), tree.artifacts.end(),
                          [](File begin, File end) { return facts_of(begin, end); });
  auto& all = halves.first;
  std::ranges::move(halves.second, std::back_inserter(all));
  both_if(
      all.size() >= many_files, [&] { content.manifest_text = manifest_text(tree, facts, all); },
      [&] { content.files = files_of(tree, all); });
  content.inputs = facts.inputs;
  content.files[std::string(manifest_name)] = {
      content.manifest_text, false, sha256(content.manifest_text), {}};
}

std::set<std::string> own_directories(const Manifest& manifest, const Content& content) {
  auto directories = directories_of(manifest.files);
  directories.merge(directories_of(content.files));
  // Its files are linked into a new tree like others: bundles must not be what keeps one from being
  // exchanged.
  if (directories.contains(parent_of(bundle_directory))) directories.emplace(bundle_directory);
  return directories;
}

}  // namespace herdc::output
