#pragma once

#include <functional>
#include <span>
#include <unordered_map>
#include <vector>

#include "compiler/source/span.h"

namespace herdc {

/// Remembers what stands behind places: which others were read to make the value that is written there. The
/// place that `derive` gives begins where the one that it was given begins, and can be asked.
class Origins {
 public:
  Span derive(Span place, std::span<const Span> from);
  /// Nothing for a place that nothing else went into.
  std::span<const Span> behind(Span span) const;
  Span plain(Span span) const { return is_derived(span) ? origins_[number(span)].place : span; }
  /// The places themselves and all that is behind them, without the derived ones.
  std::vector<Span> all_behind(std::span<const Span> places) const;

  /// The other way round: which derived places have one behind them that is `wanted`, by their numbers.
  using Wanted = std::function<bool(Span)>;
  std::vector<bool> reached_by(const Wanted& wanted) const;
  bool is_reached(Span span, const std::vector<bool>& reached, const Wanted& wanted) const {
    return is_derived(span) ? reached[number(span)] : span.known() && wanted(span);
  }

 private:
  struct Origin {
    Span place;
    std::vector<Span> from;  ///< sorted
    bool operator==(const Origin&) const = default;
    std::size_t hash() const;
  };

  /// Instead of its end a derived place has a number; no source is so long that this could be an end.
  static constexpr std::uint32_t first = 1u << 31;
  static bool is_derived(Span span) { return span.known() && span.end >= first; }
  static std::size_t number(Span span) { return span.end - first; }
  /// Its number: the same for equal ones.
  std::uint32_t remember(Origin origin);

  std::vector<Origin> origins_;
  std::unordered_multimap<std::size_t, std::uint32_t> numbers_;  ///< by the hash of their origins
};

}  // namespace herdc
