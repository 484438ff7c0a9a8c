#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "compiler/backend/registry.h"
#include "compiler/model/removed_field.h"
#include "compiler/source/origins.h"

/// What a change of the source does to machines. Compares what two compilations would bring about, never
/// their text.
namespace herdc::plan {

/// Most disruptive first: the order in which a plan is read. `refuse`: who runs it does not take the change.
enum class Action { refuse, remove, replace, drain, restart, reload, update_in_place, add, keep };
/// The word that the scripts' own --plan has for it.
std::string_view to_text(Action action);

/// A property that differs.
struct Change {
  std::string name;           ///< "memory", "env MESOS_ZK"
  std::string before, after;  ///< "" for one that was not there, or is gone
  std::string place;          ///< "cluster.herd:22"; "cluster.herd:22 before" of what is gone
  std::string because;        ///< when another line was changed: "zookeeper gained ops130, cluster.herd:12"
  /// Of a file: those that are new (+), gone (-) or moved (~), below what they are in, without the rest.
  std::vector<std::string> lines;
  bool refused = false;  ///< because of this one
};

/// Instead of a value: no script takes it away.
inline constexpr std::string_view left_behind = "left behind";

/// Behind a place that is none of the sources of now.
inline constexpr std::string_view in_earlier_sources = " before";

/// What becomes of one resource on one host.
struct Step {
  Action action = Action::keep;
  bool gated = false;
  std::string kind, name, host;
  std::string group;    ///< of the host: "ops"
  std::string because;  ///< why it runs on this host now, or does not any more, while it does on others
  std::vector<Change> changes;
  std::string place = {};     ///< of what is added, or was before it is removed: "cluster.herd:20"
  std::string contents = {};  ///< of what the source declares anew: "image web, 2 instances, 64MiB"
  std::vector<std::string> by_hand = {};  ///< what no script does: the command, and why
  std::string former_group = {};          ///< of the host: the same, unless it moved to another one
};

/// One of the two compilations, of one cluster.
struct Side {
  const model::Model& model;
  const graph::DependencyGraph& graph;
  const image::Contexts& images;
  const artifact::Tree& tree;
  const SourceMap& sources;
  const Origins& origins;  ///< of its places
  /// What has a name and is no declaration of the model: "heap" of a `let`, "environment production".
  const std::map<std::string, Span>& names;
  std::vector<Span> removals = {};                    ///< what stands behind each `remove`
  std::span<const model::RemovedField> removed = {};  ///< of all clusters
  std::map<std::string, Span> uses = {};  ///< each `use`, by the path in the project that it names
  struct Layer {
    Span head;  ///< `change web["shop"]`
    Span body;
  };
  std::vector<Layer> changes = {};
  /// `NAME from COMPONENT { BODY }`, of a declaration or of another component.
  struct From {
    Span name, component;
  };
  std::map<Span, From> froms = {};  ///< by the name of a declaration, and by the body of a component
};

/// One step for each resource of either side, sorted: the most disruptive first.
std::vector<Step> compare(const Side& before, const Side& after);

/// What would break on the way: numbers that move, an ensemble that loses its majority, data of another name.
/// `earlier` gets the warnings about what is only in the sources of before.
void check(const Side& before, const Side& after, const std::vector<Step>& steps, DiagnosticSink& sink,
           DiagnosticSink& earlier);
/// The same of a cluster that is gone, and another one that has its machines now.
void check_successor(const Side& gone, const Side& now, DiagnosticSink& sink);

/// The steps of one cluster, for people.
struct Chapter {
  std::string cluster;
  std::vector<Step> steps;
};
/// What `check` found, in words.
struct Finding {
  std::string code, severity;  ///< "HERD7032", "error"
  std::string place, message;
  std::vector<std::string> help;
};
struct Report {
  std::vector<Chapter> chapters;
  std::vector<std::string> notes;  ///< what was compared with what, when that is not plain
  std::vector<Finding> findings;
};
/// Without notes and findings, which stand beside it on a terminal.
std::string text(const Report& report);
/// For a pull request.
std::string markdown(const Report& report);
std::string json(const Report& report);

}  // namespace herdc::plan
