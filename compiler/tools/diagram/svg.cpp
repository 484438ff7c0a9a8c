#include "compiler/tools/diagram/svg.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"
#include "compiler/tools/diagram/labels.h"

namespace herdc::diagram::svg {
namespace {

/// Returns a glyph's width in thousandths of the font size, at least that of DejaVu Sans, the widest common
/// font.
int width_of(char32_t letter) {
  const auto among = [letter](std::string_view letters) {
    return letter < 0x80 && letters.find(static_cast<char>(letter)) != std::string_view::npos;
  };
  if (among("ijlI'.,:;| ")) return 340;
  if (among("frtJ-()[]\"!/\\")) return 460;
  if (among("mwMW@%")) return 1000;
  if (letter < 0x80) return is_upper(static_cast<char>(letter)) || among("&#+<=>~^") ? 840 : 640;
  return letter < 0x1f000 ? 1000 : 1500;
}

}  // namespace

std::string escaped(std::string_view text) {
  return escape_xml(printable(text));
}

int width_of(std::string_view text, Font font) {
  int thousandths = 0;
  for (std::size_t at = 0; at < text.size();) {
    const auto [letter, size] = utf8::decode(text, at);
    thousandths += width_of(letter);
    at += size == 0 ? 1 : size;
  }
  const int bold = font == Font::small ? 100 : 113;  // names and headings are bold
  return static_cast<int>(std::int64_t{thousandths} * static_cast<int>(font) * bold / 100'000) + 1;
}

std::string fitted(std::string_view text, Font font, int width) {
  const auto shown = printable(text);
  if (shown.empty() || width_of(shown, font) <= width) return shown;
  std::vector<std::size_t> letters;  // byte offsets
  for (std::size_t at = 0; at < shown.size(); at += std::max<std::size_t>(1, utf8::decode(shown, at).size))
    letters.push_back(at);
  for (auto kept = letters.size() - 1; kept > 1; --kept) {
    const auto head = (kept + 1) / 2, tail = kept - head;
    auto part = shown.substr(0, letters[head]) + "…" + shown.substr(letters[letters.size() - tail]);
    if (width_of(part, font) <= width) return part;
  }
  return "…";
}

std::string fitted_names(std::string_view names, Font font, int width) {
  constexpr std::string_view others = ", …";
  auto parts = split(printable(names), ", ");
  if (parts.size() == 1 || width_of(names, font) <= width) return fitted(names, font, width);
  if (parts.back() == "…") parts.pop_back();
  const int room = width - width_of(others, font);
  while (parts.size() > 1 && width_of(join(parts, ", "), font) > room) parts.pop_back();
  return fitted(join(parts, ", "), font, room).append(others);
}

std::string tooltip(const std::vector<std::string>& names) {
  constexpr std::size_t most = 60;
  auto parts = ranges(names);
  if (parts.size() > most) parts[most] = "…";
  parts.resize(std::min(parts.size(), most + 1));
  return escaped(join(parts, ", "));
}

std::string line(Point origin, std::string_view style, std::string_view text) {
  return fmt::format("<text x=\"{}\" y=\"{}\" class=\"{}\">{}</text>\n", origin.x, origin.y, style,
                     escaped(text));
}

std::string bar(Point left, int width, const Box::Usage& usage) {
  const auto draw = [&](std::string_view style, int length) {
    return fmt::format("<rect x=\"{}\" y=\"{}\" width=\"{}\" height=\"4\" rx=\"2\" class=\"{}\"/>\n", left.x,
                       left.y, length, style);
  };
  const auto part = std::min<std::int64_t>(percent(usage.requested, usage.capacity), 100);
  const auto filled = std::max(static_cast<int>(part) * width / 100, 4);
  return draw("track", width) +
         (usage.requested == 0 ? "" : draw(usage.requested > usage.capacity ? "over" : "bar", filled));
}

std::string frame(Point corner, int width, int height) {
  return fmt::format("<rect x=\"{}\" y=\"{}\" width=\"{}\" height=\"{}\" rx=\"6\" class=\"box\"/>\n",
                     corner.x, corner.y, width, height);
}

namespace {

constexpr int node_padding = 12, detail_height = 15;

/// Returns the size of all boxes, which are wider and taller if a node has details.
Sizes sizes_for(const Picture& picture) {
  std::size_t lines = 0;
  for (const auto& node : picture.nodes)
    if (!node.details.empty()) lines = std::max(lines, lines_below_title(node).size());
  if (lines == 0) return {.box_width = 180, .box_height = 48, .gap = 36, .row_gap = 60, .max_per_row = 4};
  const int height = 33 + static_cast<int>(lines) * detail_height;
  return {.box_width = 330, .box_height = height, .gap = 36, .row_gap = 60, .max_per_row = 3};
}

std::string box(const Node& node, Point corner, const Sizes& sizes) {
  auto text = fmt::format("<g class=\"{}{}\"><title>{}: {}</title>\n", kind(node),
                          node.selected   ? " chosen"
                          : node.flagged  ? " flagged"
                          : node.external ? " elsewhere"
                                          : "",
                          tooltip(node.names),
                          node.details.empty() ? subtitle(node) : escaped(join(node.details, "; ")));
  if (node.names.size() > 1)
    text += frame({corner.x + 4, corner.y + 4}, sizes.box_width, sizes.box_height - 8);
  text += frame(corner, sizes.box_width, sizes.box_height);
  const int room = sizes.box_width - 2 * node_padding;
  text += line({corner.x + node_padding, corner.y + 20}, "name", fitted_names(title(node), Font::name, room));
  Point origin{corner.x + node_padding, corner.y + 37};
  for (const auto& detail : lines_below_title(node)) {
    text += line(origin, "small", fitted(detail, Font::small, room));
    origin.y += detail_height;
  }
  return text + "</g>\n";
}

/// Returns path data that curves between rows and runs straight through them.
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
                     edge.partial ? " opacity=\"0.4\"" : "",
                     line.joins ? "" : fmt::format(" marker-end=\"url(#{})\"", kind),
                     path(line.points, corner), escaped(title(picture.nodes[edge.from])), verb(picture, edge),
                     escaped(title(picture.nodes[edge.to])));
}

}  // namespace

