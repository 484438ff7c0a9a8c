#include "compiler/plan/changed_images.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/plan/changed_lines.h"

namespace herdc::plan {
namespace {

bool is_known(const Side& side, const std::string& reference) {
  const auto& contexts = side.images.contexts;
  return std::any_of(contexts.begin(), contexts.end(),
                     [&](const auto& row) { return row.second.reference == reference; });
}

/// Whether it has one of the same repository and tag, whose digest it takes from the same row of herd.lock.
bool has_base(const model::Model& model, const model::Declaration& wanted) {
  namespace field = schema::field;
  const auto bases = model.of_kind(schema::BlockType::base);
  return std::any_of(bases.begin(), bases.end(), [&](model::DeclId id) {
    return model::text(model[id], field::base::repository) == model::text(wanted, field::base::repository) &&
           model::text(model[id], field::base::tag) == model::text(wanted, field::base::tag);
  });
}

}  // namespace

void ChangedImages::add_recorded(std::string_view text, std::vector<Span>& places) const {
  constexpr std::string_view prefix = "sha256:";
  const auto lock = side_.sources.find("herd.lock");
  if (!lock) return;
  for (auto at = text.find(prefix); at != std::string_view::npos; at = text.find(prefix, at + 1)) {
    const auto digest = text.substr(at, prefix.size() + 64);
    if (add_base(digest, places)) continue;
    const auto found = side_.sources[*lock].text.find(digest);
    if (found != std::string::npos)
      places.push_back(
          {*lock, static_cast<std::uint32_t>(found), static_cast<std::uint32_t>(found + digest.size())});
  }
}

/// Whether that says all: a base of another tag has another row in herd.lock.
bool ChangedImages::add_base(std::string_view digest, std::vector<Span>& places) const {
  namespace field = schema::field;
  bool is_other_tag = false;
  for (const auto& [id, recorded] : side_.model.base_digests) {
    if (recorded != digest || has_base(other_.model, side_.model[id])) continue;
    is_other_tag = true;
    for (const auto said : {field::base::repository, field::base::tag})
      places.push_back(model::place(side_.model[id], said));
  }
  return is_other_tag;
}

void ChangedImages::add_behind(std::string_view text, std::vector<Span>& places) const {
  for (const auto& [image, context] : side_.images.contexts) {
    if (text.find(context.reference) == std::string_view::npos) continue;
    const auto& found = behind(image, context);
    places.insert(places.end(), found.begin(), found.end());
  }
}

std::string ChangedImages::in_words(std::string_view text) const {
  for (const auto& [image, context] : side_.images.contexts)
    if (text.find(context.reference) != std::string_view::npos && !is_known(other_, context.reference))
      return fmt::format("the image {} changed", side_.model[image].name);
  return "";
}

const std::vector<Span>& ChangedImages::behind(model::DeclId image, const image::Context& context) const {
  const auto [known, is_first] = known_.try_emplace(image);
  if (!is_first) return known->second;
  std::vector<Span> places = {
      model::place(side_.model[side_.model.cluster], schema::field::cluster::registry)};
  for (const auto& file : context.files) {
    const auto old =
        other_.tree.artifacts.find(fmt::format("images/{}/{}", side_.model[image].name, file.path));
    const auto old_bytes = old == other_.tree.artifacts.end() ? std::string_view() : old->second.bytes;
    if (old_bytes == file.bytes) continue;
    std::size_t count = 0;
    for (const auto& line : without_remarks(changed_lines(old_bytes, file.bytes))) {
      if (!line.is_in(true) || line.after >= file.origins.size()) continue;
      if (++count > enough_lines) break;
      const auto origins = file.origins[line.after];
      places.insert(places.end(), origins.begin(), origins.end());
      add_recorded(line.text, places);
      add_behind(line.text, places);  // FROM another one
    }
  }
  return known->second = std::move(places);
}

}  // namespace herdc::plan
