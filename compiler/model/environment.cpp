#include "compiler/model/environment.h"

#include "compiler/model/apps.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"

namespace herdc::model {

const Value* env_value(const Declaration& workload, std::string_view name) {
  const auto value = as<Workload>(workload).env()[name];
  return value ? value.raw() : raw_field(workload, {"env", name});
}

const Value* effective_env_value(const Model& model, const Declaration& workload, std::string_view name) {
  AnyView value(env_value(workload, name));
  for (const auto id : image_lineage(model, workload)) {
    if (!value) value = as<ImageView>(model[id]).env()[name];
  }
  return value.raw();
}

std::optional<std::int64_t> integer_on(const Value& value, HostId host) {
  const auto text = scalar_text(for_host(value, host));
  return text ? parse_integer(*text) : std::nullopt;
}

std::string port_variable(std::string_view port_name) {
  return "PORT_" + to_upper(replace_all(port_name, "-", "_"));
}

}  // namespace herdc::model
