#include "tools/deploy/planner/data/data_moves.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/planner/data/moved_names.h"

namespace herdc::deploy {
namespace {

using Service = Deployment::Service;
using Mount = Deployment::Mount;

/// A volume of a container, which the source declares in another place.
struct Departure {
  std::string from, to;  ///< `to` is empty unless the service has exactly one new host
  DataMove::Volume volume;
  bool is_committed = false;

  model::DataLocation origin() const { return {from, volume.old_storage}; }
};

/// Returns the first writable mount of a service on a host whose `member` has a value, or null.
const Mount* find_writable(const Service& service, const std::string& host, std::string Mount::* member,
                           const std::string& value) {
  for (const auto& mount : mounts_on(service, host)) {
    if (mount.is_writable && mount.*member == value) return &mount;
  }
  return nullptr;
}

/// Returns the first service that writes to a volume, or else the first such job. If `host` is not empty, it
/// must run there.
const Service* writer_of(const Deployment& cluster, const std::string& volume, const std::string& host = "") {
  const Service* job = nullptr;
  for (const auto& service : cluster.services) {
    if (!service.volumes.contains(volume) || (!host.empty() && !service.runs_on(host))) continue;
    if (!service.job) return &service;
    if (job == nullptr && service.guards.empty()) job = &service;
  }
  return job;
}

bool has_name(const DataMove::Volume& volume, const std::string& name) {
  return volume.name == name || volume.old_name == name;
}

class MoveFinder {
 public:
  explicit MoveFinder(Draft& draft) : draft_(draft), scope_(draft.scope), cluster_(scope_.cluster) {
    for (const auto& [host, report] : draft.reports) {
      if (!scope_.hosts.contains(host)) continue;
      for (const auto* mount : report.all<MountReport>()) add_departure(host, *mount);
    }
    // A job that was running at its last update has its earlier mounts, so those of services come first.
    std::ranges::stable_partition(departures_, [](const auto& one) { return !one.volume.service->job; });
  }

  void run() {
    for (const auto& name : scope_.moved_volumes) {
      if (!is_known(name)) refuse(fmt::format("`--move`: no service writes to a volume `{}`", name));
      take_departures(name);
    }
    for (const auto& name : scope_.restored_volumes) add_restore(name);
    for (const auto& relocation : scope_.intent.relocations) {
      if (relocation.action == model::Relocation::Action::move) add_declared_move(relocation);
      if (relocation.action == model::Relocation::Action::restore) add_declared_restore(relocation);
    }
    for (auto& move : draft_.moves) finish(move);
  }

 private:
  void refuse(std::string reason) { draft_.refuse(std::move(reason)); }

  bool is_known(const std::string& name) const {
    return name.starts_with('/') || writer_of(cluster_, name) != nullptr || is_departing(name) ||
           std::ranges::any_of(draft_.moved, [&](const auto& entry) { return entry.second.contains(name); });
  }

  bool is_departing(const std::string& name) const {
    const auto is_named = [&](const DataMove::Volume& volume) { return has_name(volume, name); };
    return std::ranges::any_of(departures_, is_named, &Departure::volume) ||
           std::ranges::any_of(draft_.moves,
                               [&](const auto& move) { return std::ranges::any_of(move.volumes, is_named); });
  }

  // --- What has to move ---

  /// Returns the service's only host, or else its only selected host without a container of it, or else "".
  std::string new_host_of(const Service& service) const {
    auto hosts = service.hosts;
    if (hosts.size() > 1) {
      std::erase_if(hosts, [&](const auto& host) {
        const auto* line = draft_.find<ServiceReport>(host, service.name);
        return !scope_.hosts.contains(host) || (line != nullptr && !line->image.empty());
      });
    }
    return hosts.size() == 1 ? hosts.front() : "";
  }

