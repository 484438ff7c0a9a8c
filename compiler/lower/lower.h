#pragma once

#include "compiler/eval/evaluator.h"
#include "compiler/model/removed_field.h"

namespace herdc::sema {

class SecondHalf;

/// The model, and herd.lock as it should be after this build: with the ordinals that were added.
struct Lowered {
  model::Model model;
  Lock lock;
  std::string tree;  ///< name of the cluster's tree
  /// Of several clusters, each as a model of its own; then `model` is the whole, and `tree` empty.
  struct View {
    model::Model model;
    std::string tree;
  };
  std::vector<View> views = {};
  std::set<std::string> trees = {};               ///< of all its clusters and environments
  std::vector<model::RemovedField> removed = {};  ///< only where origins are kept
};

/// Every declaration with all its fields evaluated, the edges between them, and what of it is in use.
/// Of the first `count` entities: the others only try components that nobody uses. `second_half` may be null.
model::Model build_model(Evaluator& evaluator, std::size_t count, SecondHalf* second_half,
                         const SymbolTable& outline, DiagnosticSink& sink);

/// Phase 4: names resolved, layers stacked, headers expanded, every field of every declaration evaluated and
/// of the schema's type. `lock` is what herd.lock says; a base in use that it does not pin is reported.
Lowered lower(const Program& program, const BuildConfig& choices, const Lock& lock, const FileSystem& project,
              const FileSystem& standard, SourceMap& sources, DiagnosticSink& sink,
              const Limits& limits = {});

/// "docker.io/library/debian:bookworm-20260824-slim", the name of a base in herd.lock.
std::string lock_name(const model::Declaration& base);

/// `--print=model`
std::string dump(const model::Model& model);

}  // namespace herdc::sema
