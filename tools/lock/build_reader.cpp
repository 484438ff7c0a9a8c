#include "tools/lock/build_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"

namespace herdc::pin {
namespace {

std::string_view tag_in(std::string_view reference) {
  return reference.substr(reference.rfind(':') + 1);
}

/// Fails unless `docker load` would add only one image, which has `id`, and move no other tag.
Status check_bundle(const tools::Images& images, const tools::ExpectedBuild& expected,
                    const std::string& id) {
  if (!images) return images.failure();
  if (images->size() > 1) return Failure{"a bundle must have only one image"};
  if (images->front().id != id) return Failure{"it has another image than herd.lock records"};
  // The repository is not compared, because a build keeps its tag when the cluster is renamed.
  for (const auto& name : images->front().names) {
    if (tag_in(name) != tag_in(expected.context->reference)) {
      return Failure{fmt::format("it would also set the tag `{:.200}`", name)};
    }
  }
  return success();
}

std::optional<oci::Image> take_bundled(tools::Images images, const std::string& path,
                                       const tools::ExpectedBuild& expected, const std::string& id,
                                       DiagnosticSink& sink) {
  const auto checked = check_bundle(images, expected, id);
  if (checked) return std::move(images->front());
  sink.report(catalog::invalid_archive, expected.span, path, checked.failure().message)
      .with_hint("delete the bundle; images/build.sh --bundle writes a new one");
  return std::nullopt;
}

}  // namespace

std::string BuildReader::bundle_of(const tools::ExpectedBuild& expected, const std::string& id) const {
  const auto key = image::build_key(expected.name, expected.architecture);
  return fmt::format("{}/{}/{}", directory_, expected.cluster, image::bundle_path(key, id));
}

/// The containerd image store does not know the ID.
tools::Images BuildReader::from_engine(const model::Build& build) {
  auto images = tools::read_images_from({"docker", "save", build.id}, settings_, environment_);
  if (images || images.failure().error_number == 0) return images;
  auto tagged = tools::read_images_from({"docker", "save", build.reference}, settings_, environment_);
  return tagged ? tagged : images;
}

tools::Images BuildReader::from_registry(const model::Build& build, const std::string& architecture) {
  if (build.digest.empty()) return Failure{"the image was not pushed"};
  const auto command = logins_.export_command(build.reference, build.digest, architecture);
  return tools::read_images_from(command, settings_, environment_);
}

std::optional<oci::Image> BuildReader::read(const tools::ExpectedBuild& expected, const model::Build& build,
                                            DiagnosticSink& sink) {
  std::vector<std::string> reasons;
  const auto find_in = [&](std::string_view source,
                           const tools::Images& images) -> std::optional<oci::Image> {
    if (images) {
      const auto found = std::ranges::find(*images, build.id, &oci::Image::id);
      if (found != images->end()) return *found;
    }
    reasons.push_back(
        fmt::format("{}: {}", source, images ? "it has another image" : images.failure().message));
    return std::nullopt;
  };

  const auto path = bundle_of(expected, build.id);
  auto bundled = tools::read_images_at(path, settings_, environment_);
  if (find_in("bundle", bundled)) {
    return take_bundled(std::move(bundled), path, expected, build.id, sink);
  }
  if (auto found = find_in("Docker engine", from_engine(build))) return found;
  if (auto found = find_in("registry", from_registry(build, expected.architecture))) return found;

  auto& diagnostic =
      sink.report(catalog::built_image_unavailable, expected.span,
                  image::build_key(expected.name, expected.architecture), tools::short_digest(build.id));
  for (auto& line : split(join(reasons, "\n"), "\n")) diagnostic.with_note({}, std::move(line));
  diagnostic.with_hint("run this command on the build host, or set DOCKER_HOST to its engine")
      .with_hint("or run images/build.sh with --push or --bundle, and copy built.json and the bundles again")
      .with_hint(artifact::advice("if the build is lost, run `herdc lock --refresh {}`", expected.name));
  return std::nullopt;
}

bool BuildReader::has_bundle(const tools::ExpectedBuild& expected, const std::string& id) const {
  std::error_code ignored;
  return std::filesystem::exists(std::filesystem::symlink_status(bundle_of(expected, id), ignored));
}

std::optional<oci::Image> BuildReader::read_bundle(const tools::ExpectedBuild& expected,
                                                   const std::string& id, DiagnosticSink& sink) {
  const auto path = bundle_of(expected, id);
  return take_bundled(tools::read_images_at(path, settings_, environment_), path, expected, id, sink);
}

}  // namespace herdc::pin
