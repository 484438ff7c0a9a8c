#include "compiler/tools/diagram/layout.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <tuple>

namespace herdc::diagram {
namespace {

/// A box, or the point where a long line passes through a row.
struct Item {
  std::size_t row = 0;
  int width = 0;
  int x = 0;  ///< The center.
  std::vector<std::size_t> above, below;
};

/// The working state of `arrange`.
struct Drawing {
  const Sizes& sizes;
  int room;               ///< The width of the page, or of the widest row if that is larger.
  std::vector<Arc> arcs;  ///< Acyclic: arcs that closed a cycle are reversed.
  std::vector<bool> reversed;
  std::vector<Item> items;  ///< The boxes come first.
  std::vector<std::vector<std::size_t>>
      routes;  ///< The items along each arc, top down. The last is a box or a merged line.
  std::vector<std::vector<std::size_t>> rows;
};

using Neighbors = std::vector<std::size_t> Item::*;

/// Reverses each arc that closes a cycle, so that all arcs can point downward.
void break_cycles(Drawing& drawing, std::size_t boxes) {
  enum class State { unvisited, open, done };
  std::vector<State> states(boxes, State::unvisited);
  std::vector<std::vector<std::size_t>> out(boxes);
  for (std::size_t i = 0; i < drawing.arcs.size(); ++i) out[drawing.arcs[i].from].push_back(i);
  const auto visit = [&](auto& self, std::size_t box) -> void {
    states[box] = State::open;
    for (const auto arc : out[box]) {
      const auto next = drawing.arcs[arc].to;
      if (states[next] == State::open) drawing.reversed[arc] = true;
      if (states[next] == State::unvisited) self(self, next);
    }
    states[box] = State::done;
  };
  for (std::size_t box = 0; box < boxes; ++box)
    if (states[box] == State::unvisited) visit(visit, box);
  for (std::size_t i = 0; i < drawing.arcs.size(); ++i)
    if (drawing.reversed[i]) std::swap(drawing.arcs[i].from, drawing.arcs[i].to);
}

/// The assignment of boxes to rows, which are counted from the bottom.
struct Heights {
  std::size_t max_per_row;
  std::vector<std::size_t> of;      ///< The row of each box.
  std::vector<std::size_t> filled;  ///< The number of boxes in each row.

