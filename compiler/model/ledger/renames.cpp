// Finds the hosts and the workloads that have a new name, and the mounts that succeed those of removed
// workloads.

#include <algorithm>
#include <tuple>
#include <utility>

#include "compiler/model/ledger/conflicts.h"

namespace herdc::ledger {
namespace {

/// How well a mount explains where the data of a removed workload went, from worst to best.
enum class Likeness { none, mount_point, volume, location, image, declared_move, shared_volume, unchanged };

struct Heir {
  const Entry* mount = nullptr;
  Likeness likeness = Likeness::none;

  void consider(const Heir& other) {
    if (other.likeness == Likeness::none || other.likeness < likeness) return;
    if (other.likeness > likeness || *other.mount < *mount) *this = other;
  }
};

/// The site, the host unless there is a site, and the storage.
using Place = std::tuple<std::string, std::string, std::string>;

Place place_of(const Entry& data) {
  return {data.site, data.site.empty() ? data.host : "", data.value};
}

/// Returns an image without its tag and its digest.
std::string without_version(const std::string& image) {
  const auto name = image.substr(0, image.find('@'));
  return name.substr(0, name.find(':', name.rfind('/') + 1));
}

bool is_job(const Ledger& ledger, const std::string& workload) {
  const auto* entry = find_workload(ledger, workload);
  return entry != nullptr && entry->subject == "job";
}

std::map<std::string, std::string> addresses_by_host(const Ledger& ledger) {
  std::map<std::string, std::string> addresses;
  for (const auto& entry : ledger) {
    if (entry.kind == Kind::host) addresses[entry.host] = entry.value;
  }
  return addresses;
}

std::set<std::string> ports_of(const Ledger& ledger, const std::string& workload) {
  std::set<std::string> ports;
  for (const auto& entry : entries_of(ledger, workload, Kind::port)) ports.insert(entry.subject);
  return ports;
}

}  // namespace

class Renames::Finder {
 public:
  Finder(const Ledger& before, const Ledger& after, Renames& found)
      : before_(before), after_(after), found_(found) {}

  void run() {
    find_hosts();
    std::vector<const Entry*> orphans, ensembles;
    for (const auto& entry : before_) {
      if (find_workload(after_, entry.workload) != nullptr) continue;
      if (entry.is_data()) orphans.push_back(&entry);
      if (entry.kind == Kind::members) ensembles.push_back(&entry);
    }
    if (orphans.empty() && ensembles.empty()) return;

    index_ledgers();
    for (const auto* data : orphans) add_claims(*data);
    std::set<std::string> without_heir;
    for (const auto* data : orphans) {
      if (!find_heir(*data) && !left_.contains(data->location())) without_heir.insert(data->workload);
    }
    for (const auto& workload : without_heir) find_successor_without_data(workload);
    for (const auto* members : ensembles) find_ensemble(*members);
  }

 private:
  using Mounts = std::vector<const Entry*>;

  void find_hosts() {
    const auto old_addresses = addresses_by_host(before_), new_addresses = addresses_by_host(after_);
    std::map<std::string, std::string> added;  // by address
    for (const auto& [host, address] : new_addresses) {
      if (!address.empty() && !old_addresses.contains(host)) added.emplace(address, host);
    }
    for (const auto& [host, address] : old_addresses) {
      if (new_addresses.contains(host) || !added.contains(address)) continue;
      found_.hosts_.emplace(host, added.at(address));
    }
  }

  void index_ledgers() {
    for (const auto& entry : before_) {
      if (entry.kind != Kind::data) continue;
      old_places_.emplace(entry.workload, place_of(entry));
      old_volumes_.emplace(entry.workload, entry.name);
    }
    std::set<std::tuple<std::string, std::string, std::string>> indexed;
    for (const auto& entry : after_) {
      if (entry.kind == Kind::workload && is_added(entry.workload)) added_.push_back(entry.workload);
      if (entry.kind == Kind::previous && !has_previous(before_, entry)) add_previous(entry);
      if (entry.kind != Kind::data) continue;
      by_place_[place_of(entry)].push_back(&entry);
      if (!indexed.emplace(entry.workload, entry.subject, entry.name).second) continue;
      by_volume_[entry.name].push_back(&entry);
      if (is_added(entry.workload)) by_mount_point_[entry.subject].push_back(&entry);
    }
  }

