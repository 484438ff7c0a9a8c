#include <algorithm>

#include "compiler/picture/drawing.h"

namespace herdc::picture {
namespace {

/// Of two middles. Lines that go through a row need less room than boxes.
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

/// Items of a row that stand side by side, because they want to be nearer than they can.
struct PlacedBlock {
  int sum = 0, count = 1;
  std::size_t first = 0;

  int place() const { return sum / count; }
};

/// The nearest places to the wanted ones that do not fall from left to right (isotonic regression).
std::vector<PlacedBlock> rising(const std::vector<int>& wanted) {
  std::vector<PlacedBlock> blocks;
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    blocks.push_back({wanted[i], 1, i});
    while (blocks.size() > 1 && blocks[blocks.size() - 2].place() >= blocks.back().place()) {
      const auto last = blocks.back();
      blocks.pop_back();
      blocks.back().sum += last.sum;
      blocks.back().count += last.count;
    }
  }
  return blocks;
}

/// As near as possible to where each item wants to be, in the row's order, with its gaps and on the page,
/// whose middle is 0.
void settle(Drawing& drawing, const std::vector<std::size_t>& row, std::vector<int> wanted) {
  std::vector<int> offset(row.size(), 0);
  for (std::size_t i = 1; i < row.size(); ++i)
    offset[i] = offset[i - 1] + distance(drawing, drawing.items[row[i - 1]], drawing.items[row[i]]);
  for (std::size_t i = 0; i < row.size(); ++i) wanted[i] -= offset[i];
  const int left = drawing.items[row.front()].width / 2 - drawing.room / 2;
  const int right = left + drawing.room - width_of(drawing, row);
  const auto blocks = rising(wanted);
  for (std::size_t b = 0; b < blocks.size(); ++b) {
    const auto end = b + 1 < blocks.size() ? blocks[b + 1].first : row.size();
    for (auto i = blocks[b].first; i < end; ++i)
      drawing.items[row[i]].x = std::clamp(blocks[b].place(), left, right) + offset[i];
  }
}

void pull(Drawing& drawing, const std::vector<std::size_t>& row, Neighbours neighbours) {
  std::vector<int> wanted;
  for (const auto item : row) {
    const auto& near = drawing.items[item].*neighbours;
    int sum = 0;
    for (const auto other : near) sum += drawing.items[other].x;
    wanted.push_back(near.empty() ? drawing.items[item].x : sum / static_cast<int>(near.size()));
  }
  settle(drawing, row, std::move(wanted));
}

bool alone(const Drawing& drawing, std::size_t item) {
  return drawing.items[item].above.empty() && drawing.items[item].below.empty();
}

/// Rows of what is connected with nothing stand under the middle of the others.
void center_the_alone(Drawing& drawing) {
  int left = 0, right = 0;
  for (std::size_t item = 0; item < drawing.items.size(); ++item) {
    if (alone(drawing, item)) continue;
    left = std::min(left, drawing.items[item].x);
    right = std::max(right, drawing.items[item].x);
  }
  for (const auto& row : drawing.rows)
    if (alone(drawing, row.front())) settle(drawing, row, std::vector<int>(row.size(), (left + right) / 2));
}

}  // namespace

void place_items(Drawing& drawing) {
  for (const auto& row : drawing.rows) drawing.room = std::max(drawing.room, width_of(drawing, row));
  for (const auto& row : drawing.rows) settle(drawing, row, std::vector<int>(row.size(), 0));
  for (int round = 0; round < 8; ++round) {
    for (auto row = drawing.rows.begin(); row != drawing.rows.end(); ++row) pull(drawing, *row, &Item::above);
    for (auto row = drawing.rows.rbegin(); row != drawing.rows.rend(); ++row)
      pull(drawing, *row, &Item::below);
  }
  center_the_alone(drawing);
  int left = drawing.items.empty() ? 0 : drawing.items.front().x;
  for (const auto& item : drawing.items) left = std::min(left, item.x - item.width / 2);
  for (auto& item : drawing.items) item.x -= left;
}

}  // namespace herdc::picture
