#pragma once

#include <string_view>

#include "compiler/support/base/limits.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::sema {

/// The number of bytes that one list element or map entry counts towards the `bytes` limit.
inline constexpr std::size_t value_cost = 64;

/// The resources that evaluation has used, checked against `Limits`.
///
/// The `spend_*` functions return false once any limit is exceeded. Only the first excess is reported.
class Budget {
 public:
  Budget(const Limits& limits, DiagnosticSink& sink) : limits_(limits), sink_(sink) {}

  const Limits& limits() const { return limits_; }
  bool is_exhausted() const { return exhausted_; }
  /// Counts evaluation steps, and checks the nesting depth.
  bool spend_step(Span span, std::size_t count = 1) {
    if (exhausted_) return false;
    steps_ += count;
    if (steps_ > limits_.steps || depth_ > limits_.depth) exceed_steps_or_depth(span);
    return !exhausted_;
  }
  /// Counts the bytes of a new string, list or map.
  bool spend_bytes(std::size_t bytes, Span span);
  /// Counts edges of the dependency graph before they are stored.
  bool spend_edges(std::size_t count, Span span);
  /// Reports that `amount`, such as "100 hosts", is exceeded. `limit` is the name for the `--max` option.
  void exceed(Span span, std::string_view amount, std::string_view limit);

  /// A guard that counts one level of expression nesting.
  class Nesting {
   public:
    explicit Nesting(Budget& budget) : depth_(budget.depth_) { ++depth_; }
    ~Nesting() { --depth_; }
    Nesting(const Nesting&) = delete;
    Nesting& operator=(const Nesting&) = delete;

   private:
    std::size_t& depth_;
  };

 private:
  void exceed_steps_or_depth(Span span);

  Limits limits_;
  DiagnosticSink& sink_;
  std::size_t steps_ = 0;
  std::size_t bytes_ = 0;
  std::size_t edges_ = 0;
  std::size_t depth_ = 0;
  bool exhausted_ = false;
};

}  // namespace herdc::sema
