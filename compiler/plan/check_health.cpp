#include "compiler/plan/check_health.h"

#include "compiler/diagnostics/catalog_plan.h"
#include "compiler/model/ports.h"
#include "compiler/plan/by_name.h"

namespace herdc::plan {
namespace {

namespace field = schema::field;

bool listened_at(const model::Model& before, const std::string& service, std::int64_t port) {
  const auto* old = find(before, schema::BlockType::service, service);
  return old != nullptr && model::port_by(*old, field::port::listen, port) != nullptr;
}

}  // namespace

void check_health(const Side& before, const Side& after, DiagnosticSink& sink) {
  for (const auto id : after.model.of_kind(schema::BlockType::service)) {
    const auto& service = after.model[id];
    for (const auto& [port, word] : model::asked_ports(service))
      if (model::port_by(service, field::port::listen, port) == nullptr &&
          listened_at(before.model, service.name, port))
        sink.report(catalog::forgotten_check, after.origins.plain(word->span), service.name, port)
            .with_hint("ask at the port that it has now");
  }
}

}  // namespace herdc::plan
