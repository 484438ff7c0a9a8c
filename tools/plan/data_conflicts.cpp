#include "tools/plan/data_conflicts.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/api/changes.h"
#include "compiler/formats/artifact/advice.h"
#include "compiler/model/ledger/local_backups.h"
#include "compiler/model/topology/engines/storage.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"

namespace herdc::diff {
namespace {

using ledger::Conflict;
using ledger::Entry;
using ledger::Kind;
using model::Relocation;
using Conflicts = std::vector<Conflict>;
using Strings = std::set<std::string>;

constexpr const char* option_hint = "to leave the data behind without an edit of the source, ";

std::string enumerated(const Strings& parts) {
  return enumerate({parts.begin(), parts.end()});
}

std::string empty_directory(const std::string& directory) {
  return fmt::format("an empty `{}`", directory);
}

bool has_host(const model::Model& model, const std::string& name) {
  return std::ranges::count(model.hosts, name, &model::Host::name) > 0;
}

/// Returns the first workload that writes to a location, or null.
const Entry* find_writer(const ledger::Ledger& ledger, const model::DataLocation& location) {
  const auto found = std::ranges::find_if(
      ledger, [&](const Entry& entry) { return entry.kind == Kind::data && entry.location() == location; });
  return found == ledger.end() ? nullptr : &*found;
}

/// Returns the volume that should get the `previous` block for a conflict.
const std::string& volume_for(const Conflict& conflict) {
  return conflict.actual != nullptr ? conflict.actual->name : conflict.lost.name;
}

/// Returns the outermost block that gets `volume` from a component, or null if the volume is written in
/// place.
const model::Declaration* declaring_instance(const model::Model& model, const model::Declaration& volume) {
  const auto* written = &volume;
  for (auto id = volume.owner; id.valid(); id = model[id].owner) {
    const auto declares = [span = written->span](Span body) {
      return body.file == span.file && body.begin <= span.begin && span.end <= body.end;
    };
    if (volume.path.starts_with(model[id].path + ".") && std::ranges::any_of(model[id].made_from, declares)) {
      written = &model[id];
    }
  }
  return written == &volume ? nullptr : written;
}

/// The data that the new `previous` blocks move or restore.
class DeclaredMoves {
 public:
  explicit DeclaredMoves(const LedgerChange& change) : change_(change) {
    for (const auto& relocation : model::relocations_of(change.model)) {
      // A deployment never overwrites data, so it needs a location that is new.
      const auto is_taken = [&](const auto& to) { return find_writer(change.before, to) != nullptr; };
      if (relocation.action == Relocation::Action::leave || std::ranges::all_of(relocation.to, is_taken)) {
        continue;
      }
      for (const auto& location : relocation.from) add(relocation, location);
    }
  }

  bool accounts_for(const Conflict& conflict) const {
    const auto location = conflict.lost.location();
    if (conflict.actual == nullptr || conflict.actual->is_on_scheduler()) return false;
    // A location that the block of another volume names does not come to this one.
    if (carried_.contains(location)) return carried_.at(location).contains(conflict.actual->name);
    return companions_.contains(location);
  }

 private:
  void add(const Relocation& relocation, const model::DataLocation& location) {
    if (ledger::has_previous(change_.before, ledger::previous_entry(relocation, location))) return;
    const bool is_move = relocation.action == Relocation::Action::move;
    if (is_move && !has_host(change_.model, location.host)) return;
    carried_[location].insert(relocation.volume);
    if (is_move) add_companions(location);
  }

  /// Adds the other volumes of the services that write to a moved one, because a move takes those along.
  void add_companions(const model::DataLocation& moved) {
    for (const auto& user : change_.before) {
      if (user.kind != Kind::data || user.location() != moved) continue;
      for (const auto& other : ledger::entries_of(change_.before, user.workload, Kind::data)) {
        if (other.host != moved.host || find_writer(change_.after, other.location()) != nullptr) continue;
        if (companions_.insert(other.location()).second) add_companions(other.location());
      }
      for (const auto& other : ledger::entries_of(change_.before, user.workload, Kind::exempt)) {
        if (ledger::is_local_backups(other) && other.host == moved.host) companions_.insert(other.location());
      }
    }
  }

  const LedgerChange& change_;
  std::map<model::DataLocation, Strings> carried_;  ///< with the names of their new volumes
  model::DataLocations companions_;
};

class DataReport {
 public:
  DataReport(const LedgerChange& change, const Conflicts& conflicts, DiagnosticSink& sink)
      : change_(change), model_(change.model), conflicts_(conflicts), sink_(sink) {}

