#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/base/spelling.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

using model::Declaration;
using model::Model;
namespace field = schema::field;

// Read by the C library and the shell of every image.
constexpr std::array<std::string_view, 5> always = {"TZ", "LANG", "LC_ALL", "PATH", "HOME"};

/// What the image of `declaration` says that it reads; null when it does not say.
const Declaration* image_that_tells(const Model& model, const Declaration& declaration,
                                    schema::FieldId image_field) {
  const auto* image = declaration.find(image_field);
  if (image == nullptr) return nullptr;
  const auto& found = model[*image->get<model::DeclId>()];
  return found.kind == schema::BlockType::image && found.is_set(field::image::reads) ? &found : nullptr;
}

std::vector<std::string> variables_of(const Declaration& image) {
  std::vector<std::string> names(always.begin(), always.end());
  for (const auto& name : model::list(image, field::image::reads)) names.push_back(*name.get<std::string>());
  return names;
}

/// The body, among the components that it is made from, that wrote something; the last is the block's own.
std::size_t layer_of(const Declaration& declaration, Span place) {
  const auto& bodies = declaration.made_from;
  const auto body = std::find_if(bodies.begin(), bodies.end(), [&](Span b) { return is_inside(place, b); });
  return static_cast<std::size_t>(body - bodies.begin());
}

void check_env(const Model& model, const Declaration& declaration, const ContainerFields& fields,
               DiagnosticSink& sink) {
  const auto* image = image_that_tells(model, declaration, fields.image);
  if (image == nullptr) return;
  const auto names = variables_of(*image);
  const auto chosen = layer_of(declaration, model::place(declaration, fields.image));
  for (const auto& [name, value] : model::map(declaration, fields.env)) {
    if (std::find(names.begin(), names.end(), name) != names.end()) continue;
    const auto near = did_you_mean(name, names);
    if (near.empty() && layer_of(declaration, value.span) < chosen) continue;  // written for many images
    auto& report = sink.report(catalog::unread_variable, value.span, image->path, name)
                       .with_note(declaration.span, "given by this one")
                       .with_note(model::place(*image, field::image::reads), "the image lists what it reads")
                       .with_hint(near.text);
    if (!near.right.empty()) report.with_fix(diagnostics::replacement_fix(value.key_place(), near.right));
  }
}

}  // namespace

void unread_variables(const Model& model, DiagnosticSink& sink) {
  each_container(model, [&](const Declaration& declaration, const ContainerFields& fields) {
    check_env(model, declaration, fields, sink);
  });
}

}  // namespace herdc::checks
