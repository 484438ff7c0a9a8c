#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "compiler/artifact/tree.h"
#include "compiler/graph/dependency_graph.h"
#include "compiler/image/contexts.h"
#include "compiler/lower/lower.h"
#include "compiler/source/origins.h"

namespace herdc::sema {
class Session;
}

namespace herdc::driver {

/// Where to stop, and what `--print` shows.
enum class Phase { ast, program, model, graph, artifacts };
std::optional<Phase> find_phase(std::string_view name);
std::vector<std::string> phase_names();

struct Inputs {
  const FileSystem& project;
  const FileSystem& standard;
  std::string entry;  ///< relative to the project's root
  sema::BuildConfig choices{};
  Limits limits{};
  Origins* origins = nullptr;  ///< where places remember what they come from; null: they do not
  std::set<int> selected{};    ///< numbers of optional diagnostics that are wanted
};

/// All that one run made; phases that were not reached left nothing.
struct Compilation {
  SourceMap sources;
  sema::Program program;
  sema::Lock lock;        ///< as herd.lock says
  sema::Lowered lowered;  ///< the model, and herd.lock as it should be
                          /// The results for one cluster. `parts[i]` belongs to `lowered.clusters[i]`.
  struct Part {
    graph::DependencyGraph graph;
    image::Contexts images;
    artifact::Tree tree;
  };
  std::vector<Part> parts = std::vector<Part>(1);
  std::shared_ptr<const void> left_over;  ///< for nobody to use: freeing it early takes time
};

/// What is written: the one tree, or those of several clusters.
struct Output {
  const model::Model& model;
  const graph::DependencyGraph& graph;
  const image::Contexts& images;
  const artifact::Tree& tree;
};
std::vector<Output> outputs(const Compilation& compilation);

/// Called with the name of each phase when it ends.
using Watch = std::function<void(std::string_view phase)>;

/// Called at the end, while expressions can still be evaluated over the model.
using Finish = std::function<void(sema::Session& session, const Compilation& compilation)>;

/// The whole compiler: phases 1 to 7, in memory.
Compilation compile(const Inputs& inputs, Phase last, DiagnosticSink& sink, const Watch& watch = {},
                    const Finish& finish = {});

/// The dump of one phase.
std::string print(const Compilation& compilation, Phase phase);

/// The standard library that is compiled in.
const FileSystem& standard_library();

inline constexpr std::string_view lock_file = "herd.lock";

}  // namespace herdc::driver
