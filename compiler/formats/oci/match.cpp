#include "compiler/formats/oci/match.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "compiler/formats/dockerfile/stages.h"
#include "compiler/formats/oci/created_by.h"

namespace herdc::oci {
namespace {

/// An instruction that the history should record. FROM marks the boundary between two stages.
struct ExpectedStep {
  dockerfile::Instruction instruction;
  std::size_t build;
  bool in_file = true;  ///< False for a trigger of the base image, and for the end of the last stage.
};

/// Returns the steps in the order in which builders run them: ONBUILD triggers follow the next FROM.
std::vector<ExpectedStep> expected_steps(std::span<const DockerfileBuild> builds, const BaseImage& base) {
  std::vector<ExpectedStep> steps, triggers;
  for (const auto& text : base.on_build) {
    for (auto& trigger : dockerfile::parse(text).instructions) {
      triggers.push_back({std::move(trigger), 0, false});
    }
  }
  for (std::size_t build = 0; build < builds.size(); ++build) {
    for (const auto& instruction : dockerfile::stage_chain(builds[build].file, builds[build].options)) {
      steps.push_back({instruction, build});
      for (const auto& trigger : instruction.trigger) triggers.push_back({trigger, build});
      if (instruction.keyword == "FROM") {
        for (auto& trigger : std::exchange(triggers, {})) steps.push_back(std::move(trigger));
      }
    }
  }
  if (!steps.empty()) steps.push_back({steps.front().instruction, builds.size() - 1, false});
  return steps;
}

/// A history entry, with the number of layers below it.
struct PlacedEntry {
  const HistoryEntry* entry;
  std::size_t below;
};

/// Counts layers from the top, because a base may have no history. BuildKit then appends entries for the
/// base's layers, which are left out.
std::vector<PlacedEntry> placed_entries(const ImageConfig& config) {
  std::vector<PlacedEntry> placed;
  auto below = config.diff_ids.size();
  for (auto entry = config.history.rbegin(); entry != config.history.rend(); ++entry) {
    if (entry->comment.starts_with("buildkit.exporter.image.")) continue;
    if (!entry->empty_layer && below-- == 0) break;
    placed.push_back({&*entry, below});
  }
  std::ranges::reverse(placed);
  return placed;
}

/// Returns whether a builder adds `entry` at the end of a stage: for `--label`, for `--squash`, or in
/// buildah for a stage without instructions.
bool ends_stage(const HistoryEntry& entry) {
  const auto keyword = recorded_keyword(entry.created_by);
  if (keyword == "LABEL") return true;
  if (entry.created_by.empty()) {
    return entry.comment.starts_with("merge sha256:") || entry.comment.starts_with("create new from sha256:");
  }
  return keyword.empty() || (entry.created_by == "/bin/sh" && entry.empty_layer);
}

/// The ways in which the steps so far can be aligned with the history: maps the index of the next entry to
/// the index of the first entry above the base. There can be several, because some entries are optional.
using Alignments = std::map<std::size_t, std::size_t>;

Alignments first_alignments(const std::vector<PlacedEntry>& history, std::size_t layers,
                            std::optional<std::size_t> base_layers) {
  Alignments alignments;
  for (std::size_t next = 0; next <= history.size(); ++next) {
    if (!base_layers || *base_layers == (next < history.size() ? history[next].below : layers)) {
      alignments[next] = next;
    }
  }
  return alignments;
}

Alignments advance(const Alignments& alignments, const dockerfile::Instruction& instruction,
                   const std::vector<PlacedEntry>& history) {
  const bool boundary = instruction.keyword == "FROM";
  // BuildKit does not record ONBUILD.
  auto result = boundary || instruction.keyword == "ONBUILD" ? alignments : Alignments{};
  // A boundary takes any number of entries, so its loop also visits the alignments that it inserts.
  for (const auto& [next, first] : boundary ? result : alignments) {
    if (next == history.size()) break;
    const auto& entry = *history[next].entry;
    if (boundary ? ends_stage(entry) : records(entry.created_by, instruction)) {
      result.emplace(next + 1, first);
    }
  }
  return result;
}

Mismatch mismatch_at(const PlacedEntry& placed, std::string reason) {
  Mismatch mismatch{std::move(reason)};
  if (!placed.entry->empty_layer) mismatch.layer = placed.below;
  mismatch.created_by = placed.entry->created_by;
  return mismatch;
}

Mismatch missing_step(const ExpectedStep& step, std::span<const PlacedEntry> rest) {
  const auto wanted = fmt::format("the {} instruction{}", step.instruction.keyword,
                                  step.in_file ? "" : " that the base image defers with ONBUILD");
  auto mismatch = rest.empty() ? Mismatch{fmt::format("the history ends before {}", wanted)}
                               : mismatch_at(rest.front(), fmt::format("the history differs at {}", wanted));
  mismatch.build = step.build;
  if (step.in_file) mismatch.range = step.instruction.range;
  return mismatch;
}

std::optional<Mismatch> compare_base(const ImageConfig& config, const std::vector<std::string>& base) {
  const auto [own, expected] = std::ranges::mismatch(config.diff_ids, base);
  if (expected == base.end()) return std::nullopt;
  Mismatch mismatch{"the image is not built on the pinned base"};
  if (own != config.diff_ids.end()) mismatch.layer = static_cast<std::size_t>(own - config.diff_ids.begin());
  return mismatch;
}

bool mentions(const std::vector<ExpectedStep>& steps, std::string_view name) {
  const auto has_name = [&](const dockerfile::Word& word) {
    return word.text.find(name) != std::string::npos;
  };
  return std::ranges::any_of(steps, [&](const ExpectedStep& step) {
    return has_name(step.instruction.arguments) ||
           std::ranges::any_of(step.instruction.heredocs, has_name, &dockerfile::Heredoc::body);
  });
}

/// Checks the files of each layer against the instructions since the previous layer. There can be several,
/// because buildah without `--layers` puts a whole stage into the layer of its last instruction.
std::optional<Mismatch> compare_files(std::span<const PlacedEntry> history,
                                      std::span<const LayerFiles> layers,
                                      const std::vector<ExpectedStep>& steps) {
  // Only an interactive shell writes its history. Other session files, such as .viminfo, also come from
  // installers.
  const auto is_unexplained = [&](const std::string& path) {
    return path.ends_with("sh_history") && !mentions(steps, path.substr(path.rfind('/') + 1));
  };
  bool runs = false, copies = false;
  for (const auto& placed : history) {
    const auto keyword = recorded_keyword(placed.entry->created_by);
    runs |= keyword == "RUN";
    copies |= keyword == "COPY" || keyword == "ADD";
    if (placed.entry->empty_layer || placed.below >= layers.size()) continue;
    const auto& files = layers[placed.below];
    if (!runs && !copies && files.written_count + files.removed_count > 0) {
      return mismatch_at(placed, "a layer changes files, although its instruction cannot");
    }
    if (!copies && std::ranges::any_of(files.session_files, is_unexplained)) {
      return mismatch_at(placed, "a layer contains the history of an interactive shell");
    }
    runs = copies = false;
  }
  return std::nullopt;
}

bool starts_from_scratch(const DockerfileBuild& build) {
  const auto stages = dockerfile::resolve_stages(build.file, build.options);
  return stages.target && stages.stages[*stages.target].starts_empty;
}

}  // namespace

std::optional<Mismatch> match(const ImageConfig& config, std::span<const DockerfileBuild> builds,
                              const BaseImage& base, std::span<const LayerFiles> layers) {
  const bool from_scratch = !builds.empty() && starts_from_scratch(builds.front());
  const auto start = from_scratch ? BaseImage{std::vector<std::string>{}} : base;
  const auto steps = expected_steps(builds, start);
  if (steps.empty()) return Mismatch{"the Dockerfile has no target stage"};
  if (config.history.size() > max_history_entries) return Mismatch{"the history is implausibly long"};
  if (start.diff_ids) {
    if (auto mismatch = compare_base(config, *start.diff_ids)) return mismatch;
  }

  const auto history = placed_entries(config);
  const auto base_layers = start.diff_ids ? std::optional(start.diff_ids->size()) : std::nullopt;
  auto alignments = first_alignments(history, config.diff_ids.size(), base_layers);
  if (alignments.empty()) return Mismatch{"the history does not account for every layer", base_layers};

  const auto rest = [&] { return std::span(history).subspan(alignments.rbegin()->first); };
  std::optional<Mismatch> mismatch;
  std::size_t matched = 0;
  for (const auto& step : steps) {
    auto next = advance(alignments, step.instruction, history);
    if (next.empty()) {
      mismatch = missing_step(step, rest());
      break;
    }
    alignments = std::move(next);
    if (step.instruction.keyword != "FROM") ++matched;
  }
  if (!mismatch && !rest().empty()) {
    mismatch = mismatch_at(rest().front(), "the history continues after the last instruction");
  }
  if (!mismatch) {
    mismatch = compare_files(std::span(history).subspan(alignments.rbegin()->second), layers, steps);
  }
  if (mismatch) mismatch->matched = matched;
  return mismatch;
}

}  // namespace herdc::oci
