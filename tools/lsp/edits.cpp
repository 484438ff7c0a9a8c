#include "tools/lsp/edits.h"

#include <algorithm>

namespace herdc::lsp {
namespace {

/// Moves a point that is at or after the end of the replaced range.
Point shifted(Point point, const Edit& edit) {
  const auto old_end = edit.replaced.range.end;
  if (point.line == old_end.line) {
    return {edit.end.line, edit.end.character + (point.character - old_end.character)};
  }
  return {edit.end.line + (point.line - old_end.line), point.character};
}

}  // namespace

Edit apply_edit(std::string& text, Range range, std::string_view replacement) {
  std::size_t begin = offset_of(text, range.start);
  std::size_t end = std::max<std::size_t>(begin, offset_of(text, range.end));
  // Some editors send the whole document for each keystroke.
  for (; begin < end && replacement.starts_with(text[begin]); ++begin) replacement.remove_prefix(1);
  for (; begin < end && replacement.ends_with(text[end - 1]); --end) replacement.remove_suffix(1);
  const auto replaced = range_in(text, begin, end);
  text.replace(begin, end - begin, replacement);
  return {{"", replaced}, range_in(text, begin, begin + replacement.size()).end};
}

Followed follow(Location location, std::span<const Edit> edits) {
  bool is_edited = false;
  auto& range = location.range;
  for (const auto& edit : edits) {
    const auto& replaced = edit.replaced.range;
    const bool is_before_edit = range.end <= replaced.start && range.start < replaced.end;
    if (edit.replaced.path != location.path || is_before_edit) continue;
    is_edited |= range.start < replaced.end;
    range = {range.start < replaced.end ? std::min(range.start, replaced.start) : shifted(range.start, edit),
             range.end < replaced.end ? edit.end : shifted(range.end, edit)};
  }
  return {std::move(location), is_edited};
}

}  // namespace herdc::lsp
