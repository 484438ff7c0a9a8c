// The data guard for apps. runtime/launcher/mounts.sh applies its rules to the live state of one scheduler.

#include "compiler/diff/app_data.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "compiler/backend/api/data_changes.h"
#include "compiler/model/topology/engines/storage.h"
#include "compiler/model/topology/launchers.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::diff {
namespace {

using schema::BlockType;

/// A mount of an app, a job or a service, on one of its schedulers or hosts.
struct VolumeUse {
  std::string volume;
  std::string container;
  model::DataLocation location;  ///< as a `previous` block names it; the host may be a scheduler
  std::string site;              ///< identifies that host or scheduler, even if its block is renamed
  bool is_on_scheduler = false;
  bool holds_data = false;
  bool needs_its_host = false;
  Span span;
};

struct VolumeUser {
  const model::Declaration* declaration = nullptr;
  std::vector<VolumeUse> uses;
  std::set<std::string> sites;  ///< the schedulers of an app or a job
  std::string pinned_hosts;

  bool is(BlockType kind) const { return declaration->kind == kind; }

  const VolumeUse* use_at(const std::string& container) const {
    const auto found = std::ranges::find(uses, container, &VolumeUse::container);
    return found == uses.end() ? nullptr : &*found;
  }
};

using VolumeUsers = std::map<std::pair<BlockType, std::string>, VolumeUser>;

VolumeUsers volume_users(const model::Model& model) {
  VolumeUsers users;
  const auto user_for = [&](model::DeclId id) -> VolumeUser& {
    auto& user = users[{model[id].kind, model[id].name}];
    user.declaration = &model[id];
    return user;
  };
  for (const auto& launcher : topology::launchers_of(model)) {
    const auto site = topology::site_of(model, launcher);
    for (const auto id : launcher.workloads) {
      auto& user = user_for(id);
      user.sites.insert(site);
      user.pinned_hosts = topology::pinned_hosts(model[id]);
      for (const auto& mount : topology::scheduled_mounts(model, model[id])) {
        user.uses.push_back({.volume = mount.volume->name,
                             .container = mount.container,
                             .location = topology::location_of(launcher, model[id], mount),
                             .site = site,
                             .is_on_scheduler = true,
                             .holds_data = mount.holds_data,
                             .needs_its_host = topology::needs_its_host(model, model[id], mount),
                             .span = mount.span});
      }
    }
  }

  for (const auto id : model.of_kind(BlockType::service)) {
    if (!model.jobs.contains(id)) user_for(id);
  }
  const auto by_host = model::mounts_by_host(model);
  for (std::uint32_t i = 0; i < by_host.size(); ++i) {
    const auto& host = model.hosts[model::HostId{i}].name;
    for (const auto& mount : by_host[i]) {
      if (model.jobs.contains(mount.service) || mount.path.empty()) continue;
      user_for(mount.service)
          .uses.push_back({.volume = model[mount.volume].name,
                           .container = mount.container,
                           .location = {host, mount.path},
                           .site = host,
                           .holds_data = !mount.read_only && model::is_data_volume(model[mount.volume]),
                           .span = mount.span});
    }
  }
  return users;
}

/// Data of the old revision that `user` of the new one would not have.
struct DataLoss {
  const VolumeUser* user;
  const VolumeUse* old;

  const VolumeUse* replacement() const { return user->use_at(old->container); }
  /// Returns the volume that should get the `previous` block.
  const std::string& volume() const { return replacement() ? replacement()->volume : old->volume; }
  /// Returns the name for `--allow-data-change`. A launcher does not know the names of former volumes.
  const std::string& option_name() const { return replacement() ? replacement()->volume : old->container; }
  bool changes_scheduler() const {
    return old->is_on_scheduler && !user->is(BlockType::service) && !user->sites.contains(old->site);
  }
};

class AppDataCheck {
 public:
  explicit AppDataCheck(const backend::PlanContext& context)
      : context_(context),
        old_(volume_users(context.before.model)),
        new_(volume_users(context.after.model)),
        left_(backend::newly_left_locations(context)) {}

  void run() {
    for (const auto& [key, former] : old_) {
      const auto same = new_.find(key);
      for (const auto& use : former.uses) {
        if (!use.holds_data || left_.contains(use.location)) continue;
        if (same == new_.end()) {
          check_successors(former, use);
        } else {
          check_same(former, use, same->second);
        }
      }
    }
    std::map<std::string, std::vector<DataLoss>> by_user;
    for (const auto& loss : losses_) by_user[loss.user->declaration->name].push_back(loss);
    for (const auto& [name, losses] : by_user) report(losses);
  }

 private:
  /// Returns whether `now`, a mount of `user`, has the data of `old`, a mount of `former`.
  static bool has_data(const VolumeUser& former, const VolumeUse& old, const VolumeUser& user,
                       const VolumeUse& now) {
    const bool changes_hosts = !former.pinned_hosts.empty() && former.pinned_hosts != user.pinned_hosts;
    return now.site == old.site && now.location.storage == old.location.storage &&
           !(now.needs_its_host && changes_hosts);
  }

