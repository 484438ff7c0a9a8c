#include "compiler/checks/rules.h"

namespace herdc::checks {

/// A machine with a second network card offers the service there, too: to the internet, perhaps.
void published_everywhere(const model::Model& model, DiagnosticSink& sink) {
  using namespace schema::field;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    if (model.proxies.contains(id)) continue;  // clients of a proxy come from outside
    for (const auto& [name, value] : model::map(model[id], service::ports)) {
      const auto* address = value.get<model::Record>()->find(port::address);
      const auto* text = address == nullptr ? nullptr : address->get<std::string>();
      if (text == nullptr || *text != "0.0.0.0") continue;
      sink.report(catalog::published_everywhere, address->span, name, model[id].path)
          .with_note(model[id].span, "this one")
          .with_hint("leave `address` out: then it is the machine's own, which is in `machines`")
          .with_fix(diagnostics::removal_fix(address->span));
    }
  }
}

}  // namespace herdc::checks
