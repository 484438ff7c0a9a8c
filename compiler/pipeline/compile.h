#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/artifact/tree.h"
#include "compiler/frontend/lower/lower.h"
#include "compiler/images/contexts.h"
#include "compiler/model/graph/dependency_graph.h"
#include "compiler/support/source/provenance.h"

namespace herdc::sema {
class Session;
}

/// The compiler as a library. It reads only through `FileSystem`, and writes nothing.
namespace herdc::pipeline {

inline constexpr std::string_view lock_file = "herd.lock";
inline constexpr std::uint64_t max_lock_bytes = 64u << 20;
/// The file next to it that lists the keys that may sign builds. Source: OpenSSH 9.2, ssh-keygen(1), "Allowed
/// signers".
inline constexpr const char* signers_file = "herd.signers";

/// A phase after which `compile` can stop, named after its result.
enum class Phase { ast, program, model, graph, artifacts };

/// Returns the phase that `--print=NAME` selects, or std::nullopt.
std::optional<Phase> find_phase(std::string_view name);
/// Returns the names of all phases, in order.
std::vector<std::string> phase_names();

/// Everything that the result of a compilation depends on.
struct Inputs {
  const FileSystem& project;
  const FileSystem& standard;  ///< normally `standard_library()`
  std::string entry;           ///< relative to the project root
  sema::BuildConfig choices{};
  Limits limits{};
  ProvenanceGraph* origins = nullptr;  ///< receives the provenance of values, unless null
  std::set<int> selected{};            ///< the code numbers of the opt-in rules to run
  bool loads_whole_library = false;    ///< for a query that can name any module of `standard`
};

/// One cluster and the files generated for it.
struct Cluster {
  model::Model& model;  ///< owned by `Compilation::lowered`
  graph::DependencyGraph graph = {};
  std::vector<image::ThirdPartyImage> third_party = {};
  image::Contexts images = {};
  artifact::Tree tree = {};
};

/// The results of all phases. The members of phases that did not run are empty.
struct Compilation {
  SourceMap sources;
  sema::Program program;
  sema::Lock lock;  ///< herd.lock as it was read; `lowered.lock` has the new contents
  sema::Lowered lowered;
  std::vector<Cluster> clusters;  ///< sorted by the name of the generated directory
  /// Null if nothing was evaluated. It refers to the other members, so it must not be used after a move.
  std::shared_ptr<sema::Session> session;
};

/// A callback that receives the name of each phase when it ends.
using PhaseObserver = std::function<void(std::string_view phase)>;
/// A callback that can evaluate further expressions against the finished compilation.
using SessionCallback = std::function<void(sema::Session& session, const Compilation& compilation)>;

/// Runs the phases up to and including `last` (see docs/architecture.md), and reports to `sink`.
///
/// Continues after an error as far as that finds independent errors. The generated files are valid only if
/// `sink` has no errors. Calls `finish` at the end, unless lowering produced no cluster.
Compilation compile(const Inputs& inputs, Phase last, DiagnosticSink& sink, const PhaseObserver& observe = {},
                    const SessionCallback& finish = {});

/// Works like `compile`, but fills the empty `compilation`, whose session can then evaluate further
/// expressions as long as the file systems and `sink` exist.
void compile_into(Compilation& compilation, const Inputs& inputs, Phase last, DiagnosticSink& sink,
                  const PhaseObserver& observe = {}, const SessionCallback& finish = {});

/// Returns the prefix that distinguishes the files of `cluster`: "NAME/", or "" if it is the only cluster.
std::string path_prefix(const Compilation& compilation, const Cluster& cluster);

/// Renders the result of `phase` for `--print`.
std::string print(const Compilation& compilation, Phase phase);

/// Returns the standard library that is embedded in the executable.
const FileSystem& standard_library();

/// Returns the version of herdc, such as "1.0.0".
std::string_view version();

}  // namespace herdc::pipeline
