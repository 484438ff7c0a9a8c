#include "compiler/support/base/git_text.h"

#include <algorithm>

#include "compiler/support/base/text.h"

namespace herdc {
namespace {

/// Returns the length of the conflict marker of `sign` characters that begins `line`, or 0 if there is none.
std::size_t marker_size(std::string_view line, char sign) {
  constexpr std::size_t shortest = 7;
  const auto size = std::min(line.find_first_not_of(sign), line.size());
  const bool ends = size == line.size() || line[size] == ' ' || line[size] == '\r' || line[size] == '\n';
  return size >= shortest && ends ? size : 0;
}

}  // namespace

std::optional<ConflictSides> split_conflict(std::string_view text) {
  if (text.find("<<<<<<<") == std::string_view::npos) return std::nullopt;
  enum class Part { common, ours, base, theirs } part = Part::common;
  ConflictSides sides{"", "", text.size()};
  std::size_t size = 0;  // Markers of another size belong to a conflict nested in the merge base.
  for (std::size_t begin = 0, end = 0; begin < text.size(); begin = end) {
    end = std::min(text.find('\n', begin), text.size() - 1) + 1;
    const auto line = text.substr(begin, end - begin);
    if (part == Part::common && marker_size(line, '<') != 0) {
      part = Part::ours;
      size = marker_size(line, '<');
      sides.first_marker = std::min(sides.first_marker, begin);
    } else if (part == Part::ours && marker_size(line, '|') == size) {
      part = Part::base;
    } else if ((part == Part::ours || part == Part::base) && marker_size(line, '=') == size) {
      part = Part::theirs;
    } else if (part == Part::theirs && marker_size(line, '>') == size) {
      part = Part::common;
    } else {
      if (part == Part::common || part == Part::ours) sides.ours += line;
      if (part == Part::common || part == Part::theirs) sides.theirs += line;
    }
  }
  if (size == 0 || part != Part::common) return std::nullopt;
  return sides;
}

std::string normalize_line_endings(std::string bytes) {
  if (bytes.find('\r') == std::string::npos || bytes.find('\0') != std::string::npos) return bytes;
  auto converted = replace_all(bytes, "\r\n", "\n");
  const auto lines = static_cast<std::size_t>(std::count(converted.begin(), converted.end(), '\n'));
  if (bytes.size() - converted.size() != lines || converted.find('\r') != std::string::npos) return bytes;
  return converted;
}

}  // namespace herdc
