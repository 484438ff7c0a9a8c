// The rules for Mesos masters and agents.

#include <algorithm>

#include "compiler/backend/mesos/backend.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/engines/agents.h"
#include "compiler/model/topology/environment.h"
#include "compiler/model/views.h"

namespace herdc::mesos {
namespace {

bool has_docker(model::AnyView value) {
  const auto list = value.as_list();
  return value.as_string().value_or("").find("docker") != std::string::npos ||
         std::any_of(list.begin(), list.end(), has_docker);
}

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
    const auto* setting = topology::env_value(model[id], "MESOS_AUTHENTICATE_FRAMEWORKS");
    if (setting != nullptr && model::scalar_text(*setting) != "false") continue;
    sink.report(catalog::unauthenticated_frameworks, model[id].span, model[id].path)
        .with_hint(
            "require authentication with `env { MESOS_AUTHENTICATE_FRAMEWORKS = true, MESOS_CREDENTIALS = "
            "\"/run/secrets/…\" }`");
  }
}

}  // namespace herdc::mesos