  void run() {
    // Backup jobs mount the volumes of a service too. The error names the service, which the user has edited.
    std::map<std::pair<bool, std::string>, Conflicts> by_workload;
    for (const auto& conflict : conflicts_) {
      const auto& name = conflict.expected.workload;
      by_workload[{ledger::find_workload(change_.after, name)->subject == "job", name}].push_back(conflict);
    }
    for (auto& [key, own] : by_workload) {
      const auto& workload = declaration_of(model_, key.second);
      const auto mark = sink_.mark();
      if (workload.kind != schema::BlockType::service || own.front().lost.is_on_scheduler()) {
        report_scheduled(workload, own);
      } else {
        report_service(model::ServiceView(workload), own);
      }
      explain_rename(workload, own, mark);
    }
  }

  void report_backups() const {
    for (const auto& conflict : conflicts_) {
      const auto &old = conflict.lost, &now = *conflict.actual;
      auto& error =
          sink_.report(catalog::data_left_behind, declaration_of(model_, now.workload).span, now.workload,
                       "no backups on " + now.host, fmt::format("in `{}` on {}", old.value, old.host));
      add_hint_for_used_block(error, {conflict});
      error.with_hint(fmt::format("copy that directory to {} unless the backups are not needed, and {}",
                                  now.host, advise_previous(conflict, Relocation::Action::leave)));
      error.with_hint(
          "if the volume that they belong to has `data = \"move\"`, `herdc deploy` takes them along");
    }
  }

 private:
  /// Adds a note to the errors since `mark` if the data is that of a removed workload.
  void explain_rename(const model::Declaration& workload, const Conflicts& own, std::size_t mark) const {
    Strings removed;
    for (const auto& conflict : own) {
      if (conflict.lost.workload != workload.name) removed.insert("`" + conflict.lost.workload + "`");
    }
    if (removed.empty()) return;
    for (auto& error : sink_.take_since(mark)) {
      sink_.add(std::move(error))
          .with_note({},
                     fmt::format("`{}` seems to take the place of {}", workload.name, enumerated(removed)));
    }
  }

  // --- Advice ---

  /// Returns the advice to write a `previous` block, which has all locations that the volume loses.
  std::string advise_previous(const Conflict& conflict, Relocation::Action action) const {
    Relocation relocation{volume_for(conflict), action, {}};
    for (const auto& other : conflicts_) {
      if (volume_for(other) == relocation.volume) relocation.from.insert(other.lost.location());
    }
    bool has_block = false;
    for (const auto& entry : ledger::entries_of(change_.after, relocation.volume, Kind::previous)) {
      has_block = true;
      const bool is_pending = !ledger::has_previous(change_.before, entry);
      if (is_pending && entry.subject == model::to_text(action)) relocation.from.insert(entry.location());
    }

    const auto* volume = checks::find_by_name(model_, schema::BlockType::volume, relocation.volume);
    if (volume == nullptr) return fmt::format("add `{}` to any volume", relocation.text());
    const auto* instead = has_block ? ", instead of its present `previous`" : "";
    if (const auto* instance = declaring_instance(model_, *volume)) {
      return fmt::format("add `change {} {{ {} }}` to `{}`{}", volume->path.substr(instance->path.size() + 1),
                         relocation.text(), instance->path, instead);
    }
    return fmt::format("add `{}` to volume `{}`{}", relocation.text(), volume->path, instead);
  }

  std::string leave_hint(const Conflict& conflict) const {
    return "if the data is already in place or is not needed, " +
           advise_previous(conflict, Relocation::Action::leave);
  }

  std::string advise_move(const Conflict& conflict) const {
    if (const auto found = change_.obstacles.find(conflict.lost.location());
        found != change_.obstacles.end()) {
      return found->second;
    }
    if (const auto& target = *conflict.actual; find_writer(change_.before, target.location()) != nullptr) {
      return fmt::format(
          "to take the data along, choose another place than `{}`, which a move cannot overwrite",
          target.value);
    }
    const auto& host = conflict.lost.host;
    return fmt::format("to take the data along, {}{}",
                       has_host(model_, host) ? "" : "keep " + host + " in the source, and ",
                       advise_previous(conflict, Relocation::Action::move));
  }

  /// Only a new host gets its data from the other members.
  std::string advise_members(model::ServiceView service, const Conflict& conflict) const {
    const auto old_hosts = ledger::entries_of(change_.before, conflict.lost.workload, Kind::host);
    const bool leaves_host = !ledger::runs_on(change_.after, service->name, conflict.expected.host);
    if (leaves_host && std::ranges::distance(old_hosts) > 1) {
      return "to keep the data, change one host at a time, so that the other members can give it their data";
    }
    return "herdc does not move the data of a member; to keep it, stop the service and copy it yourself";
  }

