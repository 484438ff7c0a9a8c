#pragma once

#include <string_view>

#include "compiler/base/limits.h"
#include "compiler/diagnostics/sink.h"

namespace herdc::sema {

/// The number of bytes that one list element or map entry counts towards the `bytes` limit.
inline constexpr std::size_t value_cost = 64;

/// What evaluation may use up. In goes what is spent, out comes whether it may go on. That it may not is said
/// once; everything after it is silent.
class Budget {
 public:
  Budget(const Limits& limits, DiagnosticSink& sink) : limits_(limits), sink_(sink) {}

  const Limits& limits() const { return limits_; }
  bool is_exhausted() const { return exhausted_; }
  bool spend_step(Span place, std::size_t count = 1);
  /// Counts edges of the dependency graph before they are stored. Reports HERD4003 and returns false if there
  /// are too many.
  bool spend_edges(std::size_t count, Span place);
  bool spend_bytes(std::size_t bytes, Span place);
  struct Spent {
    std::size_t steps = 0;
    std::size_t bytes = 0;
    std::size_t edges = 0;
  };
  const Spent& spent() const { return spent_; }
  /// Whether what somebody else spent may count here, too, and all limits stay far away.
  bool has_left(const Spent& more) const;
  void add(const Spent& more);
  /// There would be `what`, which is more than the limit of this name allows.
  void exceed(Span place, std::string_view what, std::string_view limit);

  /// An expression inside the others, as long as it lives.
  class Deeper {
   public:
    explicit Deeper(Budget& budget) : depth_(budget.depth_) { ++depth_; }
    ~Deeper() { --depth_; }
    Deeper(const Deeper&) = delete;
    Deeper& operator=(const Deeper&) = delete;

   private:
    std::size_t& depth_;
  };

 private:
  Limits limits_;
  DiagnosticSink& sink_;
  Spent spent_;
  std::size_t depth_ = 0;
  bool exhausted_ = false;
};

}  // namespace herdc::sema
