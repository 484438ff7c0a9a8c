#include "compiler/backend/marathon/marathons.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/diagnostics/catalog_marathon.h"
#include "compiler/domain/marathons.h"

namespace herdc::marathon {
namespace {

namespace field = schema::field;
using model::DeclId;

/// The port called `http`, or the only one.
const model::Record* http_port(const model::Declaration& service) {
  const auto& ports = model::map(service, field::service::ports);
  auto found = ports.find("http");
  if (found == ports.end() && ports.size() == 1) found = ports.begin();
  return found == ports.end() ? nullptr : found->second.get<model::Record>();
}

}  // namespace

Marathon marathon_at(const model::Model& model, DeclId id, DiagnosticSink& sink) {
  const auto& service = model[id];
  Marathon marathon{
      service.name,
      {},
      {service.span, model::place(service, field::service::ports), model::place(service, field::service::on),
       model::place(service, field::service::name), model::place(service, field::service::provides)}};
  const auto* port = http_port(service);
  const auto* number = port == nullptr ? nullptr : port->find(field::port::machine);
  if (port != nullptr && number == nullptr) number = port->find(field::port::listen);
  if (number == nullptr) {
    sink.report(catalog::not_a_marathon, service.span, service.name,
                "nothing says which of its ports answers, one called `http` would");
    return marathon;
  }
  for (const auto host : model.hosts_of(id)) {
    marathon.addresses.push_back(
        fmt::format("http://{}:{}", model.hosts[host].address, *number->get<std::int64_t>()));
    marathon.origins.push_back(model.hosts[host].span);
  }
  return marathon;
}

DeclId marathon_for(const model::Model& model, const std::vector<DeclId>& all, DeclId app,
                    DiagnosticSink& sink) {
  const auto& on = model[app].find(field::app::on);
  if (on != nullptr) {
    const auto id = *on->get<DeclId>();
    if (!domain::is_marathon(model[id]))
      sink.report(catalog::not_a_marathon, on->span, model[id].name,
                  "it does not say `provides = \"marathon\"`");
    return id;
  }
  if (all.size() < 2) return all.empty() ? DeclId{} : all.front();
  std::vector<std::string> names;
  for (const auto id : all) names.push_back("`" + model[id].name + "`");
  sink.report(catalog::which_marathon, model[app].span, enumerate(names))
      .with_hint(fmt::format("say which of them runs this app: `on = {}`", model[all.front()].path));
  return {};
}

void check_order(const model::Model& model, const std::vector<DeclId>& all, DeclId app,
                 DiagnosticSink& sink) {
  for (const auto& value : model::list(model[app], field::app::after)) {
    const auto other = *value.get<DeclId>();
    if (domain::marathon_of(model, all, app) != domain::marathon_of(model, all, other))
      sink.report(catalog::app_of_another_marathon, value.span, model[app].name, model[other].name)
          .with_hint("leave it out: each Marathon knows its own apps only");
  }
}

}  // namespace herdc::marathon
