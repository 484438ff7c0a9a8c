#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"
#include "compiler/checks/server_list.h"
#include "compiler/diagnostics/replacing.h"

namespace herdc::checks {
namespace {

using model::HostId;
using model::Model;
namespace field = schema::field;

/// What is open on the machines that run services alone, by name and by address.
using Open = std::map<std::string, std::set<std::int64_t>, std::less<>>;

std::set<std::int64_t> numbers_of(const model::Map& ports) {
  std::set<std::int64_t> numbers;
  for (const auto& [name, value] : ports) {
    const auto& port = *value.get<model::Record>();
    const auto* number = port.find(field::port::machine);
    if (number == nullptr) number = port.find(field::port::listen);
    if (number != nullptr) numbers.insert(*number->get<std::int64_t>());
  }
  return numbers;
}

Open open_ports(const Model& model) {
  std::map<HostId, std::set<std::int64_t>> by_host;
  std::set<HostId> unknown;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto numbers = numbers_of(model::map(model[id], field::service::ports));
    const bool says_nothing = numbers.empty() && model::text(model[id], field::service::network) == "host";
    for (const auto host : model.hosts_of(id)) {
      by_host[host].insert(numbers.begin(), numbers.end());
      if (says_nothing) unknown.insert(host);
    }
  }
  Open open;
  for (std::uint32_t i = 0; i < model.hosts.size(); ++i) {
    const auto& host = model.hosts[HostId{i}];
    const bool slave = model[host.machines].kind != schema::BlockType::machines;
    if (slave || !model[host.machines].in_use || unknown.contains(HostId{i})) continue;
    open[host.name] = open[host.address] = by_host[HostId{i}];
  }
  return open;
}

std::vector<std::string> words_of(const std::set<std::int64_t>& ports) {
  std::vector<std::string> words;
  for (const auto port : ports) words.push_back(std::to_string(port));
  return words;
}

/// `near`: the open port that is nearly the same, or nothing.
diagnostics::Diagnostic& report(const Server& server, const std::set<std::int64_t>& ports,
                                const std::optional<std::string>& near, std::string_view reader,
                                const model::Value& value, DiagnosticSink& sink) {
  const auto right = near ? fmt::format("{}:{}", server.machine, *near) : "";
  return sink.report(catalog::dead_server, value.span, reader, server.text)
      .with_hint(fmt::format("open on that machine: {}", enumerate(words_of(ports))))
      .with_hint(near ? diagnostics::replacing(fmt::format("did you mean `{}`?", right),
                                               std::string(server.text), right)
                      : Suggestion(""));
}

/// The ports of a machine when this one is not among them. Where no service has one, something may well run
/// that herdc does not know.
const std::set<std::int64_t>* ports_without(const Open& open, const Server& server) {
  const auto found = open.find(server.machine);
  const bool dead = found != open.end() && !found->second.empty() && !found->second.contains(server.port);
  return dead ? &found->second : nullptr;
}

void check_server(const Open& open, const std::string& domain, const model::Value& value,
                  DiagnosticSink& sink) {
  for (const auto& server : servers_of(*value.get<std::string>()))
    if (const auto* ports = ports_without(open, server))
      report(server, *ports, nearest(std::to_string(server.port), words_of(*ports)), domain, value, sink)
          .with_hint("`to = SERVICE.ports.NAME` always leads to where a service listens");
}

/// Distributions bring daemons of their own, and texts have colons for many reasons: only a port that is
/// nearly an open one is a mistake for sure.
void check_texts(const Open& open, const model::Declaration& reader, DiagnosticSink& sink) {
  std::set<std::pair<Span, std::int64_t>> said;  // each host has a text of its own
  each_text(reader, [&](std::string_view name, const std::string& text, const model::Value& value) {
    for (const auto& server : servers_of(text)) {
      const auto* ports = ports_without(open, server);
      if (ports == nullptr) continue;
      const auto near = nearest(std::to_string(server.port), words_of(*ports));
      if (!near || !said.emplace(value.span, server.port).second) continue;
      if (sink.find(catalog::other_members.code, value.span) != nullptr) continue;  // the same mistake
      report(server, *ports, near, name, value, sink)
          .about(reader.span)
          .with_hint("`SERVICE.ports.NAME.endpoints` are always where a service listens");
    }
  });
}

/// A port that is published for its own machine alone: the proxy's container has a loopback of its own.
void check_port(const std::string& domain, const model::Value& to, DiagnosticSink& sink) {
  const auto& port = *to.get<model::Record>();
  const auto* address = port.find(field::port::address);
  const auto* text = address == nullptr ? nullptr : address->get<std::string>();
  if (text == nullptr || !text->starts_with("127.")) return;
  sink.report(catalog::dead_server, to.span, domain, *text)
      .with_note(address->span, "only its own machine reaches the port there")
      .with_hint("without `address` it is published on the machine's own")
      .with_fix(diagnostics::removal_fix(address->span));
}

}  // namespace

/// `servers` are for machines that herdc does not manage, and so are addresses in texts; of its own it knows
/// what they open.
void dead_servers(const Model& model, DiagnosticSink& sink) {
  const auto open = open_ports(model);
  for (const auto id : model.of_kind(schema::BlockType::proxy))
    for (const auto& [domain, value] : model::map(model[id], field::proxy::route)) {
      const auto& route = *value.get<model::Record>();
      const auto* to = route.find(field::route::to);
      if (to != nullptr && model::text(model[id], field::proxy::network) != "host")
        check_port(domain, *to, sink);
      if (const auto* servers = route.find(field::route::servers))
        for (const auto& server : *servers->get<model::List>()) check_server(open, domain, server, sink);
    }
  if (open.empty()) return;
  each_container(model, [&](const model::Declaration& reader, const ContainerFields&) {
    check_texts(open, reader, sink);
  });
}

}  // namespace herdc::checks
