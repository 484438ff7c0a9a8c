#include "compiler/checks/kept_data.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"
#include "compiler/dockerfile/parse.h"

namespace herdc::checks {
namespace {

using model::Declaration;
using model::Model;
namespace field = schema::field;

/// A directory whose data has to outlive a container, and where its image says so.
struct Kept {
  std::string path;
  Span place;
};

/// `VOLUME /a /b` and `VOLUME ["/a", "/b"]` alike.
void add_paths(const dockerfile::Word& word, FileId source, std::vector<Kept>& kept) {
  const Span place{source, static_cast<std::uint32_t>(word.range.begin),
                   static_cast<std::uint32_t>(word.range.end)};
  for (const auto& path : split(replace_all(replace_all(word.text, "[", ","), "]", ","), ",")) {
    const auto plain = replace_all(path, "\"", "");
    if (plain.starts_with('/') && plain.find('$') == std::string::npos) kept.push_back({plain, place});
  }
}

/// What the last stage of a Dockerfile of the user's own calls a VOLUME.
std::vector<Kept> volumes(const Model& model, const model::Files& named) {
  std::vector<Kept> kept;
  for (const auto id : named.files) {
    const auto& file = model.files[id];
    if (file.path != named.path) continue;
    for (const auto& instruction : dockerfile::last_stage(file.bytes))
      if (instruction.keyword == "VOLUME")
        for (const auto& word : instruction.words) add_paths(word, file.source, kept);
  }
  return kept;
}

/// `keeps` has the last word, also about what stands below: `keeps = []` says that nothing matters.
std::vector<Kept> kept_by(const Model& model, const model::Value* image) {
  std::vector<Kept> kept;
  for (const auto* part : with_bases(model, image)) {
    if (part->find(field::image::keeps) != nullptr) {
      for (const auto& path : model::list(*part, field::image::keeps))
        kept.push_back({*path.get<std::string>(), path.span});
      break;
    }
    if (const auto* own = part->find(field::image::dockerfile))
      for (auto& volume : volumes(model, *own->get<model::Files>())) kept.push_back(std::move(volume));
  }
  return kept;
}

void check_mounts(const Model& model, const Declaration& owner, const ContainerFields& fields,
                  DiagnosticSink& sink) {
  const auto& mounted = model::map(owner, fields.mounts);
  const auto is_mounted = [&](const Kept& kept) {
    return std::any_of(mounted.begin(), mounted.end(),
                       [&](const auto& entry) { return is_within(kept.path, entry.first); });
  };
  auto lost = kept_by(model, owner.find(fields.image));
  std::erase_if(lost, is_mounted);
  if (lost.empty()) return;
  std::vector<std::string> paths;
  for (const auto& kept : lost) paths.push_back(fmt::format("`{}`", kept.path));
  const auto place = mounted.empty() ? owner.span : model::place(owner, fields.mounts);
  sink.report(catalog::lost_data, place, owner.path, enumerate(paths))
      .with_note(lost.front().place, "the image says what has to be kept")
      .with_hint(fmt::format("mount a volume: `mounts {{ \"{}\" = … }}`", lost.front().path));
}

}  // namespace

bool keeps_data(const Model& model, const model::Value* image) {
  return !kept_by(model, image).empty();
}

/// What a container writes beside its volumes goes away with it, at each change of the service.
void kept_data(const Model& model, DiagnosticSink& sink) {
  each_container(model, [&](const Declaration& owner, const ContainerFields& fields) {
    check_mounts(model, owner, fields, sink);
  });
}

}  // namespace herdc::checks
