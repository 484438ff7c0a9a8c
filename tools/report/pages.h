#pragma once

#include <string>
#include <string_view>

#include "compiler/support/diagnostics/catalog.h"

namespace herdc::tools {

/// Returns the Markdown page of `code`, embedded from docs/diagnostics, or "" if there is none.
std::string_view page_of(const diagnostics::Code& code);

/// Returns the heading of the page, such as "HERD3001: unknown field".
std::string title_of(const diagnostics::Code& code);

}  // namespace herdc::tools
