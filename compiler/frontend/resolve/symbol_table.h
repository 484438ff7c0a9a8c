#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "compiler/frontend/load/program.h"
#include "compiler/frontend/resolve/references.h"
#include "compiler/model/schema/schema.h"
#include "compiler/support/source/source_map.h"

/// The symbol table: all declarations, before evaluation. It points into the `Program` that it was built
/// from.
namespace herdc::sema {

struct BlockDecl;
struct Module;

/// The entity that a name refers to.
struct NameEntry {
  /// `broken` marks a declaration with a reported error. Uses of its name report nothing.
  enum class Kind { param, let, declaration, component, environment, package, broken } kind;
  Span span;
  const ast::Param* param = nullptr;
  const ast::Binding* let = nullptr;
  const BlockDecl* block_decl = nullptr;  ///< declaration or component
  const Module* package = nullptr;        ///< package
};
using Names = std::map<std::string, NameEntry, std::less<>>;

/// The target of a `change` or `remove`: a path to a declaration, or a field of the enclosing block.
struct Target {
  struct Segment {
    std::string name;
    Span span, declared;
    const ast::Expr* key = nullptr;  ///< selects an element of a collection
  };
  std::vector<Segment> path;
  const BlockDecl* block_decl = nullptr;  ///< null if the target is a field or was not found
  std::string field;                      ///< `remove env.X` in a change
  std::string entry;                      ///< "" for the whole field
};

/// A `remove` item and its resolved target.
struct Removal {
  const ast::Remove* written;
  Span span;
  Target target;
};

/// A declaration, component, `change` or environment in the source. One `BlockDecl` produces many instances
/// if it has a `for` clause or belongs to a component.
struct BlockDecl {
  enum class Role { declaration, component, change, environment } role = Role::declaration;
  schema::BlockType kind;
  ast::Name name;
  const ast::Block* block = nullptr;  ///< null for components and changes
  const ast::Body* body = nullptr;
  Module* module = nullptr;              ///< the module that contains it
  const BlockDecl* parent = nullptr;     ///< the enclosing block or component
  const ast::Path* from = nullptr;       ///< the path after `from`
  const BlockDecl* component = nullptr;  ///< the component that `from` resolves to
  Names names;                           ///< params, lets and owned declarations of its body
  bool broken = false;                   ///< has a reported error, so missing fields are not reported
  std::vector<Span> broken_parts;        ///< the sub-blocks that have such an error
  std::vector<const BlockDecl*> owned;   ///< nested declarations, in source order
  std::vector<BlockDecl*> changes;       ///< the `change` blocks in its body
  std::vector<Removal> removals;
  const ast::Change* change = nullptr;
  Target target;  ///< of a change

  bool is_component() const { return role == Role::component; }
  /// Returns whether this is `change every KIND`.
  bool is_for_every() const { return change != nullptr && change->every.has_value(); }
  /// Returns false for a change whose target could not be resolved.
  bool has_target() const { return is_for_every() || target.block_decl != nullptr; }
  /// Returns the next lower layer: the component, or the target of a change. May be null.
  const BlockDecl* below() const { return role == Role::change ? target.block_decl : component; }
};

/// Returns whether the block is a policy or a test. These are evaluated last and can read the whole cluster.
inline bool is_policy_or_test(const BlockDecl& block_decl) {
  return block_decl.kind == schema::BlockType::policy || block_decl.kind == schema::BlockType::test;
}

/// A `test` block and the compilation settings that it requests.
struct TestBlock {
  std::string name;
  Span span;  ///< of the name
  const BlockDecl* block_decl = nullptr;
  std::vector<diagnostics::Code> diagnostics;   ///< the diagnostics that the test expects
  std::optional<std::string> environment = {};  ///< overrides `--env`
  struct Param {
    ast::Name name;
    std::string text;
  };
  std::vector<Param> params = {};  ///< added to those of `--param`
};

/// A namespace that spans files: the project, a package, or one module of the standard library.
struct Module {
  std::string name;  ///< the prefix of emitted names; "" for the project
  std::string root;  ///< the directory of a package
  Names names;
  std::vector<const BlockDecl*> declarations;
  std::vector<TestBlock> tests;
  std::vector<const ast::Require*> requirements;  ///< at the top level of its files
  std::vector<BlockDecl*> environments;
  std::deque<BlockDecl> block_decls;
  bool lacks_hosts = false;  ///< a block with `hosts` was dropped after an error
  bool lacks_names = false;  ///< a declaration was dropped after a syntax error

