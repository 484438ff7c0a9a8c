#pragma once

#include <string>

#include "compiler/model/model.h"

namespace herdc::model {

/// What `remove flags.work_dir` took from one declaration. The model has no trace of it.
struct RemovedField {
  std::string declaration;  ///< its path
  schema::FieldId field;
  std::string entry;  ///< "" for the whole field
  Span span;          ///< what stands behind `remove`
};

}  // namespace herdc::model
