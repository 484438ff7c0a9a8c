#pragma once

#include <span>
#include <string>
#include <string_view>

#include "tools/lsp/protocol.h"

/// The edits of documents, and how they move the locations of an earlier compilation.
namespace herdc::lsp {

/// The replacement of a part of a file.
struct Edit {
  Location replaced;  ///< in the text before the edit
  Point end;          ///< of the replacement, in the text after it
};

/// Replaces `range` of `text`. Returns the smallest edit with that effect, without a path.
Edit apply_edit(std::string& text, Range range, std::string_view replacement);

/// A location after some edits.
struct Followed {
  Location location;
  bool is_edited = false;  ///< its text has changed
};
/// Returns where `location` is after `edits`, which are in the order in which they were made.
Followed follow(Location location, std::span<const Edit> edits);

}  // namespace herdc::lsp
