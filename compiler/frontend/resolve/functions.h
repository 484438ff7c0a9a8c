#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace herdc::sema {

/// The signature of a built-in function. The implementations are in `compiler/frontend/eval/builtins/`.
struct FunctionSignature {
  std::string_view name;
  std::size_t min_arguments;
  std::size_t max_arguments;
  std::string_view parameters;  ///< "list, separator"
  std::string_view doc;
};

/// Returns the built-in function called `name`, or null if there is none.
const FunctionSignature* find_function(std::string_view name);

/// Returns the names of all built-in functions.
std::vector<std::string> function_names();

}  // namespace herdc::sema
