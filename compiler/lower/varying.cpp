#include "compiler/lower/varying.h"

#include <fmt/format.h>

#include "compiler/base/text.h"

namespace herdc::sema {
namespace {

using model::Value;

/// A service's port is the machine's port, too, unless that one is written.
bool repeats_listen(const model::Record& port) {
  const auto* listen = port.find(schema::field::port::listen);
  const auto* machine = port.find(schema::field::port::machine);
  return listen != nullptr && machine != nullptr && listen->span == machine->span;
}

std::string way_out(const schema::Field& row) {
  if (row.owner == schema::BlockType::port)
    return "of a port, only the `address` may differ from host to host";
  const auto& owner = schema::info(row.owner);
  if (!owner.declares) return fmt::format("`{}` says the same for all hosts", owner.name);
  std::vector<std::string> names;
  for (const auto field : owner.fields)
    if (schema::info(field).is(schema::varies))
      names.push_back(fmt::format("`{}`", schema::info(field).name));
  return fmt::format("what may differ is {}; for all else there are two blocks, each with its own hosts",
                     enumerate(names));
}

/// What differs is one value of an entry, not which entries there are.
bool refuse_other_entries(const Value& value, const schema::Field& row, DiagnosticSink& sink) {
  sink.report(catalog::varies_here, value.span, row.name)
      .with_label("it has other entries on some hosts")
      .with_hint(
          "each entry is there on all hosts, and its value may differ: \"\" where there is nothing to say");
  return false;
}

bool refuse_table(const Value& value, const schema::Field& row, DiagnosticSink& sink) {
  const auto& first = value.get<model::PerHost>()->values.front().second;
  const bool whole = row.id != schema::field::slaves::flags &&
                     (first.get<model::Map>() != nullptr || first.get<model::List>() != nullptr);
  if (whole) return refuse_other_entries(value, row, sink);
  if (row.is(schema::varies)) return true;
  sink.report(catalog::varies_here, value.span, row.name).with_hint(way_out(row));
  return false;
}

}  // namespace

bool refuse_varying(const Value& value, const schema::Field& row, DiagnosticSink& sink) {
  if (value.get<model::PerHost>() != nullptr) return refuse_table(value, row, sink);
  bool fine = true;
  if (const auto* list = value.get<model::List>())
    for (const auto& item : *list) fine &= refuse_varying(item, row, sink);
  if (const auto* map = value.get<model::Map>())
    for (const auto& [key, item] : *map) fine &= refuse_varying(item, row, sink);
  if (const auto* record = value.get<model::Record>())
    for (const auto& [field, item] : record->fields)
      if (field != schema::field::port::machine || !repeats_listen(*record))
        fine &= refuse_varying(item, schema::info(field), sink);
  return fine;
}

}  // namespace herdc::sema
