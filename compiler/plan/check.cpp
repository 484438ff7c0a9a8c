#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/base/text.h"
#include "compiler/diagnostics/catalog_plan.h"
#include "compiler/plan/by_name.h"
#include "compiler/plan/check_app_ports.h"
#include "compiler/plan/check_data.h"
#include "compiler/plan/check_health.h"
#include "compiler/plan/check_machines.h"
#include "compiler/plan/check_ports.h"
#include "compiler/plan/check_quorum.h"
#include "compiler/plan/check_routes.h"
#include "compiler/plan/check_zookeeper.h"
#include "compiler/plan/plan.h"
#include "compiler/plan/service_names.h"
#include "compiler/plan/turnover.h"

namespace herdc::plan {
namespace {

/// Hosts of a service in one compilation.
std::set<std::string> hosts_of(const std::vector<Step>& steps, const std::string& service, Action absent) {
  std::set<std::string> hosts;
  for (const auto& step : steps)
    if (step.kind == "service" && step.name == service && step.action != absent) hosts.insert(step.host);
  return hosts;
}

class Check {
 public:
  Check(const Side& before, const Side& after, const std::vector<Step>& steps, DiagnosticSink& sink,
        DiagnosticSink& earlier)
      : before_(before), after_(after), steps_(steps), sink_(sink), earlier_(earlier) {}

  void run() {
    const FormerNames names(before_.model, after_.model);
    for (const auto& [name, numbers] : after_.model.ordinals) {
      const auto* service = find(after_.model, schema::BlockType::service, name);
      const auto& former = names.of(name);
      const auto old = before_.model.ordinals.find(former);
      if (service == nullptr || old == before_.model.ordinals.end()) continue;
      const bool jumps = check_members(*service, former);
      if (former != name) continue;  // it has numbers of its own, and no script of it stops anything
      check_numbers(*service, old->second, numbers);
      if (!jumps) check_turns(*service);
    }
    for (const auto& step : steps_)
      if (step.action == Action::refuse)
        check_refused(step);
      else if (step.kind == "app" && step.action == Action::remove)
        check_removed(step);
  }

 private:
  Span hosts_place(const model::Declaration& service) const {
    return after_.origins.plain(model::place(service, schema::field::service::on));
  }

  void check_numbers(const model::Declaration& service, const model::Ordinals& old,
                     const model::Ordinals& now) {
    for (const auto& [host, number] : now) {
      const auto before = old.find(host);
      if (before != old.end() && before->second != number)
        sink_.report(catalog::renumbered, hosts_place(service), host, service.name, before->second, number)
            .with_hint(
                "a number lies on a disk (a ZooKeeper's myid): take the rows of herd.lock back from git");
    }
  }

  /// Two lists that differ by one host always share somebody in their majorities; by two they need not.
  /// Whether something was reported.
  bool check_members(const model::Declaration& service, const std::string& former) {
    if (changes_members_live(service)) return false;
    const auto members = turnover(before_.model, after_.model, {}, service.name, former);
    std::set<std::string> changed(members.comes.begin(), members.comes.end());
    changed.insert(members.goes.begin(), members.goes.end());
    if (changed.size() <= 1) return false;

    auto& found =
        sink_
            .report(catalog::members_jump, hosts_place(service), service.name,
                    enumerate({changed.begin(), changed.end()}))
            .with_hint(
                "change one host, build, run the scripts on all of them, then the next; or give the service "
                "`rolling_update { members = … }`, a program that changes the ensemble while it runs");
    add_former_name(service.name, former, found);
    return true;
  }

  /// Nobody is asked before a member is stopped, so all of them may be at once. Two have no majority to lose:
  /// without either of them they stand still.
  void check_turns(const model::Declaration& service) {
    const auto members = hosts_of(steps_, service.name, Action::add);  // that run now
    const auto later = hosts_of(steps_, service.name, Action::remove);
    const auto stops = std::count_if(steps_.begin(), steps_.end(), [&](const Step& step) {
      return step.kind == "service" && step.name == service.name && !step.gated &&
             (step.action == Action::replace || step.action == Action::restart);
    });
    if (std::max(members.size(), later.size()) > 2 && static_cast<std::size_t>(stops) * 2 >= members.size())
      sink_.report(catalog::majority_stops, hosts_place(service), stops, members.size(), service.name)
          .with_hint(
              "give the service `rolling_update { gate = … }`, a program that says when a member may stop");
  }

  /// Marathon never changes what it has reserved for a task with a volume.
  void check_refused(const Step& step) {
    const auto* app = find(after_.model, schema::BlockType::app, step.name);
    std::vector<std::string> names;
    for (const auto& change : step.changes)
      if (change.refused) names.push_back(change.name);
    if (app == nullptr) return;
    sink_.report(catalog::reserved_change, after_.origins.plain(app->span), step.name, enumerate(names))
        .with_hint(
            "leave it as it is, or declare an app of another name beside it, move the data, and then "
            "take this one out");
  }

  /// Also when the app only gets another name: to Marathon that is another one.
  void check_removed(const Step& step) {
    const auto* app = find(before_.model, schema::BlockType::app, step.name);
    if (app == nullptr || !has_reserved_volume(*app)) return;
    earlier_.report(catalog::lost_app_data, before_.origins.plain(app->span), step.name)
        .with_label("before this change")
        .with_hint(
            "an app of another name or group begins with an empty volume: move the data before this one is "
            "taken out");
  }

  /// One of Mesos, on the slave that runs the task.
  bool has_reserved_volume(const model::Declaration& app) const {
    const auto& mounts = model::map(app, schema::field::app::mounts);
    return std::any_of(mounts.begin(), mounts.end(), [&](const auto& mount) {
      const auto volume = *mount.second.template get<model::Record>()
                               ->find(schema::field::mount::volume)
                               ->template get<model::DeclId>();
      return before_.model[volume].find(schema::field::volume::size) != nullptr;
    });
  }

  const Side& before_;
  const Side& after_;
  const std::vector<Step>& steps_;
  DiagnosticSink& sink_;
  DiagnosticSink& earlier_;
};

}  // namespace

void check(const Side& before, const Side& after, const std::vector<Step>& steps, DiagnosticSink& sink,
           DiagnosticSink& earlier) {
  Check(before, after, steps, sink, earlier).run();
  check_zookeeper(before, after, steps, sink);
  check_data(before, after, sink);
  check_ports(before, after, sink);
  check_machines(before, after, sink);
  check_health(before, after, sink);
  check_app_ports(after, steps, sink);
  check_quorum(before, after, sink);
  check_routes(before, after, sink);
}

}  // namespace herdc::plan
