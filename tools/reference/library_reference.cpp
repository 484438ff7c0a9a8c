#include "tools/reference/library_reference.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "compiler/formats/artifact/markdown.h"
#include "compiler/frontend/load/program.h"
#include "compiler/support/base/text.h"

namespace herdc::tools {
namespace {

using artifact::Markdown;

/// Replaces each run of spaces and newlines with one space, and trims the ends.
std::string squeezed(std::string_view text) {
  auto words = split(replace_all(text, "\n", " "), " ");
  std::erase(words, "");
  return join(words, " ");
}

class ModuleReader {
 public:
  ModuleReader(const SourceMap& sources, const ast::File& file)
      : sources_(sources), file_(file), text_(sources[file.id].text) {}

  void read(LibraryModule& module) const {
    // The module's comment ends at the first blank line.
    if (module.doc.empty()) module.doc = comment_above(text_, text_.find("\n\n") + 1);
    for (const auto& item : file_.items) {
      const auto doc = comment_above(text_, item.span.begin);
      if (const auto* component = std::get_if<ast::Component>(&item.node);
          component != nullptr && !component->name.text.starts_with('_')) {
        LibraryMember member{module.name + "." + component->name.text, component->kind.text + " component",
                             doc};
        add_values(*component, member);
        module.members.push_back(std::move(member));
      }
      if (const auto* block = std::get_if<ast::Block>(&item.node);
          block != nullptr && block->kind.text == "image") {
        module.members.push_back(
            {fmt::format("{}.{}", module.name, sources_.text(block->label->span)), "image", doc});
      }
    }
  }

 private:
  void add_values(const ast::Component& component, LibraryMember& member) const {
    for (const auto& item : file_.items) {
      if (const auto* parent = std::get_if<ast::Component>(&item.node);
          parent != nullptr && component.from && parent->name.text == sources_.text(component.from->span)) {
        add_values(*parent, member);
      }
    }
    for (const auto& item : component.body.items) {
      const auto doc = comment_above(text_, item.span.begin);
      if (const auto* param = std::get_if<ast::Param>(&item.node)) {
        const auto end = param->fallback ? param->fallback->span.end : param->type.span.end;
        member.inputs.push_back(
            {squeezed(text_.substr(param->name.span.begin, end - param->name.span.begin)), doc});
      }
      if (const auto* binding = std::get_if<ast::Binding>(&item.node);
          binding != nullptr && binding->output) {
        member.outputs.push_back({binding->name.text, doc});
      }
    }
  }

  const SourceMap& sources_;
  const ast::File& file_;
  const std::string_view text_;
};

/// Fills lines of 100 columns.
std::string paragraph(const std::string& text, std::size_t indent) {
  std::string result, line;
  const auto end_line = [&] { result += std::string(indent, ' ') + std::exchange(line, "") + "\n"; };
  for (const auto& word : split(text, " ")) {
    if (!line.empty() && indent + line.size() + word.size() >= 100) end_line();
    line += (line.empty() ? "" : " ") + word;
  }
  if (!line.empty()) end_line();
  return result;
}

std::string value_list(std::string_view title, const std::vector<LibraryValue>& values) {
  auto text = values.empty() ? "" : fmt::format("\n{}:\n", title);
  for (const auto& value : values) {
    text += fmt::format("  {}\n{}", value.declaration, paragraph(value.doc, 6));
  }
  return text;
}

Markdown value_table(const Markdown& title, const std::vector<LibraryValue>& values) {
  if (values.empty()) return {};
  auto table = "\n" + Markdown::table_head({title, "Description"});
  for (const auto& value : values) {
    table += Markdown::table_row({Markdown::code(value.declaration), Markdown::built_in(value.doc)});
  }
  return table;
}

}  // namespace

std::string comment_above(std::string_view text, std::size_t offset) {
  std::string comment;
  for (auto end = text.substr(0, offset).rfind('\n'); end != text.npos;) {
    const auto previous = text.substr(0, end).rfind('\n');
    const auto line = trim(text.substr(previous + 1, end - previous - 1), " \t\r");
    if (!line.starts_with('#')) break;
    comment.insert(0, line.substr(1));
    end = previous;
  }
  return squeezed(comment);
}

std::vector<LibraryModule> read_library(const FileSystem& standard) {
  SourceMap sources;
  DiagnosticSink sink;
  std::vector<LibraryModule> modules;
  for (const auto& [name, files] : sema::load_standard(standard, sources, sink)) {
    modules.push_back({"std." + name, ""});
    for (const auto& file : files) ModuleReader(sources, file).read(modules.back());
  }
  return modules;
}

std::string describe(const LibraryModule& module) {
  auto text = fmt::format("{}\n{}\n", module.name, paragraph(module.doc, 2));
  for (const auto& member : module.members) text += fmt::format("  {:<32}{}\n", member.name, member.kind);
  return text + "\n";
}

std::string describe(const LibraryMember& member) {
  return fmt::format("{}: {}\n{}{}{}", member.name, member.kind, paragraph(member.doc, 2),
                     value_list("Inputs", member.inputs), value_list("Outputs", member.outputs));
}

std::string library_markdown(const std::vector<LibraryModule>& modules) {
  Markdown page =
      "# Standard library\n\n"
      "This page is generated from the library's sources. To look up a component in a terminal, run\n"
      "`herdc reference std.postgres.server`. A component also has the fields of its\n"
      "[block](blocks/README.md), and an input without a default is required.\n";
  for (const auto& module : modules) {
    page += "\n## " + Markdown::code(module.name) + "\n\n" + Markdown::built_in(module.doc) + "\n";
    for (const auto& member : module.members) {
      page += "\n### " + Markdown::code(member.name) + "\n\n*" + Markdown::text(member.kind) + "*";
      if (!member.doc.empty()) page += ". " + Markdown::built_in(member.doc);
      page += "\n" + value_table("Input", member.inputs) + value_table("Output", member.outputs);
    }
  }
  return page.source();
}

}  // namespace herdc::tools