  /// Records a reported mount if the source now has its data on another host or at another path.
  void add_departure(const std::string& host, const MountReport& mount) {
    const auto* state = state_of(draft_, host, mount.storage);
    const bool is_committed =
        state != nullptr && state->state == "old" && is_unfinished(draft_, host, *state);
    if (!mount.is_writable || (state != nullptr && state->state != "restored" && !is_committed)) return;
    if (was_restored_without(draft_, host, mount.resource)) return;
    const auto* service = cluster_.find_service(mount.service);
    // It may have been renamed. A guard has no step before which the switch could happen.
    if (service == nullptr || !service->guards.empty()) service = writer_of(cluster_, mount.resource);
    if (service == nullptr || service->hosts.empty()) return;

    const auto to = service->runs_on(host) ? host : new_host_of(*service);
    const auto& example_host = to.empty() ? service->hosts.front() : to;
    const auto* declared = find_writable(*service, example_host, &Mount::target, mount.target);
    if (declared == nullptr) declared = find_writable(*service, example_host, &Mount::volume, mount.resource);
    const bool is_anonymous = mount.resource == mount.target && !mount.storage.starts_with('/');
    // An anonymous volume follows its service to another host. A declared one moves unless it is in place.
    if (declared == nullptr ? !is_anonymous || to == host
                            : to == host && declared->storage == mount.storage) {
      return;
    }

    DataMove::Volume volume{.name = declared == nullptr ? mount.target : declared->volume,
                            .service = service,
                            .target = declared == nullptr ? mount.target : declared->target,
                            .storage = declared == nullptr ? "" : declared->storage,
                            .old_name = mount.resource,
                            .old_service = mount.service,
                            .old_storage = mount.storage};
    if (is_committed) {
      // Any other destination is refused by `plan_old_copies`.
      if (state->peers.front() != to || (declared != nullptr && state->peer_storage != volume.storage)) {
        return;
      }
      volume.storage = state->peer_storage;
    }
    departures_.push_back({host, to, std::move(volume), is_committed});
    origins_.emplace(departures_.back().volume.name, departures_.back().origin());
  }

  // --- What moves together ---

  /// Makes a move for each host that the volume `name` leaves.
  void take_departures(const std::string& name) {
    // A host could call any volume by the name of a declared one.
    const bool is_declared = writer_of(cluster_, name) != nullptr;
    take_departures_if([&](const Departure& departure) {
      return is_declared ? departure.volume.name == name : has_name(departure.volume, name);
    });
  }

  void take_departures_if(const std::function<bool(const Departure&)>& is_named) {
    for (auto first = std::ranges::find_if(departures_, is_named); first != departures_.end();
         first = std::ranges::find_if(departures_, is_named)) {
      const auto departure = *first;
      departures_.erase(first);
      if (departure.to.empty()) {
        refuse(fmt::format(
            "the data of {} on {} can move only if exactly one of the selected hosts is new to it",
            departure.volume.service->name, departure.from));
        continue;
      }
      if (!is_confirmed(departure)) {
        refuse_unconfirmed(departure);
        continue;
      }
      DataMove move{.from = departure.from, .to = departure.to, .is_committed = departure.is_committed};
      add_volume(move, departure.volume);
      while (take_companion(move)) continue;
      draft_.moves.push_back(std::move(move));
    }
  }

  /// Returns whether more than a host's own report says that it has the data. Otherwise any host could put
  /// its files into the volume of a service elsewhere.
  bool is_confirmed(const Departure& departure) const {
    if (departure.from == departure.to || departure.is_committed) return true;  // the new host agrees
    if (draft_.record.serial == 0 || draft_.record.is_remembered) return true;  // no host has a record
    const auto& volume = departure.volume;
    const auto is_declared = [&](const model::Relocation& relocation) {
      return relocation.volume == volume.name && relocation.from.contains(departure.origin());
    };
    if (std::ranges::any_of(scope_.intent.relocations, is_declared)) return true;
    const auto& recorded = draft_.record.ledger;
    // Another service that had the volume may have been renamed.
    return ledger::runs_on(recorded, volume.service->name, departure.from) ||
           std::ranges::any_of(recorded, [&](const ledger::Entry& entry) {
             return entry.kind == ledger::Kind::data && entry.host == departure.from &&
                    entry.name == volume.name;
           });
  }

  void refuse_unconfirmed(const Departure& departure) {
    refuse(
        fmt::format("{0} reports that it has volume {1}, but the other hosts do not know of its "
                    "deployment there\n"
                    "That is expected if {2} was deployed with --limit, or while they were down. If the data "
                    "is really there, "
                    "name it in a `previous` block of the volume.\n"
                    "Otherwise find out why {0} has a container of {2}; see docs/how-to/break-in.md.",
                    departure.from, departure.volume.name, departure.volume.old_service));
    draft_.moved[departure.from].insert(departure.volume.name);  // so that no guard recommends `--move`
  }

