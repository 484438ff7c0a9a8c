#pragma once

#include <string>
#include <vector>

#include "compiler/backend/pxe/installation.h"
#include "compiler/formats/artifact/tree.h"

/// The iPXE scripts that lead from a MAC address to an installer, and the list of installers to download.
namespace herdc::pxe {

/// Returns the entries of `ServerSpec::files` for the files of `emit_boot_scripts`, whose number does not
/// depend on the number of hosts.
std::vector<std::string> boot_script_paths(const std::vector<Role>& roles);

/// Adds pxe/boot.ipxe, pxe/mac/ and pxe/installers/ to `tree`.
void emit_boot_scripts(const model::Model& model, model::PxeView pxe, const std::string& owner,
                       artifact::Tree& tree);

}  // namespace herdc::pxe
