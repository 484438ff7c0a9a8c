#include "compiler/eval/loops.h"

namespace herdc::sema {

std::optional<std::vector<std::pair<Value, Value>>> iterate(Evaluator& evaluator, const Value& source,
                                                            bool pairs, Span place, const Frame& frame) {
  std::vector<std::pair<Value, Value>> items;
  if (const auto* list = source.get<model::List>(); list != nullptr && !pairs) {
    for (const auto& item : *list) items.emplace_back(item, Value{});
    return items;
  }
  if (const auto* map = source.get<model::Map>()) {
    for (const auto& [key, value] : *map)
      items.emplace_back(Value{key, evaluator.readings().derive(place, {value.key_place()})}, value);
    return items;
  }
  evaluator.report(frame, catalog::wrong_type, place, "for",
                   pairs ? "a map, for two variables" : "a list, a range or a map",
                   evaluator.describe(source));
  return std::nullopt;
}

std::optional<std::string> element_key(Evaluator& evaluator, const Value& key, Span place,
                                       const Frame& frame) {
  if (const auto* text = key.get<std::string>(); text != nullptr && text->empty()) {
    evaluator.report(frame, catalog::bad_name, place, "", "an element", "it is empty");
    return std::nullopt;
  }
  if (key.get<std::string>() != nullptr || key.get<std::int64_t>() != nullptr || key.get<HostId>() != nullptr)
    return evaluator.text_form(key);
  evaluator.report(frame, catalog::wrong_type, place, "for", "texts, integers or hosts, which become names",
                   evaluator.describe(key));
  return std::nullopt;
}

}  // namespace herdc::sema
