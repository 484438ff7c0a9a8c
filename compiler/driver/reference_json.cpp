#include "compiler/driver/reference_json.h"

#include "compiler/base/json.h"
#include "compiler/resolve/functions.h"
#include "compiler/schema/schema.h"
#include "compiler/syntax/tokens.h"
#include "compiler/syntax/units.h"
#include "compiler/types/declared_names.h"

namespace herdc::driver {
namespace {

using json::Value;

template <class Words>
Value list(const Words& words) {
  Value::Array array;
  for (const auto& word : words) array.emplace_back(std::string(word));
  return array;
}

Value describe(const schema::Field& field) {
  return Value::Object{{"default", std::string(field.fallback)},
                       {"doc", std::string(field.doc)},
                       {"required", field.is(schema::required)},
                       {"type", std::string(field.type_text)},
                       {"varies", field.is(schema::varies)}};
}

Value describe(const schema::BlockTypeInfo& shape) {
  Value::Object fields;
  for (const auto id : shape.fields) {
    const auto& field = schema::info(id);
    fields.emplace(field.name, describe(field));
  }
  return Value::Object{{"doc", std::string(shape.doc)}, {"fields", std::move(fields)}};
}

Value describe_all(bool kinds) {
  Value::Object shapes;
  for (const auto& shape : schema::all_block_types())
    if (shape.declares == kinds) shapes.emplace(shape.name, describe(shape));
  return shapes;
}

}  // namespace

std::string reference_json() {
  return json::write(Value::Object{{"functions", list(sema::function_names())},
                                   {"keywords", list(syntax::all_keywords())},
                                   {"kinds", describe_all(true)},
                                   {"records", describe_all(false)},
                                   {"roots", list(sema::root_names())},
                                   {"types", list(schema::type_names())},
                                   {"units", list(syntax::all_units())}});
}

}  // namespace herdc::driver
