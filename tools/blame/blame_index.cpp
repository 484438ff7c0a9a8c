#include "tools/blame/blame_index.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/formats/artifact/lines.h"
#include "compiler/images/users.h"
#include "compiler/model/jobs.h"
#include "compiler/model/views.h"
#include "compiler/output/content.h"
#include "compiler/output/paths.h"
#include "compiler/support/base/text.h"

namespace herdc::tools {
namespace {

namespace field = schema::field;

void append(std::vector<Span>& all, std::span<const Span> more) {
  all.insert(all.end(), more.begin(), more.end());
}

/// Returns the tag of an image reference, which is a content hash.
std::string tag_of(const std::string& reference) {
  return reference.substr(reference.rfind(':') + 1);
}

/// Returns false for a removed host, which appears only in herd.lock.
bool has_host(const model::Model& model, const std::string& name) {
  return std::any_of(model.hosts.begin(), model.hosts.end(),
                     [&](const auto& host) { return host.name == name; });
}

/// Returns true if `text` contains `words` not followed by a digit, so that "ops1" does not match "ops10".
bool names(std::string_view text, std::string_view words) {
  for (auto at = text.find(words); at != std::string_view::npos; at = text.find(words, at + 1)) {
    if (const auto end = at + words.size(); end == text.size() || !is_digit(text[end])) return true;
  }
  return false;
}

/// A `targets` version that affects the files generated for a block type.
struct Target {
  schema::BlockType kind;
  schema::FieldId program;
};
constexpr std::array targets{
    Target{schema::BlockType::app, field::targets::marathon},
    Target{schema::BlockType::proxy, field::targets::haproxy},
    Target{schema::BlockType::proxy, field::targets::mesos},  // the proxy queries the leading master
    Target{schema::BlockType::slaves, field::targets::mesos},
    Target{schema::BlockType::slaves, field::targets::layout},
};

std::vector<Span> places_of_targets(const model::Declaration& cluster_block, schema::BlockType kind) {
  const auto versions = model::ClusterView(cluster_block).targets();
  std::vector<Span> places;
  for (const auto& target : targets) {
    if (const auto* version = versions ? versions->find(target.program) : nullptr;
        target.kind == kind && version != nullptr) {
      places.push_back(version->span);
    }
  }
  return places;
}

}  // namespace

std::vector<Line> lines_of(const artifact::Artifact& file) {
  std::vector<Line> lines;
  std::string_view rest = file.bytes;
  for (std::size_t number = 0; number < file.origins.size(); ++number) {
    const auto end = std::min(rest.find('\n'), rest.size());
    lines.push_back({file, number, rest.substr(0, end)});
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  return lines;
}

BlameIndex::BlameIndex(const pipeline::Compilation& compilation, const pipeline::Cluster& cluster,
                       const ProvenanceGraph& origins)
    : cluster_(cluster), origins_(origins) {
  add_owners();
  add_lock(compilation);
  add_bases();
  add_images();
}

void BlameIndex::add_owners() {
  const auto& model = cluster_.model;
  const auto& cluster_block = model[model.cluster];
  for (const auto& declaration : model.declarations) {
    const auto kind = declaration.kind;
    auto& owner = owners_[fmt::format("{} {}", model::keyword_of(model, declaration), declaration.path)];
    owner.places = {declaration.span};
    // The name is in the paths of the files, and in many of their lines.
    if (const auto name = model::as<model::Workload>(declaration).name(); name.is_set()) {
      owner.places.insert(owner.places.begin(), name.span());
    }
    owner.versions = places_of_targets(cluster_block, kind);
  }
  for (const auto& edge : model.edges) {
    if (edge.kind == model::EdgeKind::builds && model[edge.to].library) {
      owners_["image " + model[edge.to].path].places.push_back(edge.span);
    }
  }
  for (const auto& [id, context] : cluster_.images.contexts) {
    auto& owner = owners_["image " + model[id].path];
    for (const auto& [user, place] : image::users_of(model, id)) owner.users.push_back(model[user].span);
  }
  owners_["cluster " + cluster_block.name] = {{cluster_block.span}};
}

void BlameIndex::add_lock(const pipeline::Compilation& compilation) {
  const auto file = compilation.sources.find(pipeline::lock_file);
  if (!file) return;
  constexpr std::string_view prefix = "sha256:";
  constexpr std::uint32_t size = 7 + 64;
  const std::string_view text = compilation.sources[*file].text;
  for (auto at = text.find(prefix); at != std::string_view::npos; at = text.find(prefix, at + 1)) {
    const auto begin = static_cast<std::uint32_t>(at);
    recorded_[std::string(text.substr(at, size))].push_back(Span{*file, begin, begin + size});
  }
  for (const auto& [row, place] : sema::ordinal_spans(text, *file)) {
    const auto& [tree, service, host] = row;
    const auto numbers = cluster_.model.ordinals.find(service);
    if (numbers == cluster_.model.ordinals.end() || !numbers->second.contains(host)) continue;
    if (!has_host(cluster_.model, host)) recorded_[host].push_back(place);
  }
}

/// Attributes each base image digest to the repository and tag that select it.
void BlameIndex::add_bases() {
  const auto& model = cluster_.model;
  for (const auto id : model.of_kind(schema::BlockType::base)) {
    if (const auto digest = image::base_digest(model, id); !digest.empty()) {
      append(recorded_[digest], std::array{model[id].span, model::BaseView(model[id]).repository().span(),
                                           model::BaseView(model[id]).tag().span()});
    }
  }
}

void BlameIndex::add_images() {
  const auto& model = cluster_.model;
  for (const auto& [id, context] : cluster_.images.contexts) {
    Aggregate aggregate{fmt::format("image `{}`", model[id].name),
                        {model[id].span, model::ClusterView(model[model.cluster]).registry().span()}};
    for (const auto& file : context.files) append(aggregate.origins, file.origins.all());
    for (const auto& field : model[id].fields) {  // a disabled field produces no line but still matters
      if (!schema::info(field.field).is(schema::compiled)) aggregate.origins.push_back(field.value.span);
    }
    aggregates_[tag_of(context.reference)] = std::move(aggregate);
  }
  std::set<model::DeclId> done;
  for (const auto& [id, context] : cluster_.images.contexts) add_images_below(id, done);
}

/// Adds the origins of parent images, whose tags appear in the Dockerfile.
void BlameIndex::add_images_below(model::DeclId id, std::set<model::DeclId>& done) {
  if (!done.insert(id).second) return;
  const auto& contexts = cluster_.images.contexts;
  const auto& context = contexts.at(id);
  const auto& dockerfile = context.files.front().bytes;
  auto& aggregate = aggregates_[tag_of(context.reference)];
  for (const auto& [digest, places] : recorded_) {
    if (names(dockerfile, digest)) append(aggregate.origins, places);
  }
  for (const auto& [other, below] : contexts) {
    if (other == id || dockerfile.find(tag_of(below.reference)) == std::string::npos) continue;
    add_images_below(other, done);
    append(aggregate.origins, aggregates_[tag_of(below.reference)].origins);
  }
}

std::vector<Span> BlameIndex::origins_of(const Line& line) const {
  std::vector<Span> origins;
  append(origins, line.file.origins[line.number]);
  for (const auto& [digest, places] : recorded_) {
    if (names(line.text, digest)) append(origins, places);
  }
  const auto owner = owners_.find(line.file.owner);
  if (owner == owners_.end()) return origins;
  append(origins, owner->second.places);
  // Scripts detect versions at run time.
  if (!line.file.executable) append(origins, owner->second.versions);
  return origins;
}

std::vector<Span> BlameIndex::users_of(const artifact::Artifact& file) const {
  std::vector<Span> users;
  if (const auto owner = owners_.find(file.owner); owner != owners_.end()) {
    for (const auto place : owner->second.users) users.push_back(place.without_provenance());
  }
  return users;
}

std::vector<const Aggregate*> BlameIndex::aggregates_in(const Line& line) const {
  std::vector<const Aggregate*> found;
  for (const auto& [text, aggregate] : aggregates_) {
    if (line.text.find(text) != std::string_view::npos) found.push_back(&aggregate);
  }
  return found;
}

std::vector<Span> BlameIndex::places_of(const Line& line) const {
  auto origins = origins_of(line);
  for (const auto* aggregate : aggregates_in(line)) append(origins, aggregate->origins);
  return origins_.transitive_inputs(origins);
}

ImpactIndex::ImpactIndex(const BlameIndex& index, const ProvenanceGraph& origins,
                         ProvenanceGraph::Predicate wanted)
    : index_(index), origins_(origins), wanted_(std::move(wanted)), reached_(origins.reached_by(wanted_)) {
  for (const auto& [text, aggregate] : index.aggregates()) {
    if (any(aggregate.origins)) aggregates_.insert(&aggregate);
  }
}

bool ImpactIndex::any(const std::vector<Span>& spans) const {
  return std::any_of(spans.begin(), spans.end(),
                     [&](Span span) { return origins_.is_reached(span, reached_, wanted_); });
}

bool ImpactIndex::reaches(const Line& line) const {
  if (any(index_.origins_of(line))) return true;
  const auto aggregates = index_.aggregates_in(line);
  return std::any_of(aggregates.begin(), aggregates.end(),
                     [&](const auto* aggregate) { return aggregates_.contains(aggregate); });
}

namespace {

/// Extracts the key from a JSON line such as `"core/web.sh": {`, or returns "".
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

std::vector<artifact::Artifact> writer_files(const pipeline::Cluster& cluster,
                                             const output::ManifestFacts& facts) {
  const auto& cluster_block = cluster.model[cluster.model.cluster];
  output::Content content;
  output::fill(content, cluster.tree, facts);
  std::vector<artifact::Artifact> files;
  for (const auto& name : {std::string(output::attributes_name), std::string(output::manifest_name)}) {
    auto text = split(content.files.at(name).bytes, "\n");
    text.pop_back();
    artifact::Lines lines(cluster_block.span);
    std::vector<Span> origins;
    for (const auto& line : text) {
      constexpr std::size_t entry_indent = 6;  // Below `files` and the owner.
      const auto indent = line.find_first_not_of(' ');
      if (indent < entry_indent) origins.clear();
      if (indent == entry_indent && !key_of(line).empty()) {
        origins = entry_origins(cluster.tree, key_of(line));
      }
      lines.add(line, origins);
    }
    files.push_back(lines.finish(name, "cluster " + cluster_block.name, false));
  }
  return files;
}

}  // namespace herdc::tools
