#include "compiler/backend/kubernetes/backend.h"

#include "compiler/model/schedulers.h"

namespace herdc::kubernetes {

const backend::Engine engine = {.title = "Kubernetes", .support = {}};

bool claims(const model::Model& model, const model::Declaration& declaration) {
  return model::runs_on(model, declaration, "kubernetes");
}

void emit(const backend::Input&, artifact::Tree&, DiagnosticSink&) {}

}  // namespace herdc::kubernetes
