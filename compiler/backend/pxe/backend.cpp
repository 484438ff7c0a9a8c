#include "compiler/backend/pxe/backend.h"

#include "compiler/domain/servers.h"

namespace herdc::pxe {

void add_service(model::Model&, ProvenanceGraph*) {}

void emit(const backend::Input&, artifact::Tree&, DiagnosticSink&) {}

}  // namespace herdc::pxe
