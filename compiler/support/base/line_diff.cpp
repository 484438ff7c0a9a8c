#include "compiler/support/base/line_diff.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <unordered_map>
#include <vector>

namespace herdc {
namespace {

using Lines = std::vector<std::string_view>;

/// Keeps the line terminators, so that a missing final newline counts as a difference.
Lines split_lines(std::string_view text) {
  Lines lines;
  while (!text.empty()) {
    const auto size = std::min(text.find('\n'), text.size() - 1) + 1;
    lines.push_back(text.substr(0, size));
    text.remove_prefix(size);
  }
  return lines;
}

/// Line `before` of the old text is line `after` of the new one.
struct Match {
  std::size_t before, after;
};

/// Returns the longest subsequence of `matches`, which is sorted by `before`, in which `after` also
/// increases.
std::vector<Match> longest_increasing(const std::vector<Match>& matches) {
  std::vector<std::size_t> tops;  // the last index of the best subsequence of each length
  std::vector<std::size_t> previous(matches.size());
  for (std::size_t i = 0; i < matches.size(); ++i) {
    const auto place = std::lower_bound(tops.begin(), tops.end(), matches[i].after,
                                        [&](auto top, auto after) { return matches[top].after < after; });
    previous[i] = place == tops.begin() ? i : *std::prev(place);
    if (place == tops.end()) {
      tops.push_back(i);
    } else {
      *place = i;
    }
  }
  std::vector<Match> run(tops.size());
  for (std::size_t i = tops.size(), at = tops.empty() ? 0 : tops.back(); i > 0; at = previous[at]) {
    run[--i] = matches[at];
  }
  return run;
}

/// Patience diff: matches the common prefix and suffix, anchors on unique lines, and recurses between the
/// anchors.
class Matcher {
 public:
  Matcher(const Lines& before, const Lines& after) : before_(before), after_(after) {}

  std::vector<Match> run() {
    match({0, 0}, {before_.size(), after_.size()});
    return std::move(matches_);
  }

 private:
  bool equal(std::size_t before, std::size_t after) const { return before_[before] == after_[after]; }

  void match(Match begin, Match end) {
    for (; begin.before < end.before && begin.after < end.after && equal(begin.before, begin.after);
         ++begin.before, ++begin.after) {
      matches_.push_back(begin);
    }
    std::size_t tail = 0;
    for (; begin.before < end.before && begin.after < end.after && equal(end.before - 1, end.after - 1);
         ++tail) {
      --end.before, --end.after;
    }
    match_between(begin, end);
    for (std::size_t i = 0; i < tail; ++i) matches_.push_back({end.before + i, end.after + i});
  }

  void match_between(Match begin, Match end) {
    const auto anchors = longest_increasing(unique_lines(begin, end));
    if (anchors.empty()) return;
    for (const auto anchor : anchors) {
      match(begin, anchor);
      matches_.push_back(anchor);
      begin = {anchor.before + 1, anchor.after + 1};
    }
    match(begin, end);
  }

  /// Matches the lines that occur exactly once in each range.
  std::vector<Match> unique_lines(Match begin, Match end) const {
    std::unordered_map<std::string_view, Match> counts, places;
    for (auto i = begin.after; i < end.after; ++i) {
      ++counts[after_[i]].after;
      places[after_[i]].after = i;
    }
    for (auto i = begin.before; i < end.before; ++i) ++counts[before_[i]].before;
    std::vector<Match> unique;
    for (auto i = begin.before; i < end.before; ++i) {
      if (const auto count = counts[before_[i]]; count.before == 1 && count.after == 1) {
        unique.push_back({i, places[before_[i]].after});
      }
    }
    return unique;
  }

  const Lines& before_;
  const Lines& after_;
  std::vector<Match> matches_;
};

/// A range of old lines and the range of new lines that replaces it.
struct Change {
  Match begin, end;
};

std::vector<Change> find_changes(const Lines& before, const Lines& after) {
  auto matches = Matcher(before, after).run();
  matches.push_back({before.size(), after.size()});
  std::vector<Change> changes;
  Match at{0, 0};
  for (const auto match : matches) {
    if (at.before < match.before || at.after < match.after) changes.push_back({at, match});
    at = {match.before + 1, match.after + 1};
  }
  return changes;
}

constexpr std::size_t context = 3;

class HunkWriter {
 public:
  HunkWriter(const Lines& before, const Lines& after) : before_(before), after_(after) {}

  std::string run(const std::vector<Change>& changes) {
    for (auto first = changes.begin(); first != changes.end();) {
      auto last = first;
      while (last + 1 != changes.end() && (last + 1)->begin.before - last->end.before <= 2 * context) ++last;
      add_hunk(first, last);
      first = last + 1;
    }
    return std::move(out_);
  }

 private:
  using Place = std::vector<Change>::const_iterator;

  void add_hunk(Place first, Place last) {
    const auto above = std::min(context, first->begin.before);
    const auto below = std::min(context, before_.size() - last->end.before);
    const Match begin{first->begin.before - above, first->begin.after - above};
    const Match end{last->end.before + below, last->end.after + below};
    out_ += fmt::format("@@ -{} +{} @@\n", range(begin.before, end.before), range(begin.after, end.after));
    auto at = begin.before;
    for (; first <= last; ++first) {
      add_lines(' ', before_, at, first->begin.before);
      add_lines('-', before_, first->begin.before, first->end.before);
      add_lines('+', after_, first->begin.after, first->end.after);
      at = first->end.before;
    }
    add_lines(' ', before_, at, end.before);
  }

  /// Formats the range of a hunk. An empty range is identified by the preceding line.
  static std::string range(std::size_t begin, std::size_t end) {
    return fmt::format("{},{}", begin + (begin < end), end - begin);
  }

  void add_lines(char mark, const Lines& lines, std::size_t begin, std::size_t end) {
    for (; begin < end; ++begin) {
      out_ += mark;
      out_ += lines[begin];
      if (!lines[begin].ends_with('\n')) out_ += "\n\\ No newline at end of file\n";
    }
  }

  const Lines& before_;
  const Lines& after_;
  std::string out_;
};

}  // namespace

std::vector<LineChange> line_changes(std::string_view before, std::string_view after) {
  std::vector<LineChange> changes;
  for (const auto& [begin, end] : find_changes(split_lines(before), split_lines(after))) {
    changes.push_back({begin.before, end.before, begin.after, end.after});
  }
  return changes;
}

std::string unified_diff(std::string_view name, std::string_view before, std::string_view after) {
  if (before == after) return "";
  const auto old_lines = split_lines(before), new_lines = split_lines(after);
  return fmt::format("--- {0}\n+++ {0}\n{1}", name,
                     HunkWriter(old_lines, new_lines).run(find_changes(old_lines, new_lines)));
}

}  // namespace herdc
