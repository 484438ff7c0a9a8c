#include "compiler/deploy/planner/precedence.h"

namespace herdc::deploy {

bool Precedence::require(std::size_t earlier, std::size_t later) {
  if (successors_[earlier].contains(later)) return true;
  if (reachable_from(later).contains(earlier)) return false;
  successors_[earlier].insert(later);
  return true;
}

std::set<std::size_t> Precedence::reachable_from(std::size_t first) const {
  std::set reached{first};
  std::vector pending{first};
  while (!pending.empty()) {
    const auto current = pending.back();
    pending.pop_back();
    for (const auto next : successors_[current]) {
      if (reached.insert(next).second) pending.push_back(next);
    }
  }
  return reached;
}

std::vector<std::size_t> Precedence::sort(const std::vector<int>& ranks) const {
  std::vector<std::size_t> waits_for(successors_.size());
  for (const auto& successors : successors_) {
    for (const auto next : successors) ++waits_for[next];
  }
  std::set<std::pair<int, std::size_t>> ready;
  for (std::size_t i = 0; i < waits_for.size(); ++i) {
    if (waits_for[i] == 0) ready.emplace(ranks[i], i);
  }
  std::vector<std::size_t> order;
  while (!ready.empty()) {
    order.push_back(ready.extract(ready.begin()).value().second);
    for (const auto next : successors_[order.back()]) {
      if (--waits_for[next] == 0) ready.emplace(ranks[next], next);
    }
  }
  return order;
}

}  // namespace herdc::deploy
