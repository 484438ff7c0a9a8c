#pragma once

#include "compiler/resolve/outline.h"

/// What `change` and `remove` are about, before anything is evaluated.
namespace herdc::sema {

/// False for a change of something that was not found.
inline bool has_target(const BlockDecl& change) {
  return change.is_for_every() || change.target.blueprint != nullptr;
}

/// Finds the target of a change that stands in `body`; its kind is known then. False after a diagnostic.
bool find_changed(BlockDecl& change, const BlockDecl& body, DiagnosticSink& sink);

/// Finds what is removed: a declaration, a field, or one entry of a field.
void find_removed(Removal& removal, const BlockDecl& body, DiagnosticSink& sink);

}  // namespace herdc::sema
