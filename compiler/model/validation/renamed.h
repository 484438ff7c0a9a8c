#pragma once

#include <string_view>

#include "compiler/model/schema/schema.h"
#include "compiler/support/diagnostics/sink.h"

/// Errors for names from earlier versions of the language. The first fix of each error preserves the
/// program's meaning; `herdc plan` relies on that to compile older revisions.
namespace herdc::sema {

/// Reports an error at `span` and returns true if `name` is the old name of a field of `owner`.
bool report_renamed_field(schema::BlockType owner, std::string_view name, Span span, DiagnosticSink& sink);

/// Reports an error at `span` and returns true if `name` is the old name of a type.
bool report_renamed_type(std::string_view name, Span span, DiagnosticSink& sink);

}  // namespace herdc::sema
