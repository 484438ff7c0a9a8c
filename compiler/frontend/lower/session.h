#pragma once

#include "compiler/frontend/eval/evaluator.h"
#include "compiler/frontend/lower/lower.h"
#include "compiler/support/base/result.h"

namespace herdc::sema {

/// The semantic analysis of one program: name resolution, evaluation and lowering.
///
/// It keeps the evaluator alive after `lower`, so that tests and queries can evaluate more expressions. The
/// constructor's arguments must outlive the session.
class Session {
 public:
  Session(const Program& program, const BuildConfig& config, const Lock& lock, const FileSystem& project,
          const FileSystem& standard, SourceMap& sources, DiagnosticSink& sink, const Limits& limits = {});
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  /// Records in `graph` what each value of the model is computed from. Call it first.
  void record_provenance(ProvenanceGraph& graph) { ev_.provenance().enable(graph); }

  /// Selects the environment, resolves names, and reports the errors that need no evaluation. Call it once.
  void resolve_names();

  /// Evaluates every field of every declaration, and builds the model. Call it once, after `resolve_names`.
  ///
  /// Also checks requirements, and reports bases and packages that herd.lock does not pin. After errors the
  /// model is incomplete, and the affected declarations are not `valid`.
  Lowered lower();

  /// Warns about unused names, and about names that appear in strings where a reference was probably
  /// intended. One of the latter is an error if its text `is_harmful`.
  void report_unused_names(const std::function<bool(std::string_view written)>& is_harmful);

  Evaluator& evaluator() { return ev_; }
  const std::vector<TestBlock>& tests() const { return symbols_.project->tests; }
  /// Runs `test` against the model and the generated files. Returns its diagnostics; none if it passes.
  std::vector<diagnostics::Diagnostic> run(const TestBlock& test, const model::Model& model,
                                           const Emitted& emitted);
  /// Answers `--print=layers QUERY`. See `print_layers`.
  Result<std::string> layers(std::string_view query, const model::Model& model);

 private:
  const Program& program_;
  const BuildConfig& config_;
  const Lock& lock_;
  const FileSystem& project_;
  SourceMap& sources_;
  DiagnosticSink& sink_;
  SymbolTable symbols_;
  Evaluator ev_;
  References references_;
  bool is_configured_ = false;  ///< whether `config_` names only environments and params that exist
};

}  // namespace herdc::sema
