#pragma once

#include "compiler/frontend/eval/evaluator.h"

namespace herdc::sema {

/// Formats `value` as a YAML or JSON document that ends with a newline, for the call at `span`.
///
/// Accepts `none`, bools, numbers, strings, hosts, and lists and maps of these. Reports any other value, such
/// as a secret, and returns an empty result.
EvalResult format_document(Evaluator& ev, const Value& value, DataFormat format, Span span,
                           const Frame& frame);

}  // namespace herdc::sema
