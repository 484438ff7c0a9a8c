// The errors for changed members and fixed values. data_conflicts.cpp has those for data.

#include "tools/plan/conflicts.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/api/changes.h"
#include "compiler/model/instances.h"
#include "compiler/model/official_images.h"
#include "compiler/model/secrets_file.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"
#include "tools/plan/changed_secrets.h"
#include "tools/plan/data_conflicts.h"

namespace herdc::diff {
namespace {

using checks::MembershipChange;
using ledger::Conflict;

/// The checks for an ensemble whose members change.
class MembersCheck {
 public:
  MembersCheck(const Conflict& conflict, const checks::HostRenames& renames, DiagnosticSink& sink)
      : conflict_(conflict), renames_(renames), sink_(sink), name_(conflict.expected.workload) {}

  void run(const topology::Ensemble& ensemble) const {
    const bool has_quorum_size = !ensemble.quorum_env.empty();
    if (ensemble.changes_members_live) check_state_survives();
    if (has_quorum_size) check_log_survives();
    if (!ensemble.changes_members_live && !has_quorum_size) check_one_change_at_a_time();
  }

 private:
  MembershipChange members(const checks::HostRenames& renames = {}) const {
    return checks::membership_change(split(conflict_.lost.value, ","), split(conflict_.actual->value, ","),
                                     renames);
  }

  void advise_against_rename(diagnostics::Diagnostic& error) const {
    if (conflict_.lost.workload == name_) return;
    error.with_hint(fmt::format("`{}` replaces `{}`: keep the old name while you change its hosts", name_,
                                conflict_.lost.workload));
  }

  /// The old and the new quorum are certain to overlap only if the member lists differ by at most one host.
  void check_one_change_at_a_time() const {
    const auto change = members();
    std::set<std::string> hosts(change.added.begin(), change.added.end());
    hosts.insert(change.removed.begin(), change.removed.end());
    if (hosts.size() <= 1) return;
    auto& error = sink_.report(catalog::several_members_changed, conflict_.actual->span, name_,
                               enumerate({hosts.begin(), hosts.end()}));
    error.with_hint(
        "change one host at a time and deploy to all members after each change, or set "
        "`upgrade { members = … }` to a program that reconfigures the running ensemble");
    advise_against_rename(error);
  }

  /// New members copy their state from the members that are kept.
  void check_state_survives() const {
    const auto change = members();
    if (!change.loses_state(renames_)) return;
    auto& error = sink_.report(catalog::ensemble_loses_state, conflict_.actual->span, name_,
                               change.kept.empty() ? "member" : "quorum");
    error.with_hint(migration_hint(change));
    advise_against_rename(error);
  }

  std::string migration_hint(const MembershipChange& change) const {
    if (change.count_renamed(renames_) == 0) {
      return fmt::format("add {} in one deployment and remove {} in the next",
                         backend::describe_hosts(change.added), backend::describe_hosts(change.removed));
    }
    // The old and the new member of a renamed host share an address, so they cannot run side by side.
    return fmt::format("a renamed host counts as a new member; keep the names of a quorum{}",
                       change.old_size() > 2 ? ", or rename one host per deployment" : "");
  }

  void check_log_survives() const {
    const auto change = members(renames_);
    if (!change.loses_quorum()) return;
    auto& error = sink_.report(catalog::ensemble_loses_log, conflict_.actual->span, name_,
                               change.kept.empty() ? "none" : std::to_string(change.kept.size()),
                               change.new_size(), topology::quorum_of(change.new_size()));
    error.with_hint(
        change.old_size() > 1
            ? "add or remove one host per deployment"
            : "a log with a single replica cannot be extended: stop the member, delete its "
              "replicated log, then deploy to that host before the others; the stored state is lost");
    advise_against_rename(error);
  }

  const Conflict& conflict_;
  const checks::HostRenames& renames_;
  DiagnosticSink& sink_;
  const std::string& name_;
};

/// Reports the changed `fixed` values.
class FixedValueCheck {
 public:
  FixedValueCheck(const model::Model& model, DiagnosticSink& sink) : model_(model), sink_(sink) {}

  void report(const Conflict& conflict, const model::Declaration& workload) {
    const auto& now = *conflict.actual;
    if (now.name == code_text(catalog::member_id_changed.code)) {
      report_id(conflict, workload);
    } else if (now.name == code_text(catalog::fixed_port_changed.code)) {
      if (!is_first(workload.name + " " + now.subject)) return;
      sink_.report(catalog::fixed_port_changed, now.span, workload.name, conflict.lost.value, now.value)
          .with_hint("members store this port with their data; keep the port, or declare a second ensemble");
    } else {
      report_variable(conflict, workload);
    }
  }

 private:
  /// Returns whether a cause, which can affect several hosts or workloads, has not been reported yet.
  bool is_first(const std::string& cause) { return causes_.insert(cause).second; }

