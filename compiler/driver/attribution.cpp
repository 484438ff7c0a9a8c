#include "compiler/driver/attribution.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/base/text.h"
#include "compiler/image/users.h"

namespace herdc::driver {
namespace {

namespace field = schema::field;

void append(std::vector<Span>& all, std::span<const Span> more) {
  all.insert(all.end(), more.begin(), more.end());
}

/// Made from the content, unlike the rest of the name.
std::string tag_of(const std::string& reference) {
  return reference.substr(reference.rfind(':') + 1);
}

/// A host that left is known from herd.lock alone.
bool is_there(const model::Model& model, const std::string& name) {
  return std::any_of(model.hosts.begin(), model.hosts.end(),
                     [&](const auto& host) { return host.name == name; });
}

/// "zookeeper 2181" does not name "zookeeper 2", nor "ops10" "ops1".
bool names(std::string_view text, std::string_view words) {
  for (auto at = text.find(words); at != std::string_view::npos; at = text.find(words, at + 1))
    if (const auto end = at + words.size(); end == text.size() || !is_digit(text[end])) return true;
  return false;
}

/// What the files of a declaration are written for.
struct Target {
  schema::BlockType kind;
  schema::FieldId program;
};
constexpr std::array targets{
    Target{schema::BlockType::app, field::targets::marathon},
    Target{schema::BlockType::proxy, field::targets::haproxy},
    Target{schema::BlockType::proxy, field::targets::mesos},  // whose leader it looks for
    Target{schema::BlockType::slaves, field::targets::mesos},
    Target{schema::BlockType::slaves, field::targets::layout},
};

std::vector<Span> places_of_targets(const model::Declaration& cluster, schema::BlockType kind) {
  const auto* record = model::record(cluster, field::cluster::targets);
  std::vector<Span> places;
  for (const auto& target : targets)
    if (const auto* version = record == nullptr ? nullptr : record->find(target.program);
        target.kind == kind && version != nullptr)
      places.push_back(version->span);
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

Attribution::Attribution(const Compilation& compilation, const Output& output, const Origins& origins)
    : output_(output), origins_(origins) {
  add_owners();
  add_lock(compilation);
  add_bases();
  add_images();
}

void Attribution::add_owners() {
  const auto& model = output_.model;
  const auto& cluster = model[model.cluster];
  for (const auto& declaration : model.declarations) {
    const auto kind = declaration.kind;
    auto& owner = owners_[fmt::format("{} {}", schema::info(kind).name, declaration.path)];
    owner.places = {declaration.span};
    owner.versions = places_of_targets(cluster, kind);
  }
  for (const auto& edge : model.edges)
    if (edge.kind == model::EdgeKind::builds && model[edge.to].library)
      owners_["image " + model[edge.to].path].places.push_back(edge.span);
  for (const auto& [id, context] : output_.images.contexts) {
    auto& owner = owners_["image " + model[id].path];
    append(owner.places, image::places_of_only_user(model, id));
    for (const auto& [user, place] : image::users_of(model, id)) owner.users.push_back(model[user].span);
  }
  owners_["cluster " + cluster.name] = {{cluster.span}};
}

void Attribution::add_lock(const Compilation& compilation) {
  const auto file = compilation.sources.find(lock_file);
  if (!file) return;
  constexpr std::string_view prefix = "sha256:";
  constexpr std::uint32_t size = 7 + 64;
  const std::string_view text = compilation.sources[*file].text;
  for (auto at = text.find(prefix); at != std::string_view::npos; at = text.find(prefix, at + 1)) {
    const auto begin = static_cast<std::uint32_t>(at);
    recorded_[std::string(text.substr(at, size))].push_back(Span{*file, begin, begin + size});
  }
  for (const auto& [row, place] : sema::ordinal_places(text, *file)) {
    const auto& [tree, service, host] = row;
    const auto numbers = output_.model.ordinals.find(service);
    if (numbers == output_.model.ordinals.end() || !numbers->second.contains(host)) continue;
    recorded_[fmt::format("{} {}", service, numbers->second.at(host))].push_back(place);  // in RUNBOOK.md
    if (!is_there(output_.model, host)) recorded_[host].push_back(place);
  }
}

/// Who takes another tag of a base gets another digest.
void Attribution::add_bases() {
  const auto& model = output_.model;
  for (const auto& [id, digest] : model.base_digests)
    append(recorded_[digest], std::array{model[id].span, model::place(model[id], field::base::repository),
                                         model::place(model[id], field::base::tag)});
}

void Attribution::add_images() {
  const auto& model = output_.model;
  for (const auto& [id, context] : output_.images.contexts) {
    Whole whole{fmt::format("image `{}`", model[id].name),
                {model[id].span, model::place(model[model.cluster], field::cluster::registry)}};
    for (const auto& file : context.files) append(whole.origins, file.origins.all());
    for (const auto& field : model[id].fields)  // what a condition keeps out has no line there
      if (!schema::info(field.field).is(schema::compiled)) whole.origins.push_back(field.value.span);
    wholes_[tag_of(context.reference)] = std::move(whole);
  }
  std::set<model::DeclId> done;
  for (const auto& [id, context] : output_.images.contexts) add_images_below(id, done);
}

/// An image that is built on another one names that one's tag, and so everything that went into it.
void Attribution::add_images_below(model::DeclId id, std::set<model::DeclId>& done) {
  if (!done.insert(id).second) return;
  const auto& contexts = output_.images.contexts;
  const auto& context = contexts.at(id);
  const auto& dockerfile = context.files.front().bytes;
  auto& whole = wholes_[tag_of(context.reference)];
  for (const auto& [digest, places] : recorded_)
    if (names(dockerfile, digest)) append(whole.origins, places);
  for (const auto& [other, below] : contexts) {
    if (other == id || dockerfile.find(tag_of(below.reference)) == std::string::npos) continue;
    add_images_below(other, done);
    append(whole.origins, wholes_[tag_of(below.reference)].origins);
  }
}

std::vector<Span> Attribution::origins_of(const Line& line) const {
  std::vector<Span> origins;
  append(origins, line.file.origins[line.number]);
  for (const auto& [digest, places] : recorded_)
    if (names(line.text, digest)) append(origins, places);
  const auto owner = owners_.find(line.file.owner);
  if (owner == owners_.end()) return origins;
  append(origins, owner->second.places);
  if (!line.file.executable) append(origins, owner->second.versions);  // our scripts find out for themselves
  return origins;
}

std::vector<Span> Attribution::users_of(const artifact::Artifact& file) const {
  std::vector<Span> users;
  if (const auto owner = owners_.find(file.owner); owner != owners_.end())
    for (const auto place : owner->second.users) users.push_back(place.without_provenance());
  return users;
}

std::vector<const Whole*> Attribution::wholes_in(const Line& line) const {
  std::vector<const Whole*> found;
  for (const auto& [text, whole] : wholes_)
    if (line.text.find(text) != std::string_view::npos) found.push_back(&whole);
  return found;
}

std::vector<Span> Attribution::places_of(const Line& line) const {
  auto origins = origins_of(line);
  for (const auto* whole : wholes_in(line)) append(origins, whole->origins);
  return origins_.all_behind(origins);
}

Reach::Reach(const Attribution& attribution, const Origins& origins, Origins::Wanted wanted)
    : attribution_(attribution),
      origins_(origins),
      wanted_(std::move(wanted)),
      reached_(origins.reached_by(wanted_)) {
  for (const auto& [text, whole] : attribution.wholes())
    if (any(whole.origins)) wholes_.insert(&whole);
}

bool Reach::any(const std::vector<Span>& spans) const {
  return std::any_of(spans.begin(), spans.end(),
                     [&](Span span) { return origins_.is_reached(span, reached_, wanted_); });
}

bool Reach::reaches(const Line& line) const {
  if (any(attribution_.origins_of(line))) return true;
  const auto wholes = attribution_.wholes_in(line);
  return std::any_of(wholes.begin(), wholes.end(),
                     [&](const auto* whole) { return wholes_.contains(whole); });
}

}  // namespace herdc::driver
