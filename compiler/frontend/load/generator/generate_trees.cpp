// Build tool: parses the standard library and the schema's defaults, and prints the definition of
// `pipeline::library_trees`. A compilation then runs the parser only on the user's own files.
#include <fmt/format.h>
#include <herdc/embedded_standard_library.h>

#include <iostream>
#include <map>
#include <string>

#include "compiler/frontend/load/program.h"
#include "compiler/frontend/syntax/parse.h"

namespace herdc::sema {
namespace {

using syntax::antlr_adapter::Node;

/// Returns the trees by their token kinds. Omits those with errors, which each compilation must report.
std::map<std::string, Node> parse_library() {
  SourceMap sources;
  DiagnosticSink unread;
  syntax::ParseCache cache;
  const auto parse = [&](std::string_view path, std::string_view text) {
    syntax::parse(sources, sources.add(std::string(path), std::string(text)), unread, {}, cache);
  };
  for (const auto& file : embedded::standard_library) {
    if (file.path.ends_with(".herd")) parse(file.path, file.bytes);
  }
  for (const auto& block_type : schema::all_block_types()) parse(block_type.name, defaults_text(block_type));

  std::map<std::string, Node> trees;
  for (const auto& [kinds, parsed] : cache.trees()) {
    if (parsed.errors.empty() && parsed.failure.empty()) trees.emplace(kinds, parsed.file);
  }
  return trees;
}

std::string print_nodes(const Node& node) {
  auto text = fmt::format("  {{Rule{{{}}}, {}, {}, {}}},\n", static_cast<int>(node.rule), node.begin,
                          node.end, node.children.size());
  for (const auto& child : node.children) text += print_nodes(child);
  return text;
}

std::string print_source(const std::map<std::string, Node>& trees) {
  std::string arrays, table;
  for (int number = 0; const auto& [kinds, root] : trees) {
    arrays += fmt::format("constexpr syntax::FlatNode nodes_{}[] = {{\n{}}};\n", ++number, print_nodes(root));
    std::string escaped;
    for (const char kind : kinds) escaped += fmt::format("\\{:03o}", static_cast<unsigned char>(kind));
    table += fmt::format("  {{{{\"{}\", {}}}, nodes_{}}},\n", escaped, kinds.size(), number);
  }
  return fmt::format(R"(#include "compiler/pipeline/library_trees.h"
namespace herdc::pipeline {{
using syntax::antlr_adapter::Rule;
{}constexpr syntax::PrebuiltTree table[] = {{
{}}};
constinit const std::span<const syntax::PrebuiltTree> library_trees = table;
}}
)",
                     arrays, table);
}

}  // namespace
}  // namespace herdc::sema

int main() {
  std::cout << herdc::sema::print_source(herdc::sema::parse_library()) << std::flush;
  return std::cout ? 0 : 1;
}
