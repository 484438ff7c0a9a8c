#pragma once

#include <string_view>

#include "compiler/support/base/text.h"

namespace herdc {

/// Returns whether git interprets a file or directory with this name, so that a copy in the generated
/// directory would change what git commits or checks out. Case is ignored, as on macOS and Windows.
/// Source: gitrepository-layout(5), gitignore(5), gitattributes(5), gitmodules(5).
inline bool is_git_metadata(std::string_view name) {
  if (!name.starts_with('.')) return false;
  const auto lower = to_lower(name);
  return lower == ".git" || lower == ".gitignore" || lower == ".gitattributes" || lower == ".gitmodules";
}

}  // namespace herdc
