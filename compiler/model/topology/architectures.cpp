#include "compiler/model/topology/architectures.h"

#include <algorithm>
#include <set>

#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/candidates.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {
namespace {

using model::DeclId;
using schema::BlockType;

}  // namespace

model::Typed<std::string> architecture_field(const model::Declaration& group) {
  if (const auto pool = model::as<model::SlavesView>(group)) return pool.architecture();
  if (const auto target = model::as<model::KubernetesView>(group)) return target.architecture();
  return model::as<model::MachinesView>(group).architecture();
}

std::string architecture_of(const model::Declaration& group) {
  return architecture_field(group).value_or(default_architecture);
}

std::vector<std::string> host_architectures(const model::Model& model, DeclId service) {
  std::set<std::string> found;
  for (const auto host : model.hosts_of(service)) {
    found.insert(architecture_of(model[model.hosts[host].machines]));
  }
  return {found.begin(), found.end()};
}

std::string platform_architecture(std::string_view platform) {
  const auto parts = split(platform, "/");
  return parts.size() > 1 ? parts[1] : "";
}

Architectures::Architectures(const model::Model& model) {
  std::set<std::string> declared;
  for (const auto kind : {BlockType::machines, BlockType::slaves, BlockType::kubernetes}) {
    for (const auto id : model.of_kind(kind)) declared.insert(architecture_of(model[id]));
  }
  if (declared.size() == 1) fallback_ = {*declared.begin()};
  if (declared.size() <= 1) return;

  const auto needs = model::dependencies(
      model, [](const model::Edge& edge) { return edge.kind == model::EdgeKind::builds; });
  // Adds an architecture to `user`, and to all images that it needs directly or indirectly.
  const auto add = [&](DeclId user, const std::string& architecture) {
    for (const auto id : needs.reachable_from({user})) {
      if (std::ranges::count(mixed_[id], architecture) == 0) mixed_[id].push_back(architecture);
    }
  };
  Candidates schedulers(model);
  for (const auto kind : {BlockType::app, BlockType::job}) {
    for (const auto id : model.of_kind(kind)) {
      auto found = schedulers.architectures(model[id]);
      if (found.empty()) found = {default_architecture};
      for (const auto& architecture : found) add(id, architecture);
    }
  }
  for (const auto id : model.of_kind(BlockType::service)) {
    for (const auto& architecture : host_architectures(model, id)) add(id, architecture);
  }
  for (const auto id : model.of_kind(BlockType::image)) {  // an unused image needs its parents too
    if (!mixed_.contains(id)) add(id, default_architecture);
  }
}

const std::vector<std::string>& Architectures::of(DeclId id) const {
  const auto found = mixed_.find(id);
  return found == mixed_.end() ? fallback_ : found->second;
}

}  // namespace herdc::topology
