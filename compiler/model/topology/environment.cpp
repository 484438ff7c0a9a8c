#include "compiler/model/topology/environment.h"

#include "compiler/model/apps.h"
#include "compiler/model/views.h"

namespace herdc::topology {

const model::Value* env_value(const model::Declaration& workload, std::string_view name) {
  const auto value = model::as<model::Workload>(workload).env()[name];
  return value ? value.raw() : model::raw_field(workload, {"env", name});
}

std::optional<std::int64_t> integer_on(const model::Value& value, model::HostId host) {
  const auto text = model::scalar_text(model::for_host(value, host));
  return text ? parse_integer(*text) : std::nullopt;
}

std::string port_variable(std::string_view port_name) {
  return "PORT_" + to_upper(replace_all(port_name, "-", "_"));
}

}  // namespace herdc::topology
