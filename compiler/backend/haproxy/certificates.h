#pragma once

#include "compiler/backend/haproxy/proxy.h"
#include "compiler/formats/artifact/lines.h"
#include "compiler/model/views.h"

namespace herdc::haproxy {

/// Reads the `tls` of a proxy, and reports invalid settings and names that cannot have a certificate.
/// Returns std::nullopt if it is not set.
std::optional<Tls> build_tls(const model::Model& model, model::ProxyView declaration, DiagnosticSink& sink);

/// Adds the `bind` lines for HTTPS, if the proxy has `tls`.
void add_tls_bind(artifact::Lines& lines, const Proxy& proxy);

/// Adds the rule that answers HTTP-01 challenges, if the proxy has `acme`. It must precede redirects and
/// access rules.
void add_challenge_rule(artifact::Lines& lines, const Proxy& proxy);

/// Returns whether the proxy has a file haproxy/PROXY.settings.
bool has_settings_file(const model::Model& model, model::ProxyView declaration);

/// Renders haproxy/PROXY.settings, which the scripts in the proxy's container read.
artifact::Lines render_settings(const Proxy& proxy);

}  // namespace herdc::haproxy
