#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "compiler/eval/loops.h"
#include "compiler/resolve/scope.h"

namespace herdc::sema {
namespace {

std::string_view emitted_part(std::string_view name) {
  return name.starts_with('_') ? name.substr(1) : name;
}

Member& declare(const BlockDecl& blueprint, DeclId owner, std::map<std::string, Member>& members) {
  auto& member = members[blueprint.name.text];
  if (member.blueprint != nullptr) return member;  // declared twice: reported by name
  member.blueprint = &blueprint;
  member.owner = owner;
  return member;
}

}  // namespace

std::size_t Evaluator::prepare() {
  instantiate();
  const auto count = entities_.size();
  check_unused_components();
  evaluate_unread();
  return count;
}

/// Headers read which other declarations there are, wherever those stand: all names come first, and a header
/// is evaluated when it is asked for.
void Evaluator::instantiate() {
  std::vector<const Module*> homes;
  for (const auto& [module, home] : outline_.standard) homes.push_back(home.get());
  for (const auto& [root, home] : outline_.packages) homes.push_back(home.get());
  homes.push_back(outline_.project.get());
  std::vector<Member*> members;
  for (const auto* home : homes)
    for (const auto* blueprint : home->declarations) members.push_back(&declare(*blueprint, {}, top_[home]));
  for (auto* member : members) create(*member);
  check_targets();
}

/// With everything that it owns.
void Evaluator::create(Member& member) {
  if (std::exchange(member.created, true)) return;  // declared twice
  context_ = {};
  settle(member, member.blueprint->name.span);
  if (member.single.valid()) create_owned(member.single);
  for (const auto& [key, id] : member.elements) create_owned(id);
}

void Evaluator::create_owned(DeclId id) {
  for (auto& [name, member] : entities_[id.index].members) create(member);
}

/// Evaluates the header, unless that is done. False, with a diagnostic, when it asks for itself.
bool Evaluator::settle(Member& member, Span place) {
  const auto& name = member.blueprint->name.text;
  auto& header = member.header;
  if (header.state == Thunk::State::done) return true;
  const std::string_view owner = member.owner.valid() ? entity(member.owner).path : std::string_view();
  run(header, {owner, name}, place, [&]() -> EvalResult {
    context_ = {};
    context_.header = true;
    context_.slot = &header;
    make(member);
    return Value{{}, member.blueprint->name.span};  // so that its place knows why it is there
  });
  return header.state == Thunk::State::done;
}

void Evaluator::make(Member& member) {
  const auto& blueprint = *member.blueprint;
  if (loop_of(blueprint) != nullptr) {
    member.collection = true;
    member.broken = !create_collection(blueprint, member);
  } else if (const auto* removal = removal_of(blueprint, "", member.owner)) {
    member.removed = removal->span;
  } else {
    readings_.begin();
    const auto there = header_condition(blueprint, {blueprint.home, blueprint.parent, member.owner, nullptr});
    const auto origin = readings_.end(blueprint.name.span);
    member.broken = !there;
    if (there.value_or(false)) member.single = add_entity(blueprint, member.owner, "", {});
    if (member.single.valid()) entities_[member.single.index].origin = origin;
  }
}

std::optional<bool> Evaluator::header_condition(const BlockDecl& blueprint, const Frame& frame) {
  if (blueprint.block == nullptr || !blueprint.block->condition) return true;
  return condition(*blueprint.block->condition, "the `if` of a block", frame);
}

/// False after a diagnostic: then not all of its elements are there.
bool Evaluator::create_collection(const BlockDecl& blueprint, Member& member) {
  const auto owner = member.owner;
  if (const auto* removal = removal_of(blueprint, "", owner)) {
    member.removed = removal->span;
    return true;
  }
  const auto& loop = *loop_of(blueprint);
  const Frame outer{blueprint.home, blueprint.parent, owner, nullptr};
  const auto source = evaluate(loop.source, outer);
  if (!source) return false;
  const auto items = iterate(*this, *source, loop.second.has_value(), loop.source.span, outer);
  if (!items) return false;
  for (const auto& [first, second] : *items) {
    const Local key_local{loop.first.text, &first, nullptr};
    const Local value_local{loop.second ? loop.second->text : std::string_view{}, &second, &key_local};
    const Frame inner{blueprint.home, blueprint.parent, owner, loop.second ? &value_local : &key_local};
    readings_.begin();
    const auto there = header_condition(blueprint, inner);
    const auto origin = readings_.end(blueprint.name.span);
    if (!there) return false;
    if (!*there) continue;
    const auto key = element_key(*this, first, loop.source.span, outer);
    if (!key) return false;
    if (const auto* removal = removal_of(blueprint, *key, owner)) {
      member.removed_elements[*key] = removal->span;
      continue;
    }
    if (const auto made = member.elements.find(*key); made != member.elements.end()) {
      report(outer, catalog::duplicate_key, loop.source.span, *key)
          .with_note(entity(made->second).loop.front().second.span, "it is the key of this element")
          .with_note(first.span, "and of this one")
          .with_hint("the keys of a collection are its elements' names");
      return false;
    }
    std::vector<std::pair<std::string, Value>> variables{{loop.first.text, first}};
    if (loop.second) variables.emplace_back(loop.second->text, second);
    const auto id = add_entity(blueprint, owner, *key, std::move(variables));
    if (!id.valid()) return false;
    entities_[id.index].origin = readings_.derive(origin, {first.span});
    member.elements[*key] = id;
  }
  return true;
}

DeclId Evaluator::add_entity(const BlockDecl& blueprint, DeclId owner, std::string key,
                             std::vector<std::pair<std::string, Value>> loop) {
  if (entities_.size() == budget_.limits().instances) {
    budget_.exceed(blueprint.name.span, fmt::format("{} declarations", budget_.limits().instances),
                   "instances");
    return {};
  }
  const DeclId id{static_cast<std::uint32_t>(entities_.size())};
  Instance entity{&blueprint, {}, owner, std::move(loop), key, {}, {}, {}};
  for (const auto* component : chain_of(blueprint)) entity.layers.push_back({component, {}});
  entity.layers.push_back({&blueprint, owner});
  const bool library = blueprint.home->is_library() && !owner.valid();
  const auto prefix = owner.valid() ? this->entity(owner).path + "." : blueprint.home->prefix();
  const bool in_cluster = owner.valid() && this->entity(owner).blueprint->kind == schema::BlockType::cluster;
  const auto name_prefix = in_cluster      ? ""  // each has a tree of its own
                           : owner.valid() ? replace_all(emitted_name(owner), ".", "-") + "-"
                           : library       ? blueprint.home->module + "-"
                                           : "";
  entity.path = prefix + blueprint.name.text;
  entity.default_name = name_prefix + std::string(emitted_part(blueprint.name.text));
  if (!key.empty()) {
    entity.path += "[\"" + key + "\"]";
    entity.default_name += "-" + key;
  }
  entities_.push_back(std::move(entity));
  if (blueprint.kind == schema::BlockType::cluster && !is_trial(id)) clusters_.push_back(id);
  add_changes(id);
  declare_owned(id);
  return id;
}

namespace {

/// Components that nobody is made from, those first that others are not made from either.
std::vector<const BlockDecl*> unused_components(const Module& home, const std::deque<Instance>& entities) {
  std::set<const BlockDecl*> used;
  for (const auto& entity : entities)
    for (const auto& layer : entity.layers)
      if (layer.blueprint->is_component()) used.insert(layer.blueprint);
  std::vector<const BlockDecl*> unused;
  for (const auto& blueprint : home.blueprints)
    if (blueprint.is_component() && !used.contains(&blueprint)) unused.push_back(&blueprint);
  std::set<const BlockDecl*> bases;
  for (const auto* component : unused) bases.insert(component->component);
  std::erase_if(unused, [&](const auto* component) { return bases.contains(component); });
  return unused;
}

}  // namespace

/// A component without an instance is tried as a declaration that is made from it and gives no params: what
/// needs one of them has no value, and no message.
void Evaluator::check_unused_components() {
  first_trial_ = entities_.size();
  std::map<std::string, Member> trials;
  for (const auto* component : unused_components(*outline_.project, entities_)) {
    declare(*component, {}, trials);
    create(trials.at(component->name.text));  // all headers before any field, as with declarations
  }
  for (auto i = first_trial_; i < entities_.size(); ++i) try_fields(DeclId{static_cast<std::uint32_t>(i)});
  for (auto i = first_trial_; i < entities_.size(); ++i)
    for (const auto& layer : entities_[i].layers)
      check_targets(*layer.blueprint, DeclId{static_cast<std::uint32_t>(i)});
}

void Evaluator::try_fields(DeclId id) {
  for (const auto field : schema::info(entity(id).blueprint->kind).fields) field_on_all_hosts(id, field);
  for (const auto& layer : entity(id).layers)
    for (const auto& item : layer.blueprint->body->items)
      if (const auto* let = std::get_if<ast::Binding>(&item.node)) binding(id, *let);
}

DeclId Evaluator::cluster_around(DeclId id) const {
  while (id.valid() && entity(id).owner.valid()) id = entity(id).owner;
  if (id.valid() && entity(id).blueprint->kind == schema::BlockType::cluster) return id;
  return clusters_.size() == 1 ? clusters_.front() : DeclId{};
}

void Evaluator::declare_owned(DeclId id) {
  auto& members = entities_[id.index].members;
  for (const auto& layer : entity(id).layers)
    for (const auto* owned : layer.blueprint->owned) {
      if (const auto known = members.find(owned->name.text); known != members.end())
        sink_.report(catalog::duplicate_name, owned->name.span, owned->name.text)
            .with_note(known->second.blueprint->name.span, "a layer below declares it here");
      declare(*owned, id, members);
    }
}

std::set<std::string> trees_of(Evaluator& evaluator) {
  std::set<std::string> trees;
  const auto& environments = evaluator.outline().project->environments;
  for (const auto cluster : evaluator.clusters()) {
    const auto name = evaluator.emitted_name(cluster);
    if (environments.empty()) trees.insert(name);
    for (const auto* environment : environments) trees.insert(tree_name(name, environment->name.text));
  }
  return trees;
}

}  // namespace herdc::sema
