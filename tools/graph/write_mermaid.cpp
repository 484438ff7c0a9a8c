#include <fmt/format.h>

#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"
#include "tools/graph/labels.h"
#include "tools/graph/styles.h"
#include "tools/graph/writers.h"

namespace herdc::diagram {
namespace {

/// Escapes ASCII punctuation as numeric entities (`#34;`), because labels are parsed as Markdown and HTML.
std::string mermaid_escaped(std::string_view raw) {
  constexpr std::string_view harmless = " .,:-_/()";
  const auto text = printable(raw);
  std::string result;
  for (const char c : text) {
    const bool plain = is_letter(c) || is_digit(c) || harmless.find(c) != std::string_view::npos ||
                       static_cast<unsigned char>(c) >= 0x80;
    result += plain ? std::string(1, c) : fmt::format("#{};", static_cast<int>(c));
  }
  return result;
}

/// Returns the arrow style: solid for dependencies at run time, dotted for the others.
std::string_view arrow(Dependency kind) {
  switch (kind) {
    case Dependency::routes:
      return "==>";
    case Dependency::starts:
    case Dependency::relies:
    case Dependency::extends:
      return "-->";
    case Dependency::reads:
    case Dependency::mounts:
    case Dependency::builds:
    case Dependency::needs:
      return "-.->";
  }
  HERDC_UNREACHABLE("every kind of dependency must be handled");
}

/// Declares a node with a bold title and further lines.
std::string mermaid_node(std::string_view id, const NodeStyle& style, std::string_view title,
                         const std::vector<std::string>& lines) {
  auto label = fmt::format("<b>{}</b>", mermaid_escaped(title));
  for (const auto& line : lines) label += "<br>" + mermaid_escaped(line);
  const auto shape = replace_all(style.mermaid_shape, "LABEL", '"' + label + '"');
  return fmt::format("    {}{}:::{}\n", id, shape, style.name);
}

/// Links nodes or subgraphs invisibly, which keeps them in this order.
std::string mermaid_sequence(const std::vector<std::string>& ids) {
  return ids.size() < 2 ? "" : fmt::format("    {}\n", join(ids, " ~~~ "));
}

std::string mermaid_subgraph(std::string_view id, std::string_view title, std::string_view direction,
                             std::string_view body) {
  return fmt::format(
      "  subgraph {0}[\"{1}\"]\n    direction {2}\n{3}  end\n  style {0} fill:none,stroke:#9ca3af\n", id,
      mermaid_escaped(title), direction, body);
}

std::string mermaid_dependencies(const Picture& picture, std::size_t cluster) {
  std::string text;
  for (std::size_t i = 0; i < picture.nodes.size(); ++i) {
    const auto& node = picture.nodes[i];
    const auto id = fmt::format("n{}_{}", cluster, i);
    text += mermaid_node(id, style_of(node.kind), title(node), lines_below_title(node));
    if (node.flagged) text += fmt::format("    style {} stroke:{},stroke-width:2px\n", id, flagged_color);
    if (node.external) text += fmt::format("    style {} stroke-dasharray:4\n", id);
  }
  for (const auto& edge : picture.edges) {
    text += fmt::format("    n{0}_{1} {3}|{4}| n{0}_{2}\n", cluster, edge.from, edge.to, arrow(edge.kind),
                        verb(picture, edge));
  }
  return text;
}

std::string mermaid_box(std::string_view id, const Box& box) {
  std::vector<std::string> lines;
  for (const auto& row : box.rows) lines.push_back(row.name);
  for (const auto& usage : box.usages) lines.push_back(usage.text);
  auto text = mermaid_node(id, style_of(schema::BlockType::machines), box.title, lines);
  if (is_overloaded(box)) text += fmt::format("    style {0} stroke:{1},color:{1}\n", id, overloaded_color);
  return text;
}

std::string mermaid_section(std::string_view id, const Section& section) {
  std::string body;
  std::vector<std::string> ids;
  for (const auto& box : section.boxes) {
    ids.push_back(fmt::format("{}_{}", id, ids.size()));
    body += mermaid_box(ids.back(), box);
  }
  return mermaid_subgraph(id, section.title + ": " + section.subtitle, "LR", body + mermaid_sequence(ids));
}

/// Defines the class of each style, and shows one node of it. Edges need no legend, because they have labels.
std::string mermaid_legend(std::string_view id, const Pictures& pictures) {
  std::string body;
  std::vector<std::string> ids;
  for (const auto* style : styles_in(pictures)) {
    ids.push_back(fmt::format("{}_{}", id, style->name));
    body += fmt::format("    classDef {} fill:{},stroke:{},color:{}\n", style->name, style->fill,
                        style->border, text_color);
    body += mermaid_node(ids.back(), *style, style->name, {});
  }
  return mermaid_subgraph(id, "Legend", "LR", body + mermaid_sequence(ids));
}

}  // namespace

std::string write_mermaid(const Pictures& pictures) {
  std::string text = "flowchart TB\n";
  std::vector<std::string> ids;
  const auto next_id = [&] { return ids.emplace_back(fmt::format("s{}", ids.size())); };
  for (std::size_t cluster = 0; cluster < pictures.size(); ++cluster) {
    const auto& picture = pictures[cluster];
    text += mermaid_subgraph(next_id(), title(picture), "TB", mermaid_dependencies(picture, cluster));
    for (const auto& section : sections(picture)) text += mermaid_section(next_id(), section);
  }
  text += mermaid_legend(next_id(), pictures);
  return text + mermaid_sequence(ids);
}

}  // namespace herdc::diagram
