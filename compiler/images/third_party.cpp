#include "compiler/images/third_party.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "compiler/images/layout.h"
#include "compiler/images/missing_pins.h"
#include "compiler/images/registries.h"
#include "compiler/images/user_dockerfile.h"
#include "compiler/images/users.h"
#include "compiler/model/build_options.h"
#include "compiler/model/declared_images.h"
#include "compiler/model/instances.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::image {
namespace {

using dockerfile::ImageName;
using model::DeclId;
using model::Model;

/// Docker's official images and its Dockerfile frontend.
constexpr std::array<std::string_view, 2> default_publishers = {"docker.io/library",
                                                                "docker.io/docker/dockerfile"};

bool is_published_by(const std::string& repository, std::string_view publisher) {
  return (repository + "/").starts_with(std::string(publisher) + "/");
}

/// Normalizes the repository of a `base`, which may be written as "docker.io/debian".
std::string canonical_repository(const std::string& repository) {
  const auto name = dockerfile::parse_image_name(repository);
  return name ? name->repository : repository;
}

bool is_trusted(const Model& model, const std::string& repository) {
  const auto cluster = model::as<model::ClusterView>(model[model.cluster]);
  for (const auto publisher : cluster.trusted_publishers()) {
    if (is_published_by(repository, *publisher)) return true;
  }
  // Everyone who can deploy can push to the cluster's registry, even if that is Docker Hub.
  if (cluster.registry() && is_published_by(repository, *cluster.registry())) return false;
  return std::ranges::any_of(default_publishers,
                             [&](auto known) { return is_published_by(repository, known); });
}

class ThirdPartyFinder {
 public:
  explicit ThirdPartyFinder(const Model& model) : model_(model), architectures_(model) {
    for (const auto& declaration : model.declarations) {
      if (const auto base = model::as<model::BaseView>(declaration);
          base.repository() && !base->is_inline && (base->in_use || !base->library)) {
        declared_.emplace(canonical_repository(*base.repository()), base);
      }
    }
  }

  std::vector<ThirdPartyImage> run() && {
    for (const auto id : model_.of_kind(schema::BlockType::image)) {
      for (const auto& architecture : architectures_.of(id)) add_dockerfile(id, architecture);
    }
    for (const auto& edge : model_.edges) {
      const auto image = model::as<model::ImageView>(model_[edge.from]);
      if (edge.kind != model::EdgeKind::builds || model_[edge.to].kind != schema::BlockType::base ||
          image.dockerfile()) {
        continue;
      }
      // A block such as `proxy` has no hosts of its own, unlike the service that runs it.
      const bool has_runner = schema::has_runner(model_[edge.from].kind);
      for (const auto& architecture : architectures_.of(has_runner ? edge.to : edge.from)) {
        add_base(edge.to, edge.from, edge.span, image.platform().value_or("linux/" + architecture));
      }
    }
    for (const auto id : model_.of_kind(schema::BlockType::base)) {
      if (!used_.contains(id)) add_base(id, {}, model_[id].span, "linux/" + architectures_.of(id).front());
    }
    return std::move(found_);
  }

 private:
  void add_dockerfile(DeclId id, const std::string& architecture) {
    const model::ImageView image(model_[id]);
    if (!image.dockerfile()) return;
    for (const auto file_id : image.dockerfile()->files) {
      const auto& file = model_.files[file_id];
      if (file.path != image.dockerfile()->path) continue;
      for (const auto& reference :
           dockerfile::references(dockerfile::parse(file.bytes), model::build_options(image, architecture))) {
        if (dockerfile::is_image(reference)) {
          add_reference(id, reference, span_in(file.source, reference.range));
        }
      }
    }
  }

  void add_reference(DeclId image, const dockerfile::Reference& reference, Span span) {
    const auto count = found_.size();
    if (const auto declared = model::declared_image(model_, image, reference.text); declared.valid()) {
      if (model_[declared].kind == schema::BlockType::base) {
        add_base(declared, image, span, reference.platform);
      }
    } else if (const auto name = dockerfile::parse_image_name(reference.text)) {
      describe(add(*name, image, span, reference.platform));
    }
    if (found_.size() > count) found_.back().is_needed = reference.is_used;
  }

