// Converts the `image` and the `build` of a Compose service.

#include <fmt/format.h>

#include <filesystem>

#include "compiler/formats/dockerfile/image_name.h"
#include "compiler/tools/import/compose_converter.h"

namespace herdc::importer {

/// Compose builds an image only if it cannot pull it.
void ServiceConverter::add_image() {
  const auto built = service_["build"] ? std::optional(add_build(service_["build"])) : std::nullopt;
  const auto policy = service_["pull_policy"];
  if (policy) draft_.approximate(policy.path(), "herd.lock pins the image");
  if (service_["platform"].text().starts_with("linux/")) {
    draft_.approximate(service_["platform"].path(), "the `architecture` of the hosts selects the image");
  }
  auto reference = service_["image"].text();
  if (built && (policy.text() == "build" || reference.empty())) {
    return block_.set("image", *built, service_["build"].path());
  }
  const auto set_skeleton = [&](const std::string& why) {
    block_.set("image", draft_.add_skeleton(block_.name, service_["image"].path(), why));
  };
  if (reference.empty()) return set_skeleton("the service has neither an `image` nor a `build`");
  if (running_ != nullptr) {
    const auto& digest = running_->digest;
    const auto name = dockerfile::parse_image_name(reference);
    if (!name || digest.empty()) return set_skeleton(reference + " is in no registry");
    if (name->digest.empty()) {
      // A tag has only one pin, so a container that runs another digest names that explicitly.
      const auto& pinned = draft_.pins.emplace(name->text(), digest).first->second;
      if (pinned != digest) reference += "@" + digest;
    }
  }
  block_.set("image", with_tag(reference), service_["image"].path());
  block_.fields.back().fallback = built;
}

/// Declares an image, and returns its name.
Name ServiceConverter::add_build(const Input& build) {
  auto& image = draft_.add("image", block_.name.text() + "-image");
  const std::filesystem::path context = build["context"].text();
  auto dockerfile = (context / build["dockerfile"].text("Dockerfile")).lexically_normal();
  if (const auto text = build["dockerfile_inline"].text(); !text.empty()) {
    dockerfile = fmt::format("{}images/{}/Dockerfile", context_.settings.directory, image.name.text());
    image.files[relative(dockerfile)] = text;
  }
  image.dockerfile = relative(dockerfile);
  image.context = relative(context);
  image.set("dockerfile", image.dockerfile);
  if (relative(dockerfile.parent_path()) != image.context) image.set("context", image.context);
  if (build["target"]) image.set("target", build["target"].text());
  for (const auto& argument : build["args"].items()) {
    if (argument) image.put("build_args", argument.key(), argument.text(), argument.path());
  }
  for (const auto& label : build["labels"].items()) {
    image.put("labels", label.key(), label.text(), label.path());
  }
  for (const auto* key : {"cache_from", "cache_to", "no_cache", "pull", "network", "tags"}) {
    if (build[key]) {
      build[key].accept();
      draft_.approximate(build[key].path(), "herdc decides how to build and name an image");
    }
  }
  return image.name;
}

}  // namespace herdc::importer
