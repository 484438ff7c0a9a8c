#include <algorithm>

#include "compiler/backend/mesos/backend.h"
#include "compiler/domain/agents.h"

namespace herdc::mesos {
namespace {

namespace field = schema::field;
using model::Value;

bool has_docker(const Value& value) {
  if (const auto* text = value.get<std::string>()) return text->find("docker") != std::string::npos;
  const auto* list = value.get<model::List>();
  return list != nullptr && std::any_of(list->begin(), list->end(), has_docker);
}

}  // namespace

/// An agent refuses each task that names an image when it has no docker, and Marathon asks the next one, for
/// ever.
void containerizers(const model::Model& model, DiagnosticSink& sink) {
  const auto apps = model.of_kind(schema::BlockType::app);
  const auto app = std::find_if(apps.begin(), apps.end(), [&](model::DeclId id) {
    return model[id].find(field::app::image) != nullptr;
  });
  const Value* first = nullptr;
  for (const auto id : model.of_kind(schema::BlockType::slaves))
    for (const auto host : model.hosts_of(id)) {
      const auto* said = domain::agent_flag(model[id], "containerizers", host);
      if (said == nullptr || has_docker(*said)) return;  // herdc says what apps need where nobody does
      if (first == nullptr) first = said;
    }
  if (first == nullptr || app == apps.end()) return;
  constexpr const char* right = "[\"docker\", \"mesos\"]";
  sink.report(catalog::no_docker, first->span, model[*app].path)
      .with_note(model::place(model[*app], field::app::image), "it is an image of docker's")
      .with_hint("leave the flag out, and herdc writes what the apps need")
      .with_fix(diagnostics::replacement_fix(first->span, right));
}

}  // namespace herdc::mesos
