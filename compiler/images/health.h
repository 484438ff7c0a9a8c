#pragma once

#include <string>

#include "compiler/images/contexts.h"

namespace herdc::image {

/// The HEALTHCHECK of an image.
struct InheritedCheck {
  std::string command;   ///< Empty if there is no check.
  std::string interval;  ///< As written in the Dockerfile, such as "30s". Empty if it is not written there.
};

/// Returns the HEALTHCHECK of a workload's image or its nearest ancestor. The command of a third-party base
/// is known if herd.lock records it.
InheritedCheck inherited_check(const model::Model& model, const Contexts& images,
                               const model::Declaration& workload);

/// Returns whether a workload's image is known to have /bin/sh as its shell, because its build has run a
/// command in the shell form. False means that it is unknown.
bool has_shell(const model::Model& model, const Contexts& images, const model::Declaration& workload);

}  // namespace herdc::image
