// The rules for Mesos masters and agents.

#include <algorithm>
#include <array>

#include "compiler/backend/mesos/backend.h"
#include "compiler/model/environment.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/engines/agents.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/views.h"

namespace herdc::mesos {
namespace {

bool has_docker(model::AnyView value) {
  const auto list = value.as_list();
  return value.as_string().value_or("").find("docker") != std::string::npos ||
         std::any_of(list.begin(), list.end(), has_docker);
}

/// libprocess reads "1" as true, and Marathon takes an empty variable for a switch.
bool is_on(model::AnyView value) {
  const auto text = value.text();
  return text == "true" || text == "1" || text == "";
}

bool is_loopback(model::AnyView value) {
  const auto text = value.text().value_or("");
  return text.starts_with("127.") || text == "localhost" || text == "::1";
}

/// A variable with which a program stops serving plain HTTP to the other hosts.
struct ClosingSetting {
  std::string_view provides;
  std::string_view variable;
  bool (*closes)(model::AnyView value);
  std::string_view hint;
  std::string_view unless = {};  ///< a switch that keeps the port open
};

constexpr std::string_view use_encryption =
    "remove it, and use `encryption = true` in the cluster and `tls` in the proxy";
constexpr std::string_view use_a_login = "remove it; to protect the port, set `api_login`";
constexpr std::array closing_settings = {
    ClosingSetting{.provides = "mesos-master",
                   .variable = "LIBPROCESS_SSL_ENABLED",
                   .closes = is_on,
                   .hint = "use `encryption = true` in the cluster instead, or also set "
                           "`LIBPROCESS_SSL_SUPPORT_DOWNGRADE = true`",
                   .unless = "LIBPROCESS_SSL_SUPPORT_DOWNGRADE"},
    ClosingSetting{"marathon", "MARATHON_DISABLE_HTTP", is_on, use_encryption},
    ClosingSetting{"mesos-master", "MESOS_IP", is_loopback, use_a_login},
    ClosingSetting{"marathon", "MARATHON_HTTP_ADDRESS", is_loopback, use_a_login},
    ClosingSetting{"chronos", "SETTING_http_address", is_loopback, use_a_login},
};

}  // namespace

void check_containerizers(const model::Model& model, DiagnosticSink& sink) {
  const auto apps = model::all_on<model::AppView>(model, "marathon");
  const auto app = std::ranges::find_if(apps, topology::runs_in_docker);
  const model::Value* first = nullptr;
  for (const auto id : model::of_kind_on(model, schema::BlockType::slaves, "marathon")) {
    for (const auto host : model.hosts_of(id)) {
      const auto* flag = topology::agent_flag(model[id], "containerizers", host);
      if (flag == nullptr || has_docker(model::AnyView(flag))) return;  // the default includes Docker
      if (first == nullptr) first = flag;
    }
  }
  if (first == nullptr || app == apps.end()) return;
  constexpr const char* corrected = "[\"docker\", \"mesos\"]";
  sink.report(catalog::no_docker_containerizer, first->span, (*app)->path)
      .with_note(app->image().span(), "the app runs this Docker image")
      .with_hint("remove the flag; herdc then enables the containerizers that the apps need")
      .with_fix(diagnostics::replacement_fix(first->span, corrected));
}

void check_framework_authentication(const model::Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    if (!topology::is_mesos_master(model[id])) continue;
    const auto* setting = model::env_value(model[id], "MESOS_AUTHENTICATE_FRAMEWORKS");
    if (setting != nullptr && model::scalar_text(*setting) != "false") continue;
    sink.report(catalog::unauthenticated_frameworks, model[id].span, model[id].path)
        .with_hint("give `std.mesos.master` its passwords, and set `logins = \"required\"`");
  }
}

void check_plain_ports(const model::Model& model, DiagnosticSink& sink) {
  for (const auto workload : model::all<model::Workload>(model)) {
    const auto setting = [&](std::string_view name) {
      return model::AnyView(model::effective_env_value(model, *workload, name));
    };
    const auto report = [&](model::AnyView value, std::string_view name, std::string_view hint) {
      sink.report(catalog::closed_plain_port, value.span(), name, workload->path)
          .about(workload->span)
          .with_hint(std::string(hint));
    };
    for (const auto& row : closing_settings) {
      if (workload.provides() != row.provides || is_on(setting(row.unless))) continue;
      for (const auto value : setting(row.variable).variants()) {
        if (!row.closes(value)) continue;
        report(value, row.variable, row.hint);
        break;
      }
    }
    if (!topology::is_marathon(*workload)) continue;
    for (const auto word : model::ServiceView(*workload).args()) {
      if (word.text() == "--disable_http") report(word, "--disable_http", use_encryption);
    }
  }
}

}  // namespace herdc::mesos