  void check_same(const VolumeUser& former, const VolumeUse& old, const VolumeUser& user) {
    const DataLoss loss{&user, &old};
    if (user.is(BlockType::service) || (user.is(BlockType::job) && !loss.changes_scheduler())) return;
    const auto is_kept = [&](const VolumeUse& now) {
      return now.container == old.container && has_data(former, old, user, now);
    };
    if (std::ranges::none_of(user.uses, is_kept)) add(loss);
  }

  /// Follows the data of an app or a service that is no longer declared, in case it has a new name or kind.
  void check_successors(const VolumeUser& former, const VolumeUse& old) {
    std::vector<const VolumeUser*> successors;
    for (const auto& [key, user] : new_) {
      const auto is_kept = [&](const VolumeUse& now) {
        return now.holds_data && now.container == old.container && has_data(former, old, user, now);
      };
      // A job that mounts the data, as a backup does, is not its new owner.
      if (!user.is(BlockType::job) && std::ranges::any_of(user.uses, is_kept)) return;
      if (!old_.contains(key) && may_succeed(former, old, user)) successors.push_back(&user);
    }
    for (const auto* user : successors) add({user, &old});
  }

  /// The volumes of a component are renamed with its instance, so the path in the container counts too.
  static bool may_succeed(const VolumeUser& former, const VolumeUse& old, const VolumeUser& user) {
    const int apps = former.is(BlockType::app) + user.is(BlockType::app);
    if (apps == 0 || former.is(BlockType::job) || user.is(BlockType::job)) return false;
    return user.declaration->name == former.declaration->name ||
           std::ranges::any_of(user.uses, [&](const VolumeUse& now) {
             return now.holds_data &&
                    (now.volume == old.volume || (apps == 2 && now.container == old.container));
           });
  }

  void add(const DataLoss& loss) {
    const auto& name = loss.user->declaration->name;
    // No declaration helps if the scheduler rejects the change (HERD7033).
    const bool is_rejected = std::ranges::any_of(context_.resource_changes, [&](const auto& planned) {
      return planned.name == name && planned.action == backend::Action::refuse;
    });
    if (!is_rejected && protects_data(context_.scope, name, {loss.option_name()})) losses_.push_back(loss);
  }

  /// Reports the losses of one app, job or service.
  void report(const std::vector<DataLoss>& losses) const {
    std::set<std::string> volumes, option_names;
    for (const auto& loss : losses) {
      volumes.insert(loss.volume());
      option_names.insert(loss.option_name());
    }

    auto& error = losses.front().changes_scheduler() ? report_move(losses) : report_change(losses);
    for (const auto& volume : volumes) {
      model::Relocation relocation{volume, model::Relocation::Action::leave, {}};
      for (const auto& loss : losses_) {  // a volume has one block for all of its users
        if (loss.volume() == volume) relocation.from.insert(loss.old->location);
      }
      error.with_hint("if you copy the data yourself, or it is not needed, " +
                      backend::relocation_advice(context_.after.model, relocation));
    }
    error.with_hint(backend::data_change_hint(option_names));
  }

  diagnostics::Diagnostic& report_move(const std::vector<DataLoss>& losses) const {
    std::set<std::string> paths, places;
    for (const auto& [user, old] : losses) {
      paths.insert("`" + old->container + "`");
      const bool is_renamed = std::ranges::any_of(
          user->uses, [&](const VolumeUse& now) { return now.location.host == old->location.host; });
      places.insert(is_renamed ? old->site : old->location.host);
    }
    const auto& user = *losses.front().user->declaration;
    const auto* on = user.find(*schema::find_field(user.kind, "on"));
    return context_.sink.report(catalog::data_stays_on_scheduler, on != nullptr ? on->span : user.span,
                                user.name, enumerate({paths.begin(), paths.end()}),
                                enumerate({places.begin(), places.end()}));
  }

  diagnostics::Diagnostic& report_change(const std::vector<DataLoss>& losses) const {
    std::set<std::string> paths, places;
    for (const auto& [user, old] : losses) {
      paths.insert(fmt::format("an empty `{}`", old->container));
      const bool has_storage = std::ranges::any_of(user->uses, [&](const VolumeUse& now) {
        return now.container == old->container && now.location == old->location;
      });
      places.insert(fmt::format("in `{}` on {}", old->location.storage,
                                has_storage ? "its previous host" : old->location.host));
    }
    const auto& first = losses.front();
    const auto& user = *first.user->declaration;
    return context_.sink.report(
        catalog::data_left_behind, first.replacement() ? first.replacement()->span : user.span, user.name,
        enumerate({paths.begin(), paths.end()}), enumerate({places.begin(), places.end()}));
  }

  const backend::PlanContext& context_;
  const VolumeUsers old_, new_;
  const model::DataLocations left_;
  std::vector<DataLoss> losses_;
};

}  // namespace

void check_app_data(const backend::PlanContext& context) {
  if (!context.before.model.cluster.valid() || !context.after.model.cluster.valid()) return;
  AppDataCheck(context).run();
}

}  // namespace herdc::diff
