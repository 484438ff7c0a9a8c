#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/picture/svg.h"

/// A machine among hundreds: its name, the beginning of what runs there, and two short bars.
namespace herdc::picture::svg {
namespace {

constexpr int tile_padding = 10, label_width = 54, percent_width = 38;

std::string share(Point left, int width, std::string_view label, const Box::Share& share) {
  const auto percent = in_percent(share);
  if (percent.empty()) return line(left, "small", fitted(share.text, Font::small, width));
  const int length = width - label_width - percent_width;
  return line(left, "small", label) + bar({left.x + label_width, left.y - 5}, length, share) +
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
  text += share({left, corner.y + 55}, room, "cpus", box.shares[0]);
  text += share({left, corner.y + 70}, room, "memory", box.shares[1]);
  return text + "</g>\n";
}

}  // namespace herdc::picture::svg
