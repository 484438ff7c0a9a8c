#include "tools/lock/shared_builds.h"

#include <fmt/format.h>

#include <algorithm>

namespace herdc::pin {
namespace {

/// Returns the entry of `builds` that has the inputs of an image of `cluster`, or null if `cluster` must not
/// run it. An image contains files of its parents, so they must qualify too.
const model::Build* find_shareable(const pipeline::Cluster& cluster, model::DeclId id,
                                   const std::string& architecture,
                                   const std::map<std::string, model::Build>& builds) {
  const auto& context = cluster.images.contexts.at(id);
  const auto found = builds.find(image::build_key(cluster.model[id].name, architecture));
  if (found == builds.end()) return nullptr;
  const auto& build = found->second;
  if (build.reference != context.reference || build.context != context.checkout_digest) return nullptr;
  if (build.is_exclusive || !context.secrets.empty()) return nullptr;
  for (const auto parent : context.parents) {
    if (find_shareable(cluster, parent, architecture, builds) == nullptr) return nullptr;
  }
  return &build;
}

/// Another cluster does not count, because images/gc.sh removes only the images with the label of its own.
bool is_other_environment(const std::string& tree, const pipeline::Cluster& cluster) {
  const auto& name = cluster.model[cluster.model.cluster].name;
  return tree != cluster.tree.name && (tree == name || tree.starts_with(name + "-"));
}

}  // namespace

SharedBuilds find_shared_builds(const pipeline::Cluster& cluster, const pipeline::Compilation& compilation,
                                BuildReader& reader) {
  SharedBuilds shared;
  const auto expectations = tools::expectations_of(compilation);
  for (const auto& expected : expectations.builds) {
    if (expected.compiled != &cluster || expected.context->is_recorded(expected.architecture)) continue;
    const auto key = image::build_key(expected.name, expected.architecture);
    std::string note;
    for (const auto& [tree, builds] : compilation.lowered.lock.builds) {
      if (!is_other_environment(tree, cluster)) continue;
      const auto* build = find_shareable(cluster, expected.id, expected.architecture, builds);
      if (build == nullptr) continue;
      DiagnosticSink reasons;
      if (!build->digest.empty() || reader.read(expected, *build, reasons)) {
        shared.builds[key] = *build;
        note = fmt::format("{} uses the build of {} that was made for {}", cluster.tree.name, key, tree);
        break;
      }
      note = fmt::format("{} is built again, because this machine lacks its build for {}", key, tree);
    }
    if (!note.empty()) shared.notes.push_back(note);
  }
  return shared;
}

}  // namespace herdc::pin
