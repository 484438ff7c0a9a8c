#include <fmt/format.h>

#include <algorithm>

#include "compiler/tools/diagram/svg.h"
#include "compiler/tools/diagram/writers.h"

namespace herdc::diagram {
namespace {

using namespace svg;

constexpr int margin = 32, content = 896;

/// A page of vertically stacked blocks, which grows to the width of the widest.
struct Page {
  std::string text;
  int width = content;
  int y = margin;

  void add(const Block& block) {
    text += block.text;
    width = std::max(width, block.width);
    y += block.height;
  }
};

void add_section(Page& page, const Section& section) {
  page.y += 14;
  page.text += fmt::format(
      "<text x=\"{}\" y=\"{}\" class=\"name\">{}<tspan dx=\"10\" class=\"small\">{}</tspan></text>\n", margin,
      page.y, escaped(fitted(section.title, Font::name, content / 2)), section.subtitle);
  page.y += 12;
  page.add(machines(section, {margin, page.y}, content));
  page.y += 20;
}

void add_cluster(Page& page, const Picture& picture) {
  page.y += 16;
  page.text += line({margin, page.y}, "heading", fitted(title(picture), Font::heading, content));
  page.y += 24;  // The legend would not fit beside the heading.
  page.text += legend(picture, {margin + content, page.y});
  page.y += 28;
  page.add(dependencies(picture, {margin, page.y}, content));
  page.y += 36;
  for (const auto& section : sections(picture)) add_section(page, section);
  page.y += 12;
}

std::string markers() {
  std::string text = "<defs>\n";
  for (const auto kind : {"routes", "starts", "relies", "reads", "mounts", "builds", "extends", "needs"})
    text += fmt::format(
        "<marker id=\"{0}\" viewBox=\"0 0 8 8\" refX=\"7\" refY=\"4\" markerWidth=\"8\" markerHeight=\"8\" "
        "markerUnits=\"userSpaceOnUse\" orient=\"auto\"><path class=\"head {0}\" d=\"M0 0L8 4L0 "
        "8z\"/></marker>\n",
        kind);
  return text + "</defs>\n";
}

}  // namespace

std::string write_svg(const Pictures& pictures) {
  Page page;
  std::string names;
  for (const auto& picture : pictures) {
    add_cluster(page, picture);
    names += (names.empty() ? "" : ", ") + title(picture);
  }
  if (!pictures.empty()) names += ": " + pictures.front().subject;
  const int width = page.width + 2 * margin, height = page.y;
  return fmt::format(
      "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{0}\" height=\"{1}\" viewBox=\"0 0 {0} {1}\" "
      "role=\"graphics-document\">\n"
      "<title>{2}</title>\n<style>\n{3}</style>\n{4}"
      "<rect width=\"{0}\" height=\"{1}\" class=\"page\"/>\n{5}</svg>\n",
      width, height, escaped(names), style_sheet, markers(), page.text);
}

const std::string_view svg::style_sheet =
    R"(text { font-family: system-ui, "Segoe UI", "Helvetica Neue", Arial, sans-serif; fill: #1f2328 }
.heading { font-size: 20px; font-weight: 600 }
.name { font-size: 13px; font-weight: 600 }
.item { font-size: 11px }
.small { font-size: 11px; font-weight: 400; fill: #59636e }
.right { text-anchor: end }
.page { fill: #ffffff }
.box { fill: #f6f8fa; stroke: #d1d9e0 }
.elsewhere .box { fill: none; stroke-dasharray: 4 3 }
.track { fill: #dde3e9 }
.bar { fill: #0969da }
.over { fill: #cf222e }
.edge { fill: none; stroke: #59636e; stroke-width: 1.5 }
.head { fill: #59636e }
.edge.routes { stroke: #0969da }
.head.routes { fill: #0969da }
.edge.relies { stroke-dasharray: 12 4 }
.edge.reads, .edge.needs { stroke-dasharray: 5 4 }
.edge.mounts { stroke-dasharray: 9 3 2 3 }
.edge.builds { stroke-dasharray: 1.5 3 }
.chosen .box { stroke: #0969da; stroke-width: 2 }
.flagged .box { stroke: #bf8700; stroke-width: 2 }
@media (prefers-color-scheme: dark) {
  text { fill: #f0f6fc }
  .small { fill: #9198a1 }
  .page { fill: #0d1117 }
  .box { fill: #151b23; stroke: #3d444d }
  .chosen .box { stroke: #4493f8 }
  .flagged .box { stroke: #d29922 }
  .track { fill: #2f3742 }
  .bar { fill: #4493f8 }
  .over { fill: #f85149 }
  .edge { stroke: #9198a1 }
  .head { fill: #9198a1 }
  .edge.routes { stroke: #4493f8 }
  .head.routes { fill: #4493f8 }
}
)";

}  // namespace herdc::diagram
