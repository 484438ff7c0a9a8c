// Converts the `image` and the `build` of a Compose service.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "compiler/formats/artifact/advice.h"
#include "compiler/formats/dockerfile/image_name.h"
#include "compiler/support/base/text.h"
#include "tools/import/compose_converter.h"

namespace herdc::importer {
namespace {

std::string dockerfile_of(const Input& build) {
  const std::filesystem::path context = build["context"].text();
  return (context / build["dockerfile"].text("Dockerfile")).lexically_normal();
}

/// Returns a string that is equal for builds which give the same image.
std::string description_of(const Input& build) {
  List parts{dockerfile_of(build), build["context"].text(), build["dockerfile_inline"].text(),
             build["target"].text()};
  for (const auto* key : {"args", "labels"}) {
    Map entries;
    for (const auto& item : build[key].items()) entries.push_back({item.key(), item.text()});
    parts.emplace_back(entries);
  }
  for (const auto& use : build["secrets"].items()) {
    parts.emplace_back(List{use["source"].text(), use["target"].text()});
  }
  return to_source(parts);
}

Block& add_build(ComposeContext& context, const std::string& service, const Input& build) {
  const auto relative = [&](const std::string& path) { return relative_path(context.settings, path); };
  auto& image = context.draft.add("image", service + "-image");
  auto dockerfile = dockerfile_of(build);
  if (const auto text = build["dockerfile_inline"].text(); !text.empty()) {
    dockerfile = fmt::format("{}images/{}/Dockerfile", context.settings.directory, image.name.text());
    image.files[relative(dockerfile)] = text;
    if (context.draft.has_secret("", text)) {
      image.files[relative(dockerfile)] = "FROM scratch\nRUN [\"/unfinished\"]\n";
      context.draft.lose(build["dockerfile_inline"].path(),
                         "it has a secret; complete " + relative(dockerfile));
    }
  }
  image.dockerfile = relative(dockerfile);
  image.context = relative(build["context"].text());
  image.set("dockerfile", image.dockerfile);
  if (relative(parent_path(dockerfile)) != image.context) image.set("context", image.context);
  if (build["target"]) image.set("target", build["target"].text());
  for (const auto& argument : build["args"].items()) {
    if (argument) image.put("build_args", argument.key(), argument.text(), argument.path());
  }
  for (const auto& label : build["labels"].items()) {
    image.put("labels", label.key(), label.text(), label.path());
  }
  return image;
}

/// Declares the secret for an entry of `build.secrets`, unless another build has it.
Name declare_build_secret(ComposeContext& context, const Input& secret, const std::string& use) {
  const auto path = secret["file"].text(), variable = secret["environment"].text();
  const auto key = fmt::format("build {} {} {}", secret.key(), path, variable);
  if (const auto known = context.secret_files.find(key); known != context.secret_files.end()) {
    return known->second;
  }

  auto& block = context.draft.add("secret", secret.key());
  context.secret_files.emplace(key, block.name);
  if (!variable.empty()) {
    block.set("from_env", variable);
    return block.name;
  }
  if (const auto file = path.empty() ? LocalFile() : context.settings.inspect(path); file.is_in_project) {
    context.draft.private_paths.insert(path);
    block.secret_value = file.text.value_or("");
  }
  if (block.secret_value.empty()) {
    context.draft.lose(
        use, artifact::advice("the value was not read; pass it to `herdc secret set {}`", block.name.text()));
  }
  return block.name;
}

void add_build_secrets(ComposeContext& context, const Input& project, const Input& build, Block& image) {
  for (const auto& use : build["secrets"].items()) {
    const auto source = use["source"].text();
    const auto secret = declare_build_secret(context, project["secrets"][source], use.path());
    image.put("build_secrets", use["target"].text(source), secret, use.path());
  }
}

/// Returns the references under which Compose and the other Dockerfiles know the image of `service`.
std::vector<std::string> tags_of(const Input& project, const Input& service) {
  auto tags = strings_of(service["build"]["tags"]);
  tags.push_back(service["image"].text(project["name"].text() + "-" + service.key()));
  for (const auto& other : project["services"].items()) {
    for (const auto& named : other["build"]["additional_contexts"].items()) {
      if (named.peek() == "service:" + service.key()) {
        named.accept();
        tags.push_back(named.key());
      }
    }
  }
  return tags;
}

/// Returns the image that the input builds under `reference`, or null.
const Block* find_built(const Draft& draft, const std::string& reference) {
  const auto name = dockerfile::parse_image_name(reference);
  const auto found = std::ranges::find_if(
      draft.blocks, [&](const Block& block) { return name && block.tags.contains(name->text()); });
  return found == draft.blocks.end() ? nullptr : &*found;
}

}  // namespace

Block* declare_build(ComposeContext& context, const ComposeProject& project, const Input& service) {
  const auto build = service["build"];
  if (!build) return nullptr;
  if (service["image"] && !build["dockerfile_inline"] &&
      context.settings.inspect(dockerfile_of(build)).type.empty()) {
    build.accept();
    context.draft.lose(build.path(), "the Dockerfile is missing, so the image comes from its registry");
    return nullptr;
  }
  auto*& image = context.images[description_of(build)];
  if (image == nullptr) {
    image = &add_build(context, service.key(), build);
    add_build_secrets(context, project.model, build, *image);
  }
  for (const auto& tag : tags_of(project.model, service)) {
    if (const auto name = dockerfile::parse_image_name(tag)) image->tags.insert(name->text());
  }
  for (const auto* key : {"cache_from", "cache_to", "no_cache", "pull", "network", "tags"}) {
    if (build[key]) {
      build[key].accept();
      context.draft.approximate(build[key].path(), "herdc decides how to build and name an image");
    }
  }
  return image;
}

/// A Dockerfile wins over `image`, which is often only a name for the result that a stranger may own.
void ServiceConverter::add_image() {
  const auto policy = service_["pull_policy"];
  if (policy) draft_.approximate(policy.path(), "herd.lock pins the image");
  const bool is_never_pulled = policy.text() == "never" || policy.text() == "build";
  if (service_["platform"].text().starts_with("linux/")) {
    draft_.approximate(service_["platform"].path(), "the `architecture` of the hosts selects the image");
  }
  const auto reference = service_["image"].text();
  if (const auto* built = declare_build(context_, project_, service_)) {
    return block_.set("image", built->name, service_["build"].path());
  }
  if (const auto* built = find_built(draft_, reference)) {
    return block_.set("image", built->name, service_["image"].path());
  }
  const auto set_skeleton = [&](const std::string& why) {
    block_.set("image", draft_.add_skeleton(block_.name, service_["image"].path(), why));
  };
  if (reference.empty()) return set_skeleton("the service has neither an `image` nor a `build`");
  const auto name = dockerfile::parse_image_name(reference);
  if (is_never_pulled && name && !name->repository.starts_with("docker.io/library/")) {
    return set_skeleton(
        fmt::format("Compose never pulls {}, so a registry may have another image", reference));
  }
  block_.set("image", with_tag(reference), service_["image"].path());
}

}  // namespace herdc::importer