  /// Adds another volume of one of the move's services. Returns false if there is none.
  bool take_companion(DataMove& move) {
    const auto found = std::ranges::find_if(departures_, [&](const Departure& other) {
      return other.from == move.from && other.to == move.to && other.is_committed == move.is_committed &&
             std::ranges::count(move.services, other.volume.service) > 0 && !is_left_behind(other);
    });
    if (found == departures_.end()) return false;
    add_volume(move, found->volume);
    departures_.erase(found);
    return true;
  }

  /// Returns whether the source or --allow-data-change gives up a volume, and neither --move nor --restore
  /// does.
  bool is_left_behind(const Departure& departure) const {
    const auto& volume = departure.volume;
    if (scope_.previous_locations(model::Relocation::Action::leave).contains(departure.origin())) return true;
    const auto is_named = [&](const std::string& name) { return has_name(volume, name); };
    return std::ranges::any_of(scope_.overrides.changeable_volumes, is_named) &&
           std::ranges::none_of(scope_.moved_volumes, is_named) &&
           std::ranges::none_of(scope_.restored_volumes, is_named);
  }

  static bool has_same_place(const DataMove::Volume& one, const DataMove::Volume& other) {
    return one.storage.empty() ? one.service == other.service && one.target == other.target
                               : one.storage == other.storage;
  }

  void add_volume(DataMove& move, const DataMove::Volume& volume) {
    const auto same =
        std::ranges::find_if(move.volumes, [&](auto& one) { return has_same_place(one, volume); });
    if (same == move.volumes.end()) {
      move.volumes.push_back(volume);
    } else if (same->old_storage != volume.old_storage && !volume.service->job) {
      refuse(fmt::format("both {} and {} would move to {}", same->old_storage, volume.old_storage,
                         volume.storage));
    }

    const auto is_user = [&](const Service& service) {
      return &service == volume.service || std::ranges::count(move.services, &service) > 0 ||
             std::ranges::count(mounts_on(service, move.to), volume.storage, &Mount::storage) > 0;
    };
    std::vector<const Service*> services;
    for (const auto& service : cluster_.services | std::views::filter(is_user)) services.push_back(&service);
    move.services = std::move(services);
  }

  // --- Restoring ---

  void add_restore(const std::string& name) {
    const auto job =
        std::ranges::find_if(cluster_.services, [&](auto& one) { return one.restores.contains(name); });
    if (job == cluster_.services.end()) {
      return refuse(fmt::format(
          "no job restores a volume `{}`; declare a backup of it, or a job with `restores`", name));
    }

    take_departures(name);
    const auto& host = job->hosts.front();
    for (auto& move : draft_.moves) {
      const auto volume = std::ranges::find(move.volumes, name, &DataMove::Volume::name);
      if (volume == move.volumes.end()) continue;
      if (move.to == host) {
        volume->restorer = &*job;
        return;
      }
      return refuse(fmt::format("job {} restores {} on {}, but that volume moves to {}", job->name, name,
                                host, move.to));
    }
    add_restore_without_source(*job, name);
  }

  /// Plans to restore a volume whose host is lost, or which was emptied.
  void add_restore_without_source(const Service& job, const std::string& name) {
    const auto& host = job.hosts.front();
    const auto* writer = writer_of(cluster_, name, host);
    if (writer == nullptr) {
      return refuse(fmt::format("volume {} holds no data of a service on {}", name, host));
    }
    const auto& service = *writer;
    const auto& mount = *find_writable(service, host, &Mount::volume, name);
    const auto recorded = recorded_hosts(service, name);
    const auto is_moved = [&](const std::string& other) { return draft_.moved[other].contains(name); };
    if (!recorded.contains(host) && std::ranges::any_of(recorded, is_moved)) {
      return;  // an interrupted deployment has restored it
    }
    if (has_data(host, name) && !was_emptied(host, service, name)) {
      return refuse(
          fmt::format("volume {} on {} has data\nIf its restore has finished, leave out `--restore`. To "
                      "restore beside that data, which then stays as an old copy, change the volume's path.",
                      name, host));
    }

    auto& move = restore_by(job);
    if (!users_of(draft_, host, {mount.storage}).empty()) move.from = host;
    add_volume(move, {.name = name,
                      .service = &service,
                      .target = mount.target,
                      .storage = mount.storage,
                      .old_name = name,
                      .restorer = &job});
    for (const auto& other : recorded) {
      if (other != host && service.runs_on(other)) continue;  // it has data of its own
      draft_.moved[other].insert(name);
      if (other != host) move.lost_hosts.insert(other);
    }
  }

