#pragma once

#include <string_view>

namespace herdc::docker {

/// How a flag of `docker run` is compared. runtime/docker/flags.tsv describes the kinds, and is the table
/// that both the runtime and this function read.
enum class FlagKind { single, named, list, update, raise };

/// Returns the kind of a flag, whose `name` has no leading dashes.
FlagKind kind_of_flag(std::string_view name);

}  // namespace herdc::docker
