#include <fmt/format.h>

#include <array>

#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"
#include "compiler/model/ports.h"

namespace herdc::checks {
namespace {

namespace field = schema::field;

/// Where members of a ZooKeeper meet, unless a variable says otherwise: start.sh of its image.
struct Meeting {
  std::string_view name, variable;
  std::int64_t port;
};
constexpr std::array meetings = {Meeting{"peer", "PORT_PEER", 2888},
                                 Meeting{"election", "PORT_ELECTION", 3888}};

/// They call each other at the same port of their machines.
bool is_published(const model::Declaration& service, std::int64_t port) {
  const auto* entry = model::port_by(service, field::port::listen, port);
  if (entry == nullptr) return false;
  const auto* machine = entry->second.get<model::Record>()->find(field::port::machine);
  return machine == nullptr || *machine->get<std::int64_t>() == port;
}

void check(const model::Declaration& service, model::HostId host, DiagnosticSink& sink) {
  std::vector<std::string> closed, missing;
  for (const auto& [name, said_by, usual] : meetings) {
    const auto* said = domain::env_value(service, said_by);
    const auto port = said == nullptr ? usual : domain::integer_on(*said, host).value_or(usual);
    if (is_published(service, port)) continue;
    closed.push_back(std::to_string(port));
    missing.push_back(fmt::format("{} = {}", name, port));
  }
  if (closed.empty()) return;
  sink.report(
          catalog::closed_ensemble,
          service.is_set(field::service::ports) ? model::place(service, field::service::ports) : service.span,
          service.path, enumerate(closed))
      .about(service.span)
      .with_hint(
          fmt::format("open them on the machines: `ports {{ {} }}`, beside the others", join(missing, ", ")));
}

}  // namespace

/// Members that do not hear each other never elect a leader, and none of them serves.
void member_ports(const model::Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto hosts = model.hosts_of(id);
    const bool lists_members =
        domain::env_value(model[id], "HOSTS") != nullptr;  // else each serves by itself
    if (hosts.size() > 1 && lists_members && is_zookeeper(model, model[id]) &&
        model::text(model[id], field::service::network) == "bridge")
      check(model[id], hosts.front(), sink);
  }
}

}  // namespace herdc::checks
