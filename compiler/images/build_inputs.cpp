#include "compiler/images/build_inputs.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/formats/dockerfile/stages.h"
#include "compiler/images/source_context.h"
#include "compiler/images/steps.h"
#include "compiler/images/user_dockerfile.h"
#include "compiler/model/build_options.h"
#include "compiler/model/instances.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"

namespace herdc::image {
namespace {

// runtime/images/catalog.sh expects `--network=none` first.
std::vector<BuildFlag> build_flags(const model::Model& model, model::ImageView image, DiagnosticSink& sink) {
  std::vector<BuildFlag> flags;
  if (image.hermetic().is_true()) flags.push_back({"network", "--network=", "none", image.hermetic().span()});
  if (const auto platform = image.platform()) {
    flags.push_back({"platform", "--platform=", *platform, platform.span()});
  }
  if (const auto target = image.target()) {  // The generated Dockerfile has lowercase stage names.
    flags.push_back({"target", "--target=", to_lower(*target), target.span()});
  }
  for (const auto& [name, value] : image.build_args()) {
    const auto text = model::word(model, *value);
    // Build arguments are stored in the image's history.
    if (const auto secret = dockerfile::find_secret(name, text, name)) {
      report_secret(*secret, value.span(), image->span, sink);
    }
    if (text.find('\0') != std::string::npos) {
      sink.report(catalog::nul_byte, value.span(), "this build argument");
    }
    flags.push_back({"build_args " + name, fmt::format("--build-arg={}=", name), text, value.span()});
  }
  return flags;
}

void report_unknown_target(model::ImageView image, const dockerfile::Build& build, DiagnosticSink& sink) {
  std::vector<std::string> names;
  for (const auto& stage : build.stages) {
    if (!stage.name.empty()) names.push_back(fmt::format("`{}`", stage.name));
  }
  sink.report(catalog::unknown_target, image.target().span(), image.dockerfile()->path, *image.target())
      .with_hint(names.empty() ? "name a stage with `FROM IMAGE AS NAME`, or remove `target`"
                               : "the Dockerfile defines " + enumerate(names));
}

void check_hermetic(model::ImageView image, const dockerfile::File& file, FileId source,
                    DiagnosticSink& sink) {
  for (const auto& instruction : file.instructions) {
    for (const auto& [text, range] : instruction.flags) {
      if (text == "--network=host") {
        sink.report(catalog::hermetic_network, span_in(source, range), text, image->name)
            .with_note(image.hermetic().span(), "declared hermetic here")
            .with_hint("remove this flag, or move the step to a parent image that is not hermetic");
      }
    }
  }
}

std::vector<BuildSecret> build_secrets(const model::Model& model, model::ImageView image) {
  std::vector<BuildSecret> secrets;
  for (const auto& [id, secret] : image.build_secrets()) {
    secrets.push_back({id, model[*secret].name, secret.span()});
  }
  return secrets;
}

/// Compares `build_secrets` with the mounts in the stages that the target needs.
void check_secret_mounts(model::ImageView image, const dockerfile::Build& build, FileId source,
                         DiagnosticSink& sink) {
  std::set<std::string> mounted;
  for (const auto& stage : build.stages) {
    if (!stage.is_used) continue;
    for (const auto& step : stage.steps) {
      for (const auto& mount : step.secrets) {
        if (mount.id.find("${") != std::string::npos) return;  // only the builder knows the base's variables
        mounted.insert(mount.id);
        if (!mount.is_required || image.build_secrets()[mount.id]) continue;
        sink.report(catalog::undeclared_build_secret, span_in(source, mount.flag), mount.id, image->name)
            .with_note(image->span, "the image is declared here")
            .with_hint(
                fmt::format("declare a `secret`, and add `build_secrets {{ \"{}\" = SECRET }}` to the image",
                            printable(mount.id)));
      }
    }
  }
  for (const auto& [id, secret] : image.build_secrets()) {
    if (mounted.contains(id)) continue;
    sink.report(catalog::unused_build_secret, secret.key_span(), image->name, id)
        .with_hint(fmt::format(
            "add `--mount=type=secret,id={}` to the RUN that needs it, or remove this entry", id));
  }
}

}  // namespace

void add_build_inputs(const model::Model& model, model::DeclId id, Context& context, DiagnosticSink& sink) {
  const model::ImageView image(model[id]);
  const auto mark = sink.mark();
  context.options = model::build_options(image, context.architectures.front());
  context.flags = build_flags(model, image, sink);
  context.secrets = build_secrets(model, image);
  if (const auto source = model.source_contexts.find(id); source != model.source_contexts.end()) {
    context.source = source->second.get();
  }
  if (const auto named = image.dockerfile()) {
    const auto& input = model.files[*std::ranges::find(named->files, named->path,
                                                       [&](auto file) { return model.files[file].path; })];
    const auto file = dockerfile::parse(input.bytes);
    const auto build = dockerfile::resolve_stages(file, context.options);
    if (!build.target && image.target()) report_unknown_target(image, build, sink);
    context.features = dockerfile::required_features(file);
    check_secret_mounts(image, build, input.source, sink);
    if (image.hermetic().is_true()) check_hermetic(image, file, input.source, sink);
    if (context.source != nullptr) check_source_context(image, *context.source, build, sink);
  }
  model::attach_owner(*image, mark, sink);
}

}  // namespace herdc::image
