#pragma once

#include <string>

#include "compiler/model/schema/schema.h"

/// The reference of the blocks and fields of the language.
namespace herdc::tools {

/// Renders the example and the fields of a block type for a terminal.
std::string describe(const schema::BlockTypeInfo& block);

/// Renders the type, the default and the scheduler support of a field for a terminal.
std::string describe(const schema::Field& field);

/// Renders the generated part of docs/reference/blocks/KIND.md: the fields, the nested blocks and the
/// support of each scheduler. Links are relative to that folder.
std::string block_markdown(const schema::BlockTypeInfo& block);

}  // namespace herdc::tools
