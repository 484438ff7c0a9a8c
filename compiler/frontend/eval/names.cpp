#include "compiler/frontend/eval/names.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/frontend/eval/builtins/operators.h"
#include "compiler/frontend/eval/expressions.h"
#include "compiler/frontend/eval/hosts.h"
#include "compiler/frontend/eval/instantiate.h"
#include "compiler/frontend/eval/merge.h"
#include "compiler/frontend/resolve/components.h"
#include "compiler/frontend/resolve/types.h"

namespace herdc::sema {
namespace {

/// Instantiates the clusters early, because a header can read `cluster` before they exist.
bool instantiate_clusters(Evaluator& ev, Span span) {
  const auto& project = *ev.symbols().project;
  return std::ranges::all_of(project.declarations, [&](const BlockDecl* decl) {
    return decl->kind != schema::BlockType::cluster ||
           evaluate_header(ev, ev.instances().top_level(project).at(decl->name.text), span);
  });
}

EvalResult enclosing_cluster(Evaluator& ev, Span span, const Frame& frame) {
  if (ev.context().in_header && !instantiate_clusters(ev, span)) return std::nullopt;
  const auto cluster = ev.instances().cluster_of(frame.instance);
  if (cluster.valid()) return Value{cluster, span};
  // The clusters share the standard library's images, so they must agree on the fields that those read.
  if (frame.module != nullptr && frame.module->is_standard() && !ev.instances().clusters().empty()) {
    return Value{ev.instances().clusters().front(), span};
  }
  if (ev.instances().clusters().size() > 1) {
    ev.report(frame, catalog::ambiguous_cluster, span)
        .with_hint("refer to a cluster by its name, or move this code into a `cluster` block");
  }
  return std::nullopt;  // A project without a cluster is reported elsewhere.
}

EvalResult builtin_name(Evaluator& ev, const std::string& name, Span span, const Frame& frame) {
  if (name == "self" && frame.instance.valid()) return Value{frame.instance, span};
  if (name == "cluster") return enclosing_cluster(ev, span, frame);
  if (name == "host") return current_host(ev, span, frame);
  if (name == "std" || name == "environment") {
    ev.report(frame, catalog::not_a_value, span, fmt::format("`{}` by itself", name))
        .with_hint(name == "std" ? "write `std.MODULE.NAME`, such as `std.zookeeper.image`"
                                 : "write `environment.name`");
  }
  return std::nullopt;
}

void report_missing_param(Evaluator& ev, const ast::Param& param, const Frame& scope) {
  const auto& name = param.name.text;
  if (!scope.instance.valid()) {
    const auto* environment = ev.symbols().environment;
    if (environment != nullptr && environment->body->broken) return;
    ev.sink()
        .report(catalog::missing_parameter, param.name.span, "the project", name)
        .with_hint(environment != nullptr
                       ? fmt::format("set `{} = …` in the environment `{}`, or add a default value", name,
                                     environment->name.text)
                       : "add a default value: `= VALUE`");
    return;
  }
  const auto& instance = ev.instance(scope.instance);
  if (instance.decl->is_component()) return;  // A trial sets no params.
  if (instance.is_broken()) return;           // The dropped item may be the param, misspelled.
  const Frame outer{instance.decl->module, instance.decl->parent, instance.owner};
  ev.report(outer, catalog::missing_parameter, instance.decl->name.span, instance.title(), name)
      .with_note(param.name.span, "the component declares it here without a default")
      .with_hint(fmt::format("add `{} = …` to the block", name));
}

EvalResult compute_param(Evaluator& ev, const ast::Param& param, const Frame& scope) {
  const auto type = type_of(param.type, ev.symbols(), *scope.module, ev.sink());
  if (!type) return std::nullopt;
  ev.context().resolve_hosts = false;
  ev.provenance().read(param.name.span);
  const auto& name = param.name.text;
  const auto default_value = [&] {
    return apply_assignment(ev, *type, name, {}, {Assignment::Kind::set, scope, &*param.fallback});
  };
  const auto assignments =
      enabled_assignments(ev, scope.instance.valid() ? assignments_to(ev, scope.instance, name)
                                                     : project_param_assignments(ev, name));
  if (!assignments || !check_unique_keys(ev, *assignments)) return std::nullopt;
  const bool extends_default = !assignments->empty() && assignments->front().kind != Assignment::Kind::set;
  auto value = extends_default && param.fallback ? default_value() : EvalResult(Value{});
  for (const auto& assignment : *assignments) {
    if (value) value = apply_assignment(ev, *type, name, std::move(*value), assignment);
  }
  if (!value || !value->is_none()) return value;
  if (param.fallback) return default_value();
  report_missing_param(ev, param, scope);
  return std::nullopt;
}

}  // namespace

EvalResult look_up(Evaluator& ev, const std::string& name, Span span, const Frame& frame) {
  for (const auto* local = frame.locals; local != nullptr; local = local->outer) {
    if (local->name == name) return *local->value;
  }
  DeclId id = frame.instance;
  for (const auto* decl = frame.decl; decl != nullptr && id.valid(); decl = decl->parent) {
    const auto& instance = ev.instance(id);
    if (instance.decl == decl) {
      for (const auto& [variable, value] : instance.loop_variables) {
        if (variable == name) return value;
      }
    }
    if (const auto found = decl->names.find(name); found != decl->names.end()) {
      return evaluate_symbol(ev, found->second, name, body_frame(*decl, id), span, frame);
    }
    const auto layer = std::ranges::find(instance.layers, decl, &Layer::decl);
    id = layer == instance.layers.end() ? DeclId{} : layer->enclosing;
  }
  if (frame.module != nullptr) {
    if (const auto found = frame.module->names.find(name); found != frame.module->names.end()) {
      return evaluate_symbol(ev, found->second, name, {frame.module}, span, frame);
    }
  }
  return builtin_name(ev, name, span, frame);
}

EvalResult evaluate_symbol(Evaluator& ev, const NameEntry& entry, const std::string& name, const Frame& scope,
                           Span span, const Frame& frame) {
  const auto not_a_value = [&](std::string_view noun, std::string hint) -> EvalResult {
    ev.report(frame, catalog::not_a_value, span, fmt::format("the {} `{}`", noun, name))
        .with_hint(std::move(hint));
    return std::nullopt;
  };
  switch (entry.kind) {
    case NameEntry::Kind::let:
      return evaluate_binding(ev, *entry.let, scope, span);
    case NameEntry::Kind::param:
      return evaluate_param(ev, *entry.param, scope, span);
    case NameEntry::Kind::component:
      return not_a_value("component",
                         fmt::format("instantiate it with `{} NAME from {} {{ … }}`",
                                     schema::info(entry.block_decl->kind).name, path_of(*entry.block_decl)));
    case NameEntry::Kind::environment:
      return not_a_value("environment", "use `environment.name` to get the name of the selected environment");
    case NameEntry::Kind::package:
      return not_a_value("package", fmt::format("refer to one of its members as `{}.NAME`", name));
    case NameEntry::Kind::broken:
      return std::nullopt;
    case NameEntry::Kind::declaration:
      break;
  }
  auto* member = ev.instances().find_member(scope.instance, *scope.module, name);
  return member == nullptr ? std::nullopt : evaluate_member(ev, *member, span, frame);
}

EvalResult evaluate_member(Evaluator& ev, Member& member, Span span, const Frame& frame) {
  if (!evaluate_header(ev, member, span)) return std::nullopt;
  const auto& name = member.decl->name.text;
  if (member.removed.known()) {
    auto& diagnostic =
        ev.report(frame, catalog::removed_block, span, name).with_note(member.removed, "removed here");
    if (frame.instance.valid()) {
      diagnostic.with_hint(
          fmt::format("add `change {} {{ … }}` next to the `remove` to replace this reference",
                      ev.instance(frame.instance).path));
    }
    return std::nullopt;
  }
  if (member.broken) return std::nullopt;
  if (member.header.value) ev.provenance().read(member.header.value->span);
  if (member.collection) {
    if (member.elements_value.is_none() || member.elements_value.span != span) {
      model::Map elements;
      for (const auto& [key, id] : member.elements) {
        elements[key] = Value{id, ev.provenance().derive(span, {ev.instance(id).origin})};
      }
      member.elements_value = model::make_shared_value(std::move(elements), span);
    }
    return member.elements_value;
  }
  if (member.single.valid()) return Value{member.single, span};
  const auto& condition = member.decl->block->condition;
  ev.report(frame, catalog::absent_block, span, name)
      .with_note(condition ? condition->span : member.decl->name.span, "this condition is false")
      .with_hint(fmt::format("check for it with `exists({})`", name));
  return std::nullopt;
}

EvalResult evaluate_binding(Evaluator& ev, const ast::Binding& binding, const Frame& scope, Span span) {
  return ev.force(scope.instance, {&binding}, {.name = binding.name.text}, span, [&] {
    if (!scope.instance.valid()) ev.context().host_domain = {};
    return evaluate(ev, binding.value, scope);
  });
}

EvalResult evaluate_param(Evaluator& ev, const ast::Param& param, const Frame& scope, Span span) {
  return ev.force(scope.instance, {&param}, {.name = param.name.text}, span,
                  [&] { return compute_param(ev, param, scope); });
}

EvalResult check_binding(Evaluator& ev, const ast::Binding& binding, const Frame& scope) {
  Dependencies dependencies;
  const ScopedContext context(ev, root_context(ev, scope.instance, dependencies));
  auto value = evaluate_binding(ev, binding, scope, binding.name.span);
  if (!binding.output) return value;
  if (dependencies.varies) {
    ev.report(scope, catalog::must_not_vary, binding.value.span, binding.name.text)
        .with_hint("an output has a single value; use `at(x, \"HOST\")` to read the value on one host");
  }
  // A template, such as the URL of a database, reveals nothing, and only its users receive the secret.
  if (value && value->get<model::SecretString>() == nullptr && contains_secret(ev, *value)) {
    ev.report(scope, catalog::secret_output, binding.value.span, binding.name.text)
        .with_hint(
            "refer to the secret directly in the block that needs it, or pass it as a param of type `secret`")
        .with_fix(diagnostics::removal_fix(binding.name.span));
  }
  return value;
}

void check_params(Evaluator& ev, DeclId id) {
  Dependencies dependencies;
  const ScopedContext context(ev, root_context(ev, id, dependencies));
  for (const auto& layer : ev.instance(id).layers) {
    for (const auto& [name, entry] : layer.decl->names) {
      if (entry.param != nullptr) evaluate_param(ev, *entry.param, body_frame(*layer.decl, id), entry.span);
    }
  }
}

void check_top_level_values(Evaluator& ev) {
  const Frame scope{ev.symbols().project.get()};
  for (const auto& [name, entry] : scope.module->names) {
    if (entry.let != nullptr) evaluate_binding(ev, *entry.let, scope, entry.span);
    if (entry.param != nullptr) evaluate_param(ev, *entry.param, scope, entry.span);
  }
}

}  // namespace herdc::sema