  /// Puts `box` into the first row at or above `row` that is not full.
  void place(std::size_t box, std::size_t row) {
    while (row < filled.size() && filled[row] >= max_per_row) ++row;
    if (row >= filled.size()) filled.resize(row + 1);
    ++filled[row];
    of[box] = row;
  }
};

/// Puts unconnected boxes below all others, in reading order.
void place_isolated(const std::vector<std::size_t>& isolated, Heights& heights) {
  const auto rows = (isolated.size() + heights.max_per_row - 1) / heights.max_per_row;
  for (std::size_t i = 0; i < isolated.size(); ++i)
    heights.of[isolated[i]] = rows - 1 - i / heights.max_per_row;
  heights.filled.resize(rows, heights.max_per_row);
}

/// Returns the boxes in reverse topological order.
std::vector<std::size_t> bottom_up_order(const std::vector<Arc>& arcs, std::size_t boxes) {
  std::vector<std::size_t> open(boxes), order;
  for (const auto& arc : arcs) ++open[arc.from];
  for (std::size_t box = 0; box < boxes; ++box)
    if (open[box] == 0) order.push_back(box);
  for (std::size_t i = 0; i < order.size(); ++i)
    for (const auto& [from, to, style] : arcs)
      if (to == order[i] && --open[from] == 0) order.push_back(from);
  return order;
}

/// Assigns each box to the lowest row that has room and is above all of its targets.
std::vector<std::size_t> heights(const Drawing& drawing, std::size_t boxes) {
  std::vector<bool> connected(boxes);
  for (const auto& [from, to, style] : drawing.arcs) connected[from] = connected[to] = true;
  std::vector<std::size_t> isolated;
  for (std::size_t box = 0; box < boxes; ++box)
    if (!connected[box]) isolated.push_back(box);
  Heights heights{static_cast<std::size_t>(drawing.sizes.max_per_row), std::vector<std::size_t>(boxes), {}};
  place_isolated(isolated, heights);
  for (const auto box : bottom_up_order(drawing.arcs, boxes)) {
    std::size_t row = 0;
    for (const auto& [from, to, style] : drawing.arcs)
      if (from == box) row = std::max(row, heights.of[to] + 1);
    if (connected[box]) heights.place(box, row);
  }
  return std::move(heights.of);
}

void extend_route(Drawing& drawing, std::vector<std::size_t>& route, std::size_t next) {
  drawing.items[route.back()].below.push_back(next);
  drawing.items[next].above.push_back(route.back());
  route.push_back(next);
}

/// The existing waypoints, keyed by target box, style and row.
using Waypoints = std::map<std::tuple<std::size_t, int, std::size_t>, std::size_t>;

/// Routes an arc down to its box, or to an existing line that leads there.
std::vector<std::size_t> route_arc(Drawing& drawing, const Arc& arc, bool reversed, Waypoints& waypoints) {
  std::vector<std::size_t> route{arc.from};
  for (auto row = drawing.items[arc.from].row + 1; row < drawing.items[arc.to].row; ++row) {
    const auto next = drawing.items.size();
    if (!reversed) {
      const auto [place, is_new] = waypoints.emplace(std::tuple{arc.to, arc.style, row}, next);
      if (!is_new) return extend_route(drawing, route, place->second), route;
    }
    drawing.items.push_back({row, 0, 0, {}, {}});
    extend_route(drawing, route, next);
  }
  extend_route(drawing, route, arc.to);
  return route;
}

/// Assigns each box to a row, and adds a waypoint wherever a long line passes through a row.
void make_rows(Drawing& drawing, std::size_t boxes) {
  break_cycles(drawing, boxes);
  const auto height = heights(drawing, boxes);
  const auto top = boxes == 0 ? 0 : *std::max_element(height.begin(), height.end());
  drawing.rows.resize(boxes == 0 ? 0 : top + 1);
  for (std::size_t box = 0; box < boxes; ++box)
    drawing.items.push_back({top - height[box], drawing.sizes.box_width, 0, {}, {}});
  Waypoints waypoints;
  for (std::size_t i = 0; i < drawing.arcs.size(); ++i)
    drawing.routes.push_back(route_arc(drawing, drawing.arcs[i], drawing.reversed[i], waypoints));
  for (std::size_t item = 0; item < drawing.items.size(); ++item)
    drawing.rows[drawing.items[item].row].push_back(item);
}

std::vector<std::size_t> positions(const Drawing& drawing) {
  std::vector<std::size_t> position(drawing.items.size());
  for (const auto& row : drawing.rows)
    for (std::size_t i = 0; i < row.size(); ++i) position[row[i]] = i;
  return position;
}

std::size_t crossings(const Drawing& drawing) {
  const auto position = positions(drawing);
  std::size_t count = 0;
  for (const auto& row : drawing.rows) {
    std::vector<std::pair<std::size_t, std::size_t>> lines;
    for (const auto item : row)
      for (const auto below : drawing.items[item].below) lines.emplace_back(position[item], position[below]);
    for (std::size_t i = 0; i < lines.size(); ++i)
      for (std::size_t j = i + 1; j < lines.size(); ++j)
        if ((lines[i].first < lines[j].first && lines[i].second > lines[j].second) ||
            (lines[i].first > lines[j].first && lines[i].second < lines[j].second))
          ++count;
  }
  return count;
}

/// Sorts a row by the mean position of each item's neighbors (barycenter heuristic). Items without any stay.
void sort_row(Drawing& drawing, std::vector<std::size_t>& row, Neighbors neighbors) {
  const auto position = positions(drawing);
  std::vector<std::pair<std::size_t, std::size_t>> wanted;
  for (std::size_t i = 0; i < row.size(); ++i) {
    const auto& near = drawing.items[row[i]].*neighbors;
    std::size_t sum = 0;
    for (const auto item : near) sum += 1000 * position[item];
    wanted.emplace_back(near.empty() ? 1000 * i : sum / near.size(), row[i]);
  }
  std::stable_sort(wanted.begin(), wanted.end(),
                   [](const auto& a, const auto& b) { return a.first < b.first; });
  for (std::size_t i = 0; i < row.size(); ++i) row[i] = wanted[i].second;
}

/// Sorts each row to reduce the number of crossings.
void order_rows(Drawing& drawing) {
  auto best = drawing.rows;
  auto fewest = crossings(drawing);
  for (int round = 0; round < 12 && fewest > 0; ++round) {
    for (auto row = drawing.rows.begin(); row != drawing.rows.end(); ++row)
      sort_row(drawing, *row, &Item::above);
    for (auto row = drawing.rows.rbegin(); row != drawing.rows.rend(); ++row)
      sort_row(drawing, *row, &Item::below);
    const auto now = crossings(drawing);
    if (now < fewest) best = drawing.rows, fewest = now;
  }
  drawing.rows = std::move(best);
}

/// Returns the minimum distance between the centers of adjacent items. Lines need less room than boxes.
int distance(const Drawing& drawing, const Item& left, const Item& right) {
  const int lines = (left.width == 0) + (right.width == 0);
  return (left.width + right.width) / 2 + drawing.sizes.gap / (1 + lines);
}

int width_of(const Drawing& drawing, const std::vector<std::size_t>& row) {
  int width = (drawing.items[row.front()].width + drawing.items[row.back()].width) / 2;
  for (std::size_t i = 1; i < row.size(); ++i)
    width += distance(drawing, drawing.items[row[i - 1]], drawing.items[row[i]]);
  return width;
}

/// A run of adjacent items that are packed together because their preferred positions overlap.
struct PlacedBlock {
  int sum = 0, count = 1;
  std::size_t first = 0;