Block dependencies(const Picture& picture, Point origin, int width) {
  std::vector<Arc> arcs;
  for (const auto& edge : picture.edges) arcs.push_back({edge.from, edge.to, static_cast<int>(edge.kind)});
  const auto sizes = sizes_for(picture);
  const int row_width = sizes.max_per_row * (sizes.box_width + sizes.gap);
  const auto layout = arrange(picture.nodes.size(), arcs, sizes, std::max(width, row_width));
  const Point corner{origin.x + std::max(0, (width - layout.width) / 2), origin.y};
  Block block{"", layout.width, layout.height};
  for (std::size_t i = 0; i < picture.edges.size(); ++i)
    block.text += arrow(picture, picture.edges[i], layout.lines[i], corner);
  for (std::size_t i = 0; i < picture.nodes.size(); ++i)
    block.text += box(picture.nodes[i], {corner.x + layout.boxes[i].x, corner.y + layout.boxes[i].y}, sizes);
  return block;
}

std::string legend(const Picture& picture, Point right) {
  std::set<Dependency> kinds;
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

namespace {

constexpr int tile_padding = 10, label_width = 54, percent_width = 38;

std::string usage(Point left, int width, std::string_view label, const Box::Usage& usage) {
  const auto percent = in_percent(usage);
  if (percent.empty()) return line(left, "small", fitted(usage.text, Font::small, width));
  const int length = width - label_width - percent_width;
  return line(left, "small", label) + bar({left.x + label_width, left.y - 5}, length, usage) +
         line({left.x + width, left.y}, "small right", percent);
}

}  // namespace

std::string tile(const Box& box, Point corner, int width) {
  std::vector<std::string> services;
  for (const auto& row : box.rows) services.push_back(row.name);
  const auto running = services.empty() ? "nothing" : join(services, ", ");
  const int room = width - 2 * tile_padding, left = corner.x + tile_padding;
  auto text = fmt::format("<g><title>{}: {}</title>\n", tooltip(box.machines), escaped(running));
  text += frame(corner, width, tile_height);
  text += line({left, corner.y + 20}, "name", fitted_names(box.title, Font::name, room));
  text += line({left, corner.y + 37}, "item", fitted_names(running, Font::small, room));
  text += usage({left, corner.y + 55}, room, "cpus", box.usages[0]);
  text += usage({left, corner.y + 70}, room, "memory", box.usages[1]);
  return text + "</g>\n";
}

namespace {

constexpr int columns = 3, gap = 16, padding = 14;
constexpr int head_height = 34, row_height = 19, usage_height = 24, foot_height = 14;
constexpr std::size_t max_rows = 12, max_large_boxes = 24;

/// The content area of a box: rows, with the utilization bars below them. A wide box has several columns.
struct ContentArea {
  Point left;
  int width;  ///< The width of one column.
  int across;
  int lines;  ///< The number of rows per column.

  int column(int number) const { return left.x + number * (width + 2 * padding + gap); }
};

ContentArea content_area(const Box& box, Point corner, int width) {
  const int across = box.wide ? columns : 1;
  const int rows =
      static_cast<int>(std::min(box.rows.size(), (max_rows + 1) * static_cast<std::size_t>(across)));
  return {{corner.x + padding, corner.y},
          (width - (across - 1) * gap) / across - 2 * padding,
          across,
          (rows + across - 1) / across};
}

int height_of(const Box& box) {
  const auto in = content_area(box, {}, 0);
  const int usages = (static_cast<int>(box.usages.size()) + in.across - 1) / in.across;
  return head_height + in.lines * row_height + 6 + usages * usage_height + foot_height;
}

/// Draws a left-aligned and a right-aligned string on one line. The left one is shortened to fit.
std::string pair(Point left, int width, std::string_view style, Font font, const std::string& first,
                 const std::string& second) {
  const int taken = second.empty() ? 0 : width_of(second, Font::small) + 8;
  const auto text = line(left, style, fitted_names(first, font, width - taken));
  return second.empty() ? text : text + line({left.x + width, left.y}, "small right", second);
}

std::string usage(Point left, int width, const Box::Usage& usage) {
  const auto percent = in_percent(usage);
  auto text = pair(left, width, "small", Font::small, usage.text, percent);
  return percent.empty() ? text : text + bar({left.x, left.y + 5}, width, usage);
}

std::string rows(const Box& box, const ContentArea& in) {
  std::string text;
  const auto room = static_cast<std::size_t>(in.lines) * static_cast<std::size_t>(in.across);
  const bool all = box.rows.size() <= room;
  const auto origin = [&](std::size_t i) {
    const int column = static_cast<int>(i) / in.lines, row = static_cast<int>(i) % in.lines;
    return Point{in.column(column), in.left.y + head_height + 14 + row * row_height};
  };
  const auto shown = all ? box.rows.size() : room - 1;
  for (std::size_t i = 0; i < shown; ++i)
    text += pair(origin(i), in.width, "item", Font::small, box.rows[i].name, box.rows[i].amount);
  return all ? text
             : text + line(origin(shown), "small", fmt::format("and {} more", box.rows.size() - shown));
}

std::string usages(const Box& box, const ContentArea& in, int height) {
  std::string text;
  const int lines = (static_cast<int>(box.usages.size()) + in.across - 1) / in.across;
  const int top = in.left.y + height - foot_height - lines * usage_height + 14;
  for (int i = 0; i < static_cast<int>(box.usages.size()); ++i)
    text += usage({in.column(i % in.across), top + i / in.across * usage_height}, in.width,
                  box.usages[static_cast<std::size_t>(i)]);
  return text;
}

std::string draw(const Box& box, Point corner, int width, int height) {
  auto text = fmt::format("<g><title>{}</title>\n", tooltip(box.machines));
  if (box.machines.size() > 1) text += frame({corner.x + 4, corner.y + 4}, width, height - 8);
  text += frame(corner, width, height);
  const auto in = content_area(box, corner, width);
  text += pair({in.left.x, corner.y + 24}, width - 2 * padding, "name", Font::name, box.title, box.detail);
  return text + rows(box, in) + usages(box, in, height) + "</g>\n";
}

Block tiles(const Section& section, Point origin, int width) {
  constexpr int across = 5, space = 8;
  const int tile_width = (width - (across - 1) * space) / across;
  Block block{"", width, 0};
  for (std::size_t i = 0; i < section.boxes.size(); ++i) {
    const int column = static_cast<int>(i) % across, row = static_cast<int>(i) / across;
    const Point corner{origin.x + column * (tile_width + space), origin.y + row * (tile_height + space)};
    block.text += tile(section.boxes[i], corner, tile_width);
    block.height = corner.y + tile_height - origin.y;
  }
  return block;
}

}  // namespace

Block machines(const Section& section, Point origin, int width) {
  if (section.boxes.size() > max_large_boxes) return tiles(section, origin, width);
  const int narrow = (width - (columns - 1) * gap) / columns;
  Block block{"", width, 0};
  for (std::size_t first = 0; first < section.boxes.size();) {
    const auto end = section.boxes[first].wide ? first + 1 : std::min(first + columns, section.boxes.size());
    int height = 0;
    for (auto i = first; i < end; ++i) height = std::max(height, height_of(section.boxes[i]));
    for (auto i = first; i < end; ++i)
      block.text += draw(section.boxes[i],
                         {origin.x + static_cast<int>(i - first) * (narrow + gap), origin.y + block.height},
                         section.boxes[i].wide ? width : narrow, height);
    block.height += height + gap;
    first = end;
  }
  block.height -= section.boxes.empty() ? 0 : gap;
  return block;
}

}  // namespace herdc::diagram::svg