  /// A block counts once, so the same one can be written again only after a deployment without it.
  void add_hint_for_used_block(diagnostics::Diagnostic& error, const Conflicts& conflicts) const {
    for (const auto& entry : change_.after) {
      const auto is_named = [&](const Conflict& one) { return one.lost.location() == entry.location(); };
      if (entry.kind != Kind::previous || std::ranges::none_of(conflicts, is_named)) continue;
      if (!ledger::has_previous(change_.before, entry)) continue;
      error.with_hint(fmt::format(
          "the `previous` of volume `{}` is from an earlier change; delete it, and commit and deploy that "
          "before this change",
          entry.workload));
      return;
    }
  }

  static void add_option_hint(diagnostics::Diagnostic& error, const Strings& names) {
    error.with_hint(option_hint + artifact::advice("pass `--allow-data-change {}`", fmt::join(names, ",")));
  }

  /// Adds the hints that say how the data of a service gets to its new place.
  void add_move_hints(diagnostics::Diagnostic& error, model::ServiceView service,
                      const Conflicts& moved) const {
    add_hint_for_used_block(error, moved);
    if (model::is_gated(service) || topology::ensemble_of(model_, service)) {
      error.with_hint(advise_members(service, moved.front()));
      for (const auto& conflict : moved) error.with_hint(leave_hint(conflict));
    } else {
      for (const auto& conflict : moved) error.with_hint(advise_move(conflict));
      error.with_hint(
          "write `data = \"restore\"` instead to use the latest backup, or `data = \"leave\"` if the data is "
          "already in place or is not needed");
    }
    Strings volumes;
    for (const auto& conflict : moved) volumes.insert(conflict.lost.name);
    add_option_hint(error, volumes);
  }

  // --- Services ---

  void report_service(model::ServiceView service, const Conflicts& own) {
    std::vector<std::string> added;
    for (const auto host : service.on()) {
      const auto& name = model_.hosts[*host].name;
      if (!ledger::runs_on(change_.before, own.front().lost.workload, name)) added.push_back(name);
    }
    Conflicts moved;
    Strings removed;
    for (const auto& conflict : own) {
      const bool stays = ledger::runs_on(change_.after, service->name, conflict.expected.host);
      if (!stays) removed.insert(conflict.lost.host);
      if (!reported_volumes_.insert(conflict.lost.name).second) continue;  // once for all hosts and services
      if (conflict.actual == nullptr || (stays && conflict.actual->host != conflict.expected.host)) {
        report_unmounted(service, conflict);
      } else if (stays) {
        report_new_path(service, conflict);
      } else if (added.empty()) {
        report_dropped_host(service, conflict);
      } else {
        moved.push_back(conflict);
      }
    }
    if (!moved.empty()) report_new_hosts(service, moved, added, {removed.begin(), removed.end()});
  }

  void report_unmounted(model::ServiceView service, const Conflict& conflict) const {
    const auto& path = conflict.expected.subject;
    auto& error = sink_.report(catalog::data_left_behind, service->span, service->name, empty_directory(path),
                               fmt::format("in `{}`", conflict.lost.value));
    error.with_hint(fmt::format("mount it again with `mounts {{ \"{}\" = … }}`", path));
    add_hint_for_used_block(error, {conflict});
    error.with_hint(leave_hint(conflict));
    add_option_hint(error, {conflict.lost.name});
  }

  void report_new_path(model::ServiceView service, const Conflict& conflict) const {
    const auto& now = *conflict.actual;
    const auto* owner = find_writer(change_.before, now.location());
    const auto contents = owner == nullptr
                              ? empty_directory(now.value)
                              : fmt::format("the data of `{}` in `{}`", owner->workload, now.value);
    auto& error = sink_.report(catalog::data_left_behind, now.span, service->name, contents,
                               fmt::format("in `{}`", conflict.lost.value));
    add_move_hints(error, service, {conflict});
  }

  void report_dropped_host(model::ServiceView service, const Conflict& conflict) const {
    auto& error = sink_.report(catalog::data_left_behind, service.on().span(), service->name,
                               fmt::format("other data in volume `{}`", conflict.actual->name),
                               fmt::format("in `{}` on {}", conflict.lost.value, conflict.lost.host));
    add_hint_for_used_block(error, {conflict});
    if (change_.obstacles.contains(conflict.lost.location())) error.with_hint(advise_move(conflict));
    error.with_hint(leave_hint(conflict));
    add_option_hint(error, {conflict.lost.name});
  }

