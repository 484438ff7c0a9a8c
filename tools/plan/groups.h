#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "tools/plan/preview.h"

namespace herdc::diff {

/// The kind of the resource changes that represent a generated file which belongs to no resource.
extern const backend::ResourceKind file_kind;

/// Appends `one` unless `all` has it.
template <class T>
void add_once(std::vector<T>& all, const T& one) {
  if (std::ranges::find(all, one) == all.end()) all.push_back(one);
}

/// Resource changes that are shown as one entry: a service on several hosts, several apps with the same
/// changes, or many resources that one source line changes.
struct ChangeGroup {
  const ResourceChange* first;
  std::vector<std::string> names;  ///< a single name, unless the resources have no host
  std::vector<std::string> hosts;
  std::vector<std::string> locations = {};  ///< the declarations of added or removed resources
  /// The resource changes that change the same properties as `first`, but to other values.
  std::vector<const ResourceChange*> others = {};
};

/// Groups the resource changes in the order of their first occurrence, and leaves out the unchanged
/// resources. The result points into `resource_changes`.
std::vector<ChangeGroup> group_changes(const std::vector<ResourceChange>& resource_changes);

/// Returns the action as shown in the first column, such as "replace (rolling)".
std::string action_label(const ResourceChange& planned);
/// Returns "  (cluster.herd:12)", or "" for an empty `location`.
std::string parenthesized(const std::string& location);
/// Returns the line that introduces a group: "replace (rolling)  service db on ops1 and ops2".
std::string format_heading(const ChangeGroup& group);
/// Returns indented lines for the downtime and the manual steps of a resource change.
std::string consequences(const ResourceChange& planned);
/// Returns an indented line that says whose values are shown if they vary within the group, and "" otherwise.
std::string values_note(const ChangeGroup& group);
/// Returns how the other hosts of a small group differ in `shown`, which is one of the changes of its first
/// resource: "on ops2: label canary: false -> true".
std::vector<std::string> per_host_differences(const ChangeGroup& group, const Change& shown);
/// Returns "memory: 2g -> 3g" or, for a multi-line property, the numbers of added and removed lines.
std::string format_change(const Change& change);
/// Returns the first changed lines of a multi-line property, followed by a count of the omitted ones.
std::vector<std::string> shown_lines(const Change& change);

/// Returns the sentences of the summary: "db will be replaced on 2 of 3 ops hosts, one at a time".
/// It says "no changes" only if the plan has no changes of trust either.
std::vector<std::string> summary(const ClusterPreview& cluster_plan, const Preview& plan);
/// Counts the changed resources of all hosts: "3 containers to replace, 1 app to add".
std::string totals(const ClusterPreview& cluster_plan);
/// Returns a line for each set of hosts with the same counts: "each of ops1 and ops2: 1 container to replace,
/// host setup unchanged".
std::vector<std::string> counts_by_host(const std::vector<ResourceChange>& resource_changes);

}  // namespace herdc::diff
