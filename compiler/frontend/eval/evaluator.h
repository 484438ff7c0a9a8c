#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "compiler/frontend/eval/budget.h"
#include "compiler/frontend/eval/host_table.h"
#include "compiler/frontend/eval/input_files.h"
#include "compiler/frontend/eval/instance.h"
#include "compiler/frontend/eval/provenance_recorder.h"
#include "compiler/model/lock/lock.h"
#include "compiler/model/model.h"
#include "compiler/support/base/assert.h"

namespace herdc::sema {

/// The values of the subexpressions of a `require` condition, which are shown if the condition fails.
struct Trace {
  std::vector<std::pair<const ast::Expr*, Value>> values;
  const ast::Expr* failed = nullptr;  ///< the innermost subexpression without a value, other than a bare name
};

/// The dynamic context of the expression that is being evaluated. `Frame` is its lexical scope.
struct EvalContext {
  DeclId host_domain = {};    ///< the instance whose hosts `host` ranges over
  HostId host = {};           ///< the value of `host`; invalid until a value turns out to vary by host
  HostId at_host = {};        ///< the host of an enclosing `at(x, host)`, used for reads of other instances
  bool unordered = false;     ///< inside `unordered(…)`
  bool in_header = false;     ///< inside the `for` or `if` of a block, which must not read fields
  bool resolve_hosts = true;  ///< false in a param, which may hold a pattern for hosts that are defined later
  Dependencies* dependencies = nullptr;  ///< where reads are recorded; null discards them
  Trace* trace = nullptr;
};

/// A generated file, as the `artifact` function sees it.
struct EmittedFile {
  std::string_view text;
  bool executable = false;
};
/// Generated files by path.
using Emitted = std::map<std::string, EmittedFile, std::less<>>;

/// State that individual language features keep between expressions.
struct FeatureState {
  /// The `host.ordinal` numbers of each service that reads them.
  std::map<DeclId, model::Ordinals> ordinals;
  std::set<std::string> dns_names;                ///< of the hosts that are given by name
  model::AppAddresses app_addresses;              ///< those that have been read
  std::map<std::string, Span> retired_elsewhere;  ///< see `model::Model`
  std::set<std::string> missing_modules;          ///< see `Lowered`
  /// The spans of the ordinals in herd.lock. Loaded only if provenance is recorded.
  std::optional<OrdinalSpans> ordinal_spans;
  /// The strings from data files that each string literal was compared with.
  std::map<const ast::Expr*, std::set<std::string>> compared_strings;
  /// The position of each key in a sub-block or map literal; nullopt if it has a computed key. Without this
  /// index, evaluating a map entry by entry would be quadratic.
  std::map<const void*, std::optional<std::map<std::string_view, std::size_t>>> key_indexes;
  const model::Model* model = nullptr;  ///< for `every`; set once the model is complete
  const Emitted* emitted = nullptr;     ///< for `artifact`; set while tests run
};

/// The core of lazy evaluation: it memoizes thunks, detects cycles and tracks dependencies.
///
/// It also owns the tables that evaluation fills. The language itself is implemented by the functions of the
/// other headers in this folder, which take the evaluator as their first argument. Not thread-safe.
class Evaluator {
 public:
  using Compute = std::function<EvalResult()>;

  /// Creates an evaluator without instances. All references must outlive it.
  Evaluator(const SymbolTable& symbols, const Lock& lock, const FileSystem& project,
            const FileSystem& standard, SourceMap& sources, Limits limits, DiagnosticSink& sink);

  /// Returns the value of the thunk `key` of `owner` (invalid for the top level), calling `compute` on first
  /// use. The current context inherits the thunk's dependencies.
  ///
  /// The thunk is first computed without a host. If it turns out to vary, it is computed again for the bound
  /// host; if no host is bound, the result is empty and the current context is marked as varying.
  EvalResult force(DeclId owner, ThunkKey key, ThunkName name, Span span, const Compute& compute);
  /// Computes `thunk` unless it is done. Reports a cycle at `span` if it is already running.
  void run(Thunk& thunk, ThunkName name, Span span, const Compute& compute);

  /// Records that the current value reads `target` at `span`.
  void record_read(DeclId target, Span span, bool uses_name = false);
  /// Records that the current value can tell where `target`, or its `port` unless that is empty, listens.
  void record_address_use(DeclId target, Span span, const std::string& port = {});
  /// Records that the current value varies by host.
  void record_varying();
  /// Records those of another instance's `reads` that refer to services, machines or addresses. They affect
  /// the start order and the access even if they are indirect.
  void inherit_start_order(const std::vector<Read>& reads);

  /// Reports a diagnostic. If `frame` is in a component or change, adds notes that name the instance.
  template <class... Args>
  diagnostics::Diagnostic& report(const Frame& frame, const diagnostics::Definition<Args...>& definition,
                                  Span span, const std::type_identity_t<Args>&... args) {
    auto& diagnostic = sink_.report(definition, span, args...);
    if (frame.decl != nullptr) instances_.note_instance(frame.instance, frame.decl->body->span, diagnostic);
    return diagnostic;
  }

  const SymbolTable& symbols() const { return symbols_; }
  const Lock& lock() const { return lock_; }
  const SourceMap& sources() const { return sources_; }
  DiagnosticSink& sink() { return sink_; }
  Budget& budget() { return budget_; }
  InputFiles& files() { return files_; }
  HostTable& hosts() { return hosts_; }
  const HostTable& hosts() const { return hosts_; }
  InstanceTable& instances() { return instances_; }
  const InstanceTable& instances() const { return instances_; }
  const Instance& instance(DeclId id) const { return instances_[id]; }
  ProvenanceRecorder& provenance() { return provenance_; }
  FeatureState& features() { return features_; }
  /// Returns the current context. Change it only while a `ScopedContext` is alive, or inside a thunk.
  EvalContext& context() { return context_; }

 private:
  struct RunningThunk {
    const Thunk* thunk;
    ThunkName name;
    Span span;
  };

  void inherit_reads(const std::vector<Read>& reads);
  void report_cycle(const Thunk& thunk, Span span);

  const SymbolTable& symbols_;
  const Lock& lock_;
  const SourceMap& sources_;
  DiagnosticSink& sink_;
  Budget budget_;
  InputFiles files_;
  HostTable hosts_;
  InstanceTable instances_;
  ProvenanceRecorder provenance_;
  FeatureState features_;
  Thunks top_level_thunks_;
  std::vector<RunningThunk> stack_;
  EvalContext context_;
};

/// A guard that restores the evaluator's context at the end of a scope.
class ScopedContext {
 public:
  /// Keeps the current context, so that the caller can modify it.
  explicit ScopedContext(Evaluator& ev) : ScopedContext(ev, ev.context()) {}
  /// Replaces the current context with `context`.
  ScopedContext(Evaluator& ev, EvalContext context)
      : current_(ev.context()), saved_(std::exchange(current_, context)) {}
  ~ScopedContext() { current_ = saved_; }
  ScopedContext(const ScopedContext&) = delete;
  ScopedContext& operator=(const ScopedContext&) = delete;

 private:
  EvalContext& current_;
  const EvalContext saved_;
};

/// Returns the context in which evaluation of a value of `id` starts. Reads go into `dependencies`.
inline EvalContext root_context(const Evaluator& ev, DeclId id, Dependencies& dependencies) {
  return {.host_domain = ev.instances().host_domain_of(id), .dependencies = &dependencies};
}

}  // namespace herdc::sema
