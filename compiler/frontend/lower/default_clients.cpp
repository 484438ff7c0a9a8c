#include "compiler/frontend/lower/default_clients.h"

#include <algorithm>

#include "compiler/model/workloads.h"

namespace herdc::sema {

void restrict_unauthenticated_ports(Evaluator& ev, model::Model& model) {
  constexpr auto allow_from = schema::field::port::allow_from;
  for (auto& declaration : model.declarations) {
    const auto service = model::as<model::ServiceView>(declaration);
    if (!service || !service->in_use || service.ports().empty()) continue;
    const auto reason = model::unauthenticated(model, declaration);
    if (!reason) continue;
    const auto span = ev.provenance().derive(reason.span(), {service.image().span()});
    const Value clients = model::make_shared_value(model::List{{std::string("cluster"), span}}, span);

    // Values are immutable, so the map and its records are copied. A record is sorted by field.
    auto ports = service.ports().items();
    for (auto& [name, value] : ports) {
      const model::PortView port(&value);
      if (!port || port.allow_from() || port.publish() == false) continue;
      auto record = *port;
      record.fields.emplace(
          std::ranges::upper_bound(record.fields, allow_from, {}, &std::pair<schema::FieldId, Value>::first),
          allow_from, clients);
      value.data = std::make_shared<const model::Record>(std::move(record));
    }
    std::ranges::find(declaration.fields, schema::field::service::ports, &model::FieldValue::field)
        ->value.data = std::make_shared<const model::Map>(std::move(ports));
  }
}

}  // namespace herdc::sema
