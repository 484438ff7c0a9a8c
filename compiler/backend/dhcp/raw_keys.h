#pragma once

#include "compiler/formats/artifact/document.h"
#include "compiler/model/views.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::dhcp {

/// Adds the `kea` map of `network` to `subnet`, its entry in `subnet4`.
///
/// Lists that herdc also generates are extended, maps are merged, and defaults are replaced. Reports managed
/// and unknown keys, entries that conflict with generated ones, secrets and unsafe hook libraries.
void add_raw_keys(model::NetworkView network, artifact::Document& subnet, DiagnosticSink& sink);

/// Adds the `kea` map of `block` to `dhcp4`, Kea's `Dhcp4` object, in the same way.
void add_raw_keys(model::DhcpView block, artifact::Document& dhcp4, DiagnosticSink& sink);

}  // namespace herdc::dhcp
