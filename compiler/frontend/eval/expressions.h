#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "compiler/frontend/eval/evaluator.h"

/// Evaluates expressions. As with `EvalResult`, an empty result needs no further diagnostic.
namespace herdc::sema {

/// Evaluates `expr` in the scope `frame`.
EvalResult evaluate(Evaluator& ev, const ast::Expr& expr, const Frame& frame);

/// Evaluates a boolean expression. `construct` names its user in the error for other types, as in "`if`".
std::optional<bool> evaluate_condition(Evaluator& ev, const ast::Expr& expr, std::string_view construct,
                                       const Frame& frame);

/// Evaluates the `if` in the header of `block`. Returns true if there is none.
std::optional<bool> is_block_enabled(Evaluator& ev, const ast::Block& block, const Frame& frame);

/// Evaluates `expr` and converts it to a string, as interpolation does.
std::optional<std::string> evaluate_to_string(Evaluator& ev, const ast::Expr& expr, const Frame& frame);

/// Evaluates the key of a field or map entry.
std::optional<std::string> evaluate_key(Evaluator& ev, const ast::Key& key, const Frame& frame);

/// The values of the loop variables in one iteration. `second` is `none` in a loop over a list.
using Iteration = std::pair<Value, Value>;

/// Returns the iterations of `loop` over the value `source`. Reports an error if it is not iterable.
std::optional<std::vector<Iteration>> iterate(Evaluator& ev, const ast::ForClause& loop, const Value& source,
                                              const Frame& frame);

/// The scope of one loop iteration. It refers to `first` and `second`, which must outlive it.
class LoopScope {
 public:
  LoopScope(const ast::ForClause& loop, const Value& first, const Value& second, const Frame& outer);
  LoopScope(const LoopScope&) = delete;
  LoopScope& operator=(const LoopScope&) = delete;

  const Frame& frame() const { return frame_; }

 private:
  Local first_;
  Local second_;
  Frame frame_;
};

/// Converts `key` to the key of a collection element. Reports an error unless it is a non-empty string, an
/// integer or a host.
std::optional<std::string> element_key(Evaluator& ev, const Value& key, Span span, const Frame& frame);

/// Warns about string literals that were compared with values from data files, never matched, and are close
/// to one of those values. Call it after all evaluation.
void report_misspelled_comparisons(Evaluator& ev);

}  // namespace herdc::sema
