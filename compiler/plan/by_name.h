#pragma once

#include <string_view>

#include "compiler/model/model.h"

/// The two sides have ids of their own, so what is the same in both is found by its name.
namespace herdc::plan {

/// Not valid when nothing in use has this name.
model::DeclId find_id(const model::Model& model, schema::BlockType kind, std::string_view name);
/// Null then.
const model::Declaration* find(const model::Model& model, schema::BlockType kind, std::string_view name);

}  // namespace herdc::plan
