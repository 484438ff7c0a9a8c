#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "compiler/model/schema/schema.h"

/// Suggestions for unknown fields whose names come from Docker, Compose or Marathon.
namespace herdc::schema {

/// Returns the herd syntax to use instead of `word`, which may be in camelCase or snake_case: "upgrade" for
/// `upgradeStrategy`, "marathon { require_ports = … }" for `requirePorts`. Returns std::nullopt for other
/// words.
std::optional<std::string> replacement_for(BlockType owner, std::string_view word);

/// Returns the field that has exactly the meaning of `word`, such as `listen` for a port's `containerPort`.
std::optional<std::string_view> synonym_of(BlockType owner, std::string_view word);

/// Returns a hint for a word that has no single equivalent, such as `memswap_limit`, and "" for other words.
std::string_view hint_for_foreign_field(BlockType owner, std::string_view word);

/// Converts camelCase to snake_case.
std::string snake_case(std::string_view camel);

}  // namespace herdc::schema