  /// Returns the move without a source in which `job` fills all of its volumes at once. Adds it if necessary.
  DataMove& restore_by(const Service& job) {
    for (auto& move : draft_.moves) {
      if (!move.has_old_copy() && move.volumes.front().restorer == &job) return move;
    }
    return draft_.moves.emplace_back(DataMove{.from = "", .to = job.hosts.front()});
  }

  /// Returns whether an entry only shows that a deployment has begun to fill a location of the source.
  bool is_unfinished_destination(ledger::Entry entry) const {
    if (entry.kind != ledger::Kind::unconfirmed) return false;
    entry.kind = ledger::Kind::data;
    return cluster_.ledger.contains(entry);
  }

  /// Returns the hosts on which the deployment record has a volume of a service, or of a former one.
  Names recorded_hosts(const Service& service, const std::string& volume) const {
    Names hosts;
    for (const auto& entry : draft_.record.ledger) {
      if (!entry.is_data() || entry.is_on_scheduler() || entry.name != volume) continue;
      if (is_unfinished_destination(entry)) continue;
      if (entry.workload == service.name || cluster_.find_service(entry.workload) == nullptr) {
        hosts.insert(entry.host);
      }
    }
    return hosts;
  }

  bool has_data(const std::string& host, const std::string& volume) const {
    return draft_.reports.contains(host) &&
           std::ranges::any_of(draft_.reports.at(host).all<ContainerReport>(),
                               [&](const auto* container) { return container->has_files_in(volume); });
  }

  /// Returns whether a volume has lost nearly all of its files. The host keeps the remaining ones elsewhere.
  bool was_emptied(const std::string& host, const Service& writer, const std::string& volume) const {
    const auto* line = draft_.find<ServiceReport>(host, writer.name);
    return line != nullptr && std::ranges::count(line->emptied, volume) > 0;
  }

  // --- `previous` blocks ---

  /// Without the record of its deployment, a block that has been carried out looks like a new one.
  void refuse_block(const std::string& reason) {
    refuse(reason + "\nIf the `previous` block is from an earlier change, delete it.");
  }

  /// Returns whether this deployment covers a service or a job that mounts one of the new locations.
  bool is_selected(const model::Relocation& relocation) const {
    return std::ranges::any_of(relocation.to, [&](const auto& to) {
      return scope_.hosts.contains(to.host) &&
             std::ranges::any_of(scope_.services_on(to.host), [&](const auto* service) {
               return std::ranges::count(mounts_on(*service, to.host), to.storage, &Mount::storage) > 0;
             });
    });
  }

  /// The deploying machine's copy of the record may have missed the deployments of others.
  bool has_no_history() const { return draft_.record.ledger.empty() || draft_.record.is_remembered; }

  bool is_declared_host(const std::string& host) const {
    return std::ranges::count(cluster_.hosts, host, &Deployment::Host::name) > 0;
  }

  bool is_mounted(const model::DataLocation& location) const {
    return !users_of(draft_, location.host, {location.storage}).empty();
  }

  /// Returns whether a container already uses data at a new location. Files alone may be those of anything.
  bool is_in_service(const model::DataLocation& location) const {
    return draft_.is_filled(location) && is_mounted(location);
  }

  /// Returns whether this deployment or an earlier one takes the data away from a location.
  bool has_departed(const model::DataLocation& old) const {
    const auto* state = state_of(draft_, old.host, old.storage);
    return (state != nullptr && state->state == "old") ||
           std::ranges::any_of(draft_.moves, [&](const auto& move) {
             return move.from == old.host &&
                    std::ranges::count(move.volumes, old.storage, &DataMove::Volume::old_storage) > 0;
           });
  }

  /// Returns the hosts on which the deployment record has a volume, for any service.
  Names recorded_hosts(const std::string& volume) const {
    Names hosts;
    for (const auto& service : cluster_.services) hosts.merge(recorded_hosts(service, volume));
    return hosts;
  }

