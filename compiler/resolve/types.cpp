#include "compiler/resolve/types.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/base/spelling.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/resolve/components.h"
#include "compiler/types/renamed.h"

namespace herdc::sema {
namespace {

schema::Type container(schema::Type element, schema::Type::Form form) {
  schema::Type result;
  result.form = form;
  result.element = {std::move(element)};
  return result;
}

schema::Type made_from(const BlockDecl& component) {
  schema::Type result;
  result.form = schema::Type::Form::reference;
  result.shapes = {component.kind};
  result.component = path_of(component);
  return result;
}

bool names_component(const ast::Path& path, const Module& home) {
  const auto known = home.names.find(path.first.text);
  const bool component = known != home.names.end() && known->second.kind == NameEntry::Kind::component;
  return component || !path.steps.empty();
}

/// The language's own types come first, so a component of the same name would silently be something else.
void refuse_hidden_component(const ast::Path& path, const Module& home, DiagnosticSink& sink) {
  const auto known = home.names.find(path.first.text);
  if (known == home.names.end() || known->second.kind != NameEntry::Kind::component) return;
  sink.report(catalog::shadowed_name, path.span, path.first.text)
      .with_note(known->second.span, "this one would be hidden")
      .with_hint(
          fmt::format("`{}` is a type of the language; give the component another name", path.first.text));
}

schema::Type choice(const std::vector<ast::Name>& words) {
  schema::Type result;
  result.form = schema::Type::Form::choice;
  for (const auto& word : words) result.words.push_back(word.text);
  return result;
}

/// What other languages call our types.
std::string_view ours_for(std::string_view name) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 8> familiar = {{{"integer", "int"},
                                                                                      {"str", "string"},
                                                                                      {"boolean", "bool"},
                                                                                      {"float", "number"},
                                                                                      {"double", "number"},
                                                                                      {"array", "list"},
                                                                                      {"object", "map"},
                                                                                      {"dict", "map"}}};
  const auto* const found =
      std::find_if(familiar.begin(), familiar.end(), [&](const auto& row) { return row.first == name; });
  return found == familiar.end() ? "" : found->second;
}

/// What a name that is no type stands for, or what it was meant to be. Listed are those types that params
/// need; the others belong to single fields.
Suggestion suggested_type(const std::string& name, const Module& home) {
  if (name == "list" || name == "map") return fmt::format("write the type of its elements: {}(string)", name);
  if (const auto known = home.names.find(name);
      known != home.names.end() && known->second.kind == NameEntry::Kind::declaration) {
    const auto kind = schema::info(known->second.blueprint->kind).name;
    return fmt::format("`{}` is one {}; the type for all of them is `{}`", name, kind, kind);
  }
  if (const auto ours = ours_for(name); !ours.empty())
    return diagnostics::replacing(fmt::format("it is called `{}` here", ours), name, std::string(ours));
  const auto near = did_you_mean(name, schema::type_names());
  return near.empty()
             ? "the types are bool, int, number, string, bytes, duration, path, host, hosts, address, cidr, "
               "mac, domain, url, regex, date, shell, list(TYPE), map(TYPE), the kinds of blocks, and "
               "strings with | between them"
             : near;
}

}  // namespace

std::optional<schema::Type> type_of(const ast::Type& type, const SymbolTable& outline, const Module& home,
                                    DiagnosticSink& sink) {
  using Form = schema::Type::Form;
  if (!type.name) return choice(type.texts);
  const auto& name = type.name->first.text;
  const bool plain = type.arguments.empty();
  if (type.name->steps.empty()) {
    if (const auto found = plain ? schema::find_type(name) : std::nullopt) {
      refuse_hidden_component(*type.name, home, sink);
      return found;
    }
    if ((name == "list" || name == "map") && type.arguments.size() == 1) {
      auto element = type_of(type.arguments.front(), outline, home, sink);
      if (!element) return std::nullopt;
      return container(std::move(*element), name == "list" ? Form::list : Form::map);
    }
  }
  if (plain && names_component(*type.name, home)) {
    const auto* component = find_component(outline, home, *type.name, sink);
    return component != nullptr ? std::optional(made_from(*component)) : std::nullopt;
  }
  if (plain && name == schema::slaves_alias) return schema::find_type("slaves");
  if (plain && report_renamed_type(name, type.span, sink)) return std::nullopt;
  if (const auto later = schema::find_later(name)) {
    sink.report(catalog::not_yet, type.span, *later);
  } else {
    sink.report(catalog::unknown_type, type.span, name).with_hint(suggested_type(name, home));
  }
  return std::nullopt;
}

}  // namespace herdc::sema
