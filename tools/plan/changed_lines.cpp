#include "tools/plan/changed_lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <unordered_map>

#include "compiler/pipeline/registry.h"
#include "compiler/support/base/line_diff.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::diff {
namespace {

constexpr std::string_view line_whitespace = " \t\r";
constexpr auto none = std::numeric_limits<std::size_t>::max();

/// Returns whether a line is blank or a comment. `#!` and `#include` are not comments.
bool is_blank_or_comment(std::string_view line) {
  const auto begin = line.find_first_not_of(line_whitespace);
  return begin == std::string_view::npos || line.substr(begin, 2) == "# ";
}

/// Returns the nesting depth of a line. At equal indentation, a `[heading]` is shallower than other lines,
/// and a closing bracket is deeper, so that it belongs to the section it closes.
std::size_t depth_of(std::string_view line) {
  const auto words = trim(line, line_whitespace);
  const bool is_heading = words.starts_with('[') && words.ends_with(']');
  const bool is_end = std::string_view("}])").find(words.front()) != std::string_view::npos;
  return line.find_first_not_of(line_whitespace) * 2 + (is_heading ? 0 : is_end ? 2 : 1);
}

struct Line {
  std::string_view text;
  std::size_t number;
  std::size_t depth;    ///< deeper lines that follow belong to this one
  std::size_t end = 0;  ///< the index after the last line of its section
};
using Lines = std::vector<Line>;

Lines split_lines(std::string_view text) {
  Lines lines;
  for (std::size_t number = 0; !text.empty(); ++number) {
    const auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (!backend::is_checksum_line(line)) lines.push_back({line, number, 0});
  }
  return lines;
}

/// Splits a file into nested sections. A comment has the depth of the line below it.
Lines outline(std::string_view text) {
  auto lines = split_lines(text);
  std::size_t depth = 0;
  for (auto line = lines.rbegin(); line != lines.rend(); ++line) {
    line->depth = depth = is_blank_or_comment(line->text) ? depth : depth_of(line->text);
  }
  std::vector<std::size_t> following;  // stack of following lines, shallowest at the bottom
  for (auto i = lines.size(); i-- > 0; following.push_back(i)) {
    while (!following.empty() && lines[following.back()].depth > lines[i].depth) {
      following.pop_back();
    }
    lines[i].end = following.empty() ? lines.size() : following.back();
  }
  return lines;
}

/// Returns a line together with its section.
std::string_view whole(const Lines& lines, std::size_t at) {
  const auto last = lines[lines[at].end - 1].text;
  const auto* begin = lines[at].text.data();
  return {begin, static_cast<std::size_t>(last.data() + last.size() - begin)};
}

std::string_view first(const Lines& lines, std::size_t at) {
  return lines[at].text;
}

/// Returns the section without its heading; empty for a single line.
std::string_view contents(const Lines& lines, std::size_t at) {
  if (lines[at].end == at + 1) return {};
  const auto all = whole(lines, at);
  return all.substr(static_cast<std::size_t>(lines[at + 1].text.data() - all.data()));
}

/// Returns "backend " for `backend www.example.com`, and "" unless the line has exactly two words.
std::string_view heading_keyword(std::string_view line) {
  const auto words = trim(line, line_whitespace);
  const auto space = words.find_first_of(line_whitespace);
  const bool is_one = space != std::string_view::npos && space == words.find_last_of(line_whitespace);
  return is_one ? words.substr(0, space + 1) : std::string_view();
}

bool is_renamed_heading(std::string_view before, std::string_view after) {
  const auto word = heading_keyword(before);
  return !word.empty() && word == heading_keyword(after);
}

/// The indexes of the direct children of one section.
using Siblings = std::vector<std::size_t>;

/// The correspondence between old and new siblings.
struct Matching {
  std::vector<std::size_t> of;  ///< for each new sibling: the index of the old one, or `none`
  std::vector<bool> is_unique;  ///< for each new sibling: the match is unambiguous, so a move can be detected
  std::vector<bool> is_matched;  ///< for each old sibling
};

/// Returns a nested section name such as `spec: > containers:`. Lines of only brackets are skipped.
std::string subsection_name(const std::string& section, std::string_view line) {
  constexpr std::size_t longest = 100;
  const auto name = utf8::shortened(trim(line, line_whitespace), longest);
  if (name.find_first_not_of("{[(") == std::string::npos) return section;
  return section.empty() ? name : fmt::format("{} > {}", section, name);
}

class Comparison {
 public:
  Comparison(std::string_view before, std::string_view after)
      : before_(outline(before)), after_(outline(after)) {}

  std::vector<ChangedLine> run() {
    compare({0, before_.size()}, {0, after_.size()}, "");
    return std::move(changes_);
  }

 private:
  using Range = std::pair<std::size_t, std::size_t>;

  static Siblings siblings(const Lines& lines, Range range) {
    Siblings found;
    for (auto i = range.first; i < range.second; i = lines[i].end) found.push_back(i);
    return found;
  }

