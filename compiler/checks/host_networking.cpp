#include "compiler/checks/rules.h"

namespace herdc::checks {

/// Every port that the process opens is open on the machine, and two services may want the same one.
void host_networking(const model::Model& model, DiagnosticSink& sink) {
  using namespace schema::field;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto& declaration = model[id];
    const auto* network = model::find_text(declaration, service::network);
    // What holds a proxy's address has to be there, and opens no port.
    if (network == nullptr || *network != "host" || !declaration.is_set(service::network)) continue;
    sink.report(catalog::host_networking, model::place(declaration, service::network), declaration.path)
        .with_note(declaration.span, "this one")
        .with_hint("leave `network` out, and name its `ports`")
        .with_fix(diagnostics::removal_fix(model::place(declaration, service::network)));
  }
}

}  // namespace herdc::checks
