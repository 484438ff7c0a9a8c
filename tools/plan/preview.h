#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/model.h"
#include "compiler/pipeline/registry.h"
#include "compiler/support/source/provenance.h"

/// `herdc plan`: compares the resources that two revisions of a cluster would deploy, and explains each
/// difference by the source lines that cause it.
namespace herdc::diff {

using backend::Action;
using backend::Change;
using backend::ResourceChange;

/// Returns the name of an action, which is the same as in the `--dry-run` output of the generated scripts.
std::string_view to_text(Action action);

/// The suffix of a location that refers to the old sources.
inline constexpr std::string_view old_revision_suffix = " in old revision";

/// A compiled cluster, with the facts about its sources that are needed to explain changes.
struct Revision : backend::Revision {
  const ProvenanceGraph& origins;
  /// The named items that are not declarations of the model: "heap" for a `let`, "environment production".
  const std::map<std::string, Span>& names;
  std::vector<Span> removals = {};                    ///< the target of each `remove`
  std::span<const model::RemovedField> removed = {};  ///< of all clusters in the project

  /// A `change` block.
  struct Layer {
    Span head;  ///< `change web["shop"]`
    Span body;
  };
  std::vector<Layer> changes = {};

  /// A `NAME from COMPONENT` clause of a declaration or a component.
  struct From {
    Span name, component;
  };
  std::map<Span, From> froms = {};  ///< keyed by the name of the declaration or the body of the component
};

/// Returns a resource change for each resource of either revision, sorted by action (most disruptive first),
/// kind, name and host. `transition` is that of the same revisions.
std::vector<ResourceChange> compare(const Revision& before, const Revision& after,
                                    const backend::Transition& transition);

/// Returns whether both clusters have a host with the same name and address.
bool share_a_host(const model::Model& before, const model::Model& after);

/// Warns if the new cluster `added` uses a host of the cluster `removed`, which usually indicates a rename.
void check_successor(const Revision& removed, const Revision& added, DiagnosticSink& sink);

/// Apps or jobs that move between the same schedulers in the same way.
struct Move {
  std::string noun;                         ///< "app" or "job"
  std::vector<std::string> from, to;        ///< the names of the schedulers
  std::vector<std::string> stages = {};     ///< in the order in which a deployment runs them: "start on k8s"
  std::vector<std::string> names = {};      ///< of the apps or jobs
  std::vector<std::string> locations = {};  ///< of their `on` fields
};

/// A difference in the ports that a service or a job can connect to.
struct AccessChange {
  std::string client;
  std::string verb;         ///< "gains", "loses", or "keeps" if it had access to all ports
  std::string destination;  ///< "db:5432"
  std::string location;     ///< of the reference
};

/// The resource changes for one cluster.
struct ClusterPreview {
  std::string cluster;
  std::vector<ResourceChange> resource_changes;
  std::vector<Move> moves = {};
  std::vector<AccessChange> access = {};
  std::vector<std::string> removed = {};        ///< the services and apps that are gone: "service wiki"
  std::vector<std::string> needs_planner = {};  ///< see needs_planner.h
  std::set<std::string> notes = {};             ///< what the change leaves behind
  std::string environment = {};                 ///< "" if the project has none
  /// The baseline's generated files for this environment differ from its compilation, which a note describes.
  bool is_baseline_outdated = false;
};

/// Compares two revisions, and runs the general plan checks and those of the backends. This is all that
/// `herdc plan` can know, and the first part of what `herdc deploy` verifies.
///
/// Diagnostics go to `sink`, or to `old_sink` if their span is in the old sources.
ClusterPreview plan_cluster(const Revision& before, const Revision& after, const backend::PlanScope& scope,
                            DiagnosticSink& sink, DiagnosticSink& old_sink);

/// Runs the checks of `plan_cluster`, except for the conflicts between the ledgers. A deployment finds those
/// with the ledger that the hosts have recorded.
void check_without_ledgers(const Revision& before, const Revision& after, const backend::PlanScope& scope,
                           DiagnosticSink& sink, DiagnosticSink& old_sink);

/// A diagnostic of `plan_cluster`, formatted for the output.
struct Finding {
  std::string code, severity;  ///< "HERD7031", "error"
  std::string place, message;
  std::vector<std::string> help;
};

/// A changed file or setting that decides whom a deployment trusts. See trust.h.
struct TrustChange {
  std::string subject;                  ///< "herd.signers", "cluster main.trusted_publishers"
  std::string verb;                     ///< "added", "removed", "changed" or "cannot be compared"
  std::vector<std::string> lines = {};  ///< each starts with `-` or `+`; none if they may be secret

  bool operator==(const TrustChange&) const = default;
};

/// The complete result of `herdc plan`.
struct Preview {
  std::vector<ClusterPreview> clusters;
  std::vector<std::string> notes;  ///< anything unexpected about which revisions were compared
  std::vector<Finding> findings;
  std::vector<TrustChange> trust = {};  ///< every format begins with these
};

/// How much a plan shows. `brief` has each change once; `full` has all changes below each resource.
enum class Detail { brief, full };

/// Renders the plan for a terminal. Notes and findings are omitted, because the caller prints them.
std::string text(const Preview& preview, Detail detail);
/// Renders the plan as Markdown for a pull request. It is brief, and ends with the full plan, folded.
std::string markdown(const Preview& preview);
/// Renders the plan as JSON. Unchanged resources are only counted.
std::string json(const Preview& preview);

}  // namespace herdc::diff
