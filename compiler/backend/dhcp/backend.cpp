#include "compiler/backend/dhcp/backend.h"

#include "compiler/domain/servers.h"

namespace herdc::dhcp {

void add_service(model::Model&, ProvenanceGraph*) {}

void emit(const backend::Input&, artifact::Tree&, DiagnosticSink&) {}

}  // namespace herdc::dhcp
