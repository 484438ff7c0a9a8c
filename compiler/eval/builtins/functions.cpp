#include "compiler/eval/builtins/functions.h"

#include <algorithm>
#include <array>

#include "compiler/eval/builtins/given.h"

namespace herdc::sema {
namespace {

std::array<std::span<const Builtin>, 5> all_functions() {
  return {text_functions(), container_functions(), number_functions(), data_functions(), special_forms()};
}

}  // namespace

const Builtin* find_builtin(std::string_view name) {
  for (const auto& set : all_functions())
    for (const auto& function : set)
      if (function.name == name) return &function;
  return nullptr;
}

EvalResult apply(const Builtin& function, Evaluator& evaluator, const Frame& frame, const ast::Call& call,
                 Span span, const Arguments& arguments) {
  return function.apply({evaluator, frame, call, span, arguments});
}

}  // namespace herdc::sema
