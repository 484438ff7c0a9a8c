#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "compiler/model/schema/docker_options.h"
#include "compiler/model/schema/schema.h"

/// The equivalents of field names that come from Docker, Compose, Marathon or Mesos.
namespace herdc::schema {

/// What herd has instead of a field of another tool. At least one of the first three members is set.
struct Equivalent {
  /// The field that takes the same value, if its type fits: "memory", or "log.driver" for one in a sub-block.
  std::string path = {};
  /// The hint for any other value. The source in its backticks must compile; tests/cli/check/hints.py pastes
  /// it.
  std::string_view advice = {};
  const DockerOption* docker_flag = nullptr;
  bool is_exact = false;  ///< `path` has the same meaning, so `--fix` may write it
};

/// Looks up `word`, in camelCase or snake_case, for a block or record of type `owner`. Returns std::nullopt
/// for a word that no other tool is known to use there.
std::optional<Equivalent> find_equivalent(BlockType owner, std::string_view word);

/// Converts camelCase to snake_case.
std::string snake_case(std::string_view camel);

}  // namespace herdc::schema
