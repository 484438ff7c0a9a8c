#include <fmt/format.h>

#include "compiler/base/text.h"
#include "compiler/picture/words.h"
#include "compiler/picture/writers.h"

namespace herdc::picture {
namespace {

/// In a label `\` begins an escape, and `&` an entity as in HTML.
std::string dot_escaped(std::string_view text) {
  auto result = replace_all(printable(text), "\\", "\\\\");
  result = replace_all(result, "\"", "\\\"");
  return replace_all(result, "&", "&amp;");
}

std::string_view look(Need kind) {
  switch (kind) {
    case Need::routes:
      return "color=\"#2563eb\"";
    case Need::starts:
      return "color=\"#374151\"";
    case Need::relies:
      return "color=\"#374151\", style=dashed";
    case Need::reads:
      return "color=\"#6b7280\", style=dashed";
    case Need::mounts:
      return "color=\"#9ca3af\", style=dotted";
    case Need::builds:
      return "color=\"#9ca3af\"";
  }
  return "";
}

std::string dot_needs(const Picture& picture, std::size_t cluster) {
  std::string text;
  for (std::size_t i = 0; i < picture.nodes.size(); ++i)
    text += fmt::format("    n{}_{} [label=\"{}\\n{}\"]\n", cluster, i, dot_escaped(title(picture.nodes[i])),
                        dot_escaped(about(picture.nodes[i])));
  for (const auto& edge : picture.edges)
    text += fmt::format("    n{0}_{1} -> n{0}_{2} [tooltip=\"{3}\", {4}{5}]\n", cluster, edge.from, edge.to,
                        verb(picture, edge), look(edge.kind), edge.partly ? ", label=partly" : "");
  return text;
}

/// Each line ends in `\l`, which moves it to the left.
std::string dot_label(const Box& box) {
  auto text = dot_escaped(box.title) + "\\l";
  for (const auto& row : box.rows) text += fmt::format("  {}\\l", dot_escaped(row.name));
  for (const auto& share : box.shares) text += share.text + "\\l";
  return text;
}

/// Graphviz puts boxes without lines side by side, all of them; a line that is not drawn puts one below
/// another.
constexpr std::size_t across = 12;

std::string dot_placement(const Section& section, std::size_t cluster, std::size_t number) {
  auto text = fmt::format("    subgraph cluster_{}_{} {{\n      label=\"{}: {}\"\n", cluster, number,
                          dot_escaped(section.title), section.about);
  for (std::size_t i = 0; i < section.boxes.size(); ++i)
    text +=
        fmt::format("      m{}_{}_{} [shape=box3d, label=\"{}\", tooltip=\"{}\"{}]\n", cluster, number, i,
                    dot_label(section.boxes[i]), dot_escaped(join(ranges(section.boxes[i].machines), ", ")),
                    is_overloaded(section.boxes[i]) ? ", color=\"#dc2626\", fontcolor=\"#dc2626\"" : "");
  for (std::size_t i = across; i < section.boxes.size(); ++i)
    text += fmt::format("      m{0}_{1}_{2} -> m{0}_{1}_{3} [style=invis]\n", cluster, number, i - across, i);
  return text + "    }\n";
}

}  // namespace

std::string write_dot(const Pictures& pictures) {
  std::string text = "digraph herd {\n  node [shape=box, style=rounded, fontname=sans]\n  fontname=sans\n";
  for (std::size_t cluster = 0; cluster < pictures.size(); ++cluster) {
    text += fmt::format("  subgraph cluster_{} {{\n    label=\"{}\"\n", cluster,
                        dot_escaped(title(pictures[cluster])));
    text += dot_needs(pictures[cluster], cluster);
    const auto all = sections(pictures[cluster]);
    for (std::size_t i = 0; i < all.size(); ++i) text += dot_placement(all[i], cluster, i);
    text += "  }\n";
  }
  return text + "}\n";
}

}  // namespace herdc::picture
