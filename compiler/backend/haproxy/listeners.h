#pragma once

#include "compiler/backend/haproxy/proxy.h"
#include "compiler/formats/artifact/lines.h"
#include "compiler/model/views.h"

namespace herdc::haproxy {

/// Reads the settings that apply to all listeners of a proxy, and reports those that are invalid.
Listeners build_listeners(const model::Model& model, model::ProxyView declaration, DiagnosticSink& sink);

/// Adds a `bind` line for each address family. `options` is appended to them, and starts with a space unless
/// it is empty.
void add_bind_lines(artifact::Lines& lines, const Proxy& proxy, std::int64_t port, std::string_view options,
                    Span span);

/// Adds the rules for the PROXY protocol and `max_client_connections`. They must directly follow the `bind`
/// lines of each frontend that serves routes.
void add_connection_rules(artifact::Lines& lines, const Proxy& proxy);

/// Adds the rules that set `txn.client` in an HTTP frontend, if the proxy has `trusted_proxies`. It is the
/// client that they report, or the sender of a request that reports none.
void add_client_lookup(artifact::Lines& lines, const Proxy& proxy);

/// Adds `network` to the ACL `name`, which tests that client of an HTTP request.
void add_client_acl(artifact::Lines& lines, const Proxy& proxy, std::string_view name,
                    const SpannedString& network);

/// Adds the addresses of a group to an ACL. `criterion` is its name and what it tests, such as "agent src".
void add_group_acl(artifact::Lines& lines, std::string_view criterion, const ClusterNetworks& group);

/// Adds the rule that enforces `max_header_size` to an HTTP frontend.
void add_header_limit(artifact::Lines& lines, const Proxy& proxy);

/// Adds the frontend for `stats`, and the table that counts the connections of each client.
void add_listener_sections(artifact::Lines& lines, const Proxy& proxy);

}  // namespace herdc::haproxy
