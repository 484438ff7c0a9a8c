// Labels use the HTML-like syntax of https://graphviz.org/doc/info/shapes.html#html. The hosts and the legend
// are tables in labels, because Graphviz would reorder nodes.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"
#include "tools/graph/labels.h"
#include "tools/graph/styles.h"
#include "tools/graph/writers.h"

namespace herdc::diagram {
namespace {

constexpr std::string_view dot_defaults =
    R"(  graph [fontname="Helvetica,Arial,sans-serif", fontsize=11, style=rounded, pad=0.15, nodesep=0.35]
  node [fontname="Helvetica,Arial,sans-serif", fontsize=12, margin="0.16,0.07"]
  edge [fontname="Helvetica,Arial,sans-serif", fontsize=10, arrowsize=0.7]
)";

/// Escapes the text of a label. Graphviz expands sequences such as `\N` even in HTML.
std::string dot_escaped(std::string_view text) {
  return replace_all(escape_xml(printable(text)), "\\", "\\\\");
}

std::string dot_bold(std::string_view text) {
  return fmt::format("<b>{}</b>", dot_escaped(text));
}

std::string dot_small(std::string_view text, std::string_view color = "#4b5563") {
  if (text.empty()) return "";  // An empty element is a syntax error.
  return fmt::format(R"(<font point-size="10" color="{}">{}</font>)", color, dot_escaped(text));
}

/// Arranges `cells`, each a `<td>` element, in a table without borders.
std::string dot_grid(const std::vector<std::string>& cells, std::size_t columns) {
  std::string text = R"(<table border="0" cellspacing="4" cellpadding="0"><tr>)";
  for (std::size_t i = 0; i < cells.size(); ++i) {
    if (i > 0 && i % columns == 0) text += "</tr><tr>";
    text += "\n        " + cells[i];
  }
  return text + "</tr></table>";
}

std::string dot_cell(std::string_view content) {
  return fmt::format("<td>{}</td>", content);
}

// --- Dependencies ---

struct Stroke {
  std::string_view name;
  std::string_view sample;  ///< Its imitation in the legend.
};
constexpr Stroke solid_stroke{.name = "solid", .sample = "——→"};
constexpr Stroke dashed_stroke{.name = "dashed", .sample = "– – →"};
constexpr Stroke dotted_stroke{.name = "dotted", .sample = "·····→"};

struct EdgeStyle {
  std::string_view color;
  Stroke stroke = solid_stroke;
};

EdgeStyle edge_style(Dependency kind) {
  switch (kind) {
    case Dependency::routes:
      return {.color = style_of(schema::BlockType::proxy).border};
    case Dependency::starts:
    case Dependency::extends:
      return {.color = text_color};
    case Dependency::relies:
      return {.color = text_color, .stroke = dashed_stroke};
    case Dependency::reads:
    case Dependency::needs:
      return {.color = "#8b93a1", .stroke = dashed_stroke};
    case Dependency::mounts:
      return {.color = style_of(schema::BlockType::volume).border, .stroke = dotted_stroke};
    case Dependency::builds:
      return {.color = style_of(schema::BlockType::image).border};
  }
  HERDC_UNREACHABLE("every kind of dependency must be handled");
}

std::string dot_attributes(const Node& node) {
  const auto& style = style_of(node.kind);
  auto label = dot_bold(title(node));
  for (const auto& line : lines_below_title(node)) label += "<br/>" + dot_small(line);
  std::string outline = "filled";
  if (style.is_rounded) outline += ",rounded";
  if (node.external) outline += ",dashed";
  if (node.flagged || node.selected) outline += ",bold";
  return fmt::format(R"(label=<{}>, shape={}, style="{}", fillcolor="{}", color="{}")", label,
                     style.dot_shape, outline, style.fill, node.flagged ? flagged_color : style.border);
}

std::string dot_attributes(const Picture& picture, const Edge& edge) {
  const auto style = edge_style(edge.kind);
  return fmt::format(R"(tooltip="{}", color="{}", style={}{})", verb(picture, edge), style.color,
                     style.stroke.name, edge.partial ? ", label=partly" : "");
}

std::string dot_dependencies(const Picture& picture, std::size_t cluster) {
  // Graphviz omits a subgraph without nodes, and with it the hosts.
  if (picture.nodes.empty()) return fmt::format("      n{} [shape=point, style=invis]\n", cluster);
  std::string text;
  for (std::size_t i = 0; i < picture.nodes.size(); ++i) {
    text += fmt::format("      n{}_{} [{}]\n", cluster, i, dot_attributes(picture.nodes[i]));
  }
  for (const auto& edge : picture.edges) {
    text += fmt::format("      n{0}_{1} -> n{0}_{2} [{3}]\n", cluster, edge.from, edge.to,
                        dot_attributes(picture, edge));
  }
  return text;
}

// --- Hosts ---

constexpr std::size_t boxes_per_row = 6;

/// Returns the table cell of a host box.
std::string dot_box(const Box& box) {
  const auto& style = style_of(schema::BlockType::machines);
  const auto color = is_overloaded(box) ? overloaded_color : style.border;
  std::vector lines = {dot_bold(box.title)};
  if (!box.detail.empty()) lines.push_back(dot_small(box.detail));
  for (const auto& row : box.rows) lines.push_back(dot_escaped(row.name));
  for (const auto& usage : box.usages) lines.push_back(dot_small(to_text(usage), color));
  return fmt::format(
      R"(<td border="1" cellpadding="8" color="{}" bgcolor="{}" valign="top" balign="left">{}</td>)", color,
      style.fill, join(lines, "<br/>"));
}

std::string dot_heading(const Section& section) {
  return dot_cell(dot_bold(section.title) + "<br/>" + dot_small(section.subtitle));
}

std::string dot_boxes(const Section& section) {
  std::vector<std::string> boxes;
  for (const auto& box : section.boxes) boxes.push_back(dot_box(box));
  return dot_cell(dot_grid(boxes, boxes_per_row));
}

/// Puts the sections side by side if all boxes fit in one row, and otherwise below each other.
std::string dot_hosts(const Picture& picture) {
  const auto all = sections(picture);
  if (all.empty()) return " ";
  std::size_t boxes = 0;
  for (const auto& section : all) boxes += section.boxes.size();
  const std::size_t columns = boxes <= boxes_per_row ? all.size() : 1;
  std::vector<std::string> cells;
  for (std::size_t first = 0; first < all.size(); first += columns) {
    const auto row = std::span(all).subspan(first, columns);
    for (const auto& section : row) cells.push_back(dot_heading(section));
    for (const auto& section : row) cells.push_back(dot_boxes(section));
  }
  return dot_grid(cells, columns);
}

// --- Legend ---

std::string dot_node_legend(const Pictures& pictures) {
  std::vector cells = {dot_cell(dot_bold("Legend"))};
  for (const auto* style : styles_in(pictures)) {
    cells.push_back(
        fmt::format(R"(<td border="1" cellpadding="3" width="54" color="{}" bgcolor="{}">{}</td>)",
                    style->border, style->fill, style->name));
  }
  return dot_grid(cells, cells.size());
}

std::string dot_edge_legend(const Pictures& pictures) {
  std::set<Dependency> kinds;
  for (const auto& picture : pictures) {
    for (const auto& edge : picture.edges) kinds.insert(edge.kind);
  }
  std::vector<std::string> cells;
  for (const auto kind : kinds) {
    const auto style = edge_style(kind);
    cells.push_back(dot_cell(dot_small(fmt::format("{} {}", style.stroke.sample, verb(kind)), style.color)));
  }
  return cells.empty() ? "" : dot_grid(cells, cells.size());
}

constexpr std::string_view dot_cluster = R"(  subgraph cluster_{number} {{
    graph [labelloc=t, color="#d1d5db", label=<<font point-size="15">{title}</font>>]
    subgraph cluster_{number}_content {{
{dependencies}      graph [labelloc=b, peripheries=0, label=<{hosts}>]
    }}
  }}
)";

}  // namespace

std::string write_dot(const Pictures& pictures) {
  auto text = "digraph herd {\n" + std::string(dot_defaults);
  for (std::size_t cluster = 0; cluster < pictures.size(); ++cluster) {
    const auto& picture = pictures[cluster];
    text += fmt::format(dot_cluster, fmt::arg("number", cluster), fmt::arg("title", dot_bold(title(picture))),
                        fmt::arg("dependencies", dot_dependencies(picture, cluster)),
                        fmt::arg("hosts", dot_hosts(picture)));
  }
  const auto legend = dot_grid({dot_cell(dot_node_legend(pictures)), dot_cell(dot_edge_legend(pictures))}, 1);
  return text + fmt::format("  label=<{}>\n}}\n", legend);
}

}  // namespace herdc::diagram
