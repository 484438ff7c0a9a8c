#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "compiler/backend/api/engine.h"
#include "compiler/model/schema/schema.h"
#include "compiler/pipeline/registry.h"

/// The content and order of the reference of a block, which the terminal and the site share.
namespace herdc::tools {

/// Returns the first `herd` code block of docs/reference/blocks/KIND.md, or "" for a record.
std::string_view example_of(const schema::BlockTypeInfo& block);

/// Capitalizes a description of the schema, and adds the final period.
std::string as_sentence(std::string_view doc);

/// Returns the description of a block type as sentences, including its short form.
std::string summary_of(const schema::BlockTypeInfo& block);

struct FieldSection {
  std::string_view title;
  std::vector<schema::FieldId> fields;
};

/// Divides the fields of a block type into sections, none of which is empty. Omits those for authors.
///
/// The common fields are those that the example sets, in its order. The others follow alphabetically. A
/// record has one section, in the order of the schema.
std::vector<FieldSection> field_sections(const schema::BlockTypeInfo& block);

/// Returns the last section: the fields with the rule `for_authors`, alphabetically. It may be empty.
FieldSection author_section(const schema::BlockTypeInfo& block);

/// Returns the type of the elements of a list or a map, and any other type itself.
const schema::Type& element_type(const schema::Type& type);

/// Returns the backends of the schedulers that run blocks of `kind`. Only apps and jobs have any.
std::vector<const backend::Backend*> engines_for(schema::BlockType kind);

/// Returns "yes", "approximate" or "no".
std::string_view support_word(backend::Fidelity fidelity);

}  // namespace herdc::tools
