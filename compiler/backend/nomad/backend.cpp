#include "compiler/backend/nomad/backend.h"

#include "compiler/model/schedulers.h"

namespace herdc::nomad {

const std::array<backend::ResourceKind, 2> resource_kinds = {app_kind(), job_kind()};

bool claims(const model::Model& model, const model::Declaration& declaration) {
  return model::runs_on(model, declaration, "nomad");
}

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  emit_clients(input, tree, sink);
  emit_jobs(input, tree, sink);
}

void check(const model::Model& model, const backend::Engines&, DiagnosticSink& sink) {
  check_clients(model, sink);
  check_jobs(model, sink);
}

void state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state) {
  client_state(input, compared, state);
  job_state(input, compared, state);
}

}  // namespace herdc::nomad
