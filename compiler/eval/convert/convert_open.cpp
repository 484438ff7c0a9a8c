#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/eval/convert/conversion.h"

/// Values whose type the schema leaves open: an `endpoint`, and `any`, which the backend checks.
namespace herdc::sema {

/// `shop.ports.http` as text, when there is such a port.
bool Conversion::names_port(const std::string& text) {
  const auto parts = split(text, ".");
  if (parts.size() != 3 || parts[1] != "ports") return false;
  const auto* member = evaluator_.visible_member(parts[0], frame_);
  if (member == nullptr || !member->single.valid()) return false;
  const auto row = schema::find_field(evaluator_.entity(member->single).blueprint->kind, parts[1]);
  const auto ports = row ? evaluator_.field(member->single, *row) : EvalResult{};
  const auto* map = ports ? ports->get<model::Map>() : nullptr;
  return map != nullptr && map->contains(parts[2]);
}

/// A port, read from the service or app that has it.
EvalResult Conversion::convert_endpoint(const Value& value) {
  const auto* port = value.get<model::Record>();
  if (port != nullptr && port->shape == schema::BlockType::port && port->owner.valid()) return value;
  auto& diagnostic =
      report(catalog::wrong_type, place_, what_, "a port of a service or an app", describe(value));
  const auto* text = value.get<std::string>();
  if (const auto* id = value.get<DeclId>())
    diagnostic.with_hint(fmt::format("say which of its ports: `{}.ports.NAME`", evaluator_.entity(*id).path));
  else if (text != nullptr && names_port(*text))
    diagnostic.with_hint(diagnostics::replacing(fmt::format("names are written without quotes: `{}`", *text),
                                                fmt::format("\"{}\"", *text), *text));
  else if (text != nullptr && evaluator_.visible_member(*text, frame_) != nullptr)
    diagnostic.with_hint(fmt::format("say which of its ports, without quotes: `{}.ports.NAME`", *text));
  else
    diagnostic.with_hint("a machine outside this cluster is `servers = [\"10.0.0.9:8080\"]`");
  return std::nullopt;
}

bool Conversion::is_open_value(const Value& value) {
  // A list that is shared is walked each time that it is there.
  if (!evaluator_.budget().spend_step(place_)) return false;
  if (const auto* text = value.get<std::string>())
    return evaluator_.budget().spend_bytes(text->size(), place_);
  const auto here = value.span.known() ? value.span : place_;
  if (const auto* list = value.get<model::List>())
    return std::all_of(list->begin(), list->end(),
                       [&](const Value& item) { return at(what_, here).is_open_value(item); });
  if (const auto* map = value.get<model::Map>())
    return std::all_of(map->begin(), map->end(),
                       [&](const auto& item) { return at(item.first, here).is_open_value(item.second); });
  const bool closed = value.get<DeclId>() != nullptr || value.get<model::Record>() != nullptr ||
                      value.get<model::Files>() != nullptr;
  if (closed)
    report_wrong_type(value, "text, a number, true or false, bytes, a duration, or lists and maps of these");
  return !closed;
}

}  // namespace herdc::sema
