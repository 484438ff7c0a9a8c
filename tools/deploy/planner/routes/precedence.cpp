#include "tools/deploy/planner/routes/precedence.h"

namespace herdc::deploy {

bool Precedence::require(std::size_t earlier, std::size_t later) {
  if (graph_.has_arc(earlier, later)) return true;
  if (reachable_from(later).contains(earlier)) return false;
  graph_.add_arc(earlier, later);
  return true;
}

std::set<std::size_t> Precedence::reachable_from(std::size_t first) const {
  const auto reached = graph_.reachable_from({first});
  return {reached.begin(), reached.end()};
}

std::vector<std::size_t> Precedence::sort(const std::vector<int>& ranks) const {
  std::vector<std::size_t> waits_for(graph_.size());
  for (std::size_t i = 0; i < graph_.size(); ++i) {
    for (const auto next : graph_.successors(i)) ++waits_for[next];
  }
  std::set<std::pair<int, std::size_t>> ready;
  for (std::size_t i = 0; i < waits_for.size(); ++i) {
    if (waits_for[i] == 0) ready.emplace(ranks[i], i);
  }
  std::vector<std::size_t> order;
  while (!ready.empty()) {
    order.push_back(ready.extract(ready.begin()).value().second);
    for (const auto next : graph_.successors(order.back())) {
      if (--waits_for[next] == 0) ready.emplace(ranks[next], next);
    }
  }
  return order;
}

}  // namespace herdc::deploy
