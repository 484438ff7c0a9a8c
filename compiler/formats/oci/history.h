#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "compiler/formats/oci/config.h"

/// Infers from an image's history how it was made. History can be forged, so a verdict is evidence, not
/// proof.
namespace herdc::oci {

enum class Verdict { dockerfile, other_builder, unknown, handcrafted };

/// Returns the spelling in herd.lock: "dockerfile", "other-builder", "unknown" or "handcrafted".
std::string_view verdict_name(Verdict verdict);
/// Returns the verdict that `verdict_name` spells as `name`, or std::nullopt.
std::optional<Verdict> parse_verdict(std::string_view name);

struct Classification {
  Verdict verdict = Verdict::unknown;
  /// The zero-based index of the layer that decided the verdict. For a history entry without a layer, it is
  /// the layer below.
  std::size_t layer = 0;
  std::string created_by;  ///< The command in that layer's history entry. May be empty.
  std::string evidence;  ///< One lowercase clause without text from the image, such as "it was built by ko".
};

/// Classifies the image with the configuration `config`.
///
/// Returns `handcrafted` only for positive evidence of a commit or an import. Some distributions publish an
/// imported root layer, which differs from a flattened container only by its labels or its name. Pass the
/// image's fully qualified `repository`, such as "docker.io/library/debian", so that these are recognized.
Classification classify(const ImageConfig& config, std::string_view repository = {});

}  // namespace herdc::oci
