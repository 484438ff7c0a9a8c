#pragma once

#include <string>
#include <string_view>

#include "compiler/support/diagnostics/catalog.h"

namespace herdc::tools {

/// Returns the Markdown page of `code`, embedded from docs/diagnostics, or "" if there is none.
std::string_view page_of(const diagnostics::Code& code);

/// Returns the heading of the page, such as "HERD3001: unknown field".
std::string title_of(const diagnostics::Code& code);

/// Replaces the paths "docs/…" in `text` with those of the installed manual. If the program has no manual,
/// they stay relative to herdc's repository.
std::string with_installed_paths(std::string_view text);

/// Returns the page of `code` for a reader outside docs/diagnostics, with links as in `with_installed_paths`.
std::string linked_page_of(const diagnostics::Code& code);

}  // namespace herdc::tools
