#pragma once

#include "compiler/frontend/resolve/symbol_table.h"

namespace herdc::sema {

/// Resolves `path` to a component, as seen from the module `from`. Reports an error and returns null on
/// failure.
const BlockDecl* find_component(const SymbolTable& symbols, const Module& from, const ast::Path& path,
                                DiagnosticSink& sink);

/// Resolves `path` like the overload above, and also requires a component of `kind`.
const BlockDecl* find_component(const SymbolTable& symbols, const Module& from, const ast::Path& path,
                                schema::BlockType kind, DiagnosticSink& sink);

/// Returns the plain block of `kind` that `path` names, or null. The user probably meant it to be a
/// component.
const BlockDecl* named_block(const Module& from, const ast::Path& path, schema::BlockType kind);

/// Returns the qualified name of a component, such as `std.ruby.image`.
std::string path_of(const BlockDecl& component);

}  // namespace herdc::sema
