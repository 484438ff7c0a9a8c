#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/artifact/markdown.h"
#include "compiler/model/schema/engines.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"
#include "tools/reference/block_outline.h"
#include "tools/reference/block_reference.h"

namespace herdc::tools {
namespace {

using artifact::Markdown;
using backend::Fidelity;
using schema::BlockType;
using schema::Field;

/// Adds the records that the fields of `block` use, directly or indirectly, to `found`.
void collect_records(BlockType block, std::vector<BlockType>& found) {
  for (const auto field : schema::info(block).fields) {
    for (const auto inner : element_type(schema::info(field).type).shapes) {
      if (schema::info(inner).is_kind || std::ranges::count(found, inner) > 0) continue;
      found.push_back(inner);
      collect_records(inner, found);
    }
  }
}

/// Returns the records that can be nested in `block`, sorted by name.
std::vector<BlockType> records_in(BlockType block) {
  std::vector<BlockType> records;
  collect_records(block, records);
  std::ranges::sort(records, {}, [](BlockType record) { return schema::info(record).name; });
  return records;
}

/// Returns the kind on whose page a record is described: `service` if possible, or else the first that has
/// it.
BlockType home_of(BlockType record) {
  const auto has_record = [&](BlockType kind) { return std::ranges::count(records_in(kind), record) > 0; };
  if (has_record(BlockType::service)) return BlockType::service;
  for (const auto& block : schema::all_block_types()) {
    if (block.is_kind && has_record(block.shape)) return block.shape;
  }
  HERDC_UNREACHABLE("every record must be the type of a field");
}

Markdown link_to(BlockType target, std::string_view label) {
  const auto& block = schema::info(target);
  const auto url = block.is_kind ? fmt::format("{}.md", block.name)
                                 : fmt::format("{}.md#{}", schema::info(home_of(target)).name, block.name);
  return "[" + Markdown::code(label) + "](" + Markdown::built_in(url) + ")";
}

Markdown type_cell(const Field& field) {
  const auto& blocks = element_type(field.type).shapes;
  return blocks.size() == 1 ? link_to(blocks.front(), field.type_text) : Markdown::code(field.type_text);
}

Markdown description_cell(const Field& field) {
  auto text = field.is(schema::required) ? Markdown("**Required.** ") : Markdown();
  text += Markdown::built_in(as_sentence(field.doc));
  if (!field.fallback.empty()) text += " Defaults to " + Markdown::code(field.fallback) + ".";
  if (field.is(schema::varies)) text += " Can vary [per host](../language.md#per-host-values).";
  return text;
}

Markdown field_table(const std::vector<schema::FieldId>& fields) {
  auto table = Markdown::table_head({"Field", "Type", "Description"});
  for (const auto id : fields) {
    const auto& field = schema::info(id);
    table += Markdown::table_row({Markdown::code(field.name), type_cell(field), description_cell(field)});
  }
  return table;
}

/// Returns `FIELD` for a field of `kind`, and `RECORD.FIELD` for any other.
Markdown name_on_page(const Field& field, BlockType kind) {
  if (field.owner == kind) return Markdown::code(field.name);
  return Markdown::code(fmt::format("{}.{}", schema::info(field.owner).name, field.name));
}

/// Returns the fields on the page of `kind` that take `record`, whose names often differ from that of the
/// type.
std::vector<Markdown> uses_of(BlockType record, BlockType kind) {
  auto owners = records_in(kind);
  owners.insert(owners.begin(), kind);
  std::vector<Markdown> uses;
  for (const auto owner : owners) {
    for (const auto id : schema::info(owner).fields) {
      const auto& field = schema::info(id);
      if (element_type(field.type).shapes == std::vector{record}) uses.push_back(name_on_page(field, kind));
    }
  }
  return uses;
}

enum class Audience { users, authors };

/// A record is for authors if only their fields take it.
Audience audience_of(BlockType record) {
  for (const auto& field : schema::all_fields()) {
    const bool takes_record = element_type(field.type).shapes == std::vector{record};
    if (takes_record && !field.is(schema::for_authors)) return Audience::users;
  }
  return Audience::authors;
}

Markdown nested_blocks(BlockType kind, Audience audience) {
  Markdown text;
  for (const auto type : records_in(kind)) {
    if (home_of(type) != kind || audience_of(type) != audience) continue;
    const auto& record = schema::info(type);
    text += "\n### " + Markdown::code(record.name) + "\n\n";
    text += Markdown::built_in(summary_of(record));
    text += " Used in " + Markdown::join(uses_of(type, kind), ", ") + ".\n\n";
    text += field_table(record.fields);
  }
  return text;
}

Markdown section_table(const FieldSection& section) {
  return "\n## " + Markdown::built_in(section.title) + "\n\n" + field_table(section.fields);
}

constexpr std::string_view matrix_head = R"(
## Scheduler support

An unsupported field is an error ([HERD5103](../../diagnostics/HERD5103.md)), and so is a value that the
scheduler rejects. A nested field that is not listed is supported wherever its block is.

)";

/// Adds the fields of `shape` to `found`, each followed by the fields of its records, volumes and secrets.
void collect_fields(BlockType shape, std::vector<const Field*>& found) {
  for (const auto id : schema::info(shape).fields) {
    const auto& field = schema::info(id);
    if (std::ranges::count(found, &field) > 0) return;
    found.push_back(&field);
    for (const auto inner : element_type(field.type).shapes) {
      if (!schema::info(inner).is_kind || inner == BlockType::volume || inner == BlockType::secret) {
        collect_fields(inner, found);
      }
    }
  }
}

Markdown support_matrix(BlockType kind) {
  const auto engines = engines_for(kind);
  if (engines.empty()) return {};
  std::vector<Markdown> titles = {"Field"};
  for (const auto* engine : engines) titles.push_back(Markdown::text(schema::traits_of(engine->name).title));
  Markdown rows, notes;
  std::vector<const Field*> fields;
  collect_fields(kind, fields);
  for (const auto* field : fields) {
    std::vector cells = {name_on_page(*field, kind)};
    bool is_listed = field->owner == kind;
    for (const auto* engine : engines) {
      const auto support = backend::support_of(*engine->engine, field->id);
      cells.push_back(Markdown::text(support_word(support.fidelity)));
      is_listed |= support.fidelity != Fidelity::exact;
      if (support.fidelity == Fidelity::approximate) {
        const auto title = Markdown::text(schema::traits_of(engine->name).title);
        notes += Markdown::list_item(cells.front() + " on " + title + ": " +
                                     Markdown::built_in(support.note) + ".");
      }
    }
    if (is_listed) rows += Markdown::table_row(cells);
  }
  return Markdown::built_in(matrix_head) + Markdown::table_head(titles) + rows + "\n" + notes;
}

}  // namespace

std::string block_markdown(const schema::BlockTypeInfo& block) {
  Markdown text;
  for (const auto& section : field_sections(block)) text += section_table(section);
  if (const auto nested = nested_blocks(block.shape, Audience::users); !nested.empty()) {
    text += "\n## Nested blocks\n" + nested;
  }
  text += support_matrix(block.shape);
  if (const auto last = author_section(block); !last.fields.empty()) {
    text += section_table(last) + nested_blocks(block.shape, Audience::authors);
  }
  return text.source();
}

}  // namespace herdc::tools
