#pragma once

#include <string>

#include "compiler/model/model.h"

namespace herdc::model {

/// A field or map entry that a `remove` statement took from a declaration.
struct RemovedField {
  std::string declaration;  ///< The path of the declaration.
  schema::FieldId field;
  std::string entry;  ///< The key of the entry; empty for the whole field.
  Span span;          ///< The operand of `remove`.
};

}  // namespace herdc::model
