// Renders the backend of a route.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/haproxy/agent_refusals.h"
#include "compiler/backend/haproxy/listeners.h"
#include "compiler/backend/haproxy/raw_lines.h"
#include "compiler/backend/haproxy/sections.h"
#include "compiler/model/topology/ports.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/text.h"

namespace herdc::haproxy {
namespace {

using artifact::Lines;

/// Quotes `value` for an argument in which HAProxy expands `%`.
std::string format_word(std::string_view value) {
  return word(replace_all(value, "%", "%%"));
}

/// Returns the condition that the client uses HTTPS. A trusted proxy that terminates TLS forwards plain HTTP.
std::string_view is_https(const Proxy& proxy) {
  return proxy.trusted_proxies.empty() ? "{ ssl_fc }" : "{ req.hdr(x-forwarded-proto,1) -i https }";
}

void add_allow_list(Lines& lines, const Proxy& proxy, const Route& route) {
  const auto networks = route.source.allow_from();
  if (topology::names_cluster(networks)) return;  // the firewall restricts the listener; see `proxy_ports`
  for (const auto network : networks) {
    if (route.http) {
      add_client_acl(lines, proxy, "allowed", {*network, network.span()});
    } else {
      lines.add("  acl allowed src " + word(*network), network.span());
    }
  }
  if (!networks.empty()) {
    lines.add(route.http ? "  http-request deny deny_status 403 unless allowed"
                         : "  tcp-request content reject unless allowed",
              networks.front().span());
  }
}

void add_rate_limit(Lines& all, const Proxy& proxy, const Route& route) {
  const auto limit = route.source.rate_limit();
  if (!limit) return;
  Lines lines(limit.span());
  const auto* counter = route.http ? "http_req_rate" : "conn_rate";
  lines.add(fmt::format("  stick-table type ipv6 size 100k expire {0} store {1}({0})",
                        config_time(*limit.per()), counter),
            limit.per().span());
  if (route.http && !proxy.trusted_proxies.empty()) {
    // `ipmask` parses the string; the table would accept only the notation of IPv6. If the string is no
    // address, the next rule counts the request for its sender.
    lines.add("  http-request track-sc0 var(txn.client),ipmask(32,128)", proxy.trusted_proxies_span);
  }
  lines.add(route.http ? "  http-request track-sc0 src" : "  tcp-request content track-sc0 src");
  lines.add(fmt::format("  {} if {{ sc_{}(0) gt {} }}",
                        route.http ? "http-request deny deny_status 429" : "tcp-request content reject",
                        counter, *limit.requests()),
            limit.requests().span());
  all.append(lines);
}

void add_https_redirect(Lines& lines, const Proxy& proxy, const Route& route) {
  if (!route.https_redirect) return;
  const auto port = proxy.tls->port == 443 ? "" : fmt::format(":{}", proxy.tls->port);
  lines.add(fmt::format("  http-request redirect prefix https://%[var(txn.host)]{} code 308 unless {}{}",
                        port, is_https(proxy), route.has_port() ? " || !{ fe_name routes }" : ""),
            proxy.tls->span);
}

void add_authentication(Lines& lines, const Route& route) {
  if (!route.users) return;
  lines.add(fmt::format("  http-request auth realm {} unless {{ http_auth({}) }}", word(route.label),
                        word(route.users->text)),
            route.users->span);
  lines.add("  http-request del-header Authorization", route.users->span);
}

void add_maintenance(Lines& all, const Proxy& proxy, model::MaintenanceView maintenance) {
  if (!maintenance.enabled().is_true()) return;
  constexpr auto notice =
      "<!doctype html><title>Maintenance</title><p>This site is down for maintenance. Please try again "
      "later.";
  Lines lines(maintenance.span());
  for (const auto network : maintenance.allow_from()) {
    add_client_acl(lines, proxy, "maintainer", {*network, network.span()});
  }
  std::string page;  // Adjacent strings form one word, and `\n` between them is a line break.
  for (const auto& line : split(replace_all(maintenance.page().value_or(notice), "\r", ""), "\n")) {
    page += (page.empty() ? "" : "\\n") + word(line);
  }
  lines.add(fmt::format("  http-request return status 503 content-type 'text/html; charset=utf-8' string {} "
                        "hdr Cache-Control no-store hdr Retry-After 60{}",
                        page, maintenance.allow_from().empty() ? "" : " unless maintainer"),
            maintenance.page().span());
  all.append(lines);
}

void add_rewrites(Lines& lines, const Route& route) {
  if (const auto prefix = route.source.strip_prefix()) {
    // Further slashes are removed as well, because `//host` in a redirect would lead to another site.
    const auto pattern = word(fmt::format(R"(^{}(?:/[/\\]*(.*))?$)", replace_all(*prefix, ".", "[.]")));
    lines.add(fmt::format("  http-request set-header X-Forwarded-Prefix {0} if {{ path -m reg {1} }}\n"
                          "  http-request replace-path {1} '/\\1'",
                          word(*prefix), pattern),
              prefix.span());
  }
  if (const auto path = route.source.redirect_root()) {
    lines.add(fmt::format("  http-request redirect location {} code 302 if {{ path / }}", format_word(*path)),
              path.span());
  }
  if (const auto prefix = route.source.location_prefix()) {
    lines.add(fmt::format(R"(  http-response replace-header Location '^(/(?!/).*)' '{0}\1'
  acl same_host res.fhdr(location),field(3,/),field(1,:),lower,strcmp(txn.host) eq 0
  http-response replace-header Location '^((?:https?:)?//[^/]+)(.*)' '\1{0}\2' if same_host)",
                          *prefix),
              prefix.span());
  }
}

void add_headers(Lines& lines, std::string_view directive,
                 model::MapView<model::Typed<std::string>> headers) {
  for (const auto& [name, value] : headers) {
    lines.add(value->empty()
                  ? fmt::format("  {} del-header {}", directive, word(name))
                  : fmt::format("  {} set-header {} {}", directive, word(name), format_word(*value)),
              {value.span(), value.key_span()});
  }
}

void add_hsts(Lines& lines, const Proxy& proxy, model::HstsView hsts) {
  if (!hsts) return;
  const auto policy = fmt::format("max-age={}{}{}", hsts.max_age()->milliseconds / 1000,
                                  *hsts.include_subdomains() ? "; includeSubDomains" : "",
                                  *hsts.preload() ? "; preload" : "");
  lines.add(fmt::format("  http-request set-var(txn.https) bool(true) if {}", is_https(proxy)), hsts.span());
  lines.add(
      fmt::format(
          "  http-after-response set-header Strict-Transport-Security {} if {{ var(txn.https) -m found }}",
          word(policy)),
      {hsts.span(), hsts.max_age().span(), hsts.include_subdomains().span(), hsts.preload().span()});
}

void add_redirect(Lines& lines, model::RedirectView redirect) {
  auto to = *redirect.to();
  // HAProxy inserts nothing for the prefix `/`.
  if (*redirect.keep_path() && to.size() > 1 && to.ends_with('/')) to.pop_back();
  lines.add(fmt::format("  http-request redirect {} {} code {}",
                        *redirect.keep_path() ? "prefix" : "location", format_word(to), *redirect.status()),
            {redirect.span(), redirect.to().span(), redirect.status().span(), redirect.keep_path().span()});
}

void add_balancing(Lines& lines, const Route& route) {
  const auto balance = route.source.balance();
  lines.add("  balance " + balance.value_or(route.http ? "roundrobin" : "leastconn"), balance.span());
  if (balance == "source" || balance == "uri") lines.add("  hash-type consistent", balance.span());
  if (!route.source.sticky().is_true()) return;
  // A dynamic cookie is a hash of the server's address, so it is valid on every host of the proxy.
  const auto key = sha256(route.label).substr(0, 8);
  lines.add(fmt::format(
                "  cookie herd-{0} insert indirect nocache dynamic httponly\n  dynamic-cookie-key {0}", key),
            route.source.sticky().span());
}

void add_timeouts(Lines& lines, model::RouteTimeoutsView timeouts) {
  for (const auto& [name, time] :
       {std::pair{"connect", timeouts.connect()}, std::pair{"server", timeouts.server()},
        std::pair{"tunnel", timeouts.tunnel()}}) {
    if (time) lines.add(fmt::format("  timeout {} {}", name, config_time(*time)), time.span());
  }
}

void add_check(Lines& lines, const Proxy& proxy, const Route& route) {
  if (!route.check.path) return;
  const auto& check = route.check;
  const auto host = check_host(route);
  const auto status = route.source.check_status();
  lines.add("  option httpchk", check.span);
  // Marathon protects every path, including /ping. The container's start script sets the variable.
  const bool logs_in = check_logs_in(proxy, route);
  lines.add(fmt::format("  http-check send meth GET uri {} ver HTTP/1.1 hdr Host {}{}", word(*check.path),
                        format_word(host.text),
                        logs_in ? " hdr Authorization \"Basic ${HERD_MARATHON_LOGIN}\"" : ""),
            {check.span, host.span});
  lines.add("  http-check expect status " + word(status.text().value_or(check.status)),
            {check.span, status.span()});
  if (!check.expected.empty()) lines.add("  http-check expect string " + word(check.expected), check.span);
  if (check.redirects_to_itself) {
    lines.add("  http-check expect hdr name Location value-lf -m beg '//%[srv_name,field(-1,:)]:'",
              check.span);
  }
}

// A node selects a task for each connection, so a reused one would keep a task busy after it has left the
// pool.
void add_connection_mode(Lines& lines, const Route& route) {
  const auto found = std::ranges::find_if(route.targets, &Target::forwards);
  if (route.http && found != route.targets.end() && !found->servers.empty()) {
    lines.add("  option http-server-close");
  }
}

// `fastinter` and `downinter` are written only if they differ from `inter`.
void add_timing(Lines& lines, const Route& route) {
  const auto& timing = route.timing;
  const auto retry = config_time(timing.retry);
  auto text = "  default-server inter " + config_time(timing.interval);
  if (timing.retry != timing.interval) text += fmt::format(" fastinter {0} downinter {0}", retry);
  text += fmt::format(" fall {} rise {}", timing.fall, timing.rise);
  lines.add("  timeout check 10s");
  if (route.leader) {
    lines.add(fmt::format("  # Only the elected master passes the check. After an election, all requests go "
                          "to the new\n  # leader within {} plus the duration of one check.",
                          config_time(max_failover_time(timing))),
              timing.spans);
  }
  lines.add(text, timing.spans);
  // Otherwise, clients would stay connected to a former leader.
  if (route.source.only() && !route.leader) {
    lines.add("  default-server on-marked-down shutdown-sessions", route.source.only().span());
  }
}

/// Returns the name that the certificate of a server must have, or the empty string.
std::string certificate_name(const Route& route, const Server& server) {
  if (const auto name = route.source.backend_tls().server_name()) return *name;
  const auto* pattern = route.exact_host();
  return !server.dns_name.empty() || pattern == nullptr ? server.dns_name : pattern->host;
}

/// Returns the options that verify the certificate of a server and select it by name.
std::string tls_options(const Route& route, const Target& target, const Server& server) {
  if (!target.tls) return "";
  const auto name = certificate_name(route, server);
  const auto authorities =
      route.ca ? word("/run/secrets/" + route.ca->text) : "/etc/ssl/certs/ca-certificates.crt";
  const auto verification = route.source.backend_tls().verify().value_or(true)
                                ? fmt::format(" verify required verifyhost {} ca-file {}", name, authorities)
                                : " verify none";
  return " ssl" + verification + (name.empty() ? "" : fmt::format(" sni str({})", name));
}

std::string check_tls_options(const Route& route, const Target& target, const Server& server) {
  if (!target.check_tls) return target.tls ? " no-check-ssl" : "";
  const auto name = certificate_name(route, server);
  // If only the check uses TLS, no client data depends on the certificate.
  const std::string verification = target.tls ? "" : " verify none";
  return verification + " check-ssl" + (name.empty() ? "" : " check-sni " + name);
}

/// Returns the options that select HTTP/2. With TLS, a server also needs that announced in the handshake.
std::string http2_options(const Target& target) {
  if (!target.http2) return "";
  return target.tls ? " proto h2 alpn h2" : " proto h2";
}

std::string check_http2_options(const Route& route, const Target& target) {
  if (!route.check.path) return "";
  if (target.check_http2) return target.check_tls ? " check-proto h2 check-alpn h2" : " check-proto h2";
  return target.http2 ? " check-proto h1" : "";  // otherwise, the check would use the protocol of the server
}

std::string weight_option(const Target& target) {
  return target.weight ? fmt::format(" weight {}", *target.weight) : "";
}

std::string server_options(const Route& route, const Target& target, const Server& server) {
  std::string options;
  if (const auto port = check_port_option(target)) options += fmt::format(" port {}", *port);
  options += weight_option(target);
  options += tls_options(route, target, server) + check_tls_options(route, target, server);
  options += http2_options(target) + check_http2_options(route, target);
  // With `libc`, a DNS server that does not answer would delay the start for each name. Docker forwards the
  // name of an absent container to it too. The proxy's start script provides the `last` address instead.
  if (server.is_container) options += " resolvers docker resolve-prefer ipv4 init-addr last,none";
  if (server.follows_dns) {
    options += " resolvers herd-dns resolve-prefer ipv4 resolve-opts allow-dup-ip init-addr last,none";
  }
  return options;
}

void add_servers(Lines& lines, const Route& route, const Target& target) {
  for (const auto& server : target.servers) {
    auto origins = server_origins(target, server);
    origins.push_back(route.source.backend_tls().span());
    lines.add(fmt::format("  server {} {} check{}", word(server.name), server.address,
                          server_options(route, target, server)),
              origins);
  }
  if (const auto& slots = target.slots) {
    // The placeholder name is never resolved. HAProxy restores the last address from the state file only for
    // a server that has a name, and the runtime API can change the address only of a server that has one.
    lines.add(fmt::format("  # The refresher fills these slots with the tasks of {}.", slots->service),
              target.port.span());
    lines.add(
        fmt::format("  server-template {} 1-{} task.invalid:9 check{} disabled init-addr last,127.0.0.1",
                    word(slots->prefix), slots->count, server_options(route, target, {})),
        {target.port.span(), slots->span, target.check_port_span, route.source.backend_tls().span()});
  }
}

/// Adds a `resolvers` section if any server `uses` it.
void add_resolver(Lines& lines, const Proxy& proxy, bool Server::* uses,
                  std::initializer_list<const char*> section) {
  const auto has_user = [&](const Target& target) { return std::ranges::any_of(target.servers, uses); };
  const auto needs_it = [&](const Route& route) { return std::ranges::any_of(route.targets, has_user); };
  if (std::ranges::none_of(proxy.routes, needs_it)) return;
  lines.add("");
  for (const auto* line : section) lines.add(line);
}

}  // namespace

