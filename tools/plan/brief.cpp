#include "tools/plan/brief.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "compiler/support/base/file_system.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/wrap.h"
#include "tools/plan/excerpts.h"

namespace herdc::diff {
namespace {

using ChangeGroups = std::vector<const ChangeGroup*>;

/// Splits a `because` into its reasons, without the count of further ones at its end.
std::vector<std::string> reasons_in(const std::string& because) {
  auto reasons = split(because, "; ");
  std::erase_if(reasons, [](const auto& reason) { return reason.empty() || reason.starts_with("and "); });
  return reasons;
}

/// Returns the edit that a reason is about. This is its location, such as "cluster.herd:12", if it has one.
std::string edit_in(const std::string& reason) {
  static const Regex location(R"(\S+:[0-9]+)");
  for (const auto& word : split(reason, " ")) {
    if (!location.matches(word)) continue;
    return reason.ends_with(old_revision_suffix) ? word + std::string(old_revision_suffix) : word;
  }
  return reason;
}

/// Returns the edits that cause a change.
std::vector<std::string> edits_of(const Change& change) {
  if (change.because.empty()) return {change.location.empty() ? change.name : change.location};
  auto edits = reasons_in(change.because);
  std::ranges::transform(edits, edits.begin(), edit_in);
  return edits;
}

std::set<std::string> edits_of(const ChangeGroup& group) {
  const auto& planned = *group.first;
  std::set<std::string> edits;
  for (const auto& reason : reasons_in(planned.because)) edits.insert(edit_in(reason));
  if (planned.because.empty()) {
    const std::string suffix(planned.action == Action::remove ? old_revision_suffix : "");
    for (const auto& location : group.locations) edits.insert(location + suffix);
  }
  for (const auto& change : planned.changes) {
    for (auto& edit : edits_of(change)) edits.insert(std::move(edit));
  }
  return edits;
}

/// Partitions `groups` so that those with a common edit are together, and keeps their order.
std::vector<ChangeGroups> partition_by_edit(const std::vector<ChangeGroup>& groups) {
  std::map<std::string, ChangeGroups> affected;
  for (const auto& group : groups) {
    for (const auto& edit : edits_of(group)) affected[edit].push_back(&group);
  }
  std::vector<ChangeGroups> parts;
  std::set<const ChangeGroup*> placed;
  for (const auto& group : groups) {
    if (!placed.insert(&group).second) continue;
    auto& part = parts.emplace_back(ChangeGroups{&group});
    for (std::size_t next = 0; next < part.size(); ++next) {
      for (const auto& edit : edits_of(*part[next])) {
        for (const auto* other : std::exchange(affected[edit], {})) {
          if (placed.insert(other).second) part.push_back(other);
        }
      }
    }
    std::ranges::sort(part);
  }
  return parts;
}

/// Lists properties, and counts the files that share a directory: "allow_from http, 4 files in pxe/mac/".
std::string list_properties(const std::set<std::string>& names) {
  std::map<std::string, std::size_t> directories;
  for (const auto& name : names) ++directories[parent_path(name)];
  std::vector<std::string> items;
  for (const auto& name : names) {
    const auto directory = parent_path(name);
    const auto count = directory.empty() ? 1 : directories.at(directory);
    add_once(items, count == 1 ? name : fmt::format("{} files in {}/", count, directory));
  }
  return single_line(join(items, ", "));
}

/// Tests whether two groups have the same action on the same hosts, and whether one heading can name them
/// all.
bool can_share_heading(const ChangeGroup& a, const ChangeGroup& b) {
  return a.first->kind == b.first->kind && a.hosts == b.hosts &&
         action_label(*a.first) == action_label(*b.first) &&
         a.names.size() + b.names.size() <= backend::max_listed_names;
}

/// The resources that related edits affect.
class EditSection {
 public:
  explicit EditSection(ChangeGroups groups) : groups_(std::move(groups)) {
    for (const auto* group : groups_) {
      for (const auto& reason : reasons_in(group->first->because)) add_reason(reason);
      for (const auto& change : group->first->changes) add_change(*group, change);
    }
  }

  std::string text() const { return resources() + shared_values() + omitted_values() + reasons_; }

 private:
  /// A change, and the resources that have it.
  struct Value {
    const Change* change;
    std::string text;
    ChangeGroups owners;
  };

  /// The changes of multi-line properties that one edit causes.
  struct Extent {
    std::size_t properties = 0;
    std::size_t lines = 0;
  };

  void add_reason(const std::string& reason) {
    // An edited line can be the reason in both revisions.
    const auto in_any_revision = replace_all(reason, old_revision_suffix, "");
    if (explained_.contains(edit_in(reason)) || explained_.contains(in_any_revision)) return;
    explained_.insert({edit_in(reason), in_any_revision});
    reasons_ += fmt::format("  because {}\n", reason);
  }

