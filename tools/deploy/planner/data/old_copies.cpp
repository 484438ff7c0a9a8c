#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/planner/data/data_moves.h"

namespace herdc::deploy {
namespace {

/// A line about the state of a volume, and its host.
struct Copy {
  std::string host;
  const VolumeReport* line;
};

std::vector<Copy> reported_copies(const Draft& draft) {
  std::vector<Copy> copies;
  for (const auto& [host, report] : draft.reports) {
    for (const auto* line : report.all<VolumeReport>()) copies.push_back({host, line});
  }
  return copies;
}

/// Returns the services that the source lets mount `storage` on `host`, where `line` has or takes its data.
Names declared_users(const Draft& draft, const VolumeReport& line, const std::string& host,
                     const std::string& storage) {
  Names users;
  const bool is_anonymous = line.resource.starts_with('/') && !storage.starts_with('/');
  for (const auto& service : draft.scope.cluster.services) {
    const auto mounts = mounts_on(service, host);
    const bool keeps_anonymous = is_anonymous && service.name == line.service && service.runs_on(host) &&
                                 std::ranges::count(mounts, line.resource, &Deployment::Mount::target) == 0;
    if (keeps_anonymous || std::ranges::count(mounts, storage, &Deployment::Mount::storage) > 0) {
      users.insert(service.name);
    }
  }
  return users;
}

bool writes_to(const Deployment::Service& service, const std::string& host, const std::string& volume) {
  return service.runs_on(host) && service.volumes.contains(volume);
}

/// Returns whether a copy is restored, and the source declares that volume there. Without the second test, a
/// forged report could have the only copy on another host marked as old.
bool is_credible_restore(const Draft& draft, const Copy& copy) {
  const auto is_declared = [&](const Deployment::Mount& mount) {
    return mount.is_writable && mount.volume == copy.line->resource && mount.storage == copy.line->storage;
  };
  return copy.line->state == "restored" &&
         std::ranges::any_of(draft.scope.cluster.services, [&](const auto& service) {
           return std::ranges::any_of(mounts_on(service, copy.host), is_declared);
         });
}

class OldCopyPlanner {
 public:
  explicit OldCopyPlanner(Draft& draft) : draft_(draft), scope_(draft.scope) {}

  void run() {
    for (const auto& copy : reported_copies(draft_)) {
      if (!scope_.hosts.contains(copy.host)) continue;
      if (copy.line->state == "restored") {
        for (const auto& lost : copy.line->peers) plan_return(copy, lost);
      } else {
        plan_copy(copy);
      }
    }
    for (const auto& move : draft_.moves) {
      for (const auto& volume : move.volumes) {
        if (volume.old_storage.empty()) continue;
        retire_users(move.from, volume.old_storage, move.to);
        if (scope_.deleted_copies.contains(volume.old_name)) {
          add_deletion(move.from, volume.old_name, {.storage = volume.old_storage});
        }
      }
    }

    for (const auto& [host, names] : kept_) {
      draft_.plan.notes.emplace_back(host, describe_unused_copies(names));
    }
    for (const auto& name : scope_.deleted_copies) {
      if (!deleted_.contains(name)) {
        draft_.plan.notes.push_back("no selected host has an old copy of " + name);
      }
    }
  }

 private:
  /// Returns the planned move whose `host` is that of `copy`, and that has its storage as the `member` of a
  /// volume. Returns null if there is none.
  const DataMove* find_move(const Copy& copy, std::string DataMove::* host,
                            std::string DataMove::Volume::* member) const {
    for (const auto& move : draft_.moves) {
      if (move.*host != copy.host) continue;
      for (const auto& volume : move.volumes) {
        const bool is_anonymous = (volume.*member).empty() && volume.name == copy.line->resource &&
                                  volume.service->name == copy.line->service && host == &DataMove::to;
        if (volume.*member == copy.line->storage || is_anonymous) return &move;
      }
    }
    return nullptr;
  }

  /// Returns whether the other side of a move is a host of the cluster that has not reported.
  bool has_unknown_peer(const VolumeReport& line) const {
    return !line.peers.empty() && !scope_.hosts.contains(line.peers.front()) &&
           std::ranges::count(scope_.cluster.hosts, line.peers.front(), &Deployment::Host::name) > 0;
  }