  int position() const { return sum / count; }
};

/// Returns the non-decreasing positions that are closest to `wanted` (isotonic regression).
std::vector<PlacedBlock> isotonic_regression(const std::vector<int>& wanted) {
  std::vector<PlacedBlock> blocks;
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    blocks.push_back({wanted[i], 1, i});
    while (blocks.size() > 1 && blocks[blocks.size() - 2].position() >= blocks.back().position()) {
      const auto last = blocks.back();
      blocks.pop_back();
      blocks.back().sum += last.sum;
      blocks.back().count += last.count;
    }
  }
  return blocks;
}

/// Moves the items of a row as close to `wanted` as order, gaps and page allow. The page is centered on 0.
void settle(Drawing& drawing, const std::vector<std::size_t>& row, std::vector<int> wanted) {
  std::vector<int> offset(row.size(), 0);
  for (std::size_t i = 1; i < row.size(); ++i)
    offset[i] = offset[i - 1] + distance(drawing, drawing.items[row[i - 1]], drawing.items[row[i]]);
  for (std::size_t i = 0; i < row.size(); ++i) wanted[i] -= offset[i];
  const int left = drawing.items[row.front()].width / 2 - drawing.room / 2;
  const int right = left + drawing.room - width_of(drawing, row);
  const auto blocks = isotonic_regression(wanted);
  for (std::size_t b = 0; b < blocks.size(); ++b) {
    const auto end = b + 1 < blocks.size() ? blocks[b + 1].first : row.size();
    for (auto i = blocks[b].first; i < end; ++i)
      drawing.items[row[i]].x = std::clamp(blocks[b].position(), left, right) + offset[i];
  }
}

void pull(Drawing& drawing, const std::vector<std::size_t>& row, Neighbors neighbors) {
  std::vector<int> wanted;
  for (const auto item : row) {
    const auto& near = drawing.items[item].*neighbors;
    int sum = 0;
    for (const auto other : near) sum += drawing.items[other].x;
    wanted.push_back(near.empty() ? drawing.items[item].x : sum / static_cast<int>(near.size()));
  }
  settle(drawing, row, std::move(wanted));
}

bool is_isolated(const Drawing& drawing, std::size_t item) {
  return drawing.items[item].above.empty() && drawing.items[item].below.empty();
}

/// Centers the rows of unconnected boxes below the others.
void center_isolated(Drawing& drawing) {
  int left = 0, right = 0;
  for (std::size_t item = 0; item < drawing.items.size(); ++item) {
    if (is_isolated(drawing, item)) continue;
    left = std::min(left, drawing.items[item].x);
    right = std::max(right, drawing.items[item].x);
  }
  for (const auto& row : drawing.rows)
    if (is_isolated(drawing, row.front()))
      settle(drawing, row, std::vector<int>(row.size(), (left + right) / 2));
}

/// Assigns the `x` of each item.
void place_items(Drawing& drawing) {
  for (const auto& row : drawing.rows) drawing.room = std::max(drawing.room, width_of(drawing, row));
  for (const auto& row : drawing.rows) settle(drawing, row, std::vector<int>(row.size(), 0));
  for (int round = 0; round < 8; ++round) {
    for (auto row = drawing.rows.begin(); row != drawing.rows.end(); ++row) pull(drawing, *row, &Item::above);
    for (auto row = drawing.rows.rbegin(); row != drawing.rows.rend(); ++row)
      pull(drawing, *row, &Item::below);
  }
  center_isolated(drawing);
  int left = drawing.items.empty() ? 0 : drawing.items.front().x;
  for (const auto& item : drawing.items) left = std::min(left, item.x - item.width / 2);
  for (auto& item : drawing.items) item.x -= left;
}

/// Returns the x coordinates at which lines attach to one side of a box, ordered by their other ends.
std::vector<int> ports(const Drawing& drawing, const std::vector<std::size_t>& others, const Item& box) {
  std::vector<std::size_t> order(others.size());
  std::iota(order.begin(), order.end(), 0);
  std::stable_sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) {
    return drawing.items[others[a]].x < drawing.items[others[b]].x;
  });
  std::vector<int> result(others.size());
  const int count = static_cast<int>(others.size());
  const int step = std::clamp((box.width - 32) / std::max(count, 1), 0, 24);  // 0 for a waypoint
  for (int i = 0; i < count; ++i)
    result[order[static_cast<std::size_t>(i)]] = box.x + (2 * i - count + 1) * step / 2;
  return result;
}