  void add_previous(const Entry& previous) {
    if (previous.subject == "leave") {
      left_.insert(previous.location());
    } else {
      new_volumes_[previous.location()].insert(previous.workload);
    }
  }

  // --- Workloads ---

  bool is_added(const std::string& workload) const { return find_workload(before_, workload) == nullptr; }

  /// A record keeps a workload that an earlier change has removed, but without its image.
  bool is_just_removed(const std::string& workload) const {
    const auto* old = find_workload(before_, workload);
    return old != nullptr && !old->value.empty();
  }

  /// Returns whether one change removes a workload and adds another one of the same kind.
  bool is_replaced(const std::string& removed, const std::string& added) const {
    return is_just_removed(removed) && is_added(added) &&
           find_workload(before_, removed)->subject == find_workload(after_, added)->subject;
  }

  /// Returns whether they have the same image too.
  bool looks_like(const std::string& removed, const std::string& added) const {
    return is_replaced(removed, added) && without_version(find_workload(before_, removed)->value) ==
                                              without_version(find_workload(after_, added)->value);
  }

  /// A resemblance does not count if the data shows that either workload belongs to a third one.
  bool may_succeed(const std::string& removed, const std::string& added) const {
    const auto claim = claims_.find(removed);
    return claim == claims_.end() ? !claimed_.contains(added) : claim->second.contains(added);
  }

  /// Apps have no hosts, and a launcher does not know their images.
  bool runs_alike(const std::string& removed, const std::string& added) const {
    const auto& old = *find_workload(before_, removed);
    if (old.subject == "app") return old.value != "any";
    const auto is_kept = [&](const Entry& host) { return runs_on(after_, added, found_.follow(host).host); };
    return old.subject == "service" && ports_of(before_, removed) == ports_of(after_, added) &&
           std::ranges::any_of(entries_of(before_, removed, Kind::host), is_kept);
  }

  /// Finds the new name of a workload that has dropped its mounts.
  void find_successor_without_data(const std::string& removed) {
    const auto found = std::ranges::find_if(added_, [&](const std::string& added) {
      return looks_like(removed, added) && may_succeed(removed, added) && runs_alike(removed, added);
    });
    if (found != added_.end()) found_.workloads_.emplace(removed, *found);
  }

  /// Only their clients would show which of several new ensembles is the successor, so this assumes the
  /// worst.
  void find_ensemble(const Entry& members) {
    for (const auto& added : added_) {
      if (!looks_like(members.workload, added)) continue;
      for (const auto& candidate : entries_of(after_, added, Kind::members)) {
        if (candidate.value != members.value || !found_.workloads_.contains(members.workload)) {
          found_.workloads_[members.workload] = added;
        }
      }
    }
  }

  // --- Data ---

  /// A job that mounts the data, as a backup does, is not its new owner.
  bool may_own(const Entry& data, const Entry& mount) const {
    return !is_job(after_, mount.workload) || is_job(before_, data.workload);
  }

  bool is_moved_to(const Entry& data, const Entry& mount) const {
    const auto volumes = new_volumes_.find(data.location());
    return volumes != new_volumes_.end() && volumes->second.contains(mount.name);
  }

  /// Returns the mounts that are at the location of `data`, or to which a new `previous` line takes it.
  Mounts find_holders(const Entry& data) {
    auto holders = by_place_[place_of(found_.follow(data))];
    for (const auto& volume : new_volumes_[data.location()]) {
      std::ranges::copy(by_volume_[volume], std::back_inserter(holders));
    }
    return holders;
  }

  void add_claims(const Entry& data) {
    if (!is_just_removed(data.workload)) return;
    for (const auto* mount : find_holders(data)) {
      if (!is_added(mount->workload) || !may_own(data, *mount)) continue;
      claims_[data.workload].insert(mount->workload);
      claimed_.insert(mount->workload);
    }
  }

