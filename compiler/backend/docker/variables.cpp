#include "compiler/backend/docker/draft.h"
#include "compiler/base/text.h"

namespace herdc::docker {
namespace {

namespace field = schema::field;

constexpr std::string_view machine_name = "HOSTNAME";

/// The name of each of the service's machines.
model::Value own_names(const Draft& draft) {
  model::PerHost names;
  const auto place = draft.place(field::service::on);
  for (const auto host : draft.model().hosts_of(draft.id()))
    names.values.emplace_back(host, model::Value{host, place});
  return model::make_shared_value(std::move(names), place);
}

/// PORT_CLIENT for the port `client`, as Marathon calls it for its tasks.
std::string port_variable(const std::string& port) {
  return "PORT_" + to_upper(replace_all(port, "-", "_"));
}

}  // namespace

model::Map variables_of(const Draft& draft) {
  auto variables = model::map(draft.service(), field::service::env);
  const auto& image = draft.model()[model::reference(draft.service(), field::service::image)];
  if (image.kind != schema::BlockType::image) return variables;
  std::map<std::string, model::Value> told{{std::string(machine_name), own_names(draft)}};
  for (const auto& [name, port] : model::map(draft.service(), field::service::ports))
    if (const auto* listen = port.get<model::Record>()->find(field::port::listen))
      told.emplace(port_variable(name), *listen);
  for (const auto& name : model::list(image, field::image::reads))
    if (const auto known = told.find(*name.get<std::string>()); known != told.end()) {
      known->second.key = name.span;
      variables.insert(*known);
    }
  return variables;
}

std::vector<Span> askers_for_names(const Draft& draft) {
  if (model::map(draft.service(), field::service::env).contains(machine_name)) return {};
  const auto& image = draft.model()[model::reference(draft.service(), field::service::image)];
  const auto* reads = image.find(field::image::reads);
  return {draft.place(field::service::image), reads == nullptr ? Span{} : reads->span};
}

}  // namespace herdc::docker
