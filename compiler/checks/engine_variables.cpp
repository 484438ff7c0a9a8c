#include <algorithm>
#include <array>

#include "compiler/checks/rules.h"
#include "compiler/dockerfile/add.h"
#include "compiler/model/apps.h"
#include "compiler/model/refusals.h"

namespace herdc::checks {
namespace {

namespace field = schema::field;

constexpr std::array<std::string_view, 5> names = {"DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_CONFIG",
                                                   "DOCKER_CERT_PATH", "DOCKER_TLS_VERIFY"};

void check_variable(const model::Declaration& declaration, const std::string& name, Span span,
                    diagnostics::Fix fix, DiagnosticSink& sink) {
  if (std::find(names.begin(), names.end(), name) == names.end()) return;
  const auto mark = sink.mark();
  sink.report(catalog::engine_variable, span, name)
      .with_note(declaration.span, "given by this one")
      .with_hint("who commands an engine is root on its machine: leave it out")
      .with_fix(std::move(fix));
  model::attach_owner(declaration, mark, sink);
}

void check_env(const model::Declaration& declaration, schema::FieldId env, DiagnosticSink& sink) {
  for (const auto& [name, value] : model::map(declaration, env))
    if (name.starts_with("DOCKER_"))
      check_variable(declaration, name, value.span, diagnostics::removal_fix(value.span), sink);
  for (const auto& [name, value] : model::raw_variables(declaration))
    check_variable(declaration, name, value.span, {}, sink);
}

/// Checks the ENV instructions in the last stage of an image's own Dockerfile.
void check_dockerfile_env(const model::Model& model, const model::Declaration& image, DiagnosticSink& sink) {
  const auto* own = image.find(field::image::dockerfile);
  if (own == nullptr) return;
  for (const auto id : own->get<model::Files>()->files) {
    const auto& file = model.files[id];
    if (file.path != own->get<model::Files>()->path) continue;
    for (const auto& instruction : dockerfile::last_stage(file.bytes)) {
      if (instruction.keyword != "ENV") continue;
      for (const auto& variable : dockerfile::assignments(instruction))
        check_variable(image, variable.name,
                       {file.source, static_cast<std::uint32_t>(variable.range.begin),
                        static_cast<std::uint32_t>(variable.range.end)},
                       {}, sink);
    }
  }
}

}  // namespace

/// A container that is told of an engine starts containers that nothing here describes, as root.
void engine_variables(const model::Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::service))
    check_env(model[id], field::service::env, sink);
  for (const auto id : model.of_kind(schema::BlockType::app)) check_env(model[id], field::app::env, sink);
  for (const auto id : model.of_kind(schema::BlockType::image)) {
    check_env(model[id], field::image::env, sink);
    check_dockerfile_env(model, model[id], sink);
  }
}

}  // namespace herdc::checks
