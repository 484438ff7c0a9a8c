#pragma once

#include "compiler/resolve/outline.h"

/// How a home is filled: by its files, one after the other.
namespace herdc::sema {

/// What a file declares. Of a package: what it offers, and nothing that would happen by itself.
void outline_file(Module& home, const ast::File& file, DiagnosticSink& sink);

/// `use … as alias`; without a package when it could not be opened, which is reported.
void outline_package(Module& home, const ast::Name& alias, const Module* package, DiagnosticSink& sink);

}  // namespace herdc::sema
