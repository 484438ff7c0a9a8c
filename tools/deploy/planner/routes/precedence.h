#pragma once

#include <cstddef>
#include <set>
#include <vector>

#include "compiler/support/digraph/digraph.h"

namespace herdc::deploy {

/// A partial order of the numbers below some count.
class Precedence {
 public:
  explicit Precedence(std::size_t count) : graph_(count) {}

  /// Makes `earlier` precede `later`. Returns false, and changes nothing, if that would close a cycle.
  bool require(std::size_t earlier, std::size_t later);
  /// Returns `first` and all numbers that must follow it.
  std::set<std::size_t> reachable_from(std::size_t first) const;
  /// Returns all numbers in an order that meets the requirements. Of those that can come next, it takes the
  /// one with the lowest of `ranks`, and of those the lowest number.
  std::vector<std::size_t> sort(const std::vector<int>& ranks) const;

 private:
  IndexGraph graph_;  ///< an arc leads to a later number
};

}  // namespace herdc::deploy
