#include "compiler/model/ports.h"

#include "compiler/base/decimal.h"
#include "compiler/model/views.h"

namespace herdc::model {

std::optional<TakenPort> taken_port(const Model& model, const Declaration& service, const Value& entry,
                                    HostId host) {
  const auto network = ServiceView(service).network();
  const PortView port(entry);
  if (!port.listen() || network == "none") return std::nullopt;
  // In the host network, a process listens on all addresses by default.
  const auto fallback = network == "host" ? std::string(everywhere) : model.hosts[host].address;
  return TakenPort{*port.protocol(), port.host_port().value_or(*port.listen()),
                   port.address().at(host).value_or(fallback)};
}

bool meet(const TakenPort& left, const TakenPort& right) {
  return left.protocol == right.protocol && left.number == right.number &&
         (left.address == right.address || left.address == everywhere || right.address == everywhere);
}

std::optional<std::int64_t> own_port_in(std::string_view text) {
  for (const std::string_view name : {"localhost:", "127.0.0.1:"}) {
    const auto at = text.find(name);
    if (at == std::string_view::npos) continue;
    const auto rest = text.substr(at + name.size());
    return parse_integer(rest.substr(0, rest.find_first_not_of("0123456789")));
  }
  return std::nullopt;
}

const Map::value_type* port_by(const Declaration& service, schema::FieldId id, std::int64_t number) {
  for (const auto& entry : as<ServiceView>(service).ports().items())
    if (Typed<std::int64_t>(PortView(entry.second)->find(id)) == number) return &entry;
  return nullptr;
}

std::vector<AskedPort> asked_ports(const Declaration& service) {
  std::vector<AskedPort> ports;
  for (const auto word : as<ServiceView>(service).health().command())
    if (const auto number = own_port_in(*word)) ports.push_back({*number, word.raw()});
  return ports;
}

}  // namespace herdc::model