  /// Judges by the location and by the volume.
  Likeness likeness(const Entry& data, const Entry& mount) const {
    if (!may_own(data, mount)) return Likeness::none;
    const bool is_in_place = place_of(found_.follow(data)) == place_of(mount);
    const bool has_volume = mount.name == data.name;
    if (is_in_place && mount.subject == data.subject) return Likeness::unchanged;
    if (has_volume && old_places_.contains({mount.workload, place_of(data)})) return Likeness::shared_volume;
    if (is_added(mount.workload) && is_moved_to(data, mount)) return Likeness::declared_move;
    const bool gains_volume = has_volume && !old_volumes_.contains({mount.workload, data.name});
    const bool is_one_change = is_just_removed(data.workload) && is_added(mount.workload);
    if (is_in_place && (gains_volume || is_one_change)) return Likeness::location;
    return gains_volume ? Likeness::volume : Likeness::none;
  }

  /// Judges by the mount point and by the image, which are the same on all hosts.
  Heir guess_heir(const Entry& data) {
    const auto [guess, is_new] = guesses_.try_emplace({data.workload, data.subject});
    if (!is_new) return guess->second;
    for (const auto* mount : by_mount_point_[data.subject]) {
      const auto &removed = data.workload, &added = mount->workload;
      if (!is_replaced(removed, added) || !may_succeed(removed, added)) continue;
      guess->second.consider({mount, looks_like(removed, added) ? Likeness::image : Likeness::mount_point});
    }
    return guess->second;
  }

  bool find_heir(const Entry& data) {
    auto heir = guess_heir(data);
    // That is how a user says that the two workloads are unrelated.
    if (heir.likeness == Likeness::mount_point && left_.contains(data.location())) heir = {};
    for (const auto* mount : find_holders(data)) heir.consider({mount, likeness(data, *mount)});
    for (const auto* mount : by_volume_[data.name]) heir.consider({mount, likeness(data, *mount)});
    if (heir.mount == nullptr) return false;
    found_.heirs_.emplace(data, heir.mount);
    if (is_added(heir.mount->workload)) found_.workloads_.emplace(data.workload, heir.mount->workload);
    return true;
  }

  const Ledger &before_, &after_;
  Renames& found_;

  /// Each workload of `before_` with each place and each volume that it writes to.
  std::set<std::pair<std::string, Place>> old_places_;
  std::set<std::pair<std::string, std::string>> old_volumes_;

  std::vector<std::string> added_;
  std::map<Place, Mounts> by_place_;
  /// In these, one host stands for all. The second has only the added workloads.
  std::map<std::string, Mounts> by_volume_, by_mount_point_;

  /// What the new `previous` lines say about each location.
  model::DataLocations left_;
  std::map<model::DataLocation, std::set<std::string>> new_volumes_;

  /// The added workloads that hold data of each removed one, and all of those.
  std::map<std::string, std::set<std::string>> claims_;
  std::set<std::string> claimed_;
  std::map<std::pair<std::string, std::string>, Heir> guesses_;  ///< by workload and mount point
};

Renames::Renames(const Ledger& before, const Ledger& after) {
  Finder(before, after, *this).run();
}

const std::string& Renames::successor_of(const std::string& workload) const {
  const auto found = workloads_.find(workload);
  return found == workloads_.end() ? workload : found->second;
}

Entry Renames::follow(Entry entry) const {
  if (const auto heir = heirs_.find(entry); heir != heirs_.end()) {
    entry.workload = heir->second->workload;
    entry.subject = heir->second->subject;
  } else if (entry.kind != Kind::previous) {
    entry.workload = successor_of(entry.workload);
  }
  // A renamed host is a new member of an ensemble, so its fixed values may change.
  const bool is_about_disks = entry.kind == Kind::host || (entry.is_data() && !entry.is_on_scheduler());
  if (is_about_disks && hosts_.contains(entry.host)) entry.host = hosts_.at(entry.host);
  return entry;
}

}  // namespace herdc::ledger
