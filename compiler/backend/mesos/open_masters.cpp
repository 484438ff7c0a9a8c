#include "compiler/backend/mesos/backend.h"
#include "compiler/domain/agents.h"
#include "compiler/domain/environment.h"

namespace herdc::mesos {

/// Whoever reaches the port of a master can register as a framework, and run what it likes on each slave.
void open_masters(const model::Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    if (!domain::is_mesos_master(model[id])) continue;
    const auto* asks = domain::env_value(model[id], "MESOS_AUTHENTICATE_FRAMEWORKS");
    if (asks != nullptr && model::scalar_text(*asks) != "false") continue;
    sink.report(catalog::open_masters, model[id].span, model[id].path)
        .with_hint(
            "`env { MESOS_AUTHENTICATE_FRAMEWORKS = true, MESOS_CREDENTIALS = \"/run/secrets/…\" }` asks "
            "them "
            "who they are");
  }
}

}  // namespace herdc::mesos