SpannedString check_host(const Route& route) {
  for (const auto& [name, value] : route.source.request_headers()) {
    if (to_lower(name) == "host" && !value->empty()) return {*value, value.span()};
  }
  const auto* pattern = route.exact_host();
  return pattern == nullptr ? SpannedString{"localhost", route.span}
                            : SpannedString{pattern->host, pattern->span};
}

bool check_logs_in(const Proxy& proxy, const Route& route) {
  return route.check.is_marathon && proxy.marathon_credentials;
}

std::optional<std::int64_t> check_port_option(const Target& target) {
  constexpr std::int64_t placeholder = 9;  // the refresher replaces it
  if (target.slots && !target.slots->check_port.empty()) return placeholder;
  return target.check_port;
}

std::string connection_options(const Route& route, const Target& target, const Server& server) {
  return weight_option(target) + tls_options(route, target, server) + http2_options(target);
}

void add_resolvers(Lines& lines, const Proxy& proxy) {
  add_resolver(lines, proxy, &Server::is_container,
               {"resolvers docker", "  nameserver docker 127.0.0.11:53", "  timeout resolve 1s",
                "  timeout retry 1s"});
  add_resolver(
      lines, proxy, &Server::follows_dns,
      {"resolvers herd-dns", "  parse-resolv-conf", "  accepted_payload_size 8192", "  timeout resolve 2s",
       "  timeout retry 1s",
       "  # While DNS fails, a server keeps its last address. It is down once its name does not exist.",
       "  hold timeout 7d", "  hold refused 7d", "  hold other 7d", "  hold nx 30s"});
}

void add_backend(Lines& all, const Proxy& proxy, const Route& route) {
  if (!route.valid) return;
  const auto source = route.source;
  Lines lines(route.span);
  lines.add("").add("backend " + route.backend);
  if (!route.http) lines.add("  mode tcp");
  add_hsts(lines, proxy, source.hsts());
  add_headers(lines, "http-after-response", source.response_headers());
  add_allow_list(lines, proxy, route);
  add_agent_refusal(lines, proxy, route);
  add_rate_limit(lines, proxy, route);
  add_https_redirect(lines, proxy, route);
  add_maintenance(lines, proxy, source.maintenance());
  add_authentication(lines, route);
  add_rewrites(lines, route);
  add_headers(lines, "http-request", source.request_headers());
  if (source.redirect()) {
    add_redirect(lines, source.redirect());
  } else {
    add_balancing(lines, route);
    add_timeouts(lines, source.timeouts());
    add_connection_mode(lines, route);
    add_check(lines, proxy, route);
    add_timing(lines, route);
  }
  add_raw_lines(lines, route.raw_lines);
  for (const auto& target : route.targets) add_servers(lines, route, target);
  all.append(lines);
}

}  // namespace herdc::haproxy
