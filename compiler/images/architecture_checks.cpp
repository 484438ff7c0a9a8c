#include "compiler/images/architecture_checks.h"

#include <algorithm>
#include <set>

#include "compiler/model/build_options.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/model/workloads.h"

namespace herdc::image {
namespace {

using model::DeclId;
using schema::BlockType;

class ArchitectureCheck {
 public:
  ArchitectureCheck(const model::Model& model, DiagnosticSink& sink)
      : model_(model), architectures_(model), sink_(sink) {}

  void check_workloads() {
    for (const auto& edge : model_.edges) {
      const auto kind = model_[edge.from].kind;
      const bool is_scheduled = kind == BlockType::app || kind == BlockType::job;
      if (edge.kind != model::EdgeKind::builds || model_[edge.to].kind != BlockType::image ||
          (!is_scheduled && kind != BlockType::service)) {
        continue;
      }
      for (const auto& architecture : architectures_.of(edge.from)) {
        check_lineage(edge, architecture);
        if (const auto& pulled = architectures_.of(edge.to).front(); is_scheduled && architecture != pulled) {
          report(edge.span, model_[edge.to].name, architecture,
                 "schedulers pull only its build for " + pulled)
              .with_hint(
                  "restrict the apps and jobs that use it to one architecture with `placement`, or declare "
                  "an image for each");
        }
      }
    }
  }

  void check_third_party(const std::vector<ThirdPartyImage>& images) {
    std::set<std::pair<std::string, std::string>> reported;
    for (const auto& use : images) {
      if (!use.is_needed || !use.user.valid() || !use.inspection || use.inspection->is_available ||
          !reported.emplace(use.name.text(), use.platform).second) {
        continue;
      }
      report(use.span, use.name.text(), topology::platform_architecture(use.platform),
             use.inspection->evidence)
          .with_note(model_[use.user].span, "needed by this block")
          .with_hint("choose a tag that has this architecture, or run the image on other hosts");
    }
  }

  void check_installers() {
    const auto check = [&](auto group) {
      if (const auto os = group.os(); os && group.architecture() == "arm64") {
        report(os.span(), model_[*os].name, "arm64", "herdc installs only amd64 hosts")
            .with_hint("remove `os`, and install these hosts in another way");
      }
    };
    std::ranges::for_each(model::all<model::MachinesView>(model_), check);
    std::ranges::for_each(model::all<model::SlavesView>(model_), check);
  }

 private:
  diagnostics::Diagnostic& report(Span span, const std::string& name, const std::string& architecture,
                                  const std::string& reason) {
    return sink_.report(catalog::wrong_architecture, span, name, architecture, printable(reason));
  }

  /// Checks the image that `use` leads to and those that it is built on, up to the first error.
  void check_lineage(const model::Edge& use, const std::string& architecture) {
    auto id = use.to;
    while (id.valid() && model_[id].kind == BlockType::image && checked_.emplace(id, architecture).second) {
      const model::ImageView image(model_[id]);
      const auto platform = final_platform(image, architecture);
      if (topology::platform_architecture(platform) != architecture) {
        report(image.platform() ? image.platform().span() : image.dockerfile().span(), image->name,
               architecture, "it is built for " + platform)
            .with_note(model_[use.from].span, "this block runs it")
            .with_hint(
                "remove the platform, so that the image is built for its hosts, or set their `architecture`");
        return;
      }
      const auto named = model_.dockerfile_bases.find(id);
      id = named != model_.dockerfile_bases.end() ? named->second : image.base().value_or(DeclId{});
    }
  }

  /// Returns the platform of the image's result, which the first `FROM` of its target stage can override.
  std::string final_platform(model::ImageView image, const std::string& architecture) const {
    const auto options = model::build_options(image, architecture);
    if (const auto named = image.dockerfile()) {
      for (const auto id : named->files) {
        if (model_.files[id].path == named->path) {
          if (const auto from = dockerfile::first_from(dockerfile::parse(model_.files[id].bytes), options);
              !image.platform() && !from.platform.empty()) {
            return from.platform;
          }
        }
      }
    }
    return options.platform;
  }

  const model::Model& model_;
  const topology::Architectures architectures_;
  DiagnosticSink& sink_;
  std::set<std::pair<DeclId, std::string>> checked_;
};

}  // namespace

void check_architectures(const model::Model& model, const std::vector<ThirdPartyImage>& third_party,
                         DiagnosticSink& sink) {
  ArchitectureCheck check(model, sink);
  check.check_workloads();
  check.check_third_party(third_party);
  check.check_installers();
}

}  // namespace herdc::image
