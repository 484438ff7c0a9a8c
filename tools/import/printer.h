#pragma once

#include "tools/import/draft.h"

/// The only code that turns values into source text.
namespace herdc::importer {

/// Returns the source of `value`. Only a `Merge` can have several lines.
std::string to_source(const Expression& value);

/// The unformatted text of a draft.
struct Rendering {
  /// The bytes of `text` that represent some fields of a block, or the whole block if `fields` is empty.
  struct Region {
    std::size_t begin, end;
    std::size_t block;                      ///< an index of `Draft::blocks`
    std::vector<std::size_t> fields;        ///< indices of `Block::fields`
    std::optional<std::string> entry = {};  ///< narrows it to one of the `optional_entries` of its field
  };
  std::string text;
  std::vector<Region> regions;       ///< inner ones first
  std::vector<const Block*> blocks;  ///< those that it contains
};

/// Prints the blocks of `draft`, except for the auxiliary ones that no field uses.
Rendering render(const Draft& draft);

}  // namespace herdc::importer
