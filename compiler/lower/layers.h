#pragma once

#include <string>

#include "compiler/base/result.h"
#include "compiler/eval/evaluator.h"

namespace herdc::sema {

/// `--print=layers NAME.FIELD` (or `NAME.FIELD.KEY`, an entry of a map): what each layer writes, lowest
/// first, with its place, and which of it holds. A failure says what the words name that is not there.
Result<std::string> print_layers(Evaluator& evaluator, const SymbolTable& outline, const model::Model& model,
                                 const SourceMap& sources, DiagnosticSink& sink, std::string_view words);

}  // namespace herdc::sema
