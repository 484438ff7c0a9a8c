#include "tools/audit/expectations.h"

#include <algorithm>

#include "compiler/model/build_options.h"

namespace herdc::tools {
namespace {

void set_third_party_base(ExpectedBuild& build, const dockerfile::Reference& from,
                          const model::Verdicts& verdicts) {
  if (from.text == "scratch") {
    build.base.diff_ids.emplace();
    return;
  }
  const auto name = dockerfile::parse_image_name(from.text);
  if (!name) return;
  build.base_repository = name->repository;
  const auto platforms = verdicts.find(name->repository + "@" + name->digest);
  if (platforms == verdicts.end()) return;
  const auto inspection = platforms->second.find(from.platform);
  if (inspection == platforms->second.end() || inspection->second.id.empty()) return;
  build.base.diff_ids = inspection->second.layers;
  build.base.on_build = inspection->second.on_build;
}

void add_expected_builds(const pipeline::Cluster& cluster, std::vector<ExpectedBuild>& builds) {
  const auto first = builds.size();
  std::map<std::pair<std::string, std::string>, std::size_t> by_reference;  // and by architecture
  for (const auto& [id, context] : cluster.images.contexts) {
    for (const auto& architecture : context.architectures) {
      const auto& image = cluster.model[id];
      by_reference[{context.reference, architecture}] = builds.size();
      builds.push_back({cluster.tree.name,
                        image.name,
                        image.span,
                        &context,
                        dockerfile::parse(context.files.front().bytes),
                        model::build_options(model::ImageView(image), architecture),
                        std::nullopt,
                        {},
                        "",
                        architecture,
                        &cluster,
                        id});
    }
  }
  const auto added = std::span(builds).subspan(first);
  for (auto& build : added) {
    const auto from = dockerfile::first_from(build.dockerfile, build.options);
    if (const auto parent = by_reference.find({from.text, build.architecture});
        parent != by_reference.end()) {
      build.parent = parent->second;
    } else {
      set_third_party_base(build, from, cluster.model.pins.verdicts);
    }
  }
  for (auto& build : added) {
    for (auto below = build.parent; below; below = builds[*below].parent) {
      build.base = builds[*below].base;
      build.base_repository = builds[*below].base_repository;
    }
  }
}

}  // namespace

Expectations expectations_of(const pipeline::Compilation& compilation) {
  Expectations result{true, {}, {}};
  for (const auto& cluster : compilation.clusters) {
    add_expected_builds(cluster, result.builds);
    for (const auto& image : cluster.third_party) {
      if (!image.digest.empty()) {
        result.pins.push_back({image.name, image.digest, image.inspection ? image.inspection->id : ""});
      }
    }
  }
  return result;
}

std::vector<const ExpectedBuild*> chain_of(const ExpectedBuild& build, const Expectations& expectations) {
  std::vector chain{&build};
  while (const auto parent = chain.front()->parent) {
    chain.insert(chain.begin(), &expectations.builds[*parent]);
  }
  return chain;
}

Span origin_of(const ExpectedBuild& build, dockerfile::Range range) {
  const auto& file = build.context->files.front();
  const auto before = std::string_view(file.bytes).substr(0, range.begin);
  const auto line = static_cast<std::size_t>(std::ranges::count(before, '\n'));
  return line < file.origins.size() && !file.origins[line].empty() ? file.origins[line].front() : build.span;
}

}  // namespace herdc::tools
