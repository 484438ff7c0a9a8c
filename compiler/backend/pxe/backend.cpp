#include "compiler/backend/pxe/backend.h"

#include "compiler/backend/pxe/boot_scripts.h"
#include "compiler/backend/pxe/command_line.h"
#include "compiler/backend/pxe/installation.h"
#include "compiler/model/topology/servers.h"

namespace herdc::pxe {

void add_service(model::Model& model, ProvenanceGraph* provenance) {
  const auto pxe = topology::server_block<model::PxeView>(model);
  if (!pxe) return;
  const auto installation = installation_files(model);
  topology::ServerSpec spec{{{"tftp", 69, "udp"}, {"http", *pxe.port(), "tcp", pxe.port().span()}},
                            boot_script_paths(roles(model)),
                            installation.origins};
  spec.files.insert(spec.files.end(), installation.paths.begin(), installation.paths.end());
  spec.env["HTTP_PORT"] = *pxe.port().raw();
  topology::add_server_service(model, model.id_of(pxe), std::move(spec), provenance);
}

void check(const model::Model& model, DiagnosticSink& sink) {
  if (!topology::server_block<model::PxeView>(model)) return;
  check_installations(model, sink);
  check_command_lines(model, sink);
}

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  const auto pxe = topology::server_block<model::PxeView>(input.model);
  if (!pxe) return;
  const auto owner = "service " + pxe->name;  // `herdc deploy` delivers the files that a service owns.
  check_command_lines(input.model, sink);
  emit_installations(input.model, owner, tree, sink);
  emit_boot_scripts(input.model, pxe, owner, tree);
}

}  // namespace herdc::pxe
