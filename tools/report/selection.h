#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "compiler/support/base/file_system.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::tools {

/// The `--select`, `--ignore` and `--error-on` settings. Each entry is a code or a prefix, such as `HERD41`.
/// An unset list is std::nullopt.
struct Selection {
  std::optional<std::vector<std::string>> select;
  std::optional<std::vector<std::string>> ignore;
  std::optional<std::vector<std::string>> error_on;  ///< also accepts `warning` and `error`
  /// `build-after-merge` in herd.toml: a job commits the generated files, so they lag behind the source.
  bool builds_after_merge = false;
};

/// Merges two selections; lists set in `upper` take precedence.
Selection merge_selections(const Selection& upper, const Selection& lower);

/// Returns the numbers of the opt-in rules that `selection` enables.
std::set<int> enabled_optional_rules(const Selection& selection);

/// Returns an error message if `word` is neither a code nor a code prefix, and "" otherwise.
std::string validate_code(const std::string& word);
/// Works like `validate_code`, but also accepts `warning` and `error`.
std::string validate_error_on(const std::string& word);

/// Returns true if diagnostics with `code` should be reported.
bool is_selected(const diagnostics::Code& code, const Selection& selection);
/// Returns the numbers of all codes that are not selected.
std::set<int> hidden_codes(const Selection& selection);

/// Returns true if `diagnostic` is an error, or a warning matched by `--error-on`.
bool fails_check(const diagnostics::Diagnostic& diagnostic, const Selection& selection);

inline constexpr std::string_view settings_file = "herd.toml";

/// Reads the defaults for `herdc check` from the project's herd.toml. Returns an empty selection if there is
/// no such file, and a failure with the line number if it is invalid.
Result<Selection> read_settings(const FileSystem& project);

}  // namespace herdc::tools
