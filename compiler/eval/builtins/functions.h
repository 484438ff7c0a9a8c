#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/value.h"
#include "compiler/resolve/functions.h"
#include "compiler/source/span.h"

namespace herdc::ast {
struct Call;
}

namespace herdc::sema {

class Evaluator;
struct Frame;
struct CallContext;

using Arguments = std::vector<model::Value>;
/// Nothing when a diagnostic was given.
using EvalResult = std::optional<model::Value>;

/// A built-in function. Ordinary ones get evaluated arguments; special forms (`exists`, `at`, `unordered`)
/// look at the call itself.
struct Builtin {
  std::string_view name;
  EvalResult (*apply)(const CallContext& given);
  EvalResult (*special)(Evaluator& evaluator, const Frame& frame, const ast::Call& call, Span span);
};

EvalResult apply(const Builtin& function, Evaluator& evaluator, const Frame& frame, const ast::Call& call,
                 Span span, const Arguments& arguments);

const Builtin* find_builtin(std::string_view name);
}  // namespace herdc::sema
