#pragma once

#include <string>

#include "compiler/frontend/eval/evaluator.h"
#include "compiler/support/base/result.h"

namespace herdc::sema {

/// Formats the output of `--print=layers`: a value, and what each layer assigns to it, lowest layer first.
///
/// `query` names a field, map entry, param, let or output, such as `web.memory`, `web.env["A-B"]` or `size`.
/// It can match one declaration in each cluster. Fails with a message if it matches nothing.
Result<std::string> print_layers(Evaluator& ev, const model::Model& model, std::string_view query);

}  // namespace herdc::sema
