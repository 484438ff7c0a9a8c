#pragma once

#include "compiler/formats/artifact/lines.h"
#include "compiler/model/model.h"

namespace herdc::runbook {

/// Adds the procedures for the `dns`, `dhcp` and `pxe` blocks. Adds nothing if the cluster has none of them.
void add_network_services(artifact::Lines& lines, const model::Model& model);

}  // namespace herdc::runbook