  void add_change(const ChangeGroup& group, const Change& change) {
    for (const auto& reason : reasons_in(change.because)) add_reason(reason);
    // A derived value is set in an unedited line, often of the library. Its reason has the edited one.
    auto text = fmt::format("    {}{}\n", format_change(change),
                            parenthesized(change.because.empty() ? change.location : ""));
    for (const auto& line : shown_lines(change)) text += fmt::format("      {}\n", printable(line));
    for (const auto& line : per_host_differences(group, change)) text += fmt::format("    {}\n", line);

    const auto [position, is_new] = positions_.emplace(text, values_.size());
    if (is_new) values_.push_back({.change = &change, .text = text, .owners = {}});
    add_once(values_[position->second].owners, &group);
    add_once(values_by_group_[&group], position->second);
    if (!is_new || change.lines.empty()) return;
    for (const auto& edit : edits_of(change)) {
      ++extents_[edit].properties;
      extents_[edit].lines += change.lines.size();
    }
  }

  /// Tests whether a change is among too many lines. A single property that was edited itself never is.
  bool is_omitted(const Change& change) const {
    constexpr std::size_t max_lines_per_edit = 10;
    return !change.lines.empty() && std::ranges::any_of(edits_of(change), [&](const std::string& edit) {
      const auto& extent = extents_.at(edit);
      return extent.lines > max_lines_per_edit && (extent.properties > 1 || !change.because.empty());
    });
  }

  /// Returns the lines that concern no other resource.
  std::string own_lines(const ChangeGroup& group) const {
    const auto& planned = *group.first;
    auto text = planned.description.empty() ? "" : fmt::format("    {}\n", single_line(planned.description));
    bool shows_values = false;
    if (const auto own = values_by_group_.find(&group); own != values_by_group_.end()) {
      for (const auto position : own->second) {
        const auto& value = values_[position];
        if (is_omitted(*value.change)) continue;
        shows_values = true;
        if (value.owners.size() == 1) text += value.text;
      }
    }
    text += consequences(planned);
    if (shows_values || !planned.description.empty()) text += values_note(group);
    return text;
  }

  /// Lists the resources, several in a line if they have no lines of their own.
  std::string resources() const {
    struct Row {
      ChangeGroup group;
      std::string lines;
    };
    std::vector<Row> rows;
    for (const auto* group : groups_) {
      Row row{*group, own_lines(*group)};
      if (!group->first->because.empty()) row.group.locations.clear();
      const auto same = std::ranges::find_if(rows, [&](const Row& other) {
        return row.lines.empty() && other.lines.empty() && can_share_heading(other.group, *group);
      });
      if (same == rows.end()) {
        rows.push_back(std::move(row));
        continue;
      }
      for (const auto& name : row.group.names) add_once(same->group.names, name);
      for (const auto& location : row.group.locations) add_once(same->group.locations, location);
    }
    std::string text;
    for (const auto& row : rows) text += format_heading(row.group) + row.lines;
    return text;
  }

  /// Lists the values that several resources have, below the names of those resources.
  std::string shared_values() const {
    std::map<ChangeGroups, std::string> by_owners;
    for (const auto& value : values_) {
      if (value.owners.size() > 1 && !is_omitted(*value.change)) by_owners[value.owners] += value.text;
    }
    std::string text;
    for (const auto& [owners, values] : by_owners) {
      std::vector<std::string> names;
      for (const auto* owner : owners) {
        for (const auto& name : owner->names) add_once(names, name);
      }
      text += fmt::format("  in {}:\n{}",
                          owners == groups_ ? "each of these" : backend::abbreviated_list(names), values);
    }
    return text;
  }

  std::string omitted_values() const {
    std::set<std::string> names;
    for (const auto& value : values_) {
      if (is_omitted(*value.change)) names.insert(value.change->name);
    }
    if (names.empty()) return "";
    constexpr Wrapping indented{.width = 80, .indent = 6, .used = 2};
    return fmt::format("  {}\n", wrapped("with changes in " + list_properties(names), indented));
  }

  const ChangeGroups groups_;
  std::vector<Value> values_;
  std::map<std::string, std::size_t> positions_;  ///< in `values_`, by text
  std::map<const ChangeGroup*, std::vector<std::size_t>> values_by_group_;
  std::map<std::string, Extent> extents_;  ///< by edit
  std::set<std::string> explained_;        ///< the reasons in `reasons_`, and their edits
  std::string reasons_;
};

}  // namespace

std::string brief_text(const std::vector<ChangeGroup>& groups) {
  std::string text;
  bool follows_several = false;
  for (const auto& part : partition_by_edit(groups)) {
    // Empty lines show which resources the last lines of a section refer to.
    const bool has_several = part.size() > 1;
    if (!text.empty() && (has_several || follows_several)) text += "\n";
    text += EditSection(part).text();
    follows_several = has_several;
  }
  return text;
}

}  // namespace herdc::diff