  /// Handles a copy that is old, or that a move or a restore has not finished.
  void plan_copy(const Copy& copy) {
    const auto& line = *copy.line;
    if (is_unfinished(draft_, copy.host, line)) {
      if (line.state == "old") require_continuation(copy);
      return;
    }

    const auto users = declared_users(draft_, line, copy.host, line.storage);
    if (std::ranges::any_of(users, [&](const auto& name) { return scope_.includes(name); })) {
      guard_start(copy);
    }
    if (has_unknown_peer(line)) return guard_unknown_move(copy);
    if (line.state == "old" && !line.peers.empty()) retire_users(copy.host, line.storage, line.peers.front());
    if (users.empty()) delete_or_keep(copy.host, line.resource, line.storage);
  }

  /// Refuses to deploy the service of an unfinished move, unless this deployment finishes that move.
  void require_continuation(const Copy& old) {
    const auto& line = *old.line;
    if (find_move(old, &DataMove::from, &DataMove::Volume::old_storage) == nullptr &&
        scope_.includes(line.service)) {
      draft_.refuse(artifact::advice(
          "the move of {0} from {1} to {2}:{3} is unfinished; deploy that change with `--move {0}` first",
          line.resource, old.host, line.peers.front(), line.peer_storage));
    }
  }

  /// Keeps what a move would need to finish, because only the other host knows whether it has.
  void guard_unknown_move(const Copy& copy) {
    const auto& line = *copy.line;
    const bool removes_users = scope_.prune && !users_of(draft_, copy.host, {line.storage}).empty();
    if (removes_users || scope_.deleted_copies.contains(line.resource)) {
      draft_.refuse(
          {copy.host, fmt::format("this deployment would remove a part of the move of {}, which may be "
                                  "unfinished; it needs {} too",
                                  line.resource, line.peers.front())});
    }
  }

  /// Handles an invalid copy at a place that a service is about to use.
  void guard_start(const Copy& copy) {
    const auto& line = *copy.line;
    const auto& name = line.resource;
    const auto* move = find_move(copy, &DataMove::to, &DataMove::Volume::storage);
    const bool has_source = move != nullptr && !move->is_restore();
    if (scope_.deleted_copies.contains(name) &&
        (has_source || scope_.overrides.changeable_volumes.contains(name))) {
      return add_deletion(copy.host, name, {.storage = line.storage, .makes_room = true});
    }

    if (move != nullptr && move->is_restore() &&
        (line.state == "old" || (line.state == "complete" && !line.peers.empty() && move->from.empty()))) {
      draft_.refuse({copy.host, fmt::format("{} has a copy of {}, which may be better than the backup\n"
                                            "Restore to another path.",
                                            line.storage, name)});
    } else if (line.state == "old") {
      const auto advice =
          has_unknown_peer(line)
              ? "If that host is lost, see \"Use an old copy\" in docs/how-to/move-data.md."
              : artifact::advice("To move the data back, pass `--move {0} --delete-old-copy {0}`.", name);
      draft_.refuse(
          {copy.host,
           fmt::format("{} is an old copy of {}, whose data has moved to {}:{}; use the current source\n{}",
                       line.storage, name, join(line.peers, ", "), line.peer_storage, advice)});
    } else if (move == nullptr) {
      draft_.refuse({copy.host, artifact::advice("the move or the restore of {0} to {1} is unfinished\n"
                                                 "Pass `--move {0}` or `--restore {0}` again.",
                                                 name, line.storage)});
    }
  }

  void delete_or_keep(const std::string& host, const std::string& name, const std::string& storage) {
    if (scope_.deleted_copies.contains(name)) return add_deletion(host, name, {.storage = storage});
    kept_[host].insert(name);
  }

  void add_deletion(const std::string& host, const std::string& name, const DeleteCopy& deletion) {
    deleted_.insert(name);
    draft_.steps.push_back({deletion, host, "delete", {fmt::format("{} in {}", name, deletion.storage)}});
  }

  /// Lets the deployment remove the containers that have used a volume on `host`, and the jobs that have
  /// followed it to `new_host`.
  void retire_users(const std::string& host, const std::string& storage, const std::string& new_host) {
    const auto users = users_of(draft_, host, {storage});
    if (users.empty()) return;
    for (auto& step : draft_.steps) {
      auto* removal = step.as<RemoveService>();
      if (removal == nullptr || step.host != host) continue;
      const auto* service = removal->declared;
      if (std::ranges::count(users, removal->name) > 0 ||
          (service != nullptr && service->job && service->runs_on(new_host))) {
        removal->follows_data = true;
        step.handover = HandoverRole::party;  // a move that fails returns to this container
      }
    }
  }

