#pragma once

#include <string>
#include <vector>

#include "compiler/diff/preview.h"

namespace herdc::diff {

/// The kind of the resource changes that represent a generated file which belongs to no resource.
extern const backend::ResourceKind file_kind;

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

/// Groups the resource changes in the order of their first occurrence. The result points into
/// `resource_changes`.
std::vector<ChangeGroup> group_changes(const std::vector<ResourceChange>& resource_changes);

/// Returns the action as shown in the first column, such as "replace (gated)".
std::string action_label(const ResourceChange& planned);
/// Returns "service db", "apps shop and blog" or "40 apps: account, admin, archive, …".
std::string format_resources(const ChangeGroup& group);
/// Returns the locations of added or removed resources, and "" for other groups.
std::string format_locations(const ChangeGroup& group);
/// Returns a note on whose values are shown if they vary within the group, and "" otherwise.
std::string values_note(const ChangeGroup& group);
/// Returns the differing values of a group with few hosts: "on ops2: label canary: false -> true".
std::vector<std::string> per_host_differences(const ChangeGroup& group);
/// Returns "memory: 2g -> 3g" or, for a multi-line property, the numbers of added and removed lines.
std::string format_change(const Change& change);
/// Returns the first changed lines of a multi-line property, followed by a count of the omitted ones.
std::vector<std::string> shown_lines(const Change& change);

/// Returns the sentences of the summary: "db will be replaced on 2 of 3 ops hosts, one at a time".
/// It says "no changes" only if the plan has no changes of trust either.
std::vector<std::string> summary(const ClusterPreview& cluster_plan, const Preview& plan);
/// Returns a line for each set of hosts with the same counts: "each of ops1 and ops2: 1 container to replace,
/// host setup unchanged".
std::vector<std::string> counts_by_host(const std::vector<ResourceChange>& resource_changes);

}  // namespace herdc::diff