  /// Returns why the data that may be at `old` cannot move, or "" if the volume has never been there.
  std::string find_blocker(const std::string& volume, const model::DataLocation& old) const {
    if (scope_.hosts.contains(old.host)) {
      return draft_.is_filled(old)
                 ? "no container mounts it for this volume; first deploy its service there, without the block"
                 : "";
    }
    if (is_declared_host(old.host)) return old.host + " is not selected, or cannot be reached";
    const bool may_have_data = has_no_history() || recorded_hosts(volume).contains(old.host);
    return may_have_data
               ? old.host +
                     " is not a host of the cluster; keep it in `hosts` and `retired` until the move is done"
               : "";
  }

  /// A first deployment looks exactly like one in which blank hosts replace all earlier ones. Neither git nor
  /// the other environments can tell them apart: a clone may be shallow, and environments may share a host.
  void refuse_unverifiable_move(const std::string& volume, const model::DataLocation& old) {
    auto problem = fmt::format(
        "volume {} may have had data in {}, where none was found, and no host remembers whether it "
        "had\n",
        volume, old.text());
    if (!is_declared_host(old.host)) {
      problem = fmt::format(
          "volume {0} may have data in {1}: {2} is not a host of the cluster, and no host remembers "
          "whether it was one\n"
          "If {2} has the data, list it in `hosts` and `retired` until the data has moved.\n",
          volume, old.text(), old.host);
    }
    refuse_block(artifact::advice(
        "{0}If {1} has never had that volume, as in a new environment, pass `--allow-data-change {2}` once, "
        "or limit the block to the environment that has: `previous if environment.name == \"NAME\" {{ ... "
        "}}`.\n"
        "If that data is lost, write `data = \"restore\"` or `data = \"leave\"` in the block.",
        problem, cluster_.name, volume));
  }

  /// Returns whether no record, container or file shows that a volume has ever been deployed, or that it has
  /// not.
  bool has_no_trace(const model::Relocation& relocation) const {
    if (!has_no_history() || !recorded_hosts(relocation.volume).empty()) return false;
    const auto has_held_it = [&](const auto& old) {
      return has_departed(old) || draft_.is_filled(old) || is_mounted(old);
    };
    return std::ranges::none_of(relocation.from, has_held_it);
  }

  void add_declared_move(const model::Relocation& relocation) {
    const auto& name = relocation.volume;
    if (std::ranges::all_of(relocation.to, [&](const auto& to) { return is_in_service(to); })) return;
    const auto refuse_move = [&](const model::DataLocation& old, const std::string& blocker) {
      refuse_block(
          fmt::format("volume {} cannot move from {}: {}\nIf that data is lost, write `data = \"restore\"` "
                      "or `data = \"leave\"` in its `previous` block.",
                      name, old.text(), blocker));
    };
    const bool is_deployed = is_selected(relocation);
    take_departures_if([&](const Departure& one) {
      return is_deployed && one.volume.name == name && relocation.from.contains(one.origin()) &&
             !is_in_service({one.to, one.volume.storage});
    });
    for (const auto& old : relocation.from) {
      // Any deployment writes a record, from which the next one would conclude that an unknown host has no
      // data.
      const bool is_unknown = !is_declared_host(old.host) && has_no_history();
      if (is_unknown && recorded_hosts(name).empty()) return refuse_unverifiable_move(name, old);
      if (has_departed(old) || (!is_deployed && !is_unknown)) continue;
      if (const auto blocker = find_blocker(name, old); !blocker.empty()) refuse_move(old, blocker);
    }
    const bool has_source = std::ranges::any_of(relocation.from, [&](const auto& old) {
      return has_departed(old) || !find_blocker(name, old).empty();
    });
    const bool is_in_place =
        std::ranges::all_of(relocation.to, [&](const auto& to) { return is_mounted(to); });
    if (is_in_place || (is_deployed && has_source)) return;
    if (has_no_trace(relocation)) {  // even if it is not selected, for the same reason as above
      refuse_unverifiable_move(name, *relocation.from.begin());
    } else if (is_deployed && !recorded_hosts(name).empty()) {
      refuse_move(*relocation.from.begin(), "the volume has been deployed, but its data is not there");
    }
  }

