#include "compiler/plan/by_place.h"

#include <algorithm>

namespace herdc::plan {

ByPlace::ByPlace(const Side& side) {
  for (model::DeclId id{0}; id.index < side.model.declarations.size(); ++id.index) {
    rows_.push_back({side.origins.plain(side.model[id].span), id});
    for (const auto& field : side.model[id].fields)
      rows_.push_back({side.origins.plain(field.value.span), id});
  }
  std::ranges::sort(rows_, {}, &Row::place);
  for (Row before{}; auto& row : rows_) {
    row.reach = std::max(row.place.end, row.place.file == before.place.file ? before.reach : 0);
    before = row;
  }
}

std::set<model::DeclId> ByPlace::around(Span place) const {
  const auto later =
      std::ranges::upper_bound(rows_, Span{place.file, place.begin, UINT32_MAX}, {}, &Row::place);
  std::set<model::DeclId> found;
  for (auto row = std::reverse_iterator(later); row != rows_.rend(); ++row) {
    if (row->place.file != place.file || row->reach < place.end) break;
    if (is_inside(place, row->place)) found.insert(row->declaration);
  }
  return found;
}

}  // namespace herdc::plan
