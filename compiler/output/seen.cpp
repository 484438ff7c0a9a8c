#include "compiler/output/seen.h"

#include "compiler/output/paths.h"

namespace herdc::output {
namespace {

Seen look_at(const Directory& tree) {
  const auto entry = tree.entry(std::string(manifest_name));
  DiagnosticSink unread;  // whoever writes the tree reads a bad manifest again, and says so
  auto manifest = read_manifest(tree, unread);
  if (!entry || !manifest || !*manifest) return {};
  return {*entry, std::make_shared<const Manifest>(std::move(**manifest))};
}

}  // namespace

std::shared_ptr<const Manifest> Seen::manifest_of(const Directory& tree) const {
  const auto now = tree.entry(std::string(manifest_name));
  return now && *now == entry ? manifest : nullptr;
}

const Seen& SeenTrees::of(const std::string& name) const {
  static const Seen nothing;
  const auto found = by_name.find(name);
  return found == by_name.end() ? nothing : found->second;
}

SeenTrees look_at_trees(const std::string& output_directory, const std::atomic<bool>& enough) {
  SeenTrees trees;
  const auto output = Directory::open(output_directory);
  const auto names = output ? output->names() : Result<std::vector<std::string>>(output.failure());
  for (const auto& name : names ? *names : std::vector<std::string>{}) {
    const auto tree = output->open_below(name);
    if (tree && !is_stage_name(name) && !enough) trees.by_name[name] = look_at(*tree);
  }
  return trees;
}

}  // namespace herdc::output
