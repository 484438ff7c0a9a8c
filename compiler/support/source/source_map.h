#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/support/source/span.h"

namespace herdc {

/// The prefix of paths in the standard library.
inline constexpr std::string_view standard_prefix = "std:";

/// A source file. Lines end at LF, CR LF or a lone CR, as in editors.
struct SourceFile {
  std::string path;  ///< relative to the project root; with `standard_prefix` for the standard library
  std::string text;
  std::vector<std::uint32_t> line_starts;
};

/// A line and a column, both starting at 1. The column counts code points.
struct Position {
  std::uint32_t line = 0;
  std::uint32_t column = 0;
};

/// All source files of one compilation. Files are never removed or moved, so ids and views into their
/// contents stay valid.
class SourceMap {
 public:
  /// Adds a file and returns its id.
  FileId add(std::string path, std::string text);
  const SourceFile& operator[](FileId id) const { return files_[id.index]; }
  std::size_t size() const { return files_.size(); }
  /// Returns the first file with `path`, if any.
  std::optional<FileId> find(std::string_view path) const;

  /// Returns whether `span` is known, and in a file of the standard library.
  bool is_in_standard_library(Span span) const {
    return span.known() && (*this)[span.file].path.starts_with(standard_prefix);
  }
  /// Returns the source at `span`; empty for an unknown span.
  std::string_view text(Span span) const;
  /// Converts a byte offset to a line and column.
  Position position(FileId file, std::uint32_t offset) const;
  Position start(Span span) const { return position(span.file, span.begin); }
  Position end(Span span) const { return position(span.file, span.end); }
  /// Returns the line with the 1-based `number`, without its line ending.
  std::string_view line(FileId file, std::uint32_t number) const;
  /// Formats the start of `span` as "cluster.herd:12". Returns "built in" for an unknown span.
  std::string place(Span span) const;

 private:
  std::deque<SourceFile> files_;
  std::map<std::string, FileId, std::less<>> ids_;
};

}  // namespace herdc
