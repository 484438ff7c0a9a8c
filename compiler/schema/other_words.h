#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "compiler/schema/schema.h"

namespace herdc::schema {

/// How a block says what Marathon calls `word`, in either of its spellings: "upgrade" for `upgradeStrategy`
/// in an app, "marathon { require_ports = … }" for `requirePorts`. Nothing for other words.
std::optional<std::string> instead_of(BlockType owner, std::string_view word);

/// Our field for one that has another name elsewhere and means just the same: `host_port` for a port's
/// `hostPort`.
std::optional<std::string_view> same_field(BlockType owner, std::string_view word);

/// A sentence for a word whose meaning no field of the block has alone: `memswap_limit`. "" for others.
std::string_view told_apart(BlockType owner, std::string_view word);

/// Returns the current name of a field of `owner` that was renamed, or std::nullopt for any other name.
std::optional<std::string_view> renamed_field(BlockType owner, std::string_view old_name);

/// Returns the current name of a type that was renamed, or std::nullopt for any other name.
std::optional<std::string_view> renamed_type(std::string_view old_name);

/// `backoff_seconds` for `backoffSeconds`.
std::string snake_case(std::string_view camel);

}  // namespace herdc::schema
