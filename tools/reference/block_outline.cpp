#include "tools/reference/block_outline.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/frontend/syntax/parse.h"
#include "compiler/support/base/text.h"
#include "herdc/embedded_block_pages.h"

namespace herdc::tools {
namespace {

/// Returns the name of the field that `item` sets with `NAME = …` or `NAME { … }`, or "".
std::string_view assigned_name(const ast::Item& item, const SourceMap& sources) {
  if (const auto* field = std::get_if<ast::Field>(&item.node)) return sources.text(field->key.span);
  if (const auto* block = std::get_if<ast::Block>(&item.node)) return block->kind.text;
  return {};
}

std::vector<schema::FieldId> fields_in_example(const schema::BlockTypeInfo& kind) {
  SourceMap sources;
  DiagnosticSink sink;
  const auto example = syntax::parse(sources, sources.add("example", std::string(example_of(kind))), sink);
  std::vector<schema::FieldId> fields;
  for (const auto& declaration : example.items) {
    const auto* block = std::get_if<ast::Block>(&declaration.node);
    if (block == nullptr || schema::find_kind(block->kind.text) != kind.shape) continue;
    for (const auto& item : block->body.items) {
      const auto field = schema::find_field(kind.shape, assigned_name(item, sources));
      if (field && std::ranges::count(fields, *field) == 0) fields.push_back(*field);
    }
  }
  return fields;
}

bool is_for_authors(schema::FieldId field) {
  return schema::info(field).is(schema::for_authors);
}

std::vector<schema::FieldId> sorted_by_name(std::vector<schema::FieldId> fields) {
  std::ranges::sort(fields, {}, [](auto field) { return schema::info(field).name; });
  return fields;
}

}  // namespace

std::string_view example_of(const schema::BlockTypeInfo& block) {
  constexpr std::string_view opening = "```herd\n";
  const auto page =
      std::ranges::find(embedded::block_pages, fmt::format("{}.md", block.name), &embedded::File::path);
  if (page == embedded::block_pages.end()) return {};
  const auto start = page->bytes.find(opening);
  if (start == std::string_view::npos) return {};
  const auto rest = page->bytes.substr(start + opening.size());
  return rest.substr(0, rest.find("```"));
}

std::string as_sentence(std::string_view doc) {
  return fmt::format("{}{}.", to_upper(doc.substr(0, 1)), doc.substr(1));
}

std::string summary_of(const schema::BlockTypeInfo& block) {
  auto text = as_sentence(block.doc);
  if (!block.short_form.empty()) {
    text += fmt::format(" A single value is shorthand for `{}`.", block.short_form);
  }
  return text;
}

std::vector<FieldSection> field_sections(const schema::BlockTypeInfo& block) {
  auto others = block.fields;
  std::erase_if(others, is_for_authors);
  if (others.empty()) return {};
  const auto common = fields_in_example(block);
  if (common.empty()) return {{.title = "Fields", .fields = others}};

  std::erase_if(others, [&](auto field) { return std::ranges::count(common, field) > 0; });
  if (others.empty()) return {{.title = "Fields", .fields = common}};

  return {{.title = "Common fields", .fields = common},
          {.title = "Other fields", .fields = sorted_by_name(others)}};
}

FieldSection author_section(const schema::BlockTypeInfo& block) {
  auto fields = block.fields;
  std::erase_if(fields, [](auto field) { return !is_for_authors(field); });
  return {.title = "For authors of components", .fields = sorted_by_name(fields)};
}

const schema::Type& element_type(const schema::Type& type) {
  return type.element.empty() ? type : element_type(type.element.front());
}

std::vector<const backend::Backend*> engines_for(schema::BlockType kind) {
  if (kind != schema::BlockType::app && kind != schema::BlockType::job) return {};
  std::vector<const backend::Backend*> engines;
  for (const auto& one : backend::all()) {
    if (one.engine != nullptr &&
        backend::support_of(*one.engine, *schema::find_field(kind, "image")).fidelity !=
            backend::Fidelity::unsupported) {
      engines.push_back(&one);
    }
  }
  return engines;
}

std::string_view support_word(backend::Fidelity fidelity) {
  return fidelity == backend::Fidelity::exact         ? "yes"
         : fidelity == backend::Fidelity::approximate ? "approximate"
                                                      : "no";
}

}  // namespace herdc::tools
