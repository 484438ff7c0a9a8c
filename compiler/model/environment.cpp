#include "compiler/model/environment.h"

#include "compiler/model/apps.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"

namespace herdc::topology {

const model::Value* env_value(const model::Declaration& workload, std::string_view name) {
  const auto value = model::as<model::Workload>(workload).env()[name];
  return value ? value.raw() : model::raw_field(workload, {"env", name});
}

const model::Value* effective_env_value(const model::Model& model, const model::Declaration& workload,
                                        std::string_view name) {
  model::AnyView value(env_value(workload, name));
  for (const auto id : model::image_lineage(model, workload)) {
    if (!value) value = model::as<model::ImageView>(model[id]).env()[name];
  }
  return value.raw();
}

std::optional<std::int64_t> integer_on(const model::Value& value, model::HostId host) {
  const auto text = model::scalar_text(model::for_host(value, host));
  return text ? parse_integer(*text) : std::nullopt;
}

std::string port_variable(std::string_view port_name) {
  return "PORT_" + to_upper(replace_all(port_name, "-", "_"));
}

}  // namespace herdc::topology
