#include "compiler/backend/docker/declared_moves.h"

#include <algorithm>

#include "compiler/backend/api/data_changes.h"

namespace herdc::docker {
namespace {

using MountsByHostName = std::map<std::string, std::vector<model::HostMount>>;

MountsByHostName mounts_by_host_name(const model::Model& model) {
  MountsByHostName mounts;
  auto by_host = model::mounts_by_host(model);
  for (std::uint32_t i = 0; i < by_host.size(); ++i) {
    std::ranges::move(by_host[i], std::back_inserter(mounts[model.hosts[model::HostId{i}].name]));
  }
  return mounts;
}

bool is_in_use(const MountsByHostName& mounts, const model::DataLocation& location) {
  return mounts.contains(location.host) &&
         std::ranges::count(mounts.at(location.host), location.storage, &model::HostMount::path) > 0;
}

}  // namespace

DeclaredMoves::DeclaredMoves(const backend::Transition& transition)
    : before_(transition.before.model),
      after_(transition.after.model),
      old_mounts_(mounts_by_host_name(before_)),
      new_mounts_(mounts_by_host_name(after_)),
      left_(backend::newly_left_locations(transition)) {
  const auto earlier = model::relocations_of(before_);
  for (const auto& relocation : model::relocations_of(after_)) {
    if (relocation.action == model::Relocation::Action::leave) continue;
    for (const auto& location : relocation.from) {
      const auto is_same = [&](const auto& old) {
        return old.action == relocation.action && old.from.contains(location);
      };
      if (is_in_use(old_mounts_, location) && std::ranges::none_of(earlier, is_same)) {
        add(relocation, location);
      }
    }
  }
}

void DeclaredMoves::add(const model::Relocation& relocation, const model::DataLocation& location) {
  using enum model::Relocation::Action;
  // A deployment never overwrites data, so it needs a location that is new.
  if (std::ranges::all_of(relocation.to, [&](const auto& to) { return is_in_use(old_mounts_, to); })) return;
  if (relocation.action == move && !can_reach(location.host)) return;
  carried_.emplace(location, relocation.volume);
  if (relocation.action == move) add_companions(location);
}

void DeclaredMoves::add_companions(const model::DataLocation& moved) {
  const auto& mounts = old_mounts_.at(moved.host);
  for (const auto& user : mounts) {
    if (user.path != moved.storage) continue;
    for (const auto& other : mounts) {
      const model::DataLocation location{moved.host, other.path};
      if (other.service != user.service || other.read_only || is_in_use(new_mounts_, location)) continue;
      if (companions_.insert(location).second) add_companions(location);
    }
  }
}

bool DeclaredMoves::accounts_for(const model::DataLocation& old, model::DeclId volume) const {
  if (is_left(old) || carried_.contains({old, after_[volume].name})) return true;
  // A location that the block of another volume names does not come to this one.
  return companions_.contains(old) &&
         std::ranges::none_of(carried_, [&](const auto& entry) { return entry.first == old; });
}

std::string DeclaredMoves::advice(const model::HostMount& old, const model::Declaration& volume,
                                  model::Relocation::Action action) const {
  model::Relocation relocation{volume.name, action, {}};
  for (const auto& [host, mounts] : old_mounts_) {
    for (const auto& mount : mounts) {
      if (mount.service != old.service || mount.container != old.container) continue;
      const auto is_same = [&](const model::HostMount& now) {
        return now.path == mount.path && now.container == mount.container && !now.read_only &&
               after_[now.service].name == before_[mount.service].name;
      };
      if (!can_reach(host) || std::ranges::none_of(new_mounts_.at(host), is_same)) {
        relocation.from.insert({host, mount.path});
      }
    }
  }
  return backend::relocation_advice(after_, relocation);
}

}  // namespace herdc::docker
