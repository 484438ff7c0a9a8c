#include "compiler/backend/nomad/backend.h"

#include "compiler/model/schedulers.h"

namespace herdc::nomad {

const backend::Engine engine = {.title = "Nomad", .support = {}};

bool claims(const model::Model& model, const model::Declaration& declaration) {
  return model::runs_on(model, declaration, "nomad");
}

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  emit_clients(input, tree, sink);
}

}  // namespace herdc::nomad
