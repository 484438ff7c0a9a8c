#include "tools/audit/compare.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "compiler/formats/oci/created_by.h"
#include "compiler/formats/oci/file_tree.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"
#include "tools/audit/debian_packages.h"

namespace herdc::tools {
namespace {

using Chain = std::vector<const ExpectedBuild*>;
using EntryKind = oci::TarEntry::Kind;
using TreeFile = oci::FileTree::File;

/// The instruction that created a layer.
struct LayerStep {
  std::string instruction;
  Span span;
  bool can_vary = false;  ///< False if it copies the context, or is not in the project's Dockerfiles.
};

LayerStep layer_step(const dockerfile::Instruction& instruction, const ExpectedBuild& build) {
  constexpr std::size_t max_length = 120;
  auto words = split(instruction.arguments.text, " ");
  std::erase(words, "");
  auto text = instruction.keyword + " " + join(words, " ");
  if (text.size() > max_length) text = fmt::format("{:.{}}…", text, max_length);
  return {text, origin_of(build, instruction.range),
          instruction.keyword == "RUN" || !instruction.sources.empty()};
}

/// Returns the step of each layer. Aligns the history with the instructions from the top, where both end.
std::vector<LayerStep> layer_steps(const oci::ImageConfig& config, const Chain& chain) {
  std::vector<std::pair<dockerfile::Instruction, const ExpectedBuild*>> instructions;
  for (const auto* build : chain) {
    for (auto& instruction : dockerfile::stage_chain(build->dockerfile, build->options)) {
      const auto& keyword = instruction.keyword;
      if (keyword == "RUN" || keyword == "COPY" || keyword == "ADD" || keyword == "WORKDIR") {
        instructions.emplace_back(std::move(instruction), build);
      }
    }
  }

  std::vector<LayerStep> steps(config.diff_ids.size(), {"the base image", chain.front()->span});
  auto step = steps.rbegin();
  for (const auto& entry : config.history | std::views::reverse) {
    if (step == steps.rend() || instructions.empty()) break;
    if (entry.comment.starts_with("buildkit.exporter.image.")) continue;  // for a base without a history
    const bool is_known = oci::records(entry.created_by, instructions.back().first);
    if (!entry.empty_layer) {
      *step++ = is_known ? layer_step(instructions.back().first, *instructions.back().second)
                         : LayerStep{fmt::format("{:.120}", entry.created_by), chain.back()->span};
    }
    if (is_known) instructions.pop_back();
  }
  return steps;
}

/// One of the two images.
struct ComparedImage {
  oci::FileTree tree;
  std::vector<LayerStep> steps;

  ComparedImage(const oci::Image& image, const Chain& chain)
      : tree(oci::apply_layers(image.entries)), steps(layer_steps(image.config, chain)) {}

  const TreeFile* find(std::string_view path) const {
    const auto found = tree.files.find(path);
    return found == tree.files.end() ? nullptr : &found->second;
  }

  /// Returns the last layer that wrote or deleted `path`.
  std::optional<std::size_t> last_layer(std::string_view path) const {
    if (const auto* file = find(path)) return file->layer;
    const auto removed = tree.removed.find(path);
    return removed == tree.removed.end() ? std::nullopt : std::optional(removed->second);
  }
};

std::string describe_type(const oci::LayerEntry& entry) {
  switch (entry.kind) {
    case EntryKind::directory:
      return "a directory";
    case EntryKind::symlink:
      return "a symbolic link to " + entry.target;
    case EntryKind::hardlink:
      return "a hard link to " + entry.target;
    case EntryKind::other:
      return "a " + entry.device;
    default:
      return "a regular file";
  }
}

/// Lists the differences in everything but the contents.
std::vector<std::string> attribute_differences(const oci::LayerEntry& audited,
                                               const oci::LayerEntry& rebuilt) {
  if (describe_type(audited) != describe_type(rebuilt)) {
    return {fmt::format("{:.200} instead of {:.200}", describe_type(audited), describe_type(rebuilt))};
  }
  std::vector<std::string> found;
  if (audited.mode != rebuilt.mode) {
    found.push_back(fmt::format("mode {:o} instead of {:o}", audited.mode, rebuilt.mode));
  }
  if (audited.uid != rebuilt.uid || audited.gid != rebuilt.gid) {
    found.push_back(
        fmt::format("owner {}:{} instead of {}:{}", audited.uid, audited.gid, rebuilt.uid, rebuilt.gid));
  }
  if (audited.xattrs != rebuilt.xattrs) found.emplace_back("other extended attributes");
  return found;
}

/// Returns "" if the files are equal. One of them may be null.
std::string describe_difference(const TreeFile* audited, const TreeFile* rebuilt) {
  if (audited == nullptr) return "only in the new build";
  if (rebuilt == nullptr) return "only in the image";
  auto found = attribute_differences(*audited->entry, *rebuilt->entry);
  if (audited->entry->kind == rebuilt->entry->kind && audited->entry->digest != rebuilt->entry->digest) {
    found.emplace_back("other contents");
  }
  return join(found, ", ");
}

/// Returns whether a file is a directory, or a regular file that is neither executable nor privileged.
bool is_plain_data(const oci::LayerEntry& entry) {
  constexpr unsigned executable_or_special = 07111;
  return entry.xattrs.empty() &&
         (entry.kind == EntryKind::directory ||
          (entry.kind == EntryKind::regular && (entry.mode & executable_or_special) == 0));
}

class FileComparer {
 public:
  FileComparer(const oci::Image& audited, const oci::Image& rebuilt, const Chain& chain)
      : audited_(audited, chain), rebuilt_(rebuilt, chain), packages_(audited_.tree, rebuilt_.tree) {
    const auto& layers = audited.config.diff_ids;
    const auto first_own = std::ranges::mismatch(layers, rebuilt.config.diff_ids).in1;
    shared_layers_ = static_cast<std::size_t>(first_own - layers.begin());
    for (const auto* build : chain) {
      for (const auto path : model::ImageView(build->compiled->model[build->id]).volatile_files()) {
        volatile_paths_.push_back(*path);
      }
    }
  }

