#include "compiler/tools/diagram/writers.h"

#include <fmt/format.h>

#include "compiler/support/base/assert.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"
#include "compiler/tools/diagram/labels.h"

namespace herdc::diagram {
namespace {

constexpr std::size_t second_column = 30;

/// Formats two columns, aligned by character count rather than by bytes.
std::string line(std::size_t indent, const std::string& first, const std::string& second) {
  const auto text = std::string(indent, ' ') + printable(first);
  if (second.empty()) return text + "\n";
  const auto length = utf8::length(text);
  return text + std::string(length < second_column ? second_column - length : 1, ' ') + second + "\n";
}

/// Formats a node and its dependencies, grouped by kind.
std::string dependencies(const Picture& picture, std::size_t node) {
  auto text = line(2, title(picture.nodes[node]), subtitle(picture.nodes[node]));
  std::map<std::pair<Dependency, bool>, std::pair<std::string, std::vector<std::string>>> others;
  for (const auto& edge : picture.edges) {
    if (edge.from == node) {
      auto& [words, titles] = others[{edge.kind, edge.partial}];
      words = verb(picture, edge);
      titles.push_back(title(picture.nodes[edge.to]));
    }
  }
  for (const auto& [kind, need] : others) {
    text += line(4, fmt::format("{} {}", need.first, enumerate(need.second)), "");
  }
  return text;
}

std::string usage(const Box::Usage& usage) {
  const auto percent = in_percent(usage);
  return percent.empty() ? usage.text : fmt::format("{} ({})", usage.text, percent);
}

std::string placement(const Section& section) {
  auto text = fmt::format("\n{}: {}\n", printable(section.title), section.subtitle);
  for (const auto& box : section.boxes) {
    text += line(2, box.title, box.detail);
    for (const auto& row : box.rows) text += line(4, row.name, row.amount);
    text += line(4, "allocated", fmt::format("{}, {}", usage(box.usages[0]), usage(box.usages[1])));
  }
  return text;
}

}  // namespace

std::string write_text(const Pictures& pictures) {
  std::string text;
  for (const auto& picture : pictures) {
    text += fmt::format("{}cluster {}\n", text.empty() ? "" : "\n", printable(title(picture)));
    for (std::size_t i = 0; i < picture.nodes.size(); ++i) text += dependencies(picture, i);
    for (const auto& section : sections(picture)) text += placement(section);
  }
  return text;
}

namespace {

/// Escapes a label, in which `\` starts an escape sequence and `&` an HTML entity.
std::string dot_escaped(std::string_view text) {
  auto result = replace_all(printable(text), "\\", "\\\\");
  result = replace_all(result, "\"", "\\\"");
  return replace_all(result, "&", "&amp;");
}

std::string_view edge_style(Dependency kind) {
  switch (kind) {
    case Dependency::reaches:
      return "color=\"#dc2626\"";
    case Dependency::routes:
      return "color=\"#2563eb\"";
    case Dependency::starts:
    case Dependency::extends:
      return "color=\"#374151\"";
    case Dependency::relies:
      return "color=\"#374151\", style=dashed";
    case Dependency::reads:
    case Dependency::needs:
      return "color=\"#6b7280\", style=dashed";
    case Dependency::mounts:
      return "color=\"#9ca3af\", style=dotted";
    case Dependency::builds:
      return "color=\"#9ca3af\"";
  }
  HERDC_UNREACHABLE("every kind of dependency must be handled");
}

std::string_view node_style(const Node& node) {
  if (node.flagged) return ", color=\"#bf8700\", penwidth=2";
  if (node.selected) return ", penwidth=2";
  return node.external ? ", style=\"rounded,dashed\"" : "";
}

std::string dot_dependencies(const Picture& picture, std::size_t cluster) {
  std::string text;
  for (std::size_t i = 0; i < picture.nodes.size(); ++i) {
    auto label = dot_escaped(title(picture.nodes[i]));
    for (const auto& line : lines_below_title(picture.nodes[i])) label += "\\n" + dot_escaped(line);
    text += fmt::format("    n{}_{} [label=\"{}\"{}]\n", cluster, i, label, node_style(picture.nodes[i]));
  }
  for (const auto& edge : picture.edges) {
    text += fmt::format("    n{0}_{1} -> n{0}_{2} [tooltip=\"{3}\", {4}{5}]\n", cluster, edge.from, edge.to,
                        verb(picture, edge), edge_style(edge.kind), edge.partial ? ", label=partly" : "");
  }
  return text;
}

/// Returns the label of a box. `\l` ends a left-aligned line.
std::string dot_label(const Box& box) {
  auto text = dot_escaped(box.title) + "\\l";
  for (const auto& row : box.rows) text += fmt::format("  {}\\l", dot_escaped(row.name));
  for (const auto& one : box.usages) text += dot_escaped(usage(one)) + "\\l";
  return text;
}

/// The maximum number of boxes per row. Graphviz would put all unconnected boxes in one row, so invisible
/// edges push the others down.
constexpr std::size_t boxes_per_row = 12;

std::string dot_placement(const Section& section, std::size_t cluster, std::size_t number) {
  auto text = fmt::format("    subgraph cluster_{}_{} {{\n      label=\"{}: {}\"\n", cluster, number,
                          dot_escaped(section.title), section.subtitle);
  for (std::size_t i = 0; i < section.boxes.size(); ++i) {
    text += fmt::format(
        "      m{}_{}_{} [style=filled, fillcolor=\"#f3f4f6\", label=\"{}\", tooltip=\"{}\"{}]\n", cluster,
        number, i, dot_label(section.boxes[i]), dot_escaped(join(ranges(section.boxes[i].machines), ", ")),
        is_overloaded(section.boxes[i]) ? ", color=\"#dc2626\", fontcolor=\"#dc2626\"" : "");
  }
  for (std::size_t i = boxes_per_row; i < section.boxes.size(); ++i) {
    text += fmt::format("      m{0}_{1}_{2} -> m{0}_{1}_{3} [style=invis]\n", cluster, number,
                        i - boxes_per_row, i);
  }
  text += "    }\n";
  for (std::size_t i = 0; i < std::min(boxes_per_row, section.boxes.size()); ++i) {
    text += fmt::format("    divider{0} -> m{0}_{1}_{2} [style=invis]\n", cluster, number, i);
  }
  return text;
}

/// Declares an invisible node below the dependencies, so that the machines can be put below it.
std::string dot_divider(const Picture& picture, std::size_t cluster) {
  auto text = fmt::format("    divider{} [shape=point, style=invis]\n", cluster);
  std::vector<bool> has_dependency(picture.nodes.size());
  for (const auto& edge : picture.edges) has_dependency[edge.from] = true;
  for (std::size_t i = 0; i < picture.nodes.size(); ++i) {
    if (!has_dependency[i]) {
      text += fmt::format("    n{0}_{1} -> divider{0} [style=invis, weight=0]\n", cluster, i);
    }
  }
  return text;
}

}  // namespace

std::string write_dot(const Pictures& pictures) {
  std::string text =
      "digraph herd {\n  node [shape=box, style=rounded, fontname=sans, fontsize=12, color=\"#6b7280\"]\n"
      "  graph [fontname=sans, style=rounded, color=\"#d1d5db\"]\n";
  for (std::size_t cluster = 0; cluster < pictures.size(); ++cluster) {
    text += fmt::format("  subgraph cluster_{} {{\n    label=\"{}\"\n", cluster,
                        dot_escaped(title(pictures[cluster])));
    text += dot_dependencies(pictures[cluster], cluster);
    const auto all = sections(pictures[cluster]);
    if (!all.empty()) text += dot_divider(pictures[cluster], cluster);
    for (std::size_t i = 0; i < all.size(); ++i) text += dot_placement(all[i], cluster, i);
    text += "  }\n";
  }
  return text + "}\n";
}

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
    case Dependency::reaches:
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

std::string mermaid_dependencies(const Picture& picture, std::size_t cluster) {
  std::string text;
  for (std::size_t i = 0; i < picture.nodes.size(); ++i) {
    auto label = mermaid_escaped(title(picture.nodes[i]));
    for (const auto& line : lines_below_title(picture.nodes[i])) label += "<br>" + mermaid_escaped(line);
    text += fmt::format("    n{}_{}[\"{}\"]\n", cluster, i, label);
    if (picture.nodes[i].flagged) {
      text += fmt::format("    style n{}_{} stroke:#bf8700,stroke-width:2px\n", cluster, i);
    }
  }
  for (const auto& edge : picture.edges) {
    text += fmt::format("    n{0}_{1} {3}|{5}{4}| n{0}_{2}\n", cluster, edge.from, edge.to, arrow(edge.kind),
                        to_text(edge.kind), edge.partial ? "partly " : "");
  }
  return text;
}

std::string mermaid_label(const Box& box) {
  auto text = mermaid_escaped(box.title);
  for (const auto& row : box.rows) text += "<br>" + mermaid_escaped(row.name);
  for (const auto& usage : box.usages) text += "<br>" + mermaid_escaped(usage.text);
  return text;
}

std::string mermaid_placement(const Section& section, std::size_t cluster, std::size_t number) {
  auto text = fmt::format("    subgraph s{}_{}[\"{}: {}\"]\n", cluster, number,
                          mermaid_escaped(section.title), mermaid_escaped(section.subtitle));
  for (std::size_t i = 0; i < section.boxes.size(); ++i) {
    text += fmt::format("      m{}_{}_{}[\"{}\"]\n", cluster, number, i, mermaid_label(section.boxes[i]));
  }
  for (std::size_t i = 0; i < section.boxes.size(); ++i) {
    if (is_overloaded(section.boxes[i])) {
      text += fmt::format("      style m{}_{}_{} stroke:#dc2626,color:#dc2626\n", cluster, number, i);
    }
  }
  return text + "    end\n";
}

}  // namespace

