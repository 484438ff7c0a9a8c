#include "compiler/frontend/eval/instance.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/instances.h"
#include "compiler/support/base/assert.h"

namespace herdc::sema {

bool Instance::is_broken() const {
  return (decl->from != nullptr && decl->component == nullptr) ||
         std::ranges::any_of(layers, [](const Layer& layer) { return layer.decl->broken; });
}

std::string Instance::title() const {
  return fmt::format("{} `{}`", schema::info(kind()).name, path);
}

DeclId InstanceTable::add(Instance instance) {
  const DeclId id{static_cast<std::uint32_t>(size())};
  HERDC_ASSERT(!instance.owner.valid() || instance.owner < id, "an owner is created before its members");
  if (instance.kind() == schema::BlockType::cluster && !is_trial(id)) clusters_.push_back(id);
  instances_.push_back(std::move(instance));
  return id;
}

DeclId InstanceTable::cluster_of(DeclId id) const {
  while (id.valid() && (*this)[id].owner.valid()) id = (*this)[id].owner;
  if (id.valid() && (*this)[id].kind() == schema::BlockType::cluster) return id;
  return clusters_.size() == 1 ? clusters_.front() : DeclId{};
}

DeclId InstanceTable::host_domain_of(DeclId id) const {
  for (; id.valid(); id = (*this)[id].owner) {
    const auto kind = (*this)[id].kind();
    if (kind == schema::BlockType::service || kind == schema::BlockType::job || schema::defines_hosts(kind)) {
      return id;
    }
  }
  return {};
}

Member* InstanceTable::find_member(DeclId owner, const Module& module, std::string_view name) {
  auto& members = owner.valid() ? (*this)[owner].members : top_level(module);
  const auto found = members.find(name);
  return found == members.end() ? nullptr : &found->second;
}

Member* InstanceTable::visible_member(std::string_view name, const Frame& frame) {
  DeclId id = frame.instance;
  for (const auto* decl = frame.decl; decl != nullptr && id.valid(); decl = decl->parent) {
    if (decl->names.contains(name)) return find_member(id, *decl->module, name);
    const auto& layers = (*this)[id].layers;
    if (const auto layer = std::ranges::find(layers, decl, &Layer::decl); layer != layers.end()) {
      id = layer->enclosing;
    }
  }
  return frame.module != nullptr ? find_member({}, *frame.module, name) : nullptr;
}

const Member* InstanceTable::find_collection_without(const model::Map& elements,
                                                     const std::string& key) const {
  const auto is_same = [](const auto& element, const auto& entry) {
    const auto* id = entry.second.template get<DeclId>();
    return id != nullptr && *id == element.second;
  };
  const auto find_in = [&](const Members& members) -> const Member* {
    for (const auto& [name, member] : members) {
      if (member.removed_elements.contains(key) && std::ranges::equal(member.elements, elements, is_same)) {
        return &member;
      }
    }
    return nullptr;
  };
  for (const auto& [module, members] : top_level_) {
    if (const auto* found = find_in(members)) return found;
  }
  for (const auto& instance : instances_) {
    if (const auto* found = find_in(instance.members)) return found;
  }
  return nullptr;
}

void InstanceTable::note_instance(DeclId id, Span span, diagnostics::Diagnostic& diagnostic) const {
  std::vector<model::InstanceInfo> blocks;
  for (; id.valid(); id = (*this)[id].owner) {
    const auto& instance = (*this)[id];
    model::InstanceInfo block{
        instance.title(), instance.path, instance.default_name, instance.decl->name.span, {}, {}};
    for (const auto& layer : instance.layers) {
      if (layer.decl != instance.decl) {
        (layer.decl->is_component() ? block.components : block.changes).push_back(layer.decl->body->span);
      }
    }
    blocks.push_back(std::move(block));
  }
  model::note_instances(blocks, span, diagnostic);
}

}  // namespace herdc::sema
