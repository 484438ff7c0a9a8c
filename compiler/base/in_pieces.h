#pragma once

#include <algorithm>
#include <atomic>
#include <iterator>
#include <vector>

#include "compiler/base/both.h"

/// Work for two threads. Halves would leave one of them waiting, since cores are seldom equally fast. What a
/// piece comes to must not depend on who takes it, or when.
namespace herdc {

/// Hands out the numbers below `count` in order, each to whoever asks first.
class Turns {
 public:
  explicit Turns(std::size_t count) : count_(count) {}

  /// Until none is left.
  template <class Work>
  void take(const Work& work) {
    for (auto turn = next_++; turn < count_; turn = next_++) work(turn);
  }
  /// No more are handed out.
  void end() { next_ = count_; }

 private:
  const std::size_t count_;
  std::atomic<std::size_t> next_ = 0;
};

/// What `part(begin, end)` makes of each piece of `range`, in their order. Of a long range, on two threads,
/// unless the caller knows that there is no `free_core`.
template <class Range, class Part>
auto in_pieces(const Range& range, const Part& part, bool free_core = true) {
  constexpr std::ptrdiff_t piece = 128;
  constexpr std::size_t many = 500;
  std::vector bounds{range.begin()};
  while (bounds.back() != range.end()) bounds.push_back(std::ranges::next(bounds.back(), piece, range.end()));
  std::vector<decltype(part(range.begin(), range.end()))> results(bounds.size() - 1);
  Turns turns(results.size());
  const auto work = [&] { turns.take([&](std::size_t i) { results[i] = part(bounds[i], bounds[i + 1]); }); };
  both_if(free_core && range.size() >= many, work, work);
  return results;
}

}  // namespace herdc
