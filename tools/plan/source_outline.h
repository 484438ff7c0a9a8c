#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/support/source/source_map.h"

namespace herdc::diff {

/// The block structure of a source or data file, as shown by its indentation.
///
/// Two services may contain the same line, so a line is looked up only within its own block. Blocks are
/// indexed on demand. Line numbers start at 0.
class SourceOutline {
 public:
  /// The path of a line, outermost block first and without values: "service web", "env", "LEVEL".
  using Heads = std::vector<std::string_view>;

  /// Reads the file at `path`. The outline is empty if there is no such file. `sources` must outlive it.
  SourceOutline(const SourceMap& sources, std::string_view path);

  /// Returns the form in which lines are compared. Whitespace is ignored only in `.herd` files.
  std::string normalize(std::string_view line) const;
  /// Returns the path of `line`, which ends with the line's own head.
  Heads heads_of(std::size_t line) const;

  /// Returns whether the normalized `line` is a direct child of `block`.
  bool has_line(const Heads& block, const std::string& line);
  /// Returns the normalized first line and direct children of `block`, or the whole file if it has no such
  /// block.
  const std::string& text_of(const Heads& block);
  /// Returns the number of the line with this path, or std::nullopt unless there is exactly one.
  std::optional<std::size_t> unique_line(const Heads& heads);

 private:
  struct Line {
    std::string_view text;
    std::optional<std::size_t> parent;
    std::vector<std::size_t> children;
  };
  /// All lines with the same path. The members after `line_numbers` are empty until `read` fills them.
  struct Block {
    std::vector<std::size_t> line_numbers;
    std::map<std::string_view, Block> children;
    std::vector<std::string> lines;  ///< sorted
    std::string text;
  };

  const Block* find(const Heads& heads);
  void read(Block& block) const;
  void add(std::size_t line, Block& block) const;

  bool is_herd_;
  std::vector<Line> lines_;
  Block top_;
  std::string whole_text_;  ///< computed on demand
};

}  // namespace herdc::diff