  std::vector<StepDifferences> run() {
    for (const auto& [path, file] : audited_.tree.files) compare(path);
    for (const auto& [path, file] : rebuilt_.tree.files) {
      if (audited_.find(path) == nullptr) compare(path);
    }
    for (const auto& [path, layer, reason] : audited_.tree.ambiguities) {
      if (layer < shared_layers_) continue;  // an engine resolves it alike for both images
      add(audited_, layer, {fmt::format("/{}", path), fmt::format("ambiguous, because {}", reason), ""});
    }
    std::vector<StepDifferences> steps;
    for (auto& [key, step] : by_step_) steps.push_back(std::move(step));
    return steps;
  }

 private:
  void compare(std::string_view path) {
    auto text = describe_difference(audited_.find(path), rebuilt_.find(path));
    if (text.empty()) return;
    FileDifference file{fmt::format("/{}", path), std::move(text), packages_.explain(path)};
    file.is_volatile = is_declared_volatile(file.path) && file.explanation.empty() && can_be_volatile(path);
    const auto layer = audited_.last_layer(path), rebuilt_layer = rebuilt_.last_layer(path);
    if (layer && (*layer >= shared_layers_ || !rebuilt_layer)) {
      add(audited_, *layer, std::move(file));
    } else {
      add(rebuilt_, *rebuilt_layer, std::move(file));
    }
  }

  void add(const ComparedImage& image, std::size_t layer, FileDifference file) {
    const auto& step = image.steps[layer];
    auto& differences = by_step_[{layer, step.instruction}];
    differences.instruction = step.instruction;
    differences.span = step.span;
    differences.files.push_back(std::move(file));
  }

  bool is_declared_volatile(const std::string& path) const {
    return std::ranges::any_of(volatile_paths_, [&](const auto& declared) {
      return path == declared || path.starts_with(declared + "/");
    });
  }

  /// Returns whether two honest builds can differ like this. A declaration must not hide an edited program.
  bool can_be_volatile(std::string_view path) const {
    const auto *audited = audited_.find(path), *rebuilt = rebuilt_.find(path);
    if (audited != nullptr && !is_plain_data(*audited->entry)) return false;
    if (rebuilt == nullptr) return true;
    if (audited != nullptr && !attribute_differences(*audited->entry, *rebuilt->entry).empty()) return false;
    return is_plain_data(*rebuilt->entry) && rebuilt_.steps[rebuilt->layer].can_vary &&
           !packages_.is_packaged(path);
  }

  const ComparedImage audited_, rebuilt_;
  const PackageChanges packages_;
  std::size_t shared_layers_ = 0;  ///< The number of lowest layers that are the same in both images.
  std::vector<std::string> volatile_paths_;
  std::map<std::pair<std::size_t, std::string_view>, StepDifferences> by_step_;  ///< by layer and instruction
};

std::vector<SettingDifference> compare_settings(oci::Settings audited, oci::Settings rebuilt) {
  for (const auto& [name, value] : rebuilt) audited.try_emplace(name);
  std::vector<SettingDifference> differences;
  for (const auto& [name, value] : audited) {
    if (value != rebuilt[name]) differences.push_back({name, value, rebuilt[name]});
  }
  return differences;
}

}  // namespace

Comparison compare_images(const oci::Image& audited, const oci::Image& rebuilt, const Chain& chain) {
  return {FileComparer(audited, rebuilt, chain).run(), compare_settings(audited.settings, rebuilt.settings)};
}

}  // namespace herdc::tools
