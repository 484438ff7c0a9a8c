#include "compiler/pipeline/standard_pins.h"

#include <algorithm>

#include "compiler/frontend/lower/session.h"
#include "compiler/model/views.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"

namespace herdc::pipeline {
namespace {

/// Returns whether the tag of `image` is written in a source file, and thus independent of `debian_tag`.
bool has_literal_tag(const image::ThirdPartyImage& image, const model::Model& model,
                     const SourceMap& sources) {
  const auto span = image.base.valid() ? model::BaseView(model[image.base]).tag().span() : image.span;
  if (!span.known() || sources[span.file].path == lock_file) return false;
  return sources[span.file].text.substr(span.begin, span.end - span.begin).find(image.name.tag) !=
         std::string::npos;
}

/// Returns whether the project uses `sema::unrecorded_debian_base`, but not because of its `debian_tag`.
bool uses_debian_12_on_its_own(const Compilation& c) {
  bool is_used = false;
  for (const auto& cluster : c.clusters) {
    for (const auto& image : cluster.third_party) {
      if (image.name.text() != sema::unrecorded_debian_base) continue;
      const auto tag = model::ClusterView(cluster.model[cluster.model.cluster]).debian_tag();
      if (tag == image.name.tag && (tag.is_set() || !has_literal_tag(image, cluster.model, c.sources))) {
        return false;
      }
      is_used = true;
    }
  }
  return is_used;
}

}  // namespace

void use_locked_debian_tag(Compilation& c) {
  const auto tag = sema::locked_debian_tag(c.lock);
  if (tag.empty()) return;
  const auto file = *c.sources.find(lock_file);
  const auto literal = json::quoted(c.lock.debian_tag.empty() ? sema::unrecorded_debian_base : tag);
  Span span{file, 0, 0};
  if (const auto at = c.sources[file].text.find(literal); at != std::string::npos) {
    span.begin = static_cast<std::uint32_t>(at);
    span.end = static_cast<std::uint32_t>(at + literal.size());
  }
  sema::replace_default(c.program, schema::field::cluster::debian_tag, tag, span);
}

void add_standard_pins(const FileSystem& standard, model::Model& model) {
  const auto text = standard.read(std::string(lock_file), max_lock_bytes);
  if (!text) return;
  DiagnosticSink tested_elsewhere;
  model.pins.digests.merge(sema::parse_lock(*text, FileId{}, tested_elsewhere).bases);
}

void record_standard_pins(const model::Model& model, const std::vector<image::ThirdPartyImage>& images,
                          sema::Lock& lock) {
  for (const auto& image : images) {
    // A digest that is neither in the reference nor in herd.lock is a shipped one.
    if (image.digest.empty() || !image.name.digest.empty()) continue;
    lock.bases.emplace(image.name.text(), image.digest);

    const auto tag = model::ClusterView(model[model.cluster]).debian_tag();
    if (!tag.is_set() && tag == image.name.tag) lock.debian_tag = *tag;
  }
}

void record_default_beside_debian_12(Compilation& c) {
  if (!c.lock.debian_tag.empty() || !c.lowered.lock.bases.contains(sema::unrecorded_debian_base)) return;
  // Another environment may depend on a pin that was already there, and this compilation cannot tell.
  const bool has_other_environments = c.session->evaluator().symbols().project->environments.size() > 1;
  const bool is_new_pin = !c.lock.bases.contains(sema::unrecorded_debian_base);
  if (has_other_environments ? is_new_pin : uses_debian_12_on_its_own(c)) {
    c.lowered.lock.debian_tag = trim(schema::info(schema::field::cluster::debian_tag).fallback, "\"");
  }
}

}  // namespace herdc::pipeline
