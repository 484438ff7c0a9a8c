#pragma once

#include <string>

#include "compiler/images/contexts.h"

namespace herdc::image {

/// Returns the reference under which a scheduler pulls an image or a base: by digest, if one is recorded. If
/// there is none, an error has been reported, and the result is a placeholder that cannot be pulled.
inline std::string deployed_reference(const Contexts& images, model::DeclId id) {
  if (const auto built = images.contexts.find(id);
      built != images.contexts.end() && !images.missing_pins.contains(id)) {
    const auto& context = built->second;
    const auto pinned = context.pinned_reference();
    return pinned.empty() ? context.build_tag(context.architectures.front()) : pinned;
  }
  const auto found = images.references.find(id);
  return found == images.references.end() ? "(unresolved)" : found->second;
}

}  // namespace herdc::image