std::string write_mermaid(const Pictures& pictures) {
  std::string text = "flowchart TB\n";
  for (std::size_t cluster = 0; cluster < pictures.size(); ++cluster) {
    text += fmt::format("  subgraph c{}[\"{}\"]\n", cluster, mermaid_escaped(title(pictures[cluster])));
    text += mermaid_dependencies(pictures[cluster], cluster);
    const auto all = sections(pictures[cluster]);
    for (std::size_t i = 0; i < all.size(); ++i) text += mermaid_placement(all[i], cluster, i);
    text += "  end\n";
  }
  return text;
}

namespace {

using json::Value;

template <class T, class Make>
Value::Array array(const std::vector<T>& items, const Make& make) {
  Value::Array result;
  for (const auto& item : items) result.push_back(make(item));
  return result;
}

Value string_array(const std::vector<std::string>& names) {
  return array(names, [](const std::string& name) { return Value(name); });
}

std::string kind(schema::BlockType shape) {
  return std::string(schema::info(shape).name);
}

Value amount_json(const Resources& resources) {
  return Value::Object{{"cpus", resources.cpus}, {"memory", resources.memory.count}};
}

Value node(const Node& node) {
  Value::Object result{{"kind", std::string(diagram::kind(node))},
                       {"names", string_array(node.names)},
                       {"elsewhere", node.external}};
  if (node.instances > 0) result["copies"] = node.instances;
  if (node.requested != Resources{}) result["asked"] = amount_json(node.requested);
  return result;
}

Value edge(const Edge& edge) {
  return Value::Object{{"from", static_cast<std::int64_t>(edge.from)},
                       {"to", static_cast<std::int64_t>(edge.to)},
                       {"kind", std::string(to_text(edge.kind))}};
}

Value container(const Container& container) {
  return Value::Object{{"service", container.service}, {"asked", amount_json(container.requested)}};
}

Value machine_json(const Machine& machine) {
  return Value::Object{{"names", string_array(machine.names)},
                       {"containers", array(machine.containers, container)},
                       {"asked", amount_json(machine.requested)}};
}

Value group_json(const Group& group) {
  Value::Object result{{"name", group.name},
                       {"kind", kind(group.kind)},
                       {"size", group.size},
                       {"machines", array(group.machines, machine_json)}};
  if (group.cpus) result["cpus"] = *group.cpus;
  if (group.memory) result["memory"] = group.memory->count;
  return result;
}

Value cluster(const Picture& picture) {
  Value::Object result{{"name", picture.cluster},
                       {"nodes", array(picture.nodes, node)},
                       {"edges", array(picture.edges, edge)},
                       {"groups", array(picture.groups, group_json)},
                       {"apps_ask", amount_json(picture.apps)}};
  if (!picture.environment.empty()) result["environment"] = picture.environment;
  return result;
}

}  // namespace

/// Edges refer to nodes by index, and memory is in bytes.
std::string write_json(const Pictures& pictures) {
  return json::write(Value::Object{{"version", 1}, {"clusters", array(pictures, cluster)}});
}

}  // namespace herdc::diagram
