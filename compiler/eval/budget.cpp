#include "compiler/eval/budget.h"

#include <fmt/format.h>

namespace herdc::sema {

bool Budget::spend_step(Span place, std::size_t count) {
  if (exhausted_) return false;
  spent_.steps += count;
  if (spent_.steps > limits_.steps) exceed(place, fmt::format("{} steps", limits_.steps), "steps");
  if (depth_ > limits_.depth)
    exceed(place, fmt::format("{} expressions inside each other", limits_.depth), "depth");
  return !exhausted_;
}

bool Budget::spend_edges(std::size_t count, Span place) {
  spent_.edges += count;
  if (!exhausted_ && spent_.edges > limits_.edges) {
    sink_.report(catalog::too_many_edges, place, limits_.edges)
        .with_hint("`--limit edges=N` allows more, if that is meant");
    exhausted_ = true;
  }
  return !exhausted_;
}

bool Budget::spend_bytes(std::size_t bytes, Span place) {
  spent_.bytes += bytes;
  if (!exhausted_ && spent_.bytes > limits_.bytes)
    exceed(place, fmt::format("{} bytes of values", limits_.bytes), "bytes");
  return !exhausted_;
}

/// Both may have spent something on the same values: near a limit, that would be told as too much.
bool Budget::has_left(const Spent& more) const {
  return !exhausted_ && 2 * (spent_.steps + more.steps) <= limits_.steps &&
         2 * (spent_.bytes + more.bytes) <= limits_.bytes && spent_.edges + more.edges <= limits_.edges;
}

void Budget::add(const Spent& more) {
  spent_.steps += more.steps;
  spent_.bytes += more.bytes;
  spent_.edges += more.edges;
}

void Budget::exceed(Span place, std::string_view what, std::string_view limit) {
  if (!exhausted_)
    sink_.report(catalog::over_budget, place, what)
        .with_hint(fmt::format("`--limit {}=N` allows more, if that is meant", limit));
  exhausted_ = true;
}

}  // namespace herdc::sema
