#include "compiler/frontend/eval/instantiate.h"

#include <fmt/format.h>

#include <utility>

#include "compiler/frontend/eval/changes.h"
#include "compiler/frontend/eval/expressions.h"
#include "compiler/frontend/eval/fields.h"
#include "compiler/frontend/eval/names.h"
#include "compiler/frontend/resolve/scope.h"

namespace herdc::sema {
namespace {

/// Adds a member for `decl`. If the name is taken, which is reported elsewhere, returns the existing member.
Member& declare_member(const BlockDecl& decl, DeclId owner, Members& members) {
  auto& member = members[decl.name.text];
  if (member.decl == nullptr) {
    member.decl = &decl;
    member.owner = owner;
  }
  return member;
}

void declare_owned_members(Evaluator& ev, DeclId id) {
  auto& members = ev.instances()[id].members;
  for (const auto& layer : ev.instance(id).layers) {
    for (const auto* owned : layer.decl->owned) {
      if (const auto known = members.find(owned->name.text); known != members.end()) {
        ev.sink()
            .report(catalog::duplicate_name, owned->name.span, owned->name.text)
            .with_note(known->second.decl->name.span, "already declared here, in a lower layer");
      }
      declare_member(*owned, id, members);
    }
  }
}

/// Returns the prefix of the default name of an instance of `decl`.
std::string name_prefix(Evaluator& ev, const BlockDecl& decl, DeclId owner) {
  if (!owner.valid()) return decl.module->is_library() ? decl.module->name + "-" : "";
  if (ev.instance(owner).kind() == schema::BlockType::cluster) return "";  // It has its own directory.
  return replace_all(emitted_name(ev, owner), ".", "-") + "-";
}

/// Completes `instance` with its names, layers and members, and adds it. Returns an invalid id if the
/// instance limit is exceeded.
DeclId add_instance(Evaluator& ev, Instance instance) {
  const auto& decl = *instance.decl;
  if (const auto limit = ev.budget().limits().instances; ev.instances().size() >= limit) {
    ev.budget().exceed(decl.name.span, fmt::format("{} declarations", limit), "instances");
    return {};
  }
  for (const auto* component : lower_layers(decl)) instance.layers.push_back({component, {}});
  instance.layers.push_back({&decl, instance.owner});
  const auto& name = decl.name.text;
  instance.path =
      (instance.owner.valid() ? ev.instance(instance.owner).path + "." : decl.module->prefix()) + name;
  instance.default_name = name_prefix(ev, decl, instance.owner) + name.substr(name.starts_with('_') ? 1 : 0);
  if (!instance.key.empty()) {
    instance.path += "[\"" + instance.key + "\"]";
    instance.default_name += "-" + instance.key;
  }
  const auto id = ev.instances().add(std::move(instance));
  add_change_layers(ev, id);
  declare_owned_members(ev, id);
  return id;
}

/// Evaluates the `if` of `decl`. Sets `origin` to the span of its name, derived from the condition.
std::optional<bool> header_condition(Evaluator& ev, const BlockDecl& decl, const Frame& frame, Span& origin) {
  ev.provenance().begin();
  const auto enabled = decl.block == nullptr ? true : is_block_enabled(ev, *decl.block, frame);
  origin = ev.provenance().end(decl.name.span);
  return enabled;
}

/// Creates the instance of a member without `for`. Returns false after an error.
bool create_single(Evaluator& ev, Member& member, const Frame& frame) {
  Instance instance{member.decl, member.owner, "", {}};
  const auto enabled = header_condition(ev, *member.decl, frame, instance.origin);
  if (enabled.value_or(false)) member.single = add_instance(ev, std::move(instance));
  return enabled.has_value();
}

/// Creates the elements of a collection. Returns false after an error, which may leave some of them out.
bool create_elements(Evaluator& ev, Member& member, const ast::ForClause& loop, const Frame& frame) {
  const auto source = evaluate(ev, loop.source, frame);
  const auto iterations = source ? iterate(ev, loop, *source, frame) : std::nullopt;
  if (!iterations) return false;
  for (const auto& [first, second] : *iterations) {
    Span origin;
    const auto enabled =
        header_condition(ev, *member.decl, LoopScope(loop, first, second, frame).frame(), origin);
    if (!enabled) return false;
    if (!*enabled) continue;
    const auto key = element_key(ev, first, loop.source.span, frame);
    if (!key) return false;
    if (const auto* removal = find_removal(ev, *member.decl, *key, member.owner)) {
      member.removed_elements[*key] = removal->span;
      continue;
    }
    // The keys usually ascend.
    const bool is_last = member.elements.empty() || natural_less(member.elements.rbegin()->first, *key);
    if (const auto existing = is_last ? member.elements.end() : member.elements.find(*key);
        existing != member.elements.end()) {
      ev.report(frame, catalog::duplicate_key, loop.source.span, *key)
          .with_note(ev.instance(existing->second).loop_variables.front().second.span,
                     "first produced by this element")
          .with_note(first.span, "produced again by this element")
          .with_hint("the keys of a collection become the names of its elements, so they must be unique");
      return false;
    }
    Instance instance{member.decl, member.owner, *key, {{loop.first.text, first}}};
    if (loop.second) instance.loop_variables.emplace_back(loop.second->text, second);
    const auto id = add_instance(ev, std::move(instance));
    if (!id.valid()) return false;
    ev.instances()[id].origin = ev.provenance().derive(origin, {first.span});
    member.elements.emplace_hint(member.elements.end(), *key, id);
  }
  return true;
}

/// Creates the instances of `member` and of everything that they own.
void expand_member(Evaluator& ev, Member& member) {
  if (std::exchange(member.expanded, true)) return;  // declared twice
  evaluate_header(ev, member, member.decl->name.span);
  const auto expand_owned = [&](DeclId id) {
    for (auto& [name, owned] : ev.instances()[id].members) expand_member(ev, owned);
  };
  if (member.single.valid()) expand_owned(member.single);
  for (const auto& [key, id] : member.elements) expand_owned(id);
}

/// Returns the project's components that have no instance and are not the base of another such component.
std::vector<const BlockDecl*> unused_components(const Evaluator& ev) {
  std::set<const BlockDecl*> used;
  for (const auto& instance : ev.instances()) {
    for (const auto& layer : instance.layers) {
      if (layer.decl->is_component()) used.insert(layer.decl);
    }
  }
  std::vector<const BlockDecl*> unused;
  for (const auto& decl : ev.symbols().project->block_decls) {
    if (decl.is_component() && !used.contains(&decl)) unused.push_back(&decl);
  }
  std::set<const BlockDecl*> bases;
  for (const auto* component : unused) bases.insert(component->component);
  std::erase_if(unused, [&](const auto* component) { return bases.contains(component); });
  return unused;
}

/// Evaluates each unused component in a trial instance without params. Values that need a param fail
/// silently.
void check_unused_components(Evaluator& ev) {
  ev.instances().begin_trials();
  const DeclId first{static_cast<std::uint32_t>(ev.instances().size())};
  Members trials;
  for (const auto* component : unused_components(ev)) {
    expand_member(ev, declare_member(*component, {}, trials));
  }
  for (auto id = first; id.index < ev.instances().size(); ++id.index) {
    const auto& instance = ev.instance(id);
    for (const auto field : schema::info(instance.kind()).fields) evaluate_field_on_all_hosts(ev, id, field);
    instance.for_each_item<ast::Binding>(
        id, [&](const ast::Binding& binding, const Frame& scope) { check_binding(ev, binding, scope); });
  }
  for (auto id = first; id.index < ev.instances().size(); ++id.index) {
    for (const auto& layer : ev.instance(id).layers) check_targets(ev, *layer.decl, id);
  }
}

}  // namespace

// A header can refer to any declaration, so all names are declared before the first header is evaluated.
void instantiate_program(Evaluator& ev) {
  HERDC_ASSERT(ev.instances().size() == 0, "a program is instantiated once");
  const auto& symbols = ev.symbols();
  std::vector<Member*> members;
  const auto declare_all = [&](const Module& module) {
    for (const auto* decl : module.declarations) {
      members.push_back(&declare_member(*decl, {}, ev.instances().top_level(module)));
    }
  };
  for (const auto& [name, library] : symbols.standard) declare_all(*library);
  for (const auto& [root, package] : symbols.packages) declare_all(*package);
  declare_all(*symbols.project);
  for (auto* member : members) expand_member(ev, *member);

  if (symbols.environment != nullptr) check_targets(ev, *symbols.environment, {});
  for (DeclId id{0}; id.index < ev.instances().size(); ++id.index) {
    for (std::size_t layer = 0; layer < ev.instance(id).layers.size(); ++layer) {
      check_targets(ev, *ev.instance(id).layers[layer].decl, id);
      check_removed_fields(ev, id, layer);
    }
  }
  check_unused_components(ev);
}

bool evaluate_header(Evaluator& ev, Member& member, Span span) {
  const auto& decl = *member.decl;
  const auto compute = [&]() -> EvalResult {
    ev.context() = {.in_header = true, .dependencies = &member.header.dependencies};
    const Frame frame{decl.module, decl.parent, member.owner};
    const auto* loop = loop_of(decl);
    member.collection = loop != nullptr;
    if (const auto* removal = find_removal(ev, decl, "", member.owner)) {
      member.removed = removal->span;
    } else {
      member.broken =
          !(loop != nullptr ? create_elements(ev, member, *loop, frame) : create_single(ev, member, frame));
    }
    return Value{{}, decl.name.span};  // The span collects the provenance of the header.
  };
  const std::string_view owner = member.owner.valid() ? ev.instance(member.owner).path : std::string_view();
  ev.run(member.header, {owner, decl.name.text}, span, std::cref(compute));
  return member.header.state == Thunk::State::done;
}

DeclId instantiate_test(Evaluator& ev, const BlockDecl& test) {
  return add_instance(ev, {&test, {}, "", {}});
}

std::set<std::string> tree_names(Evaluator& ev) {
  std::set<std::string> trees;
  const auto& environments = ev.symbols().project->environments;
  for (const auto cluster : ev.instances().clusters()) {
    const auto name = emitted_name(ev, cluster);
    if (environments.empty()) trees.insert(name);
    for (const auto* environment : environments) trees.insert(tree_name(name, value_of_name(*environment)));
  }
  return trees;
}

}  // namespace herdc::sema