  /// The unmatched old and new siblings, grouped by a key derived from each.
  using UnmatchedByText = std::unordered_map<std::string_view, std::pair<Siblings, Siblings>>;
  UnmatchedByText unmatched_by(const Siblings& old, const Siblings& now, const Matching& found,
                               std::string_view (*text_of)(const Lines&, std::size_t)) const {
    UnmatchedByText unmatched;
    for (std::size_t i = 0; i < old.size(); ++i) {
      if (!found.is_matched[i]) unmatched[text_of(before_, old[i])].first.push_back(i);
    }
    for (std::size_t i = 0; i < now.size(); ++i) {
      if (found.of[i] == none) unmatched[text_of(after_, now[i])].second.push_back(i);
    }
    return unmatched;
  }

  /// Matches identical sections first, then those with the same heading, and finally renamed sections.
  Matching match_siblings(const Siblings& old, const Siblings& now) const {
    Matching found{std::vector(now.size(), none), std::vector<bool>(now.size()),
                   std::vector<bool>(old.size())};
    const auto join = [&](std::size_t before, std::size_t after) {
      found.of[after] = before;
      found.is_matched[before] = true;
    };
    for (const auto text_of : {whole, first}) {
      for (const auto& [text, both] : unmatched_by(old, now, found, text_of)) {
        for (std::size_t i = 0; i < std::min(both.first.size(), both.second.size()); ++i) {
          join(both.first[i], both.second[i]);
          found.is_unique[both.second[i]] = both.first.size() == 1 && both.second.size() == 1;
        }
      }
    }
    for (const auto& [text, both] : unmatched_by(old, now, found, contents)) {
      if (text.empty() || both.first.size() != 1 || both.second.size() != 1) continue;
      const auto before = both.first.front(), after = both.second.front();
      if (is_renamed_heading(first(before_, old[before]), first(after_, now[after]))) join(before, after);
    }
    return found;
  }

  /// Returns the ranges of siblings that were moved or have no unambiguous match, followed by an end marker.
  static std::vector<LineChange> changes_of_order(const Matching& matching) {
    std::string before, after;
    for (std::size_t i = 0; i < matching.is_matched.size(); ++i) before += std::to_string(i) + "\n";
    for (std::size_t i = 0; i < matching.of.size(); ++i) {
      after += matching.is_unique[i] ? std::to_string(matching.of[i]) + "\n" : "\n";
    }
    auto changes = line_changes(before, after);
    const auto old_end = matching.is_matched.size(), end = matching.of.size();
    changes.push_back({old_end, old_end, end, end});
    return changes;
  }

  void compare(Range before, Range after, const std::string& section) {
    const auto old = siblings(before_, before), now = siblings(after_, after);
    const auto matching = match_siblings(old, now);
    std::size_t at = 0;
    for (const auto& change : changes_of_order(matching)) {
      for (; at < change.after; ++at) compare_inside(old[matching.of[at]], now[at], section);
      for (auto i = change.before; i < change.before_end; ++i) {
        if (!matching.is_matched[i]) add_whole('-', before_, old[i], section);
      }
      for (; at < change.after_end; ++at) {
        const auto match = matching.of[at];
        if (match == none) {
          add_whole('+', after_, now[at], section);
          continue;
        }
        if (matching.is_unique[at]) add('~', before_[old[match]], after_[now[at]], section);
        compare_inside(old[match], now[at], section);
      }
    }
  }

  void compare_inside(std::size_t old, std::size_t now, const std::string& section) {
    if (whole(before_, old) == whole(after_, now)) return;
    if (before_[old].text != after_[now].text) return add_renamed(before_[old], after_[now], section);
    compare({old + 1, before_[old].end}, {now + 1, after_[now].end},
            subsection_name(section, after_[now].text));
  }

  void add_whole(char sign, const Lines& lines, std::size_t at, const std::string& section) {
    for (auto i = at; i < lines[at].end; ++i) add(sign, lines[i], lines[i], section);
  }

  void add_renamed(const Line& old, const Line& now, const std::string& section) {
    add('-', old, old, section);
    add('+', now, now, section);
    changes_.back().renames = true;
  }

  void add(char sign, const Line& old, const Line& now, const std::string& section) {
    changes_.push_back({sign, old.number, now.number, std::string(now.text), section});
  }

  const Lines before_, after_;
  std::vector<ChangedLine> changes_;
};

bool is_comment_change(const ChangedLine& line) {
  return is_blank_or_comment(line.text);
}

}  // namespace

std::vector<ChangedLine> changed_lines(std::string_view before, std::string_view after) {
  return Comparison(before, after).run();
}

std::vector<ChangedLine> without_comments(std::vector<ChangedLine> lines) {
  if (!std::all_of(lines.begin(), lines.end(), is_comment_change)) std::erase_if(lines, is_comment_change);
  return lines;
}

bool only_comments_differ(std::string_view before, std::string_view after) {
  const auto lines = Comparison(before, after).run();
  return std::all_of(lines.begin(), lines.end(), is_comment_change);
}

}  // namespace herdc::diff
