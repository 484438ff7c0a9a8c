#pragma once

#include <string>
#include <vector>

#include "compiler/eval/evaluator.h"

namespace herdc::sema {

using FieldRows = std::vector<const schema::Field*>;

/// "`image`, `on` and `memory`"
std::string in_words(const FieldRows& rows);

/// A declaration and the required fields that nobody wrote for it.
struct Lacking {
  DeclId id;
  FieldRows rows;
};
/// Reports them, among the first `count` entities. What most lack that are made from one component is one
/// mistake, and stands there.
void report_missing_fields(const Evaluator& evaluator, std::size_t count, const std::vector<Lacking>& lacking,
                           DiagnosticSink& sink);

}  // namespace herdc::sema
