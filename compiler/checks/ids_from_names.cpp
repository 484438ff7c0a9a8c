#include <fmt/format.h>

#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

bool is_id(const std::string& variable) {
  return variable.ends_with("_ID") || variable == "ID" || variable == "MYID";
}

}  // namespace

/// An id that lies on a disk must not move when machines are renamed or renumbered.
void ids_from_names(const model::Model& model, DiagnosticSink& sink) {
  using namespace schema::field;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto& declaration = model[id];
    for (const auto& reading : declaration.host_readings) {
      if (reading.field != service::env || !reading.number.known() || !is_id(reading.key)) continue;
      const auto place = model::map(declaration, service::env).at(reading.key).span;
      if (sink.find(catalog::wrong_member.code, place) != nullptr) continue;  // which has the same way out
      sink.report(catalog::id_from_name, reading.number, reading.key)
          .with_note(declaration.span, "of this one")
          .with_hint(
              "`host.ordinal` is 1, 2, 3 in the order of `on`, kept in herd.lock and never given twice")
          .with_fix(diagnostics::replacement_fix(place, "host.ordinal"));
    }
  }
}

}  // namespace herdc::checks