  void report_new_hosts(model::ServiceView service, const Conflicts& moved,
                        const std::vector<std::string>& added,
                        const std::vector<std::string>& removed) const {
    std::vector<std::string> empty;
    for (const auto& conflict : moved) empty.push_back(empty_directory(conflict.actual->value));
    auto& error = sink_.report(catalog::data_left_behind, service.on().span(), service->name,
                               fmt::format("{} on {}", enumerate(empty), backend::describe_hosts(added)),
                               "on " + backend::describe_hosts(removed));
    add_move_hints(error, service, moved);
  }

  // --- Apps and jobs on schedulers, and services that were apps or become apps ---

  void report_scheduled(const model::Declaration& workload, Conflicts own) const {
    Strings sites;
    for (const auto& launcher : topology::launchers_of(model_)) {
      if (std::ranges::count(launcher.workloads, model_.id_of(workload)) > 0) {
        sites.insert(topology::site_of(model_, launcher));
      }
    }
    const auto changes_scheduler = [&](const Conflict& conflict) {
      const auto& site = conflict.lost.site;
      return !site.empty() && !sites.empty() && !sites.contains(split(site, ", on ").front());
    };
    // Each run of a job starts from scratch, so only its scheduler matters.
    if (workload.kind == schema::BlockType::job) std::erase_if(own, std::not_fn(changes_scheduler));
    if (own.empty()) return;

    auto& error = changes_scheduler(own.front()) ? report_new_scheduler(workload, own)
                                                 : report_new_storage(workload, own);
    add_hint_for_used_block(error, own);
    Strings volumes, option_names;
    for (const auto& conflict : own) {
      // A launcher does not know the names of former volumes.
      option_names.insert(conflict.actual != nullptr ? conflict.actual->name : conflict.lost.subject);
      if (!volumes.insert(volume_for(conflict)).second) continue;
      error.with_hint("if you copy the data yourself, or it is not needed, " +
                      advise_previous(conflict, Relocation::Action::leave));
    }
    add_option_hint(error, option_names);
  }

  diagnostics::Diagnostic& report_new_scheduler(const model::Declaration& workload,
                                                const Conflicts& own) const {
    Strings paths, places;
    for (const auto& [lost, expected, actual] : own) {
      paths.insert("`" + lost.subject + "`");
      const bool keeps_name = actual != nullptr && actual->host == lost.host;
      places.insert(keeps_name ? split(lost.site, ", on ").front() : lost.host);
    }
    const auto* on = workload.find(*schema::find_field(workload.kind, "on"));
    return sink_.report(catalog::data_stays_on_scheduler, on != nullptr ? on->span : workload.span,
                        workload.name, enumerated(paths), enumerated(places));
  }

  diagnostics::Diagnostic& report_new_storage(const model::Declaration& workload,
                                              const Conflicts& own) const {
    Strings paths, places;
    for (const auto& [lost, expected, actual] : own) {
      paths.insert(empty_directory(lost.subject));
      const bool has_storage = actual != nullptr && actual->location() == lost.location();
      places.insert(fmt::format("in `{}` on {}", lost.value, has_storage ? "its previous host" : lost.host));
    }
    const auto* first = own.front().actual;
    return sink_.report(catalog::data_left_behind, first != nullptr ? first->span : workload.span,
                        workload.name, enumerated(paths), enumerated(places));
  }

  const LedgerChange& change_;
  const model::Model& model_;
  const Conflicts& conflicts_;
  DiagnosticSink& sink_;
  Strings reported_volumes_;
};

}  // namespace

const model::Declaration& declaration_of(const model::Model& model, const std::string& workload) {
  using enum schema::BlockType;
  for (const auto kind : {service, app, job}) {
    if (const auto* found = checks::find_by_name(model, kind, workload)) return *found;
  }
  HERDC_UNREACHABLE("each workload of a ledger must be declared");
}

void drop_declared_moves(const LedgerChange& change, Conflicts& conflicts) {
  const DeclaredMoves declared(change);
  std::erase_if(conflicts,
                [&](const Conflict& one) { return one.lost.is_data() && declared.accounts_for(one); });
}

void drop_option_hint(diagnostics::Diagnostic& diagnostic) {
  std::erase_if(diagnostic.hints, [](const auto& hint) { return hint.starts_with(option_hint); });
}

void check_local_backups(const LedgerChange& change, const Strings& changeable_volumes,
                         DiagnosticSink& sink) {
  auto conflicts = ledger::left_backups(change.before, change.after, changeable_volumes);
  drop_declared_moves(change, conflicts);
  DataReport(change, conflicts, sink).report_backups();
}

void report_data_conflicts(const LedgerChange& change, const Conflicts& conflicts, DiagnosticSink& sink) {
  DataReport(change, conflicts, sink).run();
}

}  // namespace herdc::diff
