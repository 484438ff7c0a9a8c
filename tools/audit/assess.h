#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/oci/archive.h"
#include "compiler/formats/oci/history.h"
#include "compiler/support/diagnostics/sink.h"
#include "tools/audit/compare.h"
#include "tools/audit/expectations.h"

namespace herdc::tools {

/// What an audit could establish about an image. Each level includes the ones before it, except that a pinned
/// third-party image is `recorded` although its Dockerfile is not available, and that a `reproduced` image
/// needs no entry in herd.lock.
enum class Level { none, consistent, matches, recorded, reproduced };

/// The names of the levels in `--require` and in JSON, in the order of `Level`.
inline constexpr std::array<std::string_view, 5> level_names = {"none", "consistent", "matches", "recorded",
                                                                "reproduced"};

inline std::string_view level_name(Level level) {
  return level_names[static_cast<std::size_t>(level)];
}

/// The layer that shows that an image did not come from its Dockerfile.
struct LayerEvidence {
  std::size_t layer = 0;  ///< Counted from 1.
  std::size_t layer_count = 0;
  std::string diff_id;
  std::string created_by;
  std::vector<std::string> files;  ///< The most telling first. A deleted path ends in " (deleted)".
  std::size_t file_count = 0;      ///< May exceed the size of `files`.
};

/// Returns one clause about the origin of the layer, and one about its files.
std::array<std::string, 2> describe_layer(const LayerEvidence& evidence);

/// The result of auditing one image.
struct Assessment {
  std::string source;  ///< The archive or engine that holds the image.
  std::string id;
  std::vector<std::string> names;
  Level level = Level::none;
  oci::Verdict verdict = oci::Verdict::unknown;
  std::string declaration;  ///< The image of the project or the pin that it corresponds to; may be empty.
  std::string reason;       ///< Why it did not reach the next level; empty at the highest one that was tried.
  bool is_base_verified = true;  ///< False if it matches, but herd.lock does not list the layers of its base.
  std::optional<LayerEvidence> evidence;
  const ExpectedBuild* build = nullptr;  ///< The image of the project whose Dockerfile it matches, if any.
  std::optional<Comparison> comparison;  ///< With a new build of `build`.
  std::vector<diagnostics::Diagnostic> diagnostics;

  /// Returns its first name, or its abbreviated ID.
  std::string title() const;
};

/// Abbreviates a digest to "sha256:" and 12 digits.
inline std::string short_digest(const std::string& digest) {
  return digest.substr(0, 19);
}

/// Returns whether an engine may call `image` by `digest`. The classic image store uses the digest of the
/// configuration as the ID, and the containerd store that of the manifest or index.
inline bool has_digest(const oci::Image& image, const std::string& digest) {
  return image.id == digest || image.digests.contains(digest);
}

/// Determines the level of `image`, and reports evidence against it as errors in the result.
///
/// An image with the recorded ID or the tag of one of the project's images must match that image's
/// Dockerfile. Any other image is compared with all Dockerfiles, and it is no error if none matches; the
/// result then describes the difference from the closest one.
Assessment assess(const oci::Image& image, const Expectations& expectations);

/// Like `assess`, for an image that is claimed to be a new build of `build`. Ignores what herd.lock records.
Assessment assess_new_build(const oci::Image& image, const ExpectedBuild& build,
                            const Expectations& expectations);

/// Compares `image` with a new build of `assessment.build`, and raises its level or reports the differences.
/// Both images need `oci::Detail::entries`. `rebuilt` is the result of `rebuild_image`, and may be a failure.
void assess_rebuild(Assessment& assessment, const oci::Image& image, const Result<oci::Image>& rebuilt,
                    const Expectations& expectations);

/// Applies `--require`: afterwards, `assessment` has an error exactly if it is below `required`. A pinned
/// third-party image meets every requirement, because it cannot be rebuilt.
void require_level(Assessment& assessment, Level required);

}  // namespace herdc::tools
