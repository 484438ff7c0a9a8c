// Rules about the variables in which an app receives its ports.

#include "compiler/model/topology/engines/port_variables.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/apps.h"
#include "compiler/model/schedulers.h"
#include "compiler/support/base/text.h"

namespace herdc::checks {
namespace {

using topology::PortReference;
using Ports = std::vector<std::pair<std::string, PortView>>;

/// Returns the port that `variable` refers to, or an absent view.
PortView port_of(const Ports& ports, const std::string& variable) {
  for (std::size_t i = 0; i < ports.size(); ++i) {
    if (topology::is_variable_for(variable, i, ports[i].first)) return ports[i].second;
  }
  return {};
}

/// Returns "admin" for "PORT_ADMIN", or "" if the variable does not correspond to a valid port name.
std::string port_name_in(const std::string& variable) {
  if (!variable.starts_with("PORT_")) return "";
  const auto name = to_lower(replace_all(variable.substr(5), "_", "-"));
  return !name.empty() && is_lower(name.front()) && (is_lower(name.back()) || is_digit(name.back())) ? name
                                                                                                     : "";
}

/// Returns whether the name has the form of a port variable.
bool is_port_variable(const std::string& variable) {
  const auto number = variable.substr(4);
  return variable == "PORTS" || number.empty() || !port_name_in(variable).empty() ||
         (number.size() < 6 && std::all_of(number.begin(), number.end(), is_digit));
}

std::string describe_ports(const Ports& ports) {
  if (ports.empty()) return "no port";
  std::vector<std::string> words;
  for (const auto& port : ports) words.push_back(fmt::format("`{}` ($PORT{})", port.first, words.size()));
  return fmt::format("the port{} {}", ports.size() == 1 ? "" : "s", enumerate(words, "and"));
}

std::string hint_for_missing_port(const Ports& ports, const std::string& name) {
  const auto port = std::ranges::find(ports, name, &Ports::value_type::first);
  if (port != ports.end()) {
    return fmt::format("the variable is named `PORT_{}`, which a shell cannot read: use `$PORT{}`",
                       to_upper(name), port - ports.begin());
  }
  if (name.find('-') != std::string::npos) {
    return fmt::format("add `ports {{ {} = {{}} }}` as the last port, and read it as `$PORT{}`", name,
                       ports.size());
  }
  return fmt::format("declare {}: `ports {{ {} = {{}} }}`", ports.empty() ? "a port" : "another port",
                     !name.empty()   ? name
                     : ports.empty() ? "http"
                                     : "…");
}

void report_undefined_variable(AppView app, const Ports& ports, const PortReference& reference,
                               DiagnosticSink& sink) {
  const auto name = port_name_in(reference.variable);
  sink.report(catalog::undefined_port_variable, reference.span, "$" + reference.variable, app->name,
              describe_ports(ports))
      .about(app->span)
      .with_hint(hint_for_missing_port(ports, name))
      .with_fix(ports.empty() && name.empty() ? diagnostics::insertion_fix(app->span, "ports { http = {} }")
                                              : diagnostics::Fix{});
}

/// Returns whether the variable of `port` holds a host port that differs from its `listen`. On Kubernetes,
/// it holds the port of the pod.
bool is_translated(const Model& model, AppView app, PortView port) {
  return port.listen() && port.listen().optional() != port.host_port().optional() && app.image() &&
         app.network() != "host" && !app.marathon().contains("networks") &&
         !app.marathon().contains("ip_address") &&
         model::engine_with(model, *app, &schema::EngineTraits::has_task_network, false);
}

/// An app that has its `listen` port in a setting passes the host port only to announce it.
bool mentions(AppView app, std::int64_t number) {
  return std::ranges::any_of(process_strings(Workload(*app)), [&](const auto& string) {
    return string.text.find(std::to_string(number)) != std::string::npos;
  });
}

}  // namespace

/// A port variable exists only for a declared port, and in a bridge network it holds the port on the host.
void check_port_variables(const Model& model, DiagnosticSink& sink) {
  for (const auto app : all<AppView>(model)) {
    const auto references = topology::all_port_references(model, app);
    if (references.empty() || model::raw_field(app, {"container", "port_mappings"}) != nullptr ||
        model::raw_field(app, {"container", "docker", "port_mappings"}) != nullptr) {
      continue;  // raw mappings are not in `ports`
    }
    const Ports ports = app.ports().in_written_order();
    std::set<std::string> seen;
    for (const auto& reference : references) {
      const auto& variable = reference.variable;
      if (!is_port_variable(variable) || topology::defines_variable(model, app, variable)) continue;
      const auto port = port_of(ports, variable);
      if (!port && !reference.has_default && (variable != "PORTS" || ports.empty())) {
        if (seen.insert(variable).second) report_undefined_variable(app, ports, reference, sink);
      } else if (app.cmd() && reference.selects_socket && is_translated(model, app, port) &&
                 !mentions(app, *port.listen()) && seen.insert(variable).second) {
        sink.report(catalog::listens_on_host_port, reference.span, app->name, "$" + variable, *port.listen())
            .about(app->span)
            .with_note(port.span(), "the port is declared here")
            .with_hint(fmt::format(
                "listen on {}, or remove that number from `ports`: `{}` works with `{{}}` on every engine",
                *port.listen(), "$" + variable));
      }
    }
  }
}

}  // namespace herdc::checks
