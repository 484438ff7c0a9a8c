#include "compiler/backend/haproxy/decide.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/haproxy/draft.h"
#include "compiler/base/text.h"

namespace herdc::haproxy {

namespace field = schema::field;
using model::Declaration;
using model::Value;

Version target_version(const model::Model& model, schema::FieldId id) {
  const auto* targets = model::record(model[model.cluster], field::cluster::targets);
  const auto* value = targets == nullptr ? nullptr : targets->find(id);
  const auto text = value == nullptr ? std::string(schema::info(id).fallback) : *value->get<std::string>();
  const auto parts = split(replace_all(text, "\"", ""), ".");
  return {std::stoll(parts[0]), std::stoll(parts[1])};
}

const Declaration* owner_of(const Draft& draft) {
  const auto* port = draft.find<model::Record>(field::route::to);
  return port == nullptr ? nullptr : &draft.model[port->owner];
}

bool has_apps(const Proxy& proxy) {
  return std::any_of(proxy.routes.begin(), proxy.routes.end(),
                     [](const Route& route) { return route.slots.has_value(); });
}

namespace {

// `option httpchk` with http-check send, .if defined(), and what else the file uses, is there since then.
constexpr Version oldest{2, 4};
// Masters before that write `elected_time` behind the completed frameworks, beyond an ordinary buffer.
constexpr Version writes_leader_early{0, 27};
constexpr std::int64_t large_buffer = 262'144;
// What one connection takes besides its two buffers: measured for TLS by HAProxy's documentation as some 40
// KiB.
constexpr std::int64_t rest_of_connection = 49'152;

// HAProxy needs two file descriptors per connection and does not start without them. Containers inherit
// systemd's hard limit of 524288 unless the Docker daemon is configured with another one.
constexpr std::int64_t most_connections = 200'000;
// MAX_THREADS in the output of `haproxy -vv`.
constexpr std::int64_t most_threads = 64;

// HAProxy takes lines of 2048 bytes and 64 words.
constexpr std::size_t most_certificates = 24;

void decide_allowed(Draft& draft) {
  const auto* list = draft.find<model::List>(field::route::allow_from);
  if (list == nullptr) return;
  if (list->empty())
    draft.sink.report(catalog::empty_proxy_list, draft.place(field::route::allow_from), "allow_from")
        .with_hint("leave it out to let everybody use the route")
        .with_fix(diagnostics::removal_fix(draft.place(field::route::allow_from)));
  for (const auto& cidr : *list) draft.route.allowed.push_back({*cidr.get<std::string>(), cidr.span});
}

// A password that travels in the clear is known to everybody on the way.
void decide_users(Draft& draft) {
  const auto* secret = draft.find<model::DeclId>(field::route::auth);
  if (secret == nullptr) return;
  const auto span = draft.place(field::route::auth);
  draft.route.users = Placed{draft.model[*secret].name, span};
  if (!draft.result.tls || !draft.result.tls->redirect)
    draft.sink.report(catalog::password_in_clear, span, draft.route.domain)
        .with_hint("give the proxy `tls` with `redirect = true`");
}

/// Exactly one of `to` and `servers`.
bool has_one_target(const Draft& draft) {
  const auto* to = draft.record.find(field::route::to);
  const auto* servers = draft.record.find(field::route::servers);
  if ((to == nullptr) != (servers == nullptr)) return true;
  auto& report = draft.sink.report(catalog::route_target, draft.span, draft.route.domain,
                                   to == nullptr ? "nowhere" : "to two places");
  if (to != nullptr) report.with_note(to->span, "here").with_note(servers->span, "and here");
  report.with_hint(to == nullptr ? "" : "if two routes have this `host`, give one of them another");
  report.with_hint("say either `to`, a port of a service or an app, or `servers`, addresses");
  return false;
}

/// Reported where the owner is at fault, so that the rest of the route says nothing more.
bool is_http(const Draft& draft) {
  const auto* port = draft.find<model::Record>(field::route::to);
  if (port == nullptr || *port->find(field::port::protocol)->get<std::string>() == "tcp") return true;
  draft.sink.report(catalog::route_to_udp, draft.place(field::route::to), draft.route.domain, port->key)
      .with_note(port->find(field::port::protocol)->span, "the port says so here");
  return false;
}

void decide_target(Draft& draft) {
  const auto* owner = owner_of(draft);
  if (owner != nullptr && owner->kind == schema::BlockType::app) {
    decide_slots(draft);
    return;
  }
  decide_servers(draft);
  if (draft.record.find(field::route::slots) != nullptr)
    draft.sink.report(catalog::slots_without_app, draft.place(field::route::slots), draft.route.domain)
        .with_fix(diagnostics::removal_fix(draft.place(field::route::slots)));
}

void decide_route(Draft draft) {
  if (!has_one_target(draft) || !is_http(draft)) return;
  decide_allowed(draft);
  decide_users(draft);
  decide_check(draft);
  decide_timing(draft);
  decide_target(draft);
}

std::optional<Tls> decide_tls(const model::Model& model, const Declaration& declaration,
                              DiagnosticSink& sink) {
  const auto* record = model::record(declaration, field::proxy::tls);
  if (record == nullptr) return std::nullopt;
  Tls tls;
  tls.span = model::place(declaration, field::proxy::tls);
  tls.port = *record->find(field::tls::port)->get<std::int64_t>();
  tls.redirect = *record->find(field::tls::redirect)->get<bool>();
  const auto& certificates = *record->find(field::tls::certificates);
  for (const auto& secret : *certificates.get<model::List>())
    tls.certificates.push_back({model[*secret.get<model::DeclId>()].name, secret.span});
  if (tls.certificates.empty())
    sink.report(catalog::empty_proxy_list, certificates.span, "certificates")
        .with_hint("name a `secret` whose file holds a certificate, its chain and its key");
  if (tls.certificates.size() > most_certificates)
    sink.report(catalog::haproxy_limit, certificates.span, "certificates",
                fmt::format("a list of {}", tls.certificates.size()),
                fmt::format("1 to {} in one line", most_certificates));
  return tls;
}

/// The first route that needs them.
const Route* reader_of_large_answers(const model::Model& model, const Proxy& proxy) {
  const auto found =
      std::find_if(proxy.routes.begin(), proxy.routes.end(), [](const Route& route) { return route.leader; });
  const bool large = target_version(model, field::targets::mesos) < writes_leader_early;
  return large && found != proxy.routes.end() ? &*found : nullptr;
}

void decide_buffer(const model::Model& model, Proxy& proxy) {
  proxy.memory_spans = {model::place(model[model.cluster], field::cluster::targets)};
  const auto* reader = reader_of_large_answers(model, proxy);
  if (reader == nullptr) return;
  proxy.buffer = large_buffer;
  proxy.memory_spans.push_back(reader->check.span);
}

/// Sets the connection limit to `max_connections`, or to the number of busy connections that fit into half of
/// `memory`. The other half is left for certificates and for the previous process during a reload.
///
/// Reports a `max_connections` that is out of range or does not fit into `memory`.
void decide_connections(const Declaration& declaration, Proxy& proxy, DiagnosticSink& sink) {
  const auto memory = model::bytes(declaration, field::proxy::memory).count;
  const auto memory_span = model::place(declaration, field::proxy::memory);
  const auto per_connection = 2 * proxy.buffer + rest_of_connection;
  const auto* configured = declaration.find(field::proxy::max_connections);
  proxy.connections_from_memory = configured == nullptr;
  if (configured == nullptr) {
    proxy.connections = std::clamp<std::int64_t>(memory / 2 / per_connection, 64, most_connections);
    proxy.memory_spans.insert(proxy.memory_spans.begin(), memory_span);
    return;
  }
  const auto limit = proxy.connections = *configured->get<std::int64_t>();
  proxy.memory_spans.insert(proxy.memory_spans.begin(), configured->span);
  if (limit < 1 || limit > most_connections)
    sink.report(catalog::haproxy_limit, configured->span, "max_connections", std::to_string(limit),
                fmt::format("1 to {}", most_connections))
        .with_hint("remove `max_connections` to derive the limit from `memory`");
  else if (limit * per_connection > memory)
    sink.report(catalog::connections_exceed_memory, configured->span, limit,
                ((limit * per_connection - 1) >> 20) + 1, declaration.name, memory >> 20)
        .with_hint(fmt::format("raise `memory`, or lower `max_connections` to {}", memory / per_connection));
}

/// Sets the number of threads to `cpus`, rounded up. HAProxy's default is one thread per core of the host,
/// regardless of the container's CPU quota.
void decide_threads(const Declaration& declaration, Proxy& proxy) {
  const auto cpus = model::number(declaration, field::proxy::cpus);
  proxy.threads = std::clamp<std::int64_t>(cpus.floor() + (cpus.is_integer() ? 0 : 1), 1, most_threads);
  proxy.threads_span = model::place(declaration, field::proxy::cpus);
}

/// keepalived adds the address to one machine and takes it from the others.
void check_shared_address(const model::Model& model, const Declaration& declaration, DiagnosticSink& sink) {
  const auto* vip = model::record(declaration, field::proxy::vip);
  if (vip == nullptr) return;
  const auto& address = *vip->find(field::vip::address);
  for (const auto& host : model.hosts)
    if (host.address == *address.get<std::string>())
      sink.report(catalog::vip_of_machine, address.span, host.address, host.name)
          .with_note(host.span, "this one")
          .with_hint("take an address of the same network that no machine has");
  const auto* group = vip->find(field::vip::group);
  const auto number = group == nullptr ? 1 : *group->get<std::int64_t>();
  if (number < 1 || number > 255)
    sink.report(catalog::haproxy_limit, group->span, "group", fmt::format("{}", number), "1 to 255 (VRRP)");
}

void check_version(const model::Model& model, const Proxy& proxy, DiagnosticSink& sink) {
  const auto version = target_version(model, field::targets::haproxy);
  if (version >= oldest) return;
  const auto& targets = *model::record(model[model.cluster], field::cluster::targets);
  sink.report(catalog::haproxy_too_old, targets.find(field::targets::haproxy)->span,
              fmt::format("{}.{}", version.first, version.second))
      .with_note(proxy.span, "the proxy")
      .with_fix(diagnostics::replacement_fix(targets.find(field::targets::haproxy)->span,
                                             fmt::format("\"{}.{}\"", oldest.first, oldest.second)));
}

}  // namespace

Proxy decide(const model::Model& model, model::DeclId id, DiagnosticSink& sink) {
  const auto& declaration = model[id];
  Proxy proxy;
  proxy.name = declaration.name;
  proxy.cluster = model[model.cluster].name;
  proxy.cluster_span = model[model.cluster].span;
  proxy.span = declaration.span;
  proxy.port = model::integer(declaration, field::proxy::port);
  proxy.port_span = model::place(declaration, field::proxy::port);
  proxy.tls = decide_tls(model, declaration, sink);
  proxy.routes_span = model::place(declaration, field::proxy::route);
  for (const auto& [domain, value] : model::map(declaration, field::proxy::route)) {
    proxy.routes.push_back({});
    proxy.routes.back().domain = domain;
    proxy.routes.back().span = value.span;
    decide_route(
        {model, declaration, *value.get<model::Record>(), value.span, proxy.routes.back(), proxy, sink});
  }
  for (const auto& cidr : model::list(declaration, field::proxy::trusted_proxies))
    proxy.trusted_proxies.push_back({*cidr.get<std::string>(), cidr.span});
  if (const auto* list = declaration.find(field::proxy::trusted_proxies))
    proxy.trusted_proxies_span = list->span;
  decide_threads(declaration, proxy);
  decide_buffer(model, proxy);
  decide_connections(declaration, proxy, sink);
  check_version(model, proxy, sink);
  check_shared_address(model, declaration, sink);
  return proxy;
}

}  // namespace herdc::haproxy