  bool is_standard() const { return !name.empty() && root.empty(); }
  /// Returns whether this is a package or a standard module. Their declarations are emitted only if
  /// referenced.
  bool is_library() const { return !name.empty(); }
  /// Returns the prefix of the paths of its declarations, such as "std.zookeeper.".
  std::string prefix() const { return is_standard() ? "std." + name + "." : is_library() ? name + "." : ""; }
};

/// The environment and params selected on the command line.
struct BuildConfig {
  std::string environment;                                  ///< "" if none is selected
  std::vector<std::pair<std::string, std::string>> params;  ///< name and unparsed value, in order
  bool operator==(const BuildConfig&) const = default;
};

/// Returns the value of `environment.name` in an environment; see `model::default_environment`.
std::string value_of_name(const BlockDecl& environment);

using Modules = std::map<std::string, std::unique_ptr<Module>, std::less<>>;

struct WholeLibrary;

struct SymbolTable {
  const Program* program;
  const BlockDecl* environment = nullptr;                             ///< the selected environment, or null
  std::vector<std::pair<const ast::Param*, const ast::Expr*>> given;  ///< the values from `--param`
  std::deque<ast::Expr> given_values;
  bool lacks_selection = false;  ///< whether the project has environments, and `--env` names none
  /// Returns the value of `environment.name`.
  std::string environment_name() const { return environment == nullptr ? "" : value_of_name(*environment); }
  Span environment_span() const { return environment == nullptr ? Span{} : environment->name.span; }
  std::unique_ptr<Module> project;
  Modules standard;                                           ///< those that `program` has loaded
  Modules packages;                                           ///< by root
  mutable std::shared_ptr<const WholeLibrary> whole_library;  ///< the cache of `all_standard_modules`
};

/// Returns all modules of the standard library, including those that the program does not need. The first
/// call parses them again, so this is only for suggestions, and their spans are not in the program's sources.
const Modules& all_standard_modules(const SymbolTable& symbols);

/// Collects all declarations, components, params and lets. This is the first step of name resolution.
///
/// Reports duplicate and invalid names, unknown kinds and misplaced items.
SymbolTable collect_symbols(const Program& program, DiagnosticSink& sink);

/// Collects the declarations in the body of a `change`, once the kind of its target is known.
void collect_change_body(BlockDecl& change, DiagnosticSink& sink);

/// Resolves each `from` to its component, and each `change` and `remove` to its target. Reports component
/// cycles.
void link(SymbolTable& symbols, DiagnosticSink& sink);

/// The prefix of the source map entries that hold `--param` values. The param's name follows it.
inline constexpr std::string_view parameter_prefix = "--param ";

/// Selects the environment and binds the `--param` values. Returns false after an error; evaluation must then
/// be skipped.
bool apply_build_config(SymbolTable& symbols, const BuildConfig& choices, SourceMap& sources,
                        DiagnosticSink& sink);

/// Returns the layers below a block, lowest first: its components, or for a change its target and the
/// target's components.
std::vector<const BlockDecl*> lower_layers(const BlockDecl& block_decl);
/// Returns the entry for `name` of `kind` in the highest layer below the block that has one, or null.
const NameEntry* find_below(const BlockDecl& block_decl, std::string_view name, NameEntry::Kind kind);

struct Scope;
/// A callback that receives each expression before its parts. The scope is valid only during the call.
using ExpressionObserver = std::function<void(const ast::Expr& expr, const Scope& scope)>;

/// Checks that every name, field, function and type exists, including those in unused components. Returns the
/// references that it found.
References resolve(const SymbolTable& symbols, DiagnosticSink& sink, const ExpressionObserver& observe = {});

}  // namespace herdc::sema
