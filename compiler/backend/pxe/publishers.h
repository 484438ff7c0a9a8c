#pragma once

#include "compiler/backend/pxe/installation.h"

namespace herdc::pxe {

/// Adds a service for each image of `roles`, which runs that image on the boot servers. It packs the image
/// into a volume, and is healthy while the result is intact; see stdlib/host/image/std/herd-image.sh. The
/// image is thereby built, delivered and monitored like that of any service.
///
/// Returns the `mounts` through which the boot server reads the volumes. References into `model` become
/// invalid.
model::Map add_publishers(model::Model& model, model::DeclId pxe, const std::vector<Role>& roles,
                          ProvenanceGraph* provenance);

}  // namespace herdc::pxe
