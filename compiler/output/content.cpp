#include "compiler/output/content.h"

#include <fmt/format.h>

#include "compiler/base/hash.h"
#include "compiler/base/in_pieces.h"
#include "compiler/output/manifest_rows.h"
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

/// Some files of a tree, and what the manifest says of them.
struct Piece {
  std::map<std::string, NewFile> files;
  std::string rows;
};

using File = std::map<std::string, artifact::Artifact>::const_iterator;
Piece piece_of(File begin, File end) {
  Piece piece;
  for (; begin != end; ++begin) {
    const auto& [path, artifact] = *begin;
    FileFacts facts{artifact.executable, artifact.bytes.size(), sha256(artifact.bytes), artifact.owner};
    append_row(piece.rows, path, facts);
    piece.files.emplace_hint(
        piece.files.end(), path,
        NewFile{artifact.bytes, artifact.executable, std::move(facts.sha256), origin_of(artifact)});
  }
  return piece;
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
  std::vector<std::string> rows;
  for (auto& piece : in_pieces(tree.artifacts, piece_of)) {
    rows.push_back(std::move(piece.rows));
    while (!piece.files.empty())
      content.files.insert(content.files.end(), piece.files.extract(piece.files.begin()));
  }
  content.manifest_text = render(rows, facts);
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
