#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/eval/loops.h"

/// Layers above a block's own body: what instances around it change, and what the environment changes.
namespace herdc::sema {
namespace {

/// The body in which a change begins: one layer writes a field once, however deep its changes are nested.
const BlockDecl* root_of(const BlockDecl& change) {
  const auto* at = change.parent;
  while (at->role == BlockDecl::Role::change) at = at->parent;
  return at;
}

using Places = std::vector<std::pair<std::string, Span>>;

/// `memory`, `env.LOG_LEVEL`: what a body writes, with the places.
void collect_written(const ast::Body& body, const std::string& prefix, Places& places) {
  for (const auto& item : body.items) {
    if (const auto* field = std::get_if<ast::Field>(&item.node)) {
      const auto* name = std::get_if<ast::Name>(&field->key.value);
      const auto* text = name != nullptr ? nullptr : std::get<ast::Text>(field->key.value).constant();
      if (name != nullptr || text != nullptr)
        places.emplace_back(prefix + (name != nullptr ? name->text : *text), field->key.span);
    } else if (const auto* block = std::get_if<ast::Block>(&item.node); block != nullptr && !block->label) {
      collect_written(block->body, fmt::format("{}{}.", prefix, block->kind.text), places);
    }
  }
}

/// Several changes of one layer are about the same block.
void refuse_written_twice(const std::vector<const BlockDecl*>& changes, DiagnosticSink& sink) {
  if (changes.size() < 2) return;
  std::map<std::string, Span> written;
  for (const auto* change : changes) {
    std::map<std::string, Span> here;  // twice in one body: reported by resolve
    Places places;
    collect_written(*change->body, "", places);
    for (const auto& [name, span] : places) here.emplace(name, span);
    for (const auto& [name, span] : here) {
      const auto [known, fresh] = written.emplace(name, span);
      if (!fresh)
        sink.report(catalog::field_written_twice, span, name)
            .with_note(known->second, "the same layer writes it here first");
    }
  }
}

}  // namespace

/// Inner instances first, then the environment: `change every KIND`, then `change X`.
void Evaluator::add_changes(DeclId id) {
  const auto& blueprint = *entity(id).blueprint;
  const auto key = entity(id).key;
  const auto owner = entity(id).owner;
  const bool library = blueprint.home->is_library() && !owner.valid();
  std::vector<Layer> instances, every, named;
  const auto add = [&](const BlockDecl& body, DeclId at, bool environment) {
    const Frame frame{body.home, &body, at, nullptr};
    for (const auto* change : body.changes)
      if (change->is_for_every() ? change->kind == blueprint.kind && !library
                                 : is_target(change->target, blueprint, key, owner, at, frame))
        (change->is_for_every() ? every
         : environment          ? named
                                : instances)
            .push_back({change, at, environment});
  };
  for (DeclId at = owner; at.valid(); at = entity(at).owner)
    for (const auto& layer : entity(at).layers) add(*layer.blueprint, at, layer.environment);
  if (outline_.environment != nullptr) add(*outline_.environment, {}, true);
  auto& layers = entities_[id.index].layers;
  for (const auto* group : {&instances, &every, &named}) {
    std::map<const BlockDecl*, std::vector<const BlockDecl*>> by_root;
    for (const auto& layer : *group) by_root[root_of(*layer.blueprint)].push_back(layer.blueprint);
    for (const auto& [root, changes] : by_root) refuse_written_twice(changes, sink_);
    layers.insert(layers.end(), group->begin(), group->end());
  }
}

namespace {

/// Of `web["shop"]` and `web[7]` that can be told without evaluating anything.
bool is_plainly_another(const ast::Expr& key, std::string_view element) {
  if (const auto* text = std::get_if<ast::Text>(&key.node))
    return text->constant() != nullptr && *text->constant() != element;
  const auto* number = std::get_if<ast::Number>(&key.node);
  const bool plain = number != nullptr && number->unit.empty() && !number->digits.starts_with('0') &&
                     number->digits.find_first_not_of("0123456789") == std::string::npos;
  return plain && number->digits != element;
}

}  // namespace

/// Whether the block `blueprint`, with that key and owner, is what a path means that begins in `at`.
bool Evaluator::is_target(const Target& target, const BlockDecl& blueprint, std::string_view key,
                          DeclId owner, DeclId at, const Frame& frame) {
  if (target.blueprint != &blueprint) return false;
  std::string name = blueprint.name.text, element(key);
  for (auto step = target.path.rbegin(); step != target.path.rend(); ++step) {
    if (step->name != name) return false;
    if (step->key != nullptr && is_plainly_another(*step->key, element)) return false;
    if (step->key != nullptr && target_key(*step, frame) != element) return false;
    if (step + 1 == target.path.rend()) return owner == at;
    if (!owner.valid()) return false;
    name = entity(owner).blueprint->name.text;
    element = entity(owner).key;
    owner = entity(owner).owner;
  }
  return false;
}

std::optional<std::string> Evaluator::target_key(const Target::Step& step, const Frame& frame) {
  const Context outer = context_;
  context_ = {};
  context_.header = true;
  const auto key = evaluate(*step.key, frame);
  context_ = outer;
  return key ? element_key(*this, *key, step.key->span, frame) : std::nullopt;
}

const Removal* Evaluator::removal_of(const BlockDecl& blueprint, std::string_view key, DeclId owner) {
  const auto find = [&](const BlockDecl& body, DeclId at) -> const Removal* {
    const Frame frame{body.home, &body, at, nullptr};
    for (const auto& removal : body.removals) {
      const bool whole =
          key.empty() || removal.target.path.empty() || removal.target.path.back().key != nullptr;
      if (whole && is_target(removal.target, blueprint, key, owner, at, frame)) return &removal;
    }
    return nullptr;
  };
  for (DeclId at = owner; at.valid(); at = entity(at).owner)
    for (const auto& layer : entity(at).layers)
      if (const auto* removal = find(*layer.blueprint, at)) return removal;
  return outline_.environment != nullptr ? find(*outline_.environment, {}) : nullptr;
}

/// Once everything is there: what is changed or removed must be.
void Evaluator::check_targets() {
  if (outline_.environment != nullptr) check_targets(*outline_.environment, {});
  for (std::uint32_t i = 0; i < entities_.size(); ++i) {
    const auto& layers = entities_[i].layers;
    for (std::size_t layer = 0; layer < layers.size(); ++layer) {
      check_targets(*layers[layer].blueprint, DeclId{i});
      for (const auto& removal : layers[layer].blueprint->removals)
        if (!removal.target.field.empty()) check_removed_field(DeclId{i}, layer, removal);
    }
  }
}

void Evaluator::check_targets(const BlockDecl& body, DeclId at) {
  const Frame frame{body.home, &body, at, nullptr};
  for (const auto* change : body.changes) check_target(change->target, at, "change", frame);
  for (const auto& removal : body.removals) check_target(removal.target, at, "remove", frame);
}

/// Each element that a path names exists, or has been removed on purpose.
void Evaluator::check_target(const Target& target, DeclId at, std::string_view verb, const Frame& frame) {
  for (const auto& step : target.path) {
    auto* member = find_member(at, *outline_.project, step.name);
    if (member == nullptr || member->removed.known() || member->broken) return;
    if (!member->collection && !member->single.valid()) {
      member_value(*member, step.span, frame);  // says why
      return;
    }
    at = member->single;
    if (!member->collection) continue;
    if (step.key == nullptr) return;  // all of its elements
    const auto key = target_key(step, frame);
    if (!key || member->removed_elements.contains(*key)) return;
    const auto element = member->elements.find(*key);
    if (element == member->elements.end()) {
      std::vector<std::string> keys;
      for (const auto& [known, id] : member->elements) keys.push_back(known);
      report(frame, catalog::no_such_target, step.key->span, fmt::format("{}[\"{}\"]", step.name, *key), verb)
          .with_hint(suggest(*key, keys, "its elements are"));
      return;
    }
    at = element->second;
  }
}

/// A removal that removes nothing is a mistake: something has another name, or has gone already.
void Evaluator::check_removed_field(DeclId id, std::size_t layer, const Removal& removal) {
  if (entity(id).is_broken()) return;
  const auto& target = removal.target;
  const auto& body = *entity(id).layers[layer].blueprint;
  const auto writes = writes_.of(id, target.field, layer);
  const auto field = schema::find_field(entity(id).blueprint->kind, target.field);
  std::vector<std::string> keys;
  if (target.entry.empty()) {
    if (std::any_of(writes.begin(), writes.end(), [](const Write& w) { return w.frame.home != nullptr; }))
      return;
  } else {
    if (!field || schema::info(*field).type.form != schema::Type::Form::map) return;
    context_ = {};
    const auto there = holding(writes);
    if (!there) return;
    const auto known = known_keys(*there);
    context_ = {};
    if (!known || known->contains(target.entry)) return;
    for (const auto& [key, unused] : *known) keys.push_back(key);
  }
  const auto title = target.entry.empty() ? target.field : fmt::format("{}.{}", target.field, target.entry);
  report({body.home, &body, id, nullptr}, catalog::nothing_to_remove, removal.span, title)
      .with_hint(!keys.empty() ? suggest(target.entry, keys, "its entries are") : "")
      .with_fix(diagnostics::removal_fix(removal.span));
}

/// The collection that has these elements, and lost the one under `key`.
const Member* Evaluator::removed_from(const model::Map& elements, const std::string& key) const {
  const auto same = [](const auto& element, const auto& entry) {
    const auto* id = entry.second.template get<DeclId>();
    return id != nullptr && *id == element.second;
  };
  const auto find = [&](const std::map<std::string, Member>& members) -> const Member* {
    for (const auto& [name, member] : members)
      if (member.removed_elements.contains(key) &&
          std::equal(member.elements.begin(), member.elements.end(), elements.begin(), elements.end(), same))
        return &member;
    return nullptr;
  };
  for (const auto& [home, members] : top_)
    if (const auto* found = find(members)) return found;
  for (const auto& declaration : entities_)
    if (const auto* found = find(declaration.members)) return found;
  return nullptr;
}

}  // namespace herdc::sema
