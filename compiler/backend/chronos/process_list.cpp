// The passwords among the arguments of Chronos. stdlib/chronos/image/std/start.sh passes the flags in a file,
// unless one of them is empty or contains white space.

#include <fmt/format.h>

#include "compiler/backend/chronos/backend.h"
#include "compiler/model/environment.h"
#include "compiler/model/instances.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/views.h"

namespace herdc::chronos {
namespace {

/// Returns whether start.sh turns a variable into a flag. Two passwords stay in the environment.
bool becomes_flag(const std::string& variable, model::AnyView value) {
  if (variable == "CHRONOS_CLUSTER_NAME") return value.text() != "";
  if (variable == "SETTING_http_credentials" || variable == "SETTING_ssl_keystore_password") return false;
  return variable.starts_with("SETTING_") || variable == "MESOS_ZK" || variable == "CHRONOS_ZK";
}

bool fits_into_flag_file(model::AnyView value) {
  const auto text = value.text();
  return !text || (!text->empty() && text->find_first_of(" \t\n\v\f\r") == std::string::npos);
}

bool holds_password(const model::Model& model, const std::string& variable, model::AnyView value) {
  if (!model::secrets_in(model, value).empty()) return true;
  return value.text() != "" && (variable.ends_with("_password") || variable.ends_with("_credentials") ||
                                variable.ends_with("_auth"));
}

void check_arguments_of(const model::Model& model, model::AppView app, DiagnosticSink& sink) {
  std::vector<std::pair<std::string, model::AnyView>> passwords, unfit;
  for (const auto& [name, value] : app.env()) {
    const std::string variable(name);
    const bool is_password = holds_password(model, variable, value);
    if (variable == "CHRONOS_JAVA_OPTIONS" && is_password) {
      sink.report(catalog::secret_in_arguments, value.span(), app->path)
          .as_harm()
          .with_hint("these options become arguments of Java; pass the password in `settings`");
    }
    if (!becomes_flag(variable, value)) continue;
    if (is_password) passwords.emplace_back(variable, value);
    if (!fits_into_flag_file(value)) unfit.emplace_back(variable, value);
  }
  if (passwords.empty()) return;
  for (const auto& [variable, value] : unfit) {
    sink.report(catalog::secret_in_arguments, value.span(), app->path)
        .as_harm()
        .with_note(passwords.front().second.span(), "this password would be an argument")
        .with_hint(fmt::format("remove `{}`, or give it a value without white space; Chronos can then read "
                               "its settings from a file",
                               variable));
  }
}

}  // namespace

void check_process_list(const model::Model& model, DiagnosticSink& sink) {
  for (const auto app : model::all<model::AppView>(model)) {
    // Only the library's entry point reads this variable.
    if (app.provides() != "chronos" || model::env_value(*app, "CHRONOS_ZK") == nullptr) continue;
    const auto mark = sink.mark();
    check_arguments_of(model, app, sink);
    model::attach_owner(*app, mark, sink);
  }
}

}  // namespace herdc::chronos