  /// Returns why a backup may be older than a copy that still exists, or "".
  std::string find_better_copy(const model::Relocation& relocation) const {
    for (const auto& old : relocation.from) {
      if (draft_.is_filled(old)) return old.text() + " still has its data; write `data = \"move\"` instead";
      if (is_declared_host(old.host) && !scope_.hosts.contains(old.host) &&
          !scope_.absent.contains(old.host)) {
        return old.host + " may still have its data; do not exclude that host with --limit";
      }
    }
    const auto unnamed = [](const std::string& place) {
      return "`previous` does not name its data on " + place;
    };
    for (const auto& origin : origins_) {
      if (origin.first == relocation.volume && !relocation.from.contains(origin.second)) {
        return unnamed(origin.second.text());
      }
    }
    for (const auto& host : recorded_hosts(relocation.volume)) {
      if (std::ranges::count(relocation.from, host, &model::DataLocation::host) == 0) return unnamed(host);
    }
    return "";
  }

  void add_declared_restore(const model::Relocation& relocation) {
    const auto& name = relocation.volume;
    if (!is_selected(relocation)) return;
    if (const auto& to = *relocation.to.begin(); draft_.is_filled(to)) {  // a restore has one destination
      const auto* state = state_of(draft_, to.host, to.storage);
      if (is_mounted(to) || (state != nullptr && state->state == "restored")) return;
      return refuse_block(
          fmt::format("volume {} is not restored, because {} has files that no container uses\nIf they are "
                      "its data, write "
                      "`data = \"leave\"` in its `previous` block. Otherwise move them away.",
                      name, to.text()));
    }
    if (const auto reason = find_better_copy(relocation); !reason.empty()) {
      return refuse_block(fmt::format("volume {} is not restored, because {}", name, reason));
    }
    add_restore(name);

    // Blank hosts have no record that would name the lost ones.
    for (auto& move : draft_.moves) {
      if (std::ranges::count(move.volumes, name, &DataMove::Volume::name) == 0) continue;
      for (const auto& old : relocation.from) {
        if (scope_.absent.contains(old.host)) move.lost_hosts.insert(old.host);
      }
    }
  }

  // --- Checking ---

  void finish(DataMove& move) {
    for (const auto& volume : move.volumes) {
      draft_.moved[move.from.empty() ? move.to : move.from].insert({volume.name, volume.old_name});
      if (const auto* state = state_of(draft_, move.from, volume.old_storage);
          state && state->state == "restored") {
        move.lost_hosts.insert(state->peers.begin(), state->peers.end());
      }
      guard_place(move, volume);
    }
    move.lost_hosts.erase(move.to);
    move.stopped = users_of(draft_, move.from, move.frozen_storage());
    if (move.from != move.to) move.clients = find_clients(move, draft_);

    for (const auto& stopped : move.stopped) {
      const auto* container = draft_.find<ContainerReport>(move.from, stopped);
      if (container != nullptr && container->is_kept_stopped &&
          !scope_.is_among(stopped, scope_.overrides.started_services)) {
        refuse(artifact::advice("{0} was stopped on request, and a move starts it; pass `--start {0}`",
                                stopped));
      }
    }

    const auto& name = move.volumes.front().name;
    if (!scope_.hosts.contains(move.to)) {
      refuse(fmt::format("{} moves to {}, which is not selected", name, move.to));
    }
    for (const auto* service : move.services) {
      if (service->is_gated || service->is_ensemble) {
        refuse(fmt::format(
            "the data of {} cannot move, because it is an ensemble or has an `upgrade.gate`; replace one "
            "member at a time, and the others give it their data",
            service->name));
      } else if (!scope_.includes(service->name)) {
        refuse(fmt::format("{} mounts volume {} too; deploy it as well", service->name, name));
      }
    }
  }

