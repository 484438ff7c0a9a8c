#include "compiler/resolve/components.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/spelling.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/types/wording.h"

namespace herdc::sema {
namespace {

std::string dotted_path(const ast::Path& path) {
  std::string text = path.first.text;
  for (const auto& step : path.steps) {
    const auto* name = std::get_if<ast::Name>(&step.value);
    text += name != nullptr ? "." + name->text : "[…]";
  }
  return text;
}

std::vector<std::string> component_names(const Module& home, const std::string& prefix) {
  std::vector<std::string> names;
  for (const auto& [name, entry] : home.names)
    if (entry.kind == NameEntry::Kind::component) names.push_back(prefix + name);
  return names;
}

std::vector<std::string> all_component_names(const SymbolTable& outline, const Module& from) {
  auto names = component_names(from, "");
  const auto add = [&](const Module& home, const std::string& prefix) {
    for (auto& name : component_names(home, prefix)) names.push_back(std::move(name));
  };
  for (const auto& [alias, entry] : from.names)
    if (entry.home != nullptr) add(*entry.home, alias + ".");
  for (const auto& [module, home] : outline.standard) add(*home, home->prefix());
  return names;
}

/// The home and the name in it that a path means; a null home when there is no such module.
struct UseTarget {
  const Module* home = nullptr;
  std::string name;
};

UseTarget package_target(const Module& from, const ast::Path& path) {
  const auto package = from.names.find(path.first.text);
  const auto* name = std::get_if<ast::Name>(&path.steps.front().value);
  if (package == from.names.end() || name == nullptr || path.steps.size() != 1) return {};
  return {package->second.home, name->text};
}

UseTarget target_of(const SymbolTable& outline, const Module& from, const ast::Path& path) {
  if (path.first.text != "std" && path.steps.empty()) return {&from, path.first.text};
  if (path.first.text != "std") return package_target(from, path);
  if (path.steps.size() != 2) return {};
  const auto* module = std::get_if<ast::Name>(&path.steps[0].value);
  const auto* name = std::get_if<ast::Name>(&path.steps[1].value);
  if (module == nullptr || name == nullptr) return {};
  const auto home = outline.standard.find(module->text);
  return {home == outline.standard.end() ? nullptr : home->second.get(), name->text};
}

/// A near name, else the only component of the module that is named, else all there are.
Suggestion meant_by(const std::string& path, const std::vector<std::string>& components) {
  const auto module = path.substr(0, path.rfind('.') + 1);
  std::vector<std::string> beside;
  std::copy_if(components.begin(), components.end(), std::back_inserter(beside),
               [&](const std::string& name) { return !module.empty() && name.starts_with(module); });
  if (beside.size() == 1 && did_you_mean(path, components).empty())
    return diagnostics::replacing(fmt::format("its component is `{}`", beside[0]), path, beside[0]);
  return suggest(path, components, "the components are");
}

/// Whose params are reported already.
bool has_params(const BlockDecl& blueprint) {
  const auto& items = blueprint.body->items;
  return std::any_of(items.begin(), items.end(),
                     [](const auto& item) { return std::holds_alternative<ast::Param>(item.node); });
}

void report_block(const BlockDecl& block, const ast::Path& path, DiagnosticSink& sink) {
  if (has_params(block)) return;
  const auto word = block.block->kind;
  const Span before{word.span.file, word.span.begin, word.span.begin};
  sink.report(catalog::not_a_component, path.span, path.first.text)
      .with_note(block.name.span, fmt::format("it is {}", with_article(word.text)))
      .with_hint(fmt::format("a pattern for others begins with `component`: `component {} {} {{ … }}`",
                             word.text, block.name.text))
      .with_fix({"write `component`", false, {{before, "component "}}});
}

}  // namespace

/// perhaps.
const BlockDecl* named_block(const Module& from, const ast::Path& path, schema::BlockType kind) {
  const auto found = path.steps.empty() ? from.names.find(path.first.text) : from.names.end();
  if (found == from.names.end() || found->second.kind != NameEntry::Kind::declaration) return nullptr;
  const auto* blueprint = found->second.blueprint;
  const bool itself = blueprint->from == &path;
  return blueprint->kind == kind && blueprint->block != nullptr && !itself ? blueprint : nullptr;
}

const BlockDecl* find_component(const SymbolTable& outline, const Module& from, const ast::Path& path,
                                DiagnosticSink& sink) {
  const auto first = from.names.find(path.first.text);
  if (first != from.names.end() && first->second.kind == NameEntry::Kind::broken) return nullptr;
  const auto [home, name] = target_of(outline, from, path);
  const auto found = home == nullptr ? Names::const_iterator{} : home->names.find(name);
  if ((home == nullptr || found == home->names.end()) && outline.program->broken)
    return nullptr;  // it may be one that did not parse
  if (home == nullptr || found == home->names.end() || found->second.kind != NameEntry::Kind::component) {
    sink.report(catalog::not_a_component, path.span, dotted_path(path))
        .with_hint(meant_by(dotted_path(path), all_component_names(outline, from)));
    return nullptr;
  }
  const auto* component = found->second.blueprint;
  if (name.starts_with('_') && component->name.span.file != path.span.file) {
    sink.report(catalog::private_name, path.span, dotted_path(path), "its file")
        .with_note(component->name.span, "it is declared here");
    return nullptr;
  }
  return component;
}

const BlockDecl* find_component(const SymbolTable& outline, const Module& from, const ast::Path& path,
                                schema::BlockType kind, DiagnosticSink& sink) {
  if (const auto* block = named_block(from, path, kind)) return report_block(*block, path, sink), nullptr;
  const auto* component = find_component(outline, from, path, sink);
  if (component == nullptr || component->kind == kind) return component;
  sink.report(catalog::wrong_component_kind, path.span, dotted_path(path),
              with_article(schema::info(component->kind).name), with_article(schema::info(kind).name))
      .with_note(component->name.span, "the component is declared here");
  return nullptr;
}

std::string path_of(const BlockDecl& component) {
  return component.home->prefix() + component.name.text;
}

}  // namespace herdc::sema
