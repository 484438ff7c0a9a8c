#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/base/text.h"
#include "compiler/picture/svg.h"

/// Who needs whom: rows of boxes with lines between them.
namespace herdc::picture::svg {
namespace {

constexpr Sizes sizes{.box_width = 180, .box_height = 48, .gap = 36, .between = 60, .in_row = 4};
constexpr int node_padding = 12;

std::string box(const Node& node, Point corner) {
  auto text = fmt::format("<g class=\"{}{}\"><title>{}: {}</title>\n", kind(node),
                          node.chosen      ? " chosen"
                          : node.elsewhere ? " elsewhere"
                                           : "",
                          tooltip(node.names), about(node));
  if (node.names.size() > 1)
    text += frame({corner.x + 4, corner.y + 4}, sizes.box_width, sizes.box_height - 8);
  text += frame(corner, sizes.box_width, sizes.box_height);
  const int room = sizes.box_width - 2 * node_padding;
  text += line({corner.x + node_padding, corner.y + 20}, "name", fitted_names(title(node), Font::name, room));
  text += line({corner.x + node_padding, corner.y + 37}, "small", fitted(about(node), Font::small, room));
  return text + "</g>\n";
}

/// Curves between two rows, straight down through a row.
std::string path(const std::vector<Point>& points, Point corner) {
  std::string text;
  for (std::size_t i = 0; i + 1 < points.size(); i += 2) {
    const Point from{corner.x + points[i].x, corner.y + points[i].y};
    const Point to{corner.x + points[i + 1].x, corner.y + points[i + 1].y};
    const int middle = (from.y + to.y) / 2;
    text += fmt::format("{}{} {}C{} {} {} {} {} {}", i == 0 ? "M" : "L", from.x, from.y, from.x, middle, to.x,
                        middle, to.x, to.y);
  }
  return text;
}

std::string arrow(const Picture& picture, const Edge& edge, const Line& line, Point corner) {
  const auto kind = to_text(edge.kind);
  return fmt::format("<path class=\"edge {}\"{}{} d=\"{}\"><title>{} {} {}</title></path>\n", kind,
                     edge.partly ? " opacity=\"0.4\"" : "",
                     line.joins ? "" : fmt::format(" marker-end=\"url(#{})\"", kind),
                     path(line.points, corner), escaped(title(picture.nodes[edge.from])), verb(picture, edge),
                     escaped(title(picture.nodes[edge.to])));
}

}  // namespace

Block needs(const Picture& picture, Point place, int width) {
  std::vector<Arc> arcs;
  for (const auto& edge : picture.edges) arcs.push_back({edge.from, edge.to, static_cast<int>(edge.kind)});
  const auto layout = arrange(picture.nodes.size(), arcs, sizes, width);
  const Point corner{place.x + std::max(0, (width - layout.width) / 2), place.y};
  Block block{"", layout.width, layout.height};
  for (std::size_t i = 0; i < picture.edges.size(); ++i)
    block.text += arrow(picture, picture.edges[i], layout.lines[i], corner);
  for (std::size_t i = 0; i < picture.nodes.size(); ++i)
    block.text += box(picture.nodes[i], {corner.x + layout.boxes[i].x, corner.y + layout.boxes[i].y});
  return block;
}

std::string legend(const Picture& picture, Point right) {
  std::set<Need> kinds;
  for (const auto& edge : picture.edges) kinds.insert(edge.kind);
  std::string text;
  for (auto kind = kinds.rbegin(); kind != kinds.rend(); ++kind) {
    right.x -= width_of(verb(*kind), Font::small);
    text += line(right, "small", verb(*kind));
    text += fmt::format("<path class=\"edge {0}\" marker-end=\"url(#{0})\" d=\"M{1} {2}h24\"/>\n",
                        to_text(*kind), right.x - 32, right.y - 4);
    right.x -= 32 + 20;
  }
  return text;
}

}  // namespace herdc::picture::svg
