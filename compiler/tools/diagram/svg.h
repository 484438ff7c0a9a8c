#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "compiler/tools/diagram/labels.h"
#include "compiler/tools/diagram/layout.h"

/// The building blocks of the SVG format.
namespace herdc::diagram::svg {

/// Escapes `text` for element content and attribute values.
std::string escaped(std::string_view text);

/// Font sizes in pixels.
enum class Font { heading = 20, name = 13, small = 11 };

/// Returns an upper bound on the width of `text` in pixels, based on the widest common font.
int width_of(std::string_view text, Font font);
/// Shortens `text` to at most `width` pixels by replacing its middle with `…`.
std::string fitted(std::string_view text, Font font, int width);

/// Shortens a comma-separated list to at most `width` pixels, keeping as many whole names as possible.
std::string fitted_names(std::string_view names, Font font, int width);

/// Returns the escaped tooltip for a box, which lists its names up to a limit.
std::string tooltip(const std::vector<std::string>& names);

/// Returns a text element with its baseline at `origin`. `style` is a CSS class.
std::string line(Point origin, std::string_view style, std::string_view text);

/// SVG markup and its size in pixels.
struct Block {
  std::string text;
  int width = 0, height = 0;
};
/// Draws the dependency graph.
Block dependencies(const Picture& picture, Point origin, int width);
/// Draws each machine with its containers, or as a compact tile if there are many machines.
Block machines(const Section& section, Point origin, int width);
/// Draws a compact box: the name, an abbreviated list of services and two short bars.
std::string tile(const Box& box, Point corner, int width);
constexpr int tile_height = 80;

/// Draws a utilization bar, which is red above 100%.
std::string bar(Point left, int width, const Box::Usage& usage);
std::string frame(Point corner, int width, int height);
/// Draws a legend for the kinds of edge in the picture, ending at `right`.
std::string legend(const Picture& picture, Point right);

extern const std::string_view style_sheet;

}  // namespace herdc::diagram::svg