  void add_base(DeclId id, DeclId user, Span use, const std::string& platform) {
    used_.insert(id);
    const model::BaseView base(model_[id]);
    const auto name = model::name_of_base(*base);
    if (!name) return;
    auto& image = add(*name, user, base->is_inline ? use : base->span, platform);
    image.base = id;
    image.source = base.source().value_or("");
    if (base->is_inline) describe(image);
  }

  ThirdPartyImage& add(const ImageName& name, DeclId user, Span span, const std::string& platform) {
    auto& image = found_.emplace_back();
    image.name = name;
    image.digest = digest_for(model_, name);
    image.platform = platform.empty() ? dockerfile::default_platform : platform;
    image.trusted = is_trusted(model_, canonical_repository(name.repository));
    image.span = span;
    image.user = user;
    if (const auto known = model_.pins.verdicts.find(image.pinned_reference());
        known != model_.pins.verdicts.end()) {
      if (const auto row = known->second.find(image.platform); row != known->second.end()) {
        image.inspection = row->second;
      }
    }
    return image;
  }

  /// Finds the `base` that describes a reference. Prefers one with a `source`, and then one with the same
  /// tag.
  void describe(ThirdPartyImage& image) const {
    const auto [first, last] = declared_.equal_range(image.name.repository);
    const auto rank = [&](const auto& row) {
      const model::BaseView base = row.second;
      return std::tuple(!base.source(), base.tag() != image.name.tag, std::string_view(base->path));
    };
    const auto best = std::ranges::min_element(first, last, {}, rank);
    if (best == last) return;
    image.described_by = model_.id_of(best->second);
    image.source = best->second.source().value_or("");
  }

  const Model& model_;
  const topology::Architectures architectures_;
  std::multimap<std::string, model::BaseView> declared_;  ///< by repository
  std::set<DeclId> used_;
  std::vector<ThirdPartyImage> found_;
};

/// Reports the problems of one use of an image.
class ProvenanceCheck {
 public:
  ProvenanceCheck(const Model& model, const ThirdPartyImage& image, const SourceMap& sources,
                  DiagnosticSink& sink)
      : model_(model), image_(image), name_(image.name.text()), sources_(sources), sink_(sink) {}

  void run() {
    if (image_.verdict() == "handcrafted") return report_handcrafted();
    const auto mark = sink_.mark();
    if (!image_.is_pinned()) {
      locate(report_missing_pin(fmt::format("image `{}`", name_), image_.span, is_standard(), sink_))
          .with_label(image_.digest.empty()
                          ? "herd.lock has no digest for it"
                          : "herd.lock does not say how it was built for " + image_.platform);
    }
    if (image_.name.tag == "latest" && image_.name.digest.empty()) {
      locate(sink_.report(catalog::latest_tag, image_.span, image_.name.repository))
          .with_hint("add a version tag; otherwise `herdc lock --update` can move to any later release");
    }
    if (!image_.trusted && image_.source.empty()) report_without_source();
    if (!image_.trusted && image_.inspection && image_.inspection->is_available &&
        image_.verdict() != "dockerfile") {
      report_other_builder();
    }
    model::attach_owner(model_[owner()], mark, sink_);
  }

 private:
  bool is_declared() const { return image_.base.valid() && !model_[image_.base].is_inline; }
  DeclId owner() const { return is_declared() ? image_.base : image_.user; }

  /// Returns whether the standard library names the repository.
  bool is_standard() const {
    const auto span = is_declared() ? model::BaseView(model_[image_.base]).repository().span() : image_.span;
    return sources_.is_in_standard_library(span);
  }

  /// Adds notes at the blocks in which the diagnostic can be suppressed.
  diagnostics::Diagnostic& locate(diagnostics::Diagnostic& diagnostic) const {
    const auto& block = model_[owner()];
    if (!image_.base.valid()) {
      diagnostic.with_note(block.span, "in the Dockerfile of this image");
    } else if (!is_declared()) {
      diagnostic.with_note(block.span, "in this block");
    }
    if (image_.described_by.valid()) {
      diagnostic.with_note(model_[image_.described_by].span, "this base declares the repository");
    }
    if (!block.library) return diagnostic;
    if (const auto users = users_of(model_, owner()); !users.empty()) {
      diagnostic.with_note(model_[users.begin()->first].span, "needed by this block");
    }
    return diagnostic;
  }