  /// Handles a host that was lost when `copy` was restored.
  void plan_return(const Copy& copy, const std::string& host) {
    const auto& line = *copy.line;
    if (!scope_.hosts.contains(host) || !draft_.reports.contains(host)) return;
    const auto stays = [&](const auto& service) { return writes_to(service, host, line.resource); };
    if (std::ranges::any_of(scope_.cluster.services, stays)) {
      return draft_.refuse(
          {host, fmt::format("its copy of {} is outdated, because that volume was restored on {}; "
                             "first deploy a source that does not use it on {}",
                             line.resource, copy.host, host)});
    }
    if (!is_credible_restore(draft_, copy)) return;

    // That copy has writes which the backup lacks, so only a later deployment can delete it.
    DataMove move{.from = host, .to = copy.host};
    Names storage;
    for (const auto* mount : draft_.reports.at(host).all<MountReport>()) {
      if (mount->resource != line.resource || !storage.insert(mount->storage).second) continue;
      move.volumes.push_back({.name = line.resource,
                              .storage = line.storage,
                              .old_name = line.resource,
                              .old_service = mount->service,
                              .old_storage = mount->storage});
      retire_users(host, mount->storage, copy.host);
      kept_[host].insert(line.resource);
    }
    move.stopped = users_of(draft_, host, storage);
    draft_.steps.push_back(
        {FenceData{.move = move, .service = line.service, .restored_storage = line.storage},
         host,
         "stop",
         {fmt::format("{} was restored on {} meanwhile", line.resource, copy.host)}});
  }

  Draft& draft_;
  const Scope& scope_;
  std::map<std::string, Names> kept_;  ///< the volumes with an unused copy, by host
  Names deleted_;
};

}  // namespace

const VolumeReport* state_of(const Draft& draft, const std::string& host, const std::string& storage) {
  if (!draft.reports.contains(host)) return nullptr;
  for (const auto* line : draft.reports.at(host).all<VolumeReport>()) {
    if (line->storage == storage) return line;
  }
  return nullptr;
}

bool is_unfinished(const Draft& draft, const std::string& host, const VolumeReport& line) {
  const auto* other = line.peers.empty() ? nullptr : state_of(draft, line.peers.front(), line.peer_storage);
  return other != nullptr && other->peers == Report::Strings{host} && other->peer_storage == line.storage &&
         Names{line.state, other->state} == Names{"complete", "old"};
}

bool was_restored_without(const Draft& draft, const std::string& host, const std::string& volume) {
  return std::ranges::any_of(reported_copies(draft), [&](const Copy& copy) {
    return copy.line->resource == volume && std::ranges::count(copy.line->peers, host) > 0 &&
           is_credible_restore(draft, copy);
  });
}

std::vector<std::string> users_of(const Draft& draft, const std::string& host, const Names& storage) {
  if (!draft.reports.contains(host)) return {};
  Names users;
  for (const auto* mount : draft.reports.at(host).all<MountReport>()) {
    if (storage.contains(mount->storage)) users.insert(mount->service);
  }
  std::vector<std::string> ordered;
  for (const auto& service : draft.scope.cluster.services) {
    if (users.erase(service.name) > 0) ordered.push_back(service.name);
  }
  ordered.insert(ordered.end(), users.begin(), users.end());
  return ordered;
}

std::string describe_unused_copies(const Names& volumes) {
  return artifact::advice("keeps unused data; `herdc deploy --delete-old-copy {}` deletes it",
                          fmt::join(volumes, ","));
}

void find_finished_moves(Draft& draft) {
  for (const auto& [host, line] : reported_copies(draft)) {
    if (line->state == "old" && !line->peers.empty() &&
        !declared_users(draft, *line, line->peers.front(), line->peer_storage).empty()) {
      draft.moved[host].insert(line->resource);
    } else if (is_credible_restore(draft, {host, line})) {
      for (const auto& lost : line->peers) draft.moved[lost].insert(line->resource);
    }
  }
}

void plan_old_copies(Draft& draft) {
  OldCopyPlanner(draft).run();
}

}  // namespace herdc::deploy
