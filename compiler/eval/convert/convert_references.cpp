#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/eval/convert/conversion.h"
#include "compiler/resolve/components.h"
#include "compiler/types/wording.h"

namespace herdc::sema {

using schema::Type;

namespace {

bool is_made_from(const Instance& entity, std::string_view component) {
  return std::any_of(entity.layers.begin(), entity.layers.end(), [&](const Layer& layer) {
    return layer.blueprint->is_component() && path_of(*layer.blueprint) == component;
  });
}

bool is_accepted(const Instance& entity, const Type& type) {
  const auto kind = entity.blueprint->kind;
  return std::find(type.shapes.begin(), type.shapes.end(), kind) != type.shapes.end() &&
         (type.component.empty() || is_made_from(entity, type.component));
}

/// `shop` in `${shop}`, as others write it; else the text itself.
std::string without_braces(const std::string& text) {
  const bool braces = text.starts_with("${") && text.ends_with('}');
  return braces ? text.substr(2, text.size() - 3) : text;
}

}  // namespace

/// A name that can be seen from here, or `std.zookeeper.image`.
bool Conversion::names_declaration(const std::string& text) {
  const auto parts = split(text, ".");
  if (parts.size() != 3 || parts[0] != "std") return evaluator_.visible_member(text, frame_) != nullptr;
  const auto module = evaluator_.outline().standard.find(parts[1]);
  return module != evaluator_.outline().standard.end() && module->second->names.contains(parts[2]);
}

std::string Conversion::reference_hint(const std::string& text, const Type& type) {
  if (names_declaration(text)) return fmt::format("names are written without quotes: `{}`", text);
  const bool volume = type.shapes.front() == schema::BlockType::volume;
  if (volume && text.starts_with('/'))
    return fmt::format("declare `volume NAME {{ host_path = \"{}\" }}`, and write NAME here", text);
  return fmt::format("declare it: `{} NAME {{ … }}`", schema::info(type.shapes.front()).name);
}

/// A declaration of one of the kinds. Text is never a reference: bare is a name, quoted is text.
EvalResult Conversion::convert_reference(const Value& value, const Type& type) {
  const auto* id = value.get<DeclId>();
  if (id != nullptr && is_accepted(evaluator_.entity(*id), type)) {
    evaluator_.record_read(*id, place_);
    return Value{*id, place_};
  }
  const auto* text = value.get<std::string>();
  if (id != nullptr && !type.component.empty()) {
    report(catalog::wrong_type, place_, what_, type_title(type), describe(value))
        .with_note(evaluator_.entity(*id).blueprint->name.span, "it is declared here")
        .with_hint(fmt::format("`{} NAME from {} {{ … }}` makes one", schema::info(type.shapes.front()).name,
                               type.component));
    return std::nullopt;
  }
  if (text == nullptr) return wrong_type(value, type_title(type));
  const bool image =
      std::find(type.shapes.begin(), type.shapes.end(), schema::BlockType::image) != type.shapes.end();
  const auto name = without_braces(*text);
  const bool named = names_declaration(name);
  if (image && !named) {
    report(catalog::handcrafted_image, place_, *text)
        .with_note({},
                   "an image may only come from a Dockerfile: an image typed by hand and pushed is a pet, "
                   "and one that is only named may be one")
        .with_hint(fmt::format("declare `image NAME {{ dockerfile = \"…/Dockerfile\" }}`, or `image NAME {{ "
                               "base = …, steps = […] }}`, and write `{} = NAME`",
                               what_))
        .with_hint(
            "for an upstream image as it is: `base NAME { repository = \"…\", tag = \"…\" }`, pinned by "
            "`herdc lock`");
    return std::nullopt;
  }
  report(catalog::wrong_type, place_, what_, type_title(type), describe(value))
      .with_hint(diagnostics::replacing(reference_hint(name, type), fmt::format("\"{}\"", *text),
                                        named ? name : ""));
  return std::nullopt;
}

}  // namespace herdc::sema
