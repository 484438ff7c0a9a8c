#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "compiler/deploy/planner/data_moves.h"
#include "compiler/support/base/text.h"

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

    for (const auto& [host, names] : kept_) draft_.plan.notes.push_back(host + ": " + describe_unused_copies(names));
    for (const auto& name : scope_.deleted_copies) {
      if (!deleted_.contains(name)) {
        draft_.plan.notes.push_back("no selected host has an old copy of " + name);
      }
    }
  }

 private:
  /// Returns the planned move that has `storage` on `host` as a volume's `member`, or null.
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

  /// Returns whether a complete copy has become the valid one, or may have.
  bool may_be_valid(const Copy& copy) const {
    return std::ranges::any_of(reported_copies(draft_), [&](const Copy& other) {
      return other.line->state == "old" && other.line->peers == Report::Strings{copy.host} &&
             other.line->peer_storage == copy.line->storage;
    });
  }

  void plan_copy(const Copy& copy) {
    const auto& line = *copy.line;
    if (line.state == "old" && is_unfinished(draft_, line)) {
      if (find_move(copy, &DataMove::from, &DataMove::Volume::old_storage) == nullptr &&
          scope_.includes(line.service)) {
        draft_.refuse(
            fmt::format("the move of {0} from {1} to {2}:{3} is unfinished; deploy that change with "
                        "`--move {0}` first",
                        line.resource, copy.host, line.peers.front(), line.peer_storage));
      }
      return;
    }
    if (line.state == "complete" && may_be_valid(copy)) return;
    if (line.state == "old" && !line.peers.empty()) retire_users(copy.host, line.storage, line.peers.front());

    const auto users = declared_users(draft_, line, copy.host, line.storage);
    if (users.empty()) return delete_or_keep(copy.host, line.resource, line.storage);
    if (std::ranges::any_of(users, [&](const auto& name) { return scope_.includes(name); })) {
      guard_start(copy);
    }
  }

  /// Handles an invalid copy at a place that a service is about to use.
  void guard_start(const Copy& copy) {
    const auto& line = *copy.line;
    const auto& name = line.resource;
    const auto* move = find_move(copy, &DataMove::to, &DataMove::Volume::storage);
    if (scope_.deleted_copies.contains(name) &&
        (move != nullptr || scope_.changeable_volumes.contains(name))) {
      return add_deletion(copy.host, name, {.storage = line.storage, .makes_room = true});
    }

    if (line.state == "old") {
      draft_.refuse(
          fmt::format("{0}: {1} is an old copy of {2}, whose data has moved to {3}:{4}\nUse the current "
                      "source, or move the "
                      "data back with `--move {2} --delete-old-copy {2}`.",
                      copy.host, line.storage, name, join(line.peers, ", "), line.peer_storage));
    } else if (move == nullptr) {
      draft_.refuse(
          fmt::format("{0}: the move or the restore of {1} to {2} is unfinished\nPass `--move {1}` or "
                      "`--restore {1}` again.",
                      copy.host, name, line.storage));
    } else if (line.state == "complete" && move->from.empty()) {
      draft_.refuse(
          fmt::format("{0}: {1} has a complete copy of {2}, which may be newer than the backup\nFinish its "
                      "move when the old "
                      "host is back, or pass `--delete-old-copy {2}`.",
                      copy.host, line.storage, name));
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
    const auto* service = scope_.cluster.find_service(line.service);
    if (service != nullptr && service->runs_on(host)) {
      return draft_.refuse(
          fmt::format("{0}: its copy of {1} is outdated, because that volume was restored on {2}; first "
                      "deploy a source in "
                      "which {3} does not run on {0}",
                      host, line.resource, copy.host, line.service));
    }

    DataMove move{.from = host, .to = copy.host};
    for (const auto* mount : draft_.reports.at(host).all<MountReport>()) {
      if (mount->service != line.service || mount->resource != line.resource) continue;
      move.volumes = {{.name = line.resource,
                       .storage = line.storage,
                       .old_name = line.resource,
                       .old_service = line.service,
                       .old_storage = mount->storage}};
      move.stopped = users_of(draft_, host, {mount->storage});
      retire_users(host, mount->storage, copy.host);
      if (state_of(draft_, host, mount->storage) == nullptr) {
        delete_or_keep(host, line.resource, mount->storage);
      }
      break;
    }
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

bool is_unfinished(const Draft& draft, const VolumeReport& old) {
  const auto* copy = old.peers.empty() ? nullptr : state_of(draft, old.peers.front(), old.peer_storage);
  return copy != nullptr && copy->state == "complete";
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
  return fmt::format("keeps unused data; `herdc deploy --delete-old-copy {}` deletes it", fmt::join(volumes, ","));
}

void find_finished_moves(Draft& draft) {
  for (const auto& [host, line] : reported_copies(draft)) {
    if (line->state == "old" && !line->peers.empty() &&
        !declared_users(draft, *line, line->peers.front(), line->peer_storage).empty()) {
      draft.moved[host].insert(line->resource);
    } else if (line->state == "restored" && !declared_users(draft, *line, host, line->storage).empty()) {
      for (const auto& lost : line->peers) draft.moved[lost].insert(line->resource);
    }
  }
}

void plan_old_copies(Draft& draft) {
  OldCopyPlanner(draft).run();
}

}  // namespace herdc::deploy
