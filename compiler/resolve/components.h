#pragma once

#include "compiler/resolve/outline.h"

namespace herdc::sema {

/// The component that a path names, seen from a file of `from`; null after a diagnostic.
const BlockDecl* find_component(const SymbolTable& outline, const Module& from, const ast::Path& path,
                                DiagnosticSink& sink);

/// The component that `from PATH` names for a block of `kind`, seen from a file of `from`; null after a
/// diagnostic.
const BlockDecl* find_component(const SymbolTable& outline, const Module& from, const ast::Path& path,
                                schema::BlockType kind, DiagnosticSink& sink);

/// The block of the project that a path names, when it is of this kind: perhaps it was meant as a component.
const BlockDecl* named_block(const Module& from, const ast::Path& path, schema::BlockType kind);

/// How one writes it anywhere: `std.ruby.image`.
std::string path_of(const BlockDecl& component);

}  // namespace herdc::sema
