#pragma once

#include "compiler/images/third_party.h"

namespace herdc::image {

/// Reports each image that cannot run on the hosts of a workload that uses it, and each group that would be
/// installed with a system for another architecture.
void check_architectures(const model::Model& model, const std::vector<ThirdPartyImage>& third_party,
                         DiagnosticSink& sink);

}  // namespace herdc::image
