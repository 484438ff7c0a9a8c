#pragma once

#include <cstddef>
#include <vector>

namespace herdc::diagram {

struct Point {
  int x = 0, y = 0;
};

/// An edge between two boxes. Long edges with the same style and target are merged.
struct Arc {
  std::size_t from, to;
  int style = 0;
};

/// The route of an arc. Its segments alternate between crossing the gap between two rows and passing
/// vertically through a row.
struct Line {
  std::vector<Point> points;
  bool joins = false;  ///< Ends in another line instead of at a box.
};

/// The positions of equally sized boxes, and routes between them that avoid all other boxes.
struct Layout {
  int width = 0, height = 0;
  std::vector<Point> boxes;  ///< upper left corners
  std::vector<Line> lines;   ///< one for each arc
};

struct Sizes {
  int box_width, box_height;
  int gap;          ///< between two boxes of a row
  int row_gap;      ///< between two rows
  int max_per_row;  ///< maximum number of boxes per row
};

/// Computes a layered layout (Sugiyama's method) in which arcs point downward, except those that close a
/// cycle.
///
/// All coordinates are integer pixels, so the result is the same on every platform. It exceeds `width` only
/// if too many lines pass through one row.
Layout arrange(std::size_t boxes, const std::vector<Arc>& arcs, const Sizes& sizes, int width);

}  // namespace herdc::diagram
