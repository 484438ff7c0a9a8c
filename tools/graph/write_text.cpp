#include <fmt/format.h>

#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"
#include "tools/graph/labels.h"
#include "tools/graph/styles.h"
#include "tools/graph/writers.h"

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

/// Formats the nodes of one style below its heading. Returns "" if there are none.
std::string nodes_with_style(const Picture& picture, const NodeStyle& style) {
  std::string text;
  for (std::size_t i = 0; i < picture.nodes.size(); ++i) {
    if (&style_of(picture.nodes[i].kind) == &style) text += dependencies(picture, i);
  }
  return text.empty() ? "" : fmt::format("\n{}\n{}", style.heading, text);
}

std::string placement(const Section& section) {
  auto text = fmt::format("\n{}: {}\n", printable(section.title), section.subtitle);
  for (const auto& box : section.boxes) {
    text += line(2, box.title, box.detail);
    for (const auto& row : box.rows) text += line(4, row.name, row.amount);
    text += line(4, "allocated", fmt::format("{}, {}", to_text(box.usages[0]), to_text(box.usages[1])));
  }
  return text;
}

}  // namespace

std::string write_text(const Pictures& pictures) {
  std::string text;
  for (const auto& picture : pictures) {
    text += fmt::format("{}cluster {}\n", text.empty() ? "" : "\n", printable(title(picture)));
    for (const auto* style : styles_in(pictures)) text += nodes_with_style(picture, *style);
    for (const auto& section : sections(picture)) text += placement(section);
  }
  return text;
}

}  // namespace herdc::diagram
