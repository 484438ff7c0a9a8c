#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/source/source_map.h"

namespace herdc::plan {

/// A source file, of herd or of data, in the blocks that its indentation shows: two services may have the
/// same line, so each is looked for in its own block. Of 10,000 blocks a plan asks for a few, and only those
/// are read. Lines are counted from 0.
class Indented {
 public:
  /// What lines are known by, whatever their values, from the outside in: "service web", "env", "LEVEL".
  using Heads = std::vector<std::string_view>;

  /// Without lines when `sources`, which outlive it, have no such file.
  Indented(const SourceMap& sources, std::string_view path);

  /// What is looked for of a line. Blanks may matter in files that are none of ours.
  std::string compared(std::string_view line) const;
  /// The last one is that of the line itself.
  Heads heads_of(std::size_t line) const;

  /// Whether a line right inside the block is this one, as `compared`.
  bool has_line(const Heads& block, const std::string& line);
  /// Its first line and those right inside, as `compared`; of a block that is not there, all of the file.
  const std::string& text_of(const Heads& block);
  /// Nothing when no line has these heads, or several.
  std::optional<std::size_t> only_line(const Heads& heads);

 private:
  struct Line {
    std::string_view text;
    std::optional<std::size_t> outer;
    std::vector<std::size_t> inner;
  };
  /// All lines with the same heads. The rest is empty until it is read.
  struct Block {
    std::vector<std::size_t> first_lines;
    std::map<std::string_view, Block> inner;
    std::vector<std::string> lines;  ///< sorted
    std::string text;
  };

  const Block* find(const Heads& heads);
  void read(Block& block) const;
  void add(std::size_t line, Block& block) const;

  bool is_herd_;
  std::vector<Line> lines_;
  Block top_;
  std::string all_;  ///< empty until somebody asks
};

}  // namespace herdc::plan
