#pragma once

#include <string>
#include <vector>

#include "compiler/base/result.h"
#include "compiler/eval/evaluator.h"

namespace herdc::sema {

/// What `--print=layers` asks about: a field or one entry of it, or a param, a let, an output.
struct LayerQuestion {
  DeclId id;  ///< not valid: a param or a let of the project
  std::string name;
  std::optional<schema::FieldId> field;
  std::string entry;  ///< "" for the whole field
};

/// `web.memory`, `web.env["A-B"]`, `east.web.size`, `size`. Several when blocks of several clusters have the
/// name. A failure says what the words name that is not there.
Result<std::vector<LayerQuestion>> read_question(std::string_view words, const Evaluator& evaluator,
                                                 const SymbolTable& outline, const model::Model& model);

}  // namespace herdc::sema
