#include <fmt/format.h>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/eval/convert/conversion.h"
#include "compiler/eval/record_fields.h"
#include "compiler/types/quantity.h"
#include "compiler/types/renamed.h"
#include "compiler/types/wording.h"

namespace herdc::sema {

using schema::Type;

namespace {

/// "53/udp": fills `listen` and `protocol`. Leaves a plain number to the short form; false for anything else.
bool port_of_text(const Value& value, model::Record& record) {
  using namespace schema::field;
  const auto* text = value.get<std::string>();
  if (text == nullptr) return value.get<std::int64_t>() != nullptr;
  const auto slash = text->find('/');
  if (slash == std::string::npos) return parse_quantity(*text).has_value();
  const auto protocol = text->substr(slash + 1);
  const auto number = parse_quantity(std::string_view(*text).substr(0, slash));
  const auto* listen = number ? std::get_if<std::int64_t>(&*number) : nullptr;
  if ((protocol != "tcp" && protocol != "udp") || listen == nullptr || *listen < 1 || *listen > 65535)
    return false;
  set_field(record, port::listen, Value{*listen, value.span});
  set_field(record, port::protocol, Value{protocol, value.span});
  return true;
}

}  // namespace

EvalResult Conversion::convert_record(const Value& value, const Type& type) {
  const auto shape = type.shapes.front();
  if (const auto* record = value.get<model::Record>(); record != nullptr && record->shape == shape)
    return value;
  if (const auto* map = value.get<model::Map>()) return record_of_map(*map, shape);
  const auto short_form = schema::info(shape).short_form;
  if (short_form.empty() && shape == schema::BlockType::step) return wrong_type(value, "a step");
  if (short_form.empty()) {
    report_wrong_type(value, "a block")
        .with_hint(fmt::format("write `{} {{ {} = … }}`", what_,
                               schema::info(schema::info(shape).fields.front()).name));
    return std::nullopt;
  }
  model::Record record{shape, {}, frame_.entity, std::string(what_)};
  if (shape == schema::BlockType::port && !port_of_text(value, record)) {
    const auto* text = value.get<std::string>();
    const auto small = text == nullptr ? "" : to_lower(*text);
    const bool only_large = text != nullptr && small != *text && port_of_text(Value{small, place_}, record);
    report(catalog::wrong_type, place_, what_, "a port, such as 2181 or \"53/udp\"", describe(value))
        .with_hint(only_large ? diagnostics::replacing(fmt::format("write `\"{}\"`", small), *text, small)
                              : "two numbers are `{ listen = 2181, host_port = 12181 }`: what the process "
                                "listens on, and the machine's port");
    return std::nullopt;
  }
  if (record.fields.empty()) {
    const auto id = *schema::find_field(shape, short_form);
    auto field = convert(value, schema::info(id).type);
    if (!field) return std::nullopt;
    set_field(record, id, std::move(*field));
  }
  return evaluator_.complete_record(std::move(record), place_);
}

EvalResult Conversion::record_of_map(const model::Map& map, schema::BlockType shape) {
  model::Record record{shape, {}, frame_.entity, std::string(what_)};
  bool failed = false;
  for (const auto& [key, item] : map) {
    const auto id = schema::find_field(shape, key);
    if (!id) {
      const auto here = item.key.known() ? item.key : item.span.known() ? item.span : place_;
      if (!report_renamed_field(shape, key, here, evaluator_.sink()))
        report(catalog::unknown_field, here, with_article(schema::info(shape).name), key)
            .with_hint(record_field_hint(shape, key));
      failed = true;
    } else if (!item.is_none()) {
      auto field = at(key, item.span.known() ? item.span : place_).convert(item, schema::info(*id).type);
      failed |= !field;
      if (field) set_field(record, *id, std::move(*field));
    }
  }
  return failed ? EvalResult{} : evaluator_.complete_record(std::move(record), place_);
}

}  // namespace herdc::sema
