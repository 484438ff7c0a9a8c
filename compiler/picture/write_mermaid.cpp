#include <fmt/format.h>

#include "compiler/base/text.h"
#include "compiler/base/utf8.h"
#include "compiler/picture/words.h"
#include "compiler/picture/writers.h"

namespace herdc::picture {
namespace {

/// Everything but letters, digits and a few harmless signs by its number, `#34;` say: labels are read as
/// markdown and as HTML.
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

/// One length for what is wanted while something runs, another one for what it is made of.
std::string_view arrow(Need kind) {
  switch (kind) {
    case Need::routes:
      return "==>";
    case Need::starts:
    case Need::relies:
      return "-->";
    case Need::reads:
    case Need::mounts:
    case Need::builds:
      return "-.->";
  }
  return "";
}

std::string mermaid_needs(const Picture& picture, std::size_t cluster) {
  std::string text;
  for (std::size_t i = 0; i < picture.nodes.size(); ++i)
    text += fmt::format("    n{}_{}[\"{}<br>{}\"]\n", cluster, i, mermaid_escaped(title(picture.nodes[i])),
                        mermaid_escaped(about(picture.nodes[i])));
  for (const auto& edge : picture.edges)
    text += fmt::format("    n{0}_{1} {3}|{5}{4}| n{0}_{2}\n", cluster, edge.from, edge.to, arrow(edge.kind),
                        to_text(edge.kind), edge.partly ? "partly " : "");
  return text;
}

std::string mermaid_label(const Box& box) {
  auto text = mermaid_escaped(box.title);
  for (const auto& row : box.rows) text += "<br>" + mermaid_escaped(row.name);
  for (const auto& share : box.shares) text += "<br>" + mermaid_escaped(share.text);
  return text;
}

std::string mermaid_placement(const Section& section, std::size_t cluster, std::size_t number) {
  auto text = fmt::format("    subgraph s{}_{}[\"{}: {}\"]\n", cluster, number,
                          mermaid_escaped(section.title), mermaid_escaped(section.about));
  for (std::size_t i = 0; i < section.boxes.size(); ++i)
    text += fmt::format("      m{}_{}_{}[\"{}\"]\n", cluster, number, i, mermaid_label(section.boxes[i]));
  for (std::size_t i = 0; i < section.boxes.size(); ++i)
    if (is_overloaded(section.boxes[i]))
      text += fmt::format("      style m{}_{}_{} stroke:#dc2626,color:#dc2626\n", cluster, number, i);
  return text + "    end\n";
}

}  // namespace

std::string write_mermaid(const Pictures& pictures) {
  std::string text = "flowchart TB\n";
  for (std::size_t cluster = 0; cluster < pictures.size(); ++cluster) {
    text += fmt::format("  subgraph c{}[\"{}\"]\n", cluster, mermaid_escaped(title(pictures[cluster])));
    text += mermaid_needs(pictures[cluster], cluster);
    const auto all = sections(pictures[cluster]);
    for (std::size_t i = 0; i < all.size(); ++i) text += mermaid_placement(all[i], cluster, i);
    text += "  end\n";
  }
  return text;
}

}  // namespace herdc::picture
