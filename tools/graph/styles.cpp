#include "tools/graph/styles.h"

#include <algorithm>
#include <set>

#include "compiler/support/base/assert.h"

namespace herdc::diagram {
namespace {

using schema::BlockType;

const std::vector<NodeStyle>& node_styles() {
  static const std::vector<NodeStyle> styles = {
      {.name = "proxy",
       .heading = "proxies",
       .kinds = {BlockType::proxy},
       .fill = "#dbeafe",
       .border = "#2563eb",
       .dot_shape = "octagon",
       .mermaid_shape = "{{LABEL}}"},
      {.name = "service",
       .heading = "services",
       .kinds = {BlockType::service, BlockType::group, BlockType::dns, BlockType::dhcp, BlockType::pxe},
       .fill = "#dcfce7",
       .border = "#16a34a",
       .dot_shape = "box",
       .is_rounded = true,
       .mermaid_shape = "(LABEL)"},
      {.name = "app",
       .heading = "apps",
       .kinds = {BlockType::app},
       .fill = "#ede9fe",
       .border = "#7c3aed",
       .dot_shape = "component",
       .mermaid_shape = "[[LABEL]]"},
      {.name = "job",
       .heading = "jobs",
       .kinds = {BlockType::job},
       .fill = "#ffedd5",
       .border = "#ea580c",
       .dot_shape = "note",
       .mermaid_shape = ">LABEL]"},
      {.name = "volume",
       .heading = "volumes",
       .kinds = {BlockType::volume},
       .fill = "#fef9c3",
       .border = "#a16207",
       .dot_shape = "cylinder",
       .mermaid_shape = "[(LABEL)]"},
      {.name = "image",
       .heading = "images",
       .kinds = {BlockType::image, BlockType::base},
       .fill = "#cffafe",
       .border = "#0891b2",
       .dot_shape = "folder",
       .mermaid_shape = "[/LABEL/]"},
      {.name = "secret",
       .heading = "secrets",
       .kinds = {BlockType::secret},
       .fill = "#fce7f3",
       .border = "#db2777",
       .dot_shape = "tab",
       .mermaid_shape = "[/LABEL\\]"},
      {.name = "endpoint",
       .heading = "endpoints",
       .kinds = {BlockType::route},
       .fill = "#ffffff",
       .border = "#6b7280",
       .dot_shape = "box",
       .mermaid_shape = "([LABEL])"},
      {.name = "host",
       .heading = "pools",
       .kinds = {BlockType::machines, BlockType::slaves, BlockType::kubernetes},
       .fill = "#f3f4f6",
       .border = "#6b7280",
       .dot_shape = "box3d",
       .mermaid_shape = "[LABEL]"},
  };
  return styles;
}

}  // namespace

const NodeStyle& style_of(BlockType kind) {
  for (const auto& style : node_styles()) {
    if (std::ranges::count(style.kinds, kind) > 0) return style;
  }
  HERDC_UNREACHABLE("every kind of node must have a style");
}

std::vector<const NodeStyle*> styles_in(std::span<const Picture> pictures) {
  std::set<const NodeStyle*> used;  // Pointers into one vector sort in its order.
  for (const auto& picture : pictures) {
    for (const auto& node : picture.nodes) used.insert(&style_of(node.kind));
    for (const auto& group : picture.groups) used.insert(&style_of(group.kind));
  }
  return {used.begin(), used.end()};
}

}  // namespace herdc::diagram
