#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/backend/api/engine.h"
#include "compiler/backend/api/state.h"
#include "compiler/checks/model_diff.h"
#include "compiler/images/contexts.h"
#include "compiler/model/graph/dependency_graph.h"
#include "compiler/model/ledger/conflicts.h"
#include "compiler/model/tables.h"
#include "compiler/support/diagnostics/sink.h"

/// The interface between `herdc plan` and the backends. The plan compares the resources of state.h and
/// produces resource changes; a backend declares its kinds of resources, adds manual steps and checks the
/// result.
namespace herdc::backend {

/// One cluster as compiled from the old or the new sources. The model is empty if the cluster is not there.
struct Revision {
  const model::Model& model;
  const graph::DependencyGraph& graph;
  const image::Contexts& images;
  const artifact::Tree& tree;
  const SourceMap& sources;
};

/// The two revisions of a plan.
struct Transition {
  const Revision& before;
  const Revision& after;
  checks::HostRenames host_renames = checks::renamed_hosts(before.model, after.model);
  std::shared_ptr<const ledger::Ledger> old_table = model::derived(before.model, ledger::ledger_of);
  std::shared_ptr<const ledger::Ledger> new_table = model::derived(after.model, ledger::ledger_of);
  const ledger::Ledger& old_ledger = *old_table;
  const ledger::Ledger& new_ledger = *new_table;
};

/// The effect of a deployment on a resource, most disruptive first. `refuse`: the platform rejects the
/// change. `run`: a job runs.
enum class Action { refuse, remove, replace, drain, restart, reload, update_in_place, run, add, keep };

/// A property that differs between the revisions.
struct Change {
  std::string name;           ///< "memory", "env MESOS_ZK"
  std::string before, after;  ///< empty in the revision that lacks the property
  std::string location;       ///< the line that sets the property: "cluster.herd:22"
  std::string because;        ///< the cause, if it is on another line: "db gained ops3, cluster.herd:12"
  /// The added (`+`), removed (`-`) and moved (`~`) lines of a multi-line value, under their section
  /// headings.
  std::vector<std::string> lines;
  bool refused = false;  ///< the platform rejects this change
};

/// The value of `Change::after` for something that is no longer declared but remains on the host.
inline constexpr std::string_view left_behind = "left behind";

struct ResourceKind;

/// The planned action for one resource.
struct ResourceChange {
  Action action = Action::keep;
  bool gated = false;  ///< see `Resource::gated`
  const ResourceKind* kind = nullptr;
  std::string name, host;
  std::vector<Change> changes = {};
  std::string group = {};        ///< the machine group of the host: "ops"
  std::string old_group = {};    ///< the same in the old revision
  std::string because = {};      ///< why the resource is added or removed
  std::string location = {};     ///< the declaration of an added or removed resource: "cluster.herd:20"
  std::string description = {};  ///< of a new declaration: "image web, 2 instances, 64MiB"
  std::string stops_first = {};  ///< why the old container stops before the new one starts, if it must
  std::vector<std::string> manual_steps = {};  ///< commands that the operator must run, with their reasons
};

/// A kind of resource that a backend deploys, with everything that the plan needs to know about it.
struct ResourceKind {
  std::string_view name;         ///< matches `Resource::kind` and is shown in the plan: "service"
  std::string_view plural_name;  ///< introduces several names: "services"
  std::string_view noun;         ///< counts the resources in the summary: "container"
  int summary_rank = 0;          ///< the summary lists kinds in ascending order of this
  /// The kinds of declarations that produce these resources. The first is the one that they represent.
  std::vector<schema::BlockType> declared_by = {};
  /// The directories of their generated files. A file there belongs to the resource of its `Artifact::owner`.
  std::vector<std::string_view> directories = {};
  std::string_view shared_file = {};  ///< a generated file that belongs to all resources of this kind
  /// The kind that these resources are an aspect of. They share its names, and are not counted as unchanged.
  const ResourceKind* part_of = nullptr;
  bool one_per_host = false;    ///< the host alone identifies the resource, whatever its name
  bool always_counted = false;  ///< the summary counts unchanged resources even if others change
  /// Adds manual steps to `planned` and may change its action. `old` is null if the resource is new.
  void (*complete_change)(const Transition& transition, const Resource* old,
                          ResourceChange& planned) = nullptr;

  bool represents(schema::BlockType type) const {
    return !declared_by.empty() && declared_by.front() == type;
  }
};

/// The settings of the plan checks.
struct PlanScope {
  /// Tests whether the transition is about to happen to a service, a job or an app, given its name. A check
  /// reports errors only about those, because a partial deployment leaves the others as they are.
  std::function<bool(const std::string& name)> includes = [](const std::string&) { return true; };
  /// The names of the volumes whose users may continue with other data (`--allow-data-change`).
  std::set<std::string> changeable_volumes = {};
};

/// The input and output of a plan check.
struct PlanContext : Transition {
  const std::vector<ResourceChange>& resource_changes;
  DiagnosticSink& sink;      ///< for spans in the new revision
  DiagnosticSink& old_sink;  ///< for spans in the old revision
  const Engines& engines;
  PlanScope scope = {};
};

/// A check that reports changes which would fail or lose data although both revisions are valid.
using PlanCheck = void (*)(const PlanContext& context);

/// The number of names above which a list in a plan is abbreviated.
inline constexpr std::size_t max_listed_names = 6;

/// Formats names as "a, b and c", or as "a, b, c, …" if there are more than `max_listed_names`.
inline std::string abbreviated_list(const std::vector<std::string>& names) {
  if (names.size() <= max_listed_names) return enumerate(names);
  return fmt::format("{}, …", fmt::join(names.begin(), names.begin() + 3, ", "));
}

/// Formats hosts as "ops1 and ops2", or as "200 hosts" if there are more than `max_listed_names`.
inline std::string describe_hosts(const std::vector<std::string>& hosts) {
  return hosts.size() <= max_listed_names ? enumerate(hosts) : fmt::format("{} hosts", hosts.size());
}

}  // namespace herdc::backend