  std::string layer_text() const {
    const auto& found = *image_.inspection;
    if (found.layer == 0) return "";
    return found.created_by.empty()
               ? fmt::format("layer {} has no command", found.layer)
               : fmt::format("layer {} was created by `{}`", found.layer, printable(found.created_by));
  }

  diagnostics::Diagnostic& with_evidence(diagnostics::Diagnostic& diagnostic) const {
    locate(diagnostic).with_label(layer_text());
    const auto& evidence = image_.inspection->evidence;
    return evidence.empty() ? diagnostic : diagnostic.with_note({}, printable(evidence));
  }

  std::string trust_hint() const {
    const auto repository = canonical_repository(image_.name.repository);
    const auto parent = repository.substr(0, repository.rfind('/'));
    return fmt::format("add \"{}\" to the cluster's `trusted_publishers`",
                       is_public_registry(parent) ? repository : parent);
  }

  void report_handcrafted() {
    with_evidence(sink_.report(catalog::handcrafted_image, image_.span, name_))
        .with_hint("write the manual changes down in a Dockerfile, and declare an `image` that builds it");
  }

  void report_without_source() {
    const auto hint =
        is_declared() || image_.described_by.valid()
            ? "add `source = \"https://…/Dockerfile\"` to the base"
            : fmt::format(
                  "declare `base NAME {{ repository = \"{}\", tag = \"{}\", source = "
                  "\"https://…/Dockerfile\" }}`",
                  image_.name.repository,
                  image_.name.tag.empty() || image_.name.tag == "latest" ? "…" : image_.name.tag);
    locate(sink_.report(catalog::undeclared_provenance, image_.span, name_))
        .with_hint(hint)
        .with_hint("or " + trust_hint());
  }

  void report_other_builder() {
    with_evidence(sink_.report(catalog::not_from_dockerfile, image_.span, name_, image_.verdict()))
        .with_hint("if you trust its publisher, " + trust_hint());
  }

  const Model& model_;
  const ThirdPartyImage& image_;
  const std::string name_;
  const SourceMap& sources_;
  DiagnosticSink& sink_;
};

}  // namespace

std::vector<ThirdPartyImage> third_party_images(const Model& model) {
  if (!model.cluster.valid()) return {};
  return ThirdPartyFinder(model).run();
}

void check_third_party(const Model& model, const std::vector<ThirdPartyImage>& images,
                       const SourceMap& sources, DiagnosticSink& sink) {
  std::set<std::pair<DeclId, std::string>> checked;  // A declared base is checked once for all its users.
  const ThirdPartyImage* reported = nullptr;
  for (const auto& image : images) {
    const bool is_declared = image.base.valid() && !model[image.base].is_inline;
    const bool differs_only_in_platform = reported != nullptr && reported->span == image.span &&
                                          reported->name.text() == image.name.text() &&
                                          reported->verdict() == image.verdict();
    if ((is_declared && !checked.emplace(image.base, image.platform).second) || differs_only_in_platform) {
      continue;
    }
    const auto mark = sink.mark();
    ProvenanceCheck(model, image, sources, sink).run();
    if (sink.mark() != mark) reported = &image;
  }
}

std::string base_digest(const Model& model, DeclId base) {
  const auto name = model::name_of_base(model[base]);
  return name ? digest_for(model, *name) : "";
}

std::string pin_reference(const Model& model, const std::string& text, Span span, DiagnosticSink& sink) {
  const auto name = dockerfile::parse_image_name(text);
  if (!name) {
    sink.report(catalog::bad_image_reference, span, text, name.failure().message)
        .with_hint("write NAME:TAG, or the name of a declared `base` or `image`");
    return text;
  }
  const auto digest = digest_for(model, *name);
  return digest.empty() ? unpinned_reference(name->text())
                        : dockerfile_reference({name->repository, name->tag, digest});
}

}  // namespace herdc::image
