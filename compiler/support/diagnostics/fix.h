#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/support/source/source_map.h"

namespace herdc::diagnostics {

/// A change to a source file. `tools::FixResolver` resolves it to exact byte ranges on demand.
struct Edit {
  enum class Form : std::uint8_t {
    replace,      ///< replace the span, or the only `word` in it, with `text`
    remove_item,  ///< remove the enclosing field, block, entry or list element
    insert_item,  ///< insert `text` as the first item of the block at the span
  };
  Span span;
  std::string text;
  std::string word = "";
  Form form = Form::replace;
};

/// Describes edits that remove a diagnostic.
///
/// `herdc check --fix` applies only safe fixes. A fix is safe if it rewrites notation that has exactly one
/// reading. A fix that chooses a name, a kind, a value or a structure is a guess, and is only suggested.
struct Fix {
  std::string title;  ///< such as "write `memory`"
  bool safe = false;
  std::vector<Edit> edits;
};

/// Creates an unsafe fix that removes the item at `place`.
Fix removal_fix(Span place, std::string title = "remove it");
/// Creates an unsafe fix that inserts `item` into a block, or replaces the field of the same name.
Fix insertion_fix(Span block, std::string item);
/// Creates an unsafe fix that replaces `place` with `text`.
Fix replacement_fix(Span place, std::string text);

/// Applies `edits`, which must be resolved, sorted and disjoint, to `text`.
std::string edited(std::string_view text, const std::vector<Edit>& edits);

}  // namespace herdc::diagnostics