  void report_id(const Conflict& conflict, const model::Declaration& service) {
    const auto& now = *conflict.actual;
    const bool is_ordinal = now.site.empty();
    if (!is_first(service.name + " ID") && !is_ordinal) return;
    sink_.report(catalog::member_id_changed, now.span, now.host, service.name, conflict.lost.value, now.value)
        .with_hint(is_ordinal ? "members store their ID on disk; restore the entries in herd.lock from git"
                              : fmt::format("the ID is stored in `{}`, and the member does not start with "
                                            "another one; keep each host's ID",
                                            topology::ensemble_of(model_, service)->data_dir));
  }

  void report_variable(const Conflict& conflict, const model::Declaration& workload) {
    const auto& now = *conflict.actual;
    const auto external = model::external_init_variables(model_, workload);
    const bool is_external = !now.site.empty() && external.contains(now.subject);
    if (!is_first(is_external ? now.site : workload.name + " " + now.subject)) return;
    const bool is_directory = now.site.starts_with('/');
    const auto* effect = is_external || is_directory ? "abandons"
                         : now.site.empty()          ? "has no effect on"
                                                     : "can damage";
    auto& error = sink_.report(catalog::init_variable_changed, now.span, now.subject, effect, workload.name);
    if (conflict.lost.value == now.value) note_secrets(error, workload, now.subject);
    if (is_external) {
      const auto& [location, span] = external.at(now.subject);
      error
          .with_note(span, fmt::format("the data at `{}` can be used only with the previous value", location))
          .with_hint("undo the change, or use the new value with a new destination");
    } else if (now.site.empty()) {
      error
          .with_note(model::init_variables(model_, workload).at(now.subject),
                     "the image reads it only when it initializes its data")
          .with_hint(init_change_hint(workload, now.subject));
    } else if (is_directory) {
      error
          .with_label(fmt::format("the data directory changes from {} to {}", conflict.lost.value, now.value))
          .with_hint("undo the change, or first stop the database and move its files to the new directory");
    } else {
      const auto& versions = model::official_database(model_, workload)->facts->versions;
      const auto version = std::ranges::find(versions, now.subject, &model::DatabaseFacts::Version::variable);
      error
          .with_label(
              fmt::format("the {} changes from {} to {}", version->subject, conflict.lost.value, now.value))
          .with_hint(
              "keep the previous tag, or make a backup and upgrade the data; see `herdc explain HERD7053`");
    }
  }

  /// Explains a conflict of `changed_secrets`. Setting the old value again would give it a new version.
  void note_secrets(diagnostics::Diagnostic& error, const model::Declaration& workload,
                    const std::string& variable) const {
    for (const auto secret : stored_secrets_in(model_, workload, variable)) {
      error.with_note(
          secret->span,
          fmt::format("this secret has another value; to undo that, restore its lines in {} from git",
                      model::secrets_file_name(model_.environment)));
    }
  }

  /// Returns how to make a change of the variable `name` take effect.
  std::string init_change_hint(const model::Declaration& workload, const std::string& name) const {
    if (model::env_value(workload, name) == nullptr) {
      return "the image sets it, as after a change of `debian_tag`; undo that, or move the data to a new "
             "volume";
    }
    const auto official = model::official_database(model_, workload);
    if (official && !official->facts->password_change.empty() && name.find("PASSWORD") != std::string::npos) {
      return fmt::format("undo the change, or first run `herdc exec {} -- {}`", workload.name,
                         official->facts->password_change);
    }
    return "undo the change, or first make the same change with the program's own tools";
  }

  const model::Model& model_;
  DiagnosticSink& sink_;
  std::set<std::string> causes_;
};

}  // namespace

void report_conflicts(const LedgerChange& change, const std::vector<Conflict>& conflicts,
                      DiagnosticSink& sink) {
  if (conflicts.empty()) return;
  const ledger::Renames renames(change.before, change.after);
  FixedValueCheck fixed_values(change.model, sink);
  std::vector<Conflict> data, others;
  for (const auto& conflict : conflicts) (conflict.lost.is_data() ? data : others).push_back(conflict);
  // An ordinal comes first, because it is the cause if the ID that is made from it changes too.
  std::ranges::stable_partition(others, [](const Conflict& conflict) { return conflict.lost.site.empty(); });

  for (const auto& conflict : others) {
    const auto& workload = declaration_of(change.model, conflict.expected.workload);
    const auto mark = sink.mark();
    if (conflict.lost.kind == ledger::Kind::fixed) {
      fixed_values.report(conflict, workload);
    } else {
      MembersCheck(conflict, renames.hosts(), sink).run(*topology::ensemble_of(change.model, workload));
      // The error about its members explains why an ensemble loses its data.
      std::erase_if(data, [&](const Conflict& one) {
        return sink.mark() != mark && one.expected.workload == workload.name &&
               !ledger::runs_on(change.after, workload.name, one.expected.host);
      });
    }
    for (auto& found : sink.take_since(mark)) {
      sink.add(std::move(found)).with_subjects(model::subjects_of(change.model, workload));
    }
  }
  report_data_conflicts(change, data, sink);
}

}  // namespace herdc::diff
