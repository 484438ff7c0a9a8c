#pragma once

#include "compiler/resolve/outline.h"

namespace herdc::sema {

/// `name` is in `names` already, and `entry` would have it, too.
void report_duplicate(const ast::Name& name, const Names& names, const NameEntry& entry,
                      DiagnosticSink& sink);

}  // namespace herdc::sema