/// The attachment points on one side of an item. Parallel lines each take their own.
struct Ports {
  std::vector<std::size_t> others;
  std::vector<int> x;

  int take(std::size_t other) {
    const auto found = std::find(others.begin(), others.end(), other) - others.begin();
    others[static_cast<std::size_t>(found)] = static_cast<std::size_t>(-1);
    return x[static_cast<std::size_t>(found)];
  }
};

std::vector<Ports> all_ports(const Drawing& drawing, Neighbors side) {
  std::vector<Ports> result;
  for (const auto& item : drawing.items) result.push_back({item.*side, ports(drawing, item.*side, item)});
  return result;
}

int top_of(const Drawing& drawing, std::size_t item) {
  return static_cast<int>(drawing.items[item].row) * (drawing.sizes.box_height + drawing.sizes.row_gap);
}

void draw_lines(const Drawing& drawing, Layout& layout) {
  auto below = all_ports(drawing, &Item::below), above = all_ports(drawing, &Item::above);
  for (std::size_t arc = 0; arc < drawing.routes.size(); ++arc) {
    const auto& route = drawing.routes[arc];
    Line line{{}, route.back() >= layout.boxes.size()};
    for (std::size_t i = 0; i + 1 < route.size(); ++i) {
      line.points.push_back(
          {below[route[i]].take(route[i + 1]), top_of(drawing, route[i]) + drawing.sizes.box_height});
      line.points.push_back({above[route[i + 1]].take(route[i]), top_of(drawing, route[i + 1])});
    }
    if (drawing.reversed[arc]) std::reverse(line.points.begin(), line.points.end());
    layout.lines.push_back(std::move(line));
  }
}

}  // namespace

Layout arrange(std::size_t boxes, const std::vector<Arc>& arcs, const Sizes& sizes, int width) {
  Drawing drawing{sizes, width, arcs, std::vector<bool>(arcs.size()), {}, {}, {}};
  make_rows(drawing, boxes);
  order_rows(drawing);
  place_items(drawing);
  Layout layout;
  for (std::size_t box = 0; box < boxes; ++box)
    layout.boxes.push_back({drawing.items[box].x - sizes.box_width / 2, top_of(drawing, box)});
  for (const auto& item : drawing.items) layout.width = std::max(layout.width, item.x + item.width / 2);
  if (!drawing.rows.empty())
    layout.height =
        static_cast<int>(drawing.rows.size()) * (sizes.box_height + sizes.row_gap) - sizes.row_gap;
  draw_lines(drawing, layout);
  return layout;
}

}  // namespace herdc::diagram
