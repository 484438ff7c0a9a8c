#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "compiler/eval/evaluator.h"

/// What a `for` goes over. Nothing comes out after a diagnostic.
namespace herdc::sema {

/// The values of the first and of the second variable, for each round. `pairs`: there are two.
std::optional<std::vector<std::pair<Value, Value>>> iterate(Evaluator& evaluator, const Value& source,
                                                            bool pairs, Span place, const Frame& frame);

/// What an element is called that is made for `key`.
std::optional<std::string> element_key(Evaluator& evaluator, const Value& key, Span place,
                                       const Frame& frame);

}  // namespace herdc::sema
