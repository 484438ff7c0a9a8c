#include "compiler/plan/check_quorum.h"

#include <fmt/format.h>

#include "compiler/diagnostics/catalog_plan.h"
#include "compiler/plan/groups.h"
#include "compiler/plan/machine_names.h"
#include "compiler/plan/service_names.h"
#include "compiler/plan/turnover.h"

namespace herdc::plan {
namespace {

/// A log of one replica cannot get another one (Mesos, docs/operational-guide.md).
std::string way_out(const std::string& service, const Turnover& members) {
  if (members.stays.size() + members.goes.size() > 1)
    return "add one host or take one out with each change, and run the scripts before the next one";
  return fmt::format(
      "a single master cannot share it: stop it, remove `replicated_log` from its work directory, and run "
      "`core/{}.sh` there, then on the others; what it knew of agents, quotas and maintenance is gone",
      service);
}

/// Where the addresses stay, old and new members cannot run beside each other.
std::string way_to_move(const Turnover& members, const Renamed& renamed) {
  if (count_renamed(members, renamed) == 0)
    return fmt::format("add {} with one change, and take {} out with the next", hosts_text(members.comes),
                       hosts_text(members.goes));
  constexpr const char* keep = "keep the names of most members: a machine of another name is a new one";
  const bool can_miss_one = members.stays.size() + members.goes.size() > 2;
  return can_miss_one
             ? fmt::format("{}; or change one name, run the scripts as the plan says, then the next", keep)
             : keep;
}

class QuorumCheck {
 public:
  QuorumCheck(const Side& before, const Side& after, DiagnosticSink& sink)
      : before_(before),
        after_(after),
        renamed_(renamed_machines(before.model, after.model)),
        names_(before.model, after.model),
        sink_(sink) {}

  void run() {
    for (const auto id : after_.model.of_kind(schema::BlockType::service)) {
      const auto& service = after_.model[id];
      if (changes_members_live(service)) check_emptied(service);
      if (is_told_quorum(after_.model, service)) check_log(service);
    }
  }

 private:
  Turnover members_of(const model::Declaration& service, const Renamed& renamed) const {
    return turnover(before_.model, after_.model, renamed, service.name, names_.of(service.name));
  }

  Span hosts_place(const model::Declaration& service) const {
    return after_.origins.plain(model::place(service, schema::field::service::on));
  }

  /// New members get what the ensemble knows from those that stay.
  void check_emptied(const model::Declaration& service) {
    const auto members = members_of(service, {});
    if (!begins_empty(members, renamed_)) return;
    auto& found = sink_
                      .report(catalog::emptied_ensemble, hosts_place(service),
                              members.stays.empty() ? "member" : "majority", service.name)
                      .with_hint(way_to_move(members, renamed_));
    add_former_name(service.name, names_.of(service.name), found);
  }

  void check_log(const model::Declaration& service) {
    const auto members = members_of(service, renamed_);
    const auto known = members.stays.size(), all = known + members.comes.size();
    if (!members.loses_majority()) return;
    auto& found = sink_
                      .report(catalog::lost_quorum, hosts_place(service), service.name,
                              known == 0 ? "none" : std::to_string(known), all, all / 2 + 1)
                      .with_hint(way_out(service.name, members));
    add_former_name(service.name, names_.of(service.name), found);
  }

  const Side& before_;
  const Side& after_;
  const Renamed renamed_;
  const FormerNames names_;
  DiagnosticSink& sink_;
};

}  // namespace

void check_quorum(const Side& before, const Side& after, DiagnosticSink& sink) {
  QuorumCheck(before, after, sink).run();
}

}  // namespace herdc::plan
