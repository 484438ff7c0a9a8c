#pragma once

#include <functional>

#include "compiler/formats/oci/archive.h"
#include "tools/lock/registry_logins.h"

namespace herdc::pin {

/// Reads a build for its audit. If it has been pushed, and large layers of it are `tools::KnownLayers`, reads
/// only the others from the registry, because an engine cannot export single layers. Otherwise, and after any
/// failure, returns the result of `read_all`. See `oci::Budget` for the allowance.
Result<oci::Image> read_new_layers(const model::Build& build, std::uint64_t unpack_allowance,
                                   const std::function<Result<oci::Image>()>& read_all,
                                   RegistryLogins& logins, Environment& environment);

}  // namespace herdc::pin