  /// Refuses a move whose old copy stays in use, whose paths are nested, or whose destination is taken.
  void guard_place(const DataMove& move, const DataMove::Volume& volume) {
    if (volume.old_storage.empty()) return;
    for (const auto& service : cluster_.services) {
      if (std::ranges::count(mounts_on(service, move.from), volume.old_storage, &Mount::storage) > 0) {
        refuse(fmt::format("{} on {} would continue with the old copy of volume {}; move it too",
                           service.name, move.from, volume.old_name));
      }
    }

    const auto is_within = [](const std::string& one, const std::string& other) {
      return one.starts_with(other + "/") && other.starts_with('/');
    };
    if (move.from == move.to &&
        (is_within(volume.storage, volume.old_storage) || is_within(volume.old_storage, volume.storage))) {
      refuse(fmt::format("{} cannot move to {}, because one contains the other", volume.old_storage,
                         volume.storage));
    }
    for (const auto& other : draft_.moves) {
      const auto is_same = [&](const DataMove::Volume& one) { return has_same_place(one, volume); };
      if (&other < &move && other.to == move.to && std::ranges::any_of(other.volumes, is_same)) {
        refuse(fmt::format("volume {} would come to {} from both {} and {}; remove one host at a time",
                           volume.name, move.to, other.from, move.from));
      }
    }
  }

  Draft& draft_;
  const Scope& scope_;
  const Deployment& cluster_;
  std::vector<Departure> departures_;                        ///< those that are not part of a move yet
  std::multimap<std::string, model::DataLocation> origins_;  ///< of all departures, by volume
};

std::vector<std::string> describe(const DataMove& move) {
  std::vector<std::string> lines;
  for (const auto& volume : move.volumes) {
    const auto place = volume.storage.empty() ? "an anonymous volume" : volume.storage;
    if (volume.restorer == nullptr) {
      lines.push_back(fmt::format("{}: {}:{} -> {}", volume.name, move.from, volume.old_storage, place));
    } else {
      lines.push_back(fmt::format("{}: the latest backup -> {}", volume.name, place));
    }
  }
  for (const auto* job : move.services) {
    if (!job->guards.empty()) lines.push_back(fmt::format("job {} runs before the start", job->name));
  }
  if (move.is_restore()) {
    lines.emplace_back("what was written after the backup is lost; its time is shown first");
  }
  return lines;
}

bool starts_user(const Step& step, const DataMove& move) {
  const auto* update = step.as<UpdateService>();
  return update != nullptr && step.host == move.to && std::ranges::count(move.services, update->service) > 0;
}

}  // namespace

void find_moves(Draft& draft) {
  if (draft.scope.moved_volumes.empty() && draft.scope.restored_volumes.empty() &&
      draft.scope.intent.relocations.empty()) {
    return;
  }
  MoveFinder(draft).run();
}

void plan_moves(Draft& draft) {
  for (const auto& move : draft.moves) {
    if (!move.is_committed) {
      draft.steps.push_back(
          {PrepareMove{move}, move.to, move.is_restore() ? "restore" : "copy", describe(move)});
    }
    // The switch stops each of them, even one that was up to date.
    for (const auto* service : move.services) {
      const auto step = std::ranges::find_if(draft.steps, [&](const Step& one) {
        return starts_user(one, move) && one.name() == service->name;
      });
      if (!service->guards.empty()) {
        if (step != draft.steps.end()) draft.steps.erase(step);  // the switch runs it
      } else if (step != draft.steps.end()) {
        step->as<UpdateService>()->stops = false;
      } else if (!service->job || service == move.volumes.front().service) {
        draft.steps.push_back({UpdateService{service}, move.to, "start"});
      }
    }
  }
}

Names moving_services(const Draft& draft) {
  Names names;
  for (const auto& move : draft.moves) {
    for (const auto* service : move.services) {
      if (!service->job) names.insert(service->name);
    }
  }
  return with_dependencies(draft.scope.cluster, std::move(names));
}

std::vector<Stage> insert_switches(std::vector<Stage> stages, const Draft& draft) {
  for (const auto& move : draft.moves) {
    const auto is_start = [&](const Step& step) { return starts_user(step, move); };
    auto stage =
        std::ranges::find_if(stages, [&](const Stage& one) { return std::ranges::any_of(one, is_start); });
    if (stage->size() > 1) {  // its other hosts keep serving until it is back
      const auto start = std::ranges::find_if(*stage, is_start);
      Stage alone = {std::move(*start)};
      stage->erase(start);
      stage = stages.insert(stage, std::move(alone));
    }

    Step step{SwitchData{move}, move.to, move.is_committed ? "finish the move" : "switch over"};
    if (!move.stopped.empty()) {
      step.details = {fmt::format("stops {} on {}", join(move.stopped, ", "), move.from)};
    }
    stages.insert(stage, {std::move(step)});
  }
  return stages;
}

}  // namespace herdc::deploy
