#include "compiler/frontend/eval/budget.h"

#include <fmt/format.h>

namespace herdc::sema {

void Budget::exceed_steps_or_depth(Span span) {
  if (steps_ > limits_.steps) exceed(span, fmt::format("{} steps", limits_.steps), "steps");
  if (depth_ > limits_.depth) exceed(span, fmt::format("{} nested expressions", limits_.depth), "depth");
}

bool Budget::spend_bytes(std::size_t bytes, Span span) {
  bytes_ += bytes;
  if (!exhausted_ && bytes_ > limits_.bytes) {
    exceed(span, fmt::format("{} bytes of values", limits_.bytes), "bytes");
  }
  return !exhausted_;
}

bool Budget::spend_edges(std::size_t count, Span span) {
  edges_ += count;
  if (!exhausted_ && edges_ > limits_.edges) {
    sink_.report(catalog::too_many_edges, span, limits_.edges)
        .with_hint("if this is intended, raise the limit with `--max edges=N`");
    exhausted_ = true;
  }
  return !exhausted_;
}

void Budget::exceed(Span span, std::string_view amount, std::string_view limit) {
  if (!exhausted_) {
    sink_.report(catalog::limit_exceeded, span, amount)
        .with_hint(fmt::format("if this is intended, raise the limit with `--max {}=N`", limit));
  }
  exhausted_ = true;
}

}  // namespace herdc::sema
