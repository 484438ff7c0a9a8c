#pragma once

#include <string>

#include "compiler/backend/pxe/installation.h"
#include "compiler/formats/artifact/tree.h"

/// The iPXE scripts that lead from a MAC address to the installer.
namespace herdc::pxe {

/// Adds pxe/boot.ipxe and pxe/mac/ to `tree`.
void emit_boot_scripts(const model::Model& model, model::PxeView pxe, const std::string& owner,
                       artifact::Tree& tree);

}  // namespace herdc::pxe
