#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "tools/graph/picture.h"

/// The shapes and colors that distinguish the kinds of nodes, and the content of the legend.
namespace herdc::diagram {

/// The appearance of related kinds of nodes. Shapes differ too, for readers who cannot tell colors apart.
struct NodeStyle {
  std::string_view name;     ///< In the legend: "service".
  std::string_view heading;  ///< In the text format: "services".
  std::vector<schema::BlockType> kinds;
  std::string_view fill, border;
  std::string_view dot_shape;
  bool is_rounded = false;
  std::string_view mermaid_shape;  ///< The brackets around LABEL.
};

inline constexpr std::string_view text_color = "#111827";
inline constexpr std::string_view overloaded_color = "#dc2626";
inline constexpr std::string_view flagged_color = "#bf8700";

/// Returns the style of a node of `kind`. That of `machines` is also the style of the host boxes.
const NodeStyle& style_of(schema::BlockType kind);

/// Returns the styles that the nodes and hosts of `pictures` use, in the order of the legend.
std::vector<const NodeStyle*> styles_in(std::span<const Picture> pictures);

}  // namespace herdc::diagram
