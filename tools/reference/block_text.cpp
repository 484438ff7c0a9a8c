#include <fmt/format.h>

#include "compiler/formats/artifact/advice.h"
#include "compiler/model/schema/engines.h"
#include "compiler/model/validation/declared_names.h"
#include "compiler/model/validation/type_names.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/wrap.h"
#include "tools/reference/block_outline.h"
#include "tools/reference/block_reference.h"

namespace herdc::tools {
namespace {

/// Formats a field like the input of a component: `NAME : TYPE = DEFAULT`, and its description below.
std::string field_entry(const schema::Field& field) {
  auto text = fmt::format("  {} : {}", field.name, field.type_text);
  if (!field.fallback.empty()) text += fmt::format(" = {}", field.fallback);
  if (field.is(schema::required)) text += " (required)";
  if (field.is(schema::varies)) text += " (per host)";
  return fmt::format("{}\n      {}\n", text, wrapped(field.doc, {.width = 100, .indent = 6, .used = 6}));
}

std::string describe_values(const schema::Type& type) {
  if (type.form != schema::Type::Form::record) return sema::describe_field_type(type);
  return artifact::advice("a record; run `herdc reference {0}` for its fields",
                          schema::info(type.shapes.front()).name);
}

}  // namespace

std::string describe(const schema::BlockTypeInfo& block) {
  auto text = fmt::format("{}: {}\n", block.name, summary_of(block));
  if (const auto example = trim(example_of(block), "\n"); !example.empty()) {
    text += "\nExample:\n";
    for (const auto& line : split(example, "\n")) text += line.empty() ? "\n" : "  " + line + "\n";
  }
  auto sections = field_sections(block);
  if (const auto last = author_section(block); !last.fields.empty()) sections.push_back(last);
  for (const auto& section : sections) {
    text += fmt::format("\n{}:\n", section.title);
    for (const auto field : section.fields) text += field_entry(schema::info(field));
  }
  return text;
}

std::string describe(const schema::Field& field) {
  auto text = fmt::format("{}.{}: {}\n\n  type      {}\n", schema::info(field.owner).name, field.name,
                          field.doc, field.type_text);
  text += fmt::format("  values    {}\n", describe_values(element_type(field.type)));
  if (field.type.form == schema::Type::Form::map) {
    text += fmt::format("  keys      {}\n", sema::describe_scalar_type(field.type.key));
  }
  if (!field.fallback.empty()) text += fmt::format("  default   {}\n", field.fallback);
  text += fmt::format("  required  {}\n", field.is(schema::required) ? "yes" : "no");
  text +=
      fmt::format("  per host  {}\n", field.is(schema::varies) ? "yes (values may refer to `host`)" : "no");
  for (const auto* engine : engines_for(field.owner)) {
    const auto support = backend::support_of(*engine->engine, field.id);
    text +=
        fmt::format("  on {}: {}{}\n", schema::traits_of(engine->name).title, support_word(support.fidelity),
                    support.note.empty() ? "" : fmt::format(" ({})", support.note));
  }
  return text;
}

}  // namespace herdc::tools
