#pragma once

#include <memory>

#include "compiler/base/result.h"
#include "compiler/eval/evaluator.h"
#include "compiler/lower/lower.h"

namespace herdc::sema {

/// Names and values of one compilation. It can be asked as long as what it was made of stays where it is.
class Session {
 public:
  Session(const Program& program, const BuildConfig& choices, const Lock& lock, const FileSystem& project,
          const FileSystem& standard, SourceMap& sources, DiagnosticSink& sink, const Limits& limits = {});
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  /// Before `lower`: places of the model remember what the values there come from.
  void keep_origins(Origins& origins) { evaluator_.keep_origins(origins); }
  /// Phase 4. Once.
  Lowered lower();

  /// What is declared and never named, or named where only text stands, when there is nothing worse to say.
  void report_unused_names();

  const std::vector<TestBlock>& tests() const { return outline_.project->tests; }
  /// What of the test's requirements does not hold over the model and the tree.
  std::vector<diagnostics::Diagnostic> run(const TestBlock& test, const model::Model& model,
                                           const Emitted& emitted);
  /// `--print=layers`: see layers.h.
  Result<std::string> layers(std::string_view words, const model::Model& model);

 private:
  void add_cluster(model::Model model, DeclId cluster, Lowered& lowered) const;

  const Program& program_;
  const BuildConfig& choices_;
  const Lock& lock_;
  SourceMap& sources_;
  DiagnosticSink& sink_;
  SymbolTable outline_;
  Evaluator evaluator_;
  References mentions_;
};

}  // namespace herdc::sema
