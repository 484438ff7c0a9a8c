#pragma once

#include <string>
#include <vector>

#include "compiler/model/views.h"

/// The variables in which every engine passes the ports of an app: `PORT`, `PORTS`, `PORT0` and `PORT_NAME`.
/// Source: Marathon 1.11, `EnvironmentHelper.portsEnv`.
namespace herdc::topology {

/// A use of a variable that starts with PORT.
struct PortReference {
  std::string variable;  ///< "PORT0"
  Span span;
  bool has_default = false;     ///< "${PORT0:-80}"
  bool selects_socket = false;  ///< it follows `--port`, `-p` or `0.0.0.0:`
};

/// Returns the references in the app's command, arguments and environment.
std::vector<PortReference> port_references(const model::Model& model, model::AppView app);

/// Returns `port_references` and the references in the commands of health checks.
std::vector<PortReference> all_port_references(const model::Model& model, model::AppView app);

/// Returns whether `variable` refers to a port by its position `number`, which starts at 0.
bool is_positional_variable(const std::string& variable, std::size_t number);

/// Returns whether `variable` refers to the port with this position or name. A name is only converted to
/// uppercase, so a shell cannot read the variable of a port with a dash.
bool is_variable_for(const std::string& variable, std::size_t number, const std::string& name);

/// Returns whether the app's environment, its command or its image defines the variable.
bool defines_variable(const model::Model& model, model::AppView app, const std::string& variable);

}  // namespace herdc::topology
