#include "compiler/checks/rules.h"
#include "compiler/model/ports.h"

namespace herdc::checks {

namespace field = schema::field;

/// Each port of the program has its line in `ports`: whoever wants it so has no health check that asks
/// elsewhere.
void unopened_checks(const model::Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::service))
    for (const auto& [number, word] : model::asked_ports(model[id]))
      if (model::port_by(model[id], field::port::listen, number) == nullptr &&
          sink.find(catalog::own_address.code, word->span) == nullptr)
        sink.report(catalog::unopened_check, word->span, model[id].path, number)
            .about(model[id].span)
            .with_hint("ask at one of its `ports`, or name this one there, too");
}

}  // namespace herdc::checks
