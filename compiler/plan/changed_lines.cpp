#include "compiler/plan/changed_lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <unordered_map>

#include "compiler/base/line_diff.h"
#include "compiler/base/text.h"
#include "compiler/base/utf8.h"

namespace herdc::plan {
namespace {

constexpr std::string_view line_whitespace = " \t\r";
constexpr auto none = std::numeric_limits<std::size_t>::max();

/// A blank one, or a comment; `#!` and `#include` are none.
bool says_nothing(std::string_view line) {
  const auto begin = line.find_first_not_of(line_whitespace);
  return begin == std::string_view::npos || line.substr(begin, 2) == "# ";
}

/// HAProxy's configuration has a digest of all its other lines in this one: what is asked is which those are.
bool is_digest(std::string_view line) {
  return line.starts_with("  description herd-");
}

/// How far it is indented. What is below a `[heading]` is further in than that, and so is the brace that ends
/// a section.
std::size_t depth_of(std::string_view line) {
  const auto words = trim(line, line_whitespace);
  const bool is_heading = words.starts_with('[') && words.ends_with(']');
  const bool is_end = std::string_view("}])").find(words.front()) != std::string_view::npos;
  return line.find_first_not_of(line_whitespace) * 2 + (is_heading ? 0 : is_end ? 2 : 1);
}

struct Line {
  std::string_view text;
  std::size_t number;
  std::size_t depth;    ///< those of greater depth are in the one above them
  std::size_t end = 0;  ///< behind the last line that is in it
};
using Lines = std::vector<Line>;

Lines split_lines(std::string_view text) {
  Lines lines;
  for (std::size_t number = 0; !text.empty(); ++number) {
    const auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (!is_digest(line)) lines.push_back({line, number, 0});
  }
  return lines;
}

/// A comment stands with what is below it.
Lines outline(std::string_view text) {
  auto lines = split_lines(text);
  std::size_t depth = 0;
  for (auto line = lines.rbegin(); line != lines.rend(); ++line)
    line->depth = depth = says_nothing(line->text) ? depth : depth_of(line->text);
  std::vector<std::size_t> below;  // the next ones that are in fewer and fewer sections
  for (auto i = lines.size(); i-- > 0; below.push_back(i)) {
    while (!below.empty() && lines[below.back()].depth > lines[i].depth) below.pop_back();
    lines[i].end = below.empty() ? lines.size() : below.back();
  }
  return lines;
}

/// A line with all that is in it.
std::string_view whole(const Lines& lines, std::size_t at) {
  const auto last = lines[lines[at].end - 1].text;
  const auto* begin = lines[at].text.data();
  return {begin, static_cast<std::size_t>(last.data() + last.size() - begin)};
}

std::string_view first(const Lines& lines, std::size_t at) {
  return lines[at].text;
}

/// What is in it; "" for a line alone.
std::string_view contents(const Lines& lines, std::size_t at) {
  if (lines[at].end == at + 1) return {};
  const auto all = whole(lines, at);
  return all.substr(static_cast<std::size_t>(lines[at + 1].text.data() - all.data()));
}

/// "backend " of `backend www.example.com`; "" for what is no word and a name.
std::string_view word_before_name(std::string_view line) {
  const auto words = trim(line, line_whitespace);
  const auto blank = words.find_first_of(line_whitespace);
  const bool is_one = blank != std::string_view::npos && blank == words.find_last_of(line_whitespace);
  return is_one ? words.substr(0, blank + 1) : std::string_view();
}

bool has_another_name(std::string_view before, std::string_view after) {
  const auto word = word_before_name(before);
  return !word.empty() && word == word_before_name(after);
}

/// Those beside each other in one section.
using Siblings = std::vector<std::size_t>;

/// Which of two lists of siblings are the same ones.
struct Partners {
  std::vector<std::size_t> of;  ///< each of now: a place among those of before, or `none`
  std::vector<bool> is_single;  ///< of each of now: none beside it is like it, so it has a place of its own
  std::vector<bool> stays;      ///< of each of before
};

/// `spec: > containers:`; a brace alone is no name.
std::string below(const std::string& section, std::string_view line) {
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

  /// Siblings of before and of now that have no partner yet, by a text of theirs.
  using Alike = std::unordered_map<std::string_view, std::pair<Siblings, Siblings>>;
  Alike alike(const Siblings& old, const Siblings& now, const Partners& found,
              std::string_view (*text_of)(const Lines&, std::size_t)) const {
    Alike alike;
    for (std::size_t i = 0; i < old.size(); ++i)
      if (!found.stays[i]) alike[text_of(before_, old[i])].first.push_back(i);
    for (std::size_t i = 0; i < now.size(); ++i)
      if (found.of[i] == none) alike[text_of(after_, now[i])].second.push_back(i);
    return alike;
  }

  /// Those with the same in them, of the others those with the same first line, and at last sections that
  /// only got another name.
  Partners find_partners(const Siblings& old, const Siblings& now) const {
    Partners found{std::vector(now.size(), none), std::vector<bool>(now.size()),
                   std::vector<bool>(old.size())};
    const auto join = [&](std::size_t before, std::size_t after) {
      found.of[after] = before;
      found.stays[before] = true;
    };
    for (const auto text_of : {whole, first})
      for (const auto& [text, both] : alike(old, now, found, text_of))
        for (std::size_t i = 0; i < std::min(both.first.size(), both.second.size()); ++i) {
          join(both.first[i], both.second[i]);
          found.is_single[both.second[i]] = both.first.size() == 1 && both.second.size() == 1;
        }
    for (const auto& [text, both] : alike(old, now, found, contents)) {
      if (text.empty() || both.first.size() != 1 || both.second.size() != 1) continue;
      const auto before = both.first.front(), after = both.second.front();
      if (has_another_name(first(before_, old[before]), first(after_, now[after]))) join(before, after);
    }
    return found;
  }

  /// Where those of now that have a place of their own stand in another order, and all others.
  static std::vector<LineChange> changes_of_order(const Partners& partners) {
    std::string before, after;
    for (std::size_t i = 0; i < partners.stays.size(); ++i) before += std::to_string(i) + "\n";
    for (std::size_t i = 0; i < partners.of.size(); ++i)
      after += partners.is_single[i] ? std::to_string(partners.of[i]) + "\n" : "\n";
    auto changes = line_changes(before, after);
    const auto old_end = partners.stays.size(), end = partners.of.size();
    changes.push_back({old_end, old_end, end, end});
    return changes;
  }

  void compare(Range before, Range after, const std::string& section) {
    const auto old = siblings(before_, before), now = siblings(after_, after);
    const auto partners = find_partners(old, now);
    std::size_t at = 0;
    for (const auto& change : changes_of_order(partners)) {
      for (; at < change.after; ++at) compare_inside(old[partners.of[at]], now[at], section);
      for (auto i = change.before; i < change.before_end; ++i)
        if (!partners.stays[i]) add_whole('-', before_, old[i], section);
      for (; at < change.after_end; ++at) {
        const auto partner = partners.of[at];
        if (partner == none) {
          add_whole('+', after_, now[at], section);
          continue;
        }
        if (partners.is_single[at]) add('~', before_[old[partner]], after_[now[at]], section);
        compare_inside(old[partner], now[at], section);
      }
    }
  }

  void compare_inside(std::size_t old, std::size_t now, const std::string& section) {
    if (whole(before_, old) == whole(after_, now)) return;
    if (before_[old].text != after_[now].text) return add_renamed(before_[old], after_[now], section);
    compare({old + 1, before_[old].end}, {now + 1, after_[now].end}, below(section, after_[now].text));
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

bool is_remark(const ChangedLine& line) {
  return says_nothing(line.text);
}

}  // namespace

std::vector<ChangedLine> changed_lines(std::string_view before, std::string_view after) {
  return Comparison(before, after).run();
}

std::vector<ChangedLine> without_remarks(std::vector<ChangedLine> lines) {
  if (!std::all_of(lines.begin(), lines.end(), is_remark)) std::erase_if(lines, is_remark);
  return lines;
}

bool only_remarks_differ(std::string_view before, std::string_view after) {
  const auto lines = Comparison(before, after).run();
  return std::all_of(lines.begin(), lines.end(), is_remark);
}

}  // namespace herdc::plan
