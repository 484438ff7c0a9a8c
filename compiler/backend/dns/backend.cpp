#include "compiler/backend/dns/backend.h"

#include "compiler/domain/servers.h"

namespace herdc::dns {

void add_service(model::Model&, ProvenanceGraph*) {}

void emit(const backend::Input&, artifact::Tree&, DiagnosticSink&) {}

}  // namespace herdc::dns
