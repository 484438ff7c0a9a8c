#pragma once

#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "compiler/frontend/lower/session.h"
#include "compiler/frontend/resolve/scope.h"
#include "compiler/pipeline/compile.h"

namespace herdc::lsp {

/// Something that a word in the source can refer to. The values of `Kind` are those of `CompletionItemKind`.
struct Symbol {
  enum class Kind {
    function = 3,
    field = 5,
    value = 6,
    block = 7,
    component = 8,
    module = 9,
    param = 10,
    keyword = 14,
    snippet = 15,
    choice = 20
  };
  std::string name;
  Kind kind;
  std::string detail = {};  ///< its type or block kind, and its default: "bytes = 64MiB"
  std::string doc = {};
  Span declared = {};  ///< unknown if it is built in
};

/// Returns the symbol of a field of the schema.
Symbol symbol_of(const schema::Field& field);

/// An expression, and the scope in which the resolver has visited it.
struct Site {
  const ast::Expr* expr;
  sema::Scope scope;
};

/// One of the values that an expression takes.
struct Sample {
  std::string label;  ///< its instance, host and loop iteration, as far as it has any: `web["shop"] on ops1`
  model::Value value;
};

/// A place where the name of a symbol is written, including its declaration.
struct Occurrence {
  Span span;
  Symbol symbol;
};

/// Returns whether the cursor at `point`, an empty span, is in `span` or directly behind it.
inline bool touches(Span span, Span point) {
  return is_inside(point, span);
}

/// Answers questions about one compilation, which may have errors, with its symbol table and its evaluator.
class Index {
 public:
  /// `compilation` must have a session, and must outlive the index.
  explicit Index(const pipeline::Compilation& compilation);
  Index(const Index&) = delete;

  const pipeline::Compilation& compilation() const { return compilation_; }
  const SourceMap& sources() const { return compilation_.sources; }
  sema::Evaluator& evaluator() const { return compilation_.session->evaluator(); }
  const sema::SymbolTable& symbols() const { return evaluator().symbols(); }
  /// Returns the project, its packages and the modules of the standard library.
  const std::vector<const sema::Module*>& modules() const { return modules_; }

  /// Returns the innermost expression at `point`, or null.
  const Site* site_at(Span point) const;
  /// Returns the site of `expr`, or null if the resolver has skipped it.
  const Site* site_of(const ast::Expr& expr) const;
  /// Returns the innermost block, component or `change` whose body contains `point`, or null.
  const sema::BlockDecl* block_at(Span point) const;
  /// Returns up to `max_samples` instances to which the body of `block` applies. For null (the top level) and
  /// for a body without instances, returns one invalid ID.
  std::vector<model::DeclId> instances_of(const sema::BlockDecl* block) const;

  /// Returns the symbol that is declared at `span`, or one without a name.
  Symbol declared_at(Span span) const;
  /// Returns the symbols that `access.steps[step]` can refer to in the `ast::Access` at `site`. There is one
  /// for each declaration that the object can be.
  std::vector<Symbol> members(const Site& site, std::size_t step) const;
  /// Returns the occurrences that `wanted` accepts, in all files. An occurrence whose object varies is listed
  /// once for each symbol.
  std::vector<Occurrence> occurrences(const std::function<bool(Span)>& wanted) const;

  /// The number of samples after which `values` stops.
  static constexpr std::size_t max_samples = 24;
  /// Evaluates the expression at `site` for its instances, hosts and loop iterations. Of an `ast::Access`, it
  /// applies only the first `steps` steps. Omits evaluations that fail.
  std::vector<Sample> values(const Site& site, std::size_t steps = SIZE_MAX) const;

 private:
  friend class OccurrenceFinder;

  struct Declared {
    std::string_view name;
    const sema::NameEntry* entry = nullptr;  ///< null for an output or a loop variable
    const sema::Module* module = nullptr;
    Span overrides = {};  ///< for an output, the one of the same name in the lowest layer
  };

  void add_module(const sema::Module& module);
  void add_loop(const ast::ForClause* loop);
  const sema::Locals* keep(const sema::Locals* locals);
  void add_members(const model::Value& object, std::vector<Symbol>& found) const;
  void add_members(schema::BlockType kind, const std::vector<const sema::BlockDecl*>& layers,
                   std::vector<Symbol>& found) const;
  std::optional<std::vector<Symbol>> library_members(const Site& site, std::size_t step) const;
  void add_declared_members(const Site& site, std::vector<Symbol>& found) const;

  const pipeline::Compilation& compilation_;
  std::vector<const sema::Module*> modules_;
  std::vector<Site> sites_;  ///< an expression precedes its parts
  std::deque<sema::Locals> locals_;
  std::map<Span, Declared> declared_;  ///< by the span of the name
};

}  // namespace herdc::lsp
