#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/source/source_map.h"

namespace herdc::diagnostics {

/// One change of a source. What it changes is found when somebody asks for it (`driver/fix_places.h`).
struct Edit {
  enum class Form : std::uint8_t {
    replace,   ///< `text` for the place, or for `word`, which has to stand in it once
    take_out,  ///< the whole item around the place: a field, a block, an entry, an element of a list
    put_into,  ///< `text` as the first item of the block that is named at the place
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
  std::string title;  ///< "write `memory`"
  bool safe = false;
  std::vector<Edit> edits;
};

/// Proposals of the two other forms.
Fix removal_fix(Span place, std::string title = "leave it out");
Fix insertion_fix(Span block, std::string item);
/// `text` for the place.
Fix replacement_fix(Span place, std::string text);

/// `text` of one file with edits of it that are in order and do not overlap.
std::string edited(std::string_view text, const std::vector<Edit>& edits);

}  // namespace herdc::diagnostics
