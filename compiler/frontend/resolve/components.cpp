#include "compiler/frontend/resolve/components.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/validation/type_names.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/diagnostics/replacing.h"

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

std::vector<std::string> component_names(const Module& module, const std::string& prefix) {
  std::vector<std::string> names;
  for (const auto& [name, entry] : module.names) {
    if (entry.kind == NameEntry::Kind::component && (prefix.empty() || !name.starts_with('_'))) {
      names.push_back(prefix + name);
    }
  }
  return names;
}

std::vector<std::string> all_component_names(const SymbolTable& symbols, const Module& from) {
  auto names = component_names(from, "");
  const auto add = [&](const Module& module, const std::string& prefix) {
    for (auto& name : component_names(module, prefix)) names.push_back(std::move(name));
  };
  for (const auto& [alias, entry] : from.names) {
    if (entry.package != nullptr) add(*entry.package, alias + ".");
  }
  for (const auto& [module_name, module] : all_standard_modules(symbols)) add(*module, module->prefix());
  return names;
}

/// The module and name that a path refers to. The module is null if it does not exist.
struct UseTarget {
  const Module* module = nullptr;
  std::string name;
};

UseTarget package_target(const Module& from, const ast::Path& path) {
  const auto package = from.names.find(path.first.text);
  const auto* name = std::get_if<ast::Name>(&path.steps.front().value);
  if (package == from.names.end() || name == nullptr || path.steps.size() != 1) return {};
  return {package->second.package, name->text};
}

UseTarget target_of(const SymbolTable& symbols, const Module& from, const ast::Path& path) {
  if (path.first.text != "std" && path.steps.empty()) return {&from, path.first.text};
  if (path.first.text != "std") return package_target(from, path);
  if (path.steps.size() != 2) return {};
  const auto* module_name = std::get_if<ast::Name>(&path.steps[0].value);
  const auto* name = std::get_if<ast::Name>(&path.steps[1].value);
  if (module_name == nullptr || name == nullptr) return {};
  const auto module = symbols.standard.find(module_name->text);
  return {module == symbols.standard.end() ? nullptr : module->second.get(), name->text};
}

/// Suggests a similar name, or else the module's only component, or else lists all components.
Suggestion suggest_name(const std::string& path, const std::vector<std::string>& components) {
  const auto module = path.substr(0, path.rfind('.') + 1);
  std::vector<std::string> in_module;
  std::copy_if(components.begin(), components.end(), std::back_inserter(in_module),
               [&](const std::string& name) { return !module.empty() && name.starts_with(module); });
  if (in_module.size() == 1 && did_you_mean(path, components).empty()) {
    return diagnostics::replacing(fmt::format("the module's component is `{}`", in_module[0]), path,
                                  in_module[0]);
  }
  return suggest(path, components, "the available components are");
}

/// A block with params has already been reported as lacking `component`.
bool has_params(const BlockDecl& block_decl) {
  const auto& items = block_decl.body->items;
  return std::any_of(items.begin(), items.end(),
                     [](const auto& item) { return std::holds_alternative<ast::Param>(item.node); });
}

void report_block(const BlockDecl& block, const ast::Path& path, DiagnosticSink& sink) {
  if (has_params(block)) return;
  const auto word = block.block->kind;
  const Span before{word.span.file, word.span.begin, word.span.begin};
  sink.report(catalog::not_a_component, path.span, path.first.text)
      .with_note(block.name.span, fmt::format("this is {}", with_article(word.text)))
      .with_hint(fmt::format("to make the block reusable, declare it as `component {} {} {{ … }}`", word.text,
                             block.name.text))
      .with_fix({"write `component`", false, {{before, "component "}}});
}

}  // namespace

const BlockDecl* named_block(const Module& from, const ast::Path& path, schema::BlockType kind) {
  const auto found = path.steps.empty() ? from.names.find(path.first.text) : from.names.end();
  if (found == from.names.end() || found->second.kind != NameEntry::Kind::declaration) return nullptr;
  const auto* block_decl = found->second.block_decl;
  const bool itself = block_decl->from == &path;
  return block_decl->kind == kind && block_decl->block != nullptr && !itself ? block_decl : nullptr;
}

const BlockDecl* find_component(const SymbolTable& symbols, const Module& from, const ast::Path& path,
                                DiagnosticSink& sink) {
  const auto first = from.names.find(path.first.text);
  if (first != from.names.end() && first->second.kind == NameEntry::Kind::broken) return nullptr;
  const auto [module, name] = target_of(symbols, from, path);
  const auto found = module == nullptr ? Names::const_iterator{} : module->names.find(name);
  if ((module == nullptr || found == module->names.end()) && symbols.program->broken) {
    return nullptr;  // it may have been dropped after a syntax error
  }
  if (module == nullptr || found == module->names.end() || found->second.kind != NameEntry::Kind::component) {
    sink.report(catalog::not_a_component, path.span, dotted_path(path))
        .with_hint(suggest_name(dotted_path(path), all_component_names(symbols, from)));
    return nullptr;
  }
  const auto* component = found->second.block_decl;
  if (name.starts_with('_') && component->name.span.file != path.span.file) {
    sink.report(catalog::private_name, path.span, dotted_path(path), "its file")
        .with_note(component->name.span, "declared here");
    return nullptr;
  }
  return component;
}

const BlockDecl* find_component(const SymbolTable& symbols, const Module& from, const ast::Path& path,
                                schema::BlockType kind, DiagnosticSink& sink) {
  if (const auto* block = named_block(from, path, kind)) return report_block(*block, path, sink), nullptr;
  const auto* component = find_component(symbols, from, path, sink);
  if (component == nullptr || component->kind == kind) return component;
  sink.report(catalog::wrong_component_kind, path.span, dotted_path(path),
              with_article(schema::info(component->kind).name), with_article(schema::info(kind).name))
      .with_note(component->name.span, "the component is declared here");
  return nullptr;
}

std::string path_of(const BlockDecl& component) {
  return component.module->prefix() + component.name.text;
}

}  // namespace herdc::sema
