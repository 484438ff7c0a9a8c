#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "compiler/output/manifest.h"

/// The members of `files`, which are nearly all of a manifest, in the one layout that herdc gives them.
namespace herdc::output {

inline constexpr std::string_view before_rows = "{\n  \"files\": {";

/// From the line feed before it to the comma behind it.
void append_row(std::string& rows, std::string_view path, const FileFacts& file);

/// Takes from the front of `rows` what `append_row` would have written, if it has no escape and only ASCII.
/// All else is left to the reader of JSON, which takes five times as long. Whether path and digest are such
/// is not asked.
std::optional<std::pair<std::string, FileFacts>> take_row(std::string_view& rows);

}  // namespace herdc::output
