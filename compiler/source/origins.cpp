#include "compiler/source/origins.h"

#include <algorithm>
#include <iterator>
#include <string_view>

namespace herdc {
namespace {

void sort_once(std::vector<Span>& spans) {
  std::sort(spans.begin(), spans.end());
  spans.erase(std::unique(spans.begin(), spans.end()), spans.end());
}

}  // namespace

std::size_t Origins::Origin::hash() const {
  static_assert(std::has_unique_object_representations_v<Span>);
  const std::string_view bytes(reinterpret_cast<const char*>(from.data()), from.size() * sizeof(Span));
  return std::hash<std::string_view>{}(bytes) + place.begin + (std::size_t{place.file.index} << 24);
}

Span Origins::derive(Span place, std::span<const Span> from) {
  const auto written = plain(place);
  const auto is_other = [&](Span span) { return span.known() && span != place && span != written; };
  if (!place.known() || std::ranges::none_of(from, is_other)) return place;
  Origin origin{written, {}};
  std::ranges::copy_if(from, std::back_inserter(origin.from), is_other);
  if (place != written) origin.from.push_back(place);
  sort_once(origin.from);
  return {place.file, place.begin, first + remember(std::move(origin))};
}

std::uint32_t Origins::remember(Origin origin) {
  const auto hash = origin.hash();
  for (auto [known, end] = numbers_.equal_range(hash); known != end; ++known)
    if (origins_[known->second] == origin) return known->second;
  origins_.push_back(std::move(origin));
  return numbers_.emplace(hash, static_cast<std::uint32_t>(origins_.size() - 1))->second;
}

std::span<const Span> Origins::behind(Span span) const {
  if (!is_derived(span)) return {};
  return origins_[number(span)].from;
}

/// What is derived comes after what it is derived from, so one pass is enough.
std::vector<bool> Origins::reached_by(const Wanted& wanted) const {
  std::vector<bool> reached;
  reached.reserve(origins_.size());
  for (const auto& origin : origins_)
    reached.push_back(wanted(origin.place) ||
                      std::any_of(origin.from.begin(), origin.from.end(),
                                  [&](Span span) { return is_reached(span, reached, wanted); }));
  return reached;
}

std::vector<Span> Origins::all_behind(std::span<const Span> places) const {
  std::vector<Span> open(places.begin(), places.end()), found;
  std::vector<bool> seen(origins_.size());
  while (!open.empty()) {
    const auto span = open.back();
    open.pop_back();
    if (is_derived(span)) {
      if (seen[number(span)]) continue;
      seen[number(span)] = true;
    }
    const auto more = behind(span);
    open.insert(open.end(), more.begin(), more.end());
    if (span.known()) found.push_back(plain(span));
  }
  sort_once(found);
  return found;
}

}  // namespace herdc
