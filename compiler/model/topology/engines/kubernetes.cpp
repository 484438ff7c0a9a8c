#include "compiler/model/topology/engines/kubernetes.h"

#include <set>

#include "compiler/support/base/text.h"

namespace herdc::topology {
namespace {

void add_maps(model::AnyView value, std::vector<model::MapView<model::AnyView>>& maps) {
  if (value.as_map()) maps.push_back(value.as_map());
  for (const auto item : value.as_list()) add_maps(item, maps);
  for (const auto& [key, member] : value.as_map()) add_maps(member, maps);
}

}  // namespace

std::string dns_label(std::string_view name) {
  return replace_all(replace_all(name, "_", "-"), ".", "-");
}

std::map<std::string, std::int64_t> pod_ports(model::MapView<model::PortView> ports) {
  std::set<std::int64_t> taken;
  for (const auto& [name, port] : ports) taken.insert(fixed_pod_port(port).value_or(0));
  std::map<std::string, std::int64_t> numbers;
  std::int64_t next = 8080;  // Each pod has its own address, so all apps can use the same numbers.
  for (const auto& [name, port] : ports.in_written_order()) {
    while (taken.contains(next)) ++next;
    const auto fixed = fixed_pod_port(port);
    numbers[name] = fixed ? *fixed : next++;
  }
  return numbers;
}

std::vector<model::MapView<model::AnyView>> raw_kubernetes_maps(const model::Declaration& workload) {
  const auto app = model::as<model::AppView>(workload);
  std::vector<model::MapView<model::AnyView>> maps;
  if (const auto block = app ? app.kubernetes() : model::as<model::JobView>(workload).kubernetes()) {
    for (const auto& [field, value] : block->fields) add_maps(model::AnyView(value), maps);
  }
  return maps;
}

}  // namespace herdc::topology
