#pragma once

#include <string>
#include <vector>

#include "compiler/plan/plan.h"

namespace herdc::plan {

/// Steps that people think of as one: a service on several hosts, several apps with the same changes, or many
/// things that one line of the source changes.
struct Group {
  const Step* first;
  std::vector<std::string> names;  ///< one, unless they have no machine of their own
  std::vector<std::string> hosts;
  std::vector<std::string> places = {};  ///< of what is added or removed
  /// The same settings change on each host, or of each thing; these have other values than the first.
  std::vector<const Step*> others = {};
};
std::vector<Group> group_steps(const std::vector<Step>& steps);

/// "replace (gated)"
std::string action_words(const Step& step);
/// "service zookeeper", "apps shop and blog", "40 apps: account, admin, archive, …"
std::string what(const Group& group);
/// All of a few, the first ones of many.
std::string some_of(const std::vector<std::string>& names);
/// "ops100, ops110 and ops120"; "200 machines" when there are many.
std::string hosts_text(const std::vector<std::string>& hosts);
/// "cluster.herd:20"; "cluster.herd:20 and cluster.herd:30 before" for what is removed.
std::string places_text(const Group& group);
/// Whose values are shown when they vary: "the values are those of ops1; each host has its own". Else "".
std::string about_values(const Group& group);
/// Of a few hosts what is otherwise there: "on ops2: label canary: false -> true".
std::vector<std::string> other_values(const Group& group);
/// "memory: 2g -> 3g"; of a file how many lines differ.
std::string change_text(const Change& change);
/// Of a file the lines that differ, as many as one reads, and how many more there are.
std::vector<std::string> first_lines(const Change& change);

/// What a reader wants to know first: "2 of 3 ops machines replace zookeeper, one at a time", "1 app is
/// added".
std::vector<std::string> summary(const std::vector<Step>& steps);
/// "ops100, ops110: 1 replace, 4 keep", a line for each set of machines with the same counts.
std::vector<std::string> counts_by_host(const std::vector<Step>& steps);

}  // namespace herdc::plan
