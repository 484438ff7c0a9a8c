#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/artifact/advice.h"
#include "compiler/model/topology/networks.h"
#include "compiler/model/topology/ports.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/planner/data/data_moves.h"
#include "tools/deploy/planner/routes/route_names.h"

namespace herdc::deploy {
namespace {

class HostPlanner {
 public:
  HostPlanner(const Deployment::Host& host, Draft& draft)
      : host_(host), draft_(draft), scope_(draft.scope), report_(draft.reports.at(host.name)) {}

  void run() {
    const auto* setup = require<SetupReport>("", "its setup");
    const auto* files = setup == nullptr ? nullptr : require<FilesReport>("", "its files");
    if (files == nullptr) return;  // every other script would report the same cause

    if (const auto* owner = report_.find<IdentityReport>(); owner != nullptr && owner->action == take_over) {
      add(TakeOver{}, "take over", owner->changes);
    }
    // A reinstallation drains the host only while it runs.
    if (files->is_drained && !scope_.is_nested()) {
      note(artifact::advice("it is drained; `herdc undrain {}` puts it back", host_.name));
    }
    add_script(SetUpHost{}, *setup);
    for (const auto* service : scope_.services_on(host_.name)) plan_service(*service, setup->needs_docker);
    plan_removals();
    plan_adopted_containers();
    plan_agent();

    const auto is_linked = [&](const auto& name) { return std::ranges::count(files->linked, name) > 0; };
    if (files->action != keep || !std::ranges::all_of(in_sync_, is_linked)) {
      add(DeliverFiles{in_sync_}, "update");
    }
    if (!need_images_.empty()) {
      std::vector<std::string> names;
      for (const auto* service : need_images_) names.push_back(service->name);
      add(DeliverImages{need_images_, missing_images_, awaiting_data_, missing_by_service_}, "deliver",
          {"for " + join(names, ", ")});
    }
    if (!files->drained.empty()) {
      std::vector<std::string> servers;
      for (const auto& server : files->drained) {
        servers.push_back("still drained: " + describe_server(server, host_.name));
      }
      add(RestoreServers{}, "restore", servers);
    }
    if (replaces_container_) add(RemoveOldImages{}, "remove old images").is_implied = true;
  }

  /// A deployment of selected services leaves a retired host as it is.
  void retire() {
    if (!scope_.only.empty()) return;
    if (require<FilesReport>("", "its files") == nullptr) return;
    add(DeliverFiles{}, "update").is_implied = true;
    plan_removals();
    for (const auto& [app, workload] : apps_for(host_, draft_)) {
      if (app->tasks_on(host_.name, host_.address) > 0) {
        auto volumes = workload->volumes;
        for (const auto& entry :
             ledger::entries_of(scope_.cluster.ledger, app->resource, ledger::Kind::exempt)) {
          if (entry.value.empty()) volumes.erase(entry.name);  // it is transient
        }
        draft_.guard_data(host_.name, volumes,
                          fmt::format("{} would continue without its data on {}", app->resource, host_.name));
      }
    }
    std::ranges::move(schedule_agent(host_, HostState::drained, {}, draft_),
                      std::back_inserter(draft_.steps));
    add(Retire{}, "retire", {"its secrets, units and rules are deleted, and its data is kept"});
    if (scope_.is_limited()) {
      draft_.plan.refusals.push_back(artifact::advice(
          "retiring {0} changes the other hosts too; remove --limit, or exclude it with `--limit {1}`",
          host_.name, "!" + host_.name));
    }
  }

 private:
  using Action = Report::Action;
  static constexpr auto keep = Action::keep, take_over = Action::take_over;

  Step& add(Work work, std::string_view action, std::vector<std::string> details = {}) {
    return draft_.steps.emplace_back(
        Step{std::move(work), host_.name, std::string(action), std::move(details)});
  }

  void note(const std::string& text) { draft_.plan.notes.emplace_back(host_.name, text); }

  /// Returns a line of the report. If it is missing or has an error, refuses the deployment and returns null.
  template <class Kind>
  const Kind* require(const std::string& resource, const std::string& subject) {
    const auto* line = report_.find<Kind>(resource);
    if (line != nullptr && line->error.empty()) return line;
    draft_.plan.refusals.emplace_back(
        host_.name, line != nullptr ? line->error : "the host did not report " + subject, resource);
    return nullptr;
  }

  /// A script that runs reports its manual steps again, so they are noted only if it does not.
  void add_script(Work work, const Report& line) {
    if (line.action == keep) {
      for (const auto& text : line.notes) note(text);
      return;
    }
    auto& step = add(std::move(work), to_text(line.action), line.changes);
    for (const auto& text : line.notes) step.details.push_back("manual step: " + text);
  }

  /// Returns whether data moves to a service or away from it, or an old copy has to make room first.
  bool awaits_data(const Deployment::Service& service, const ServiceReport& line) const {
    const auto is_destination = [&](const DataMove& move) {
      return move.to == host_.name && std::ranges::count(move.services, &service) > 0;
    };
    const auto has_invalid_copy = [&](const Deployment::Mount& mount) {
      const auto* copy = state_of(draft_, host_.name, mount.storage);
      return copy != nullptr && copy->state != "restored";
    };
    return !line.abandons.empty() || std::ranges::any_of(draft_.moves, is_destination) ||
           std::ranges::any_of(mounts_on(service, host_.name), has_invalid_copy);
  }

  /// Returns whether the source has a new place for a volume of the present container.
  bool has_destination(const Deployment::Service& service, const std::string& volume) const {
    const auto* mount = report_.find<MountReport>(volume);
    return mount == nullptr || service.volumes.contains(volume) ||
           std::ranges::count(mounts_on(service, host_.name), mount->target, &Deployment::Mount::target) > 0;
  }

  /// Refuses what the host has found by itself, which includes the data that no ledger knows.
  void guard_abandoned_data(const Deployment::Service& service, const Names& volumes) {
    const bool can_move =
        std::ranges::all_of(volumes, [&](const auto& volume) { return has_destination(service, volume); });
    draft_.guard_data(host_.name, volumes, service.name + " would no longer have the data that it has now",
                      can_move ? remedy_for(service) : Draft::Remedy::none);
  }

  void plan_service(const Deployment::Service& service, bool needs_docker) {
    const auto& name = service.name;
    // A host without Docker reports no services, so each one is planned as new.
    ServiceReport absent;
    absent.action = service.job == model::JobMode::once ? Action::run : Action::add;
    absent.needs_image = true;
    for (const auto& image : service.images) absent.missing_images.push_back(image.reference);
    const auto* line = needs_docker ? &absent : require<ServiceReport>(name, name);
    if (line == nullptr) return;
    guard_abandoned_data(service, {line->abandons.begin(), line->abandons.end()});
    if (line->needs_image) need_images_.push_back(&service);
    if (line->needs_image && awaits_data(service, *line)) awaiting_data_.insert(name);
    missing_images_.insert(line->missing_images.begin(), line->missing_images.end());
    // Only the host's report names third-party images.
    const bool has_only_own_images = !service.image.empty() && !service.is_gated;
    if (!needs_docker || has_only_own_images) missing_by_service_[name] = line->missing_images;
    const auto action = line->action;
    replaces_container_ |= !line->image.empty() &&
                           (action == Action::replace || action == Action::update || action == Action::run);
    plan_members(service);

    // The result of a job's last run is no reason to deploy it again, and a deployment never stops a run.
    const bool is_healthy = service.job || line->is_healthy(), is_running = !service.job && line->running;
    if (action == keep && is_healthy && !line->unfinished) {
      in_sync_.push_back(name);
      if (const auto* routes = report_.find<RoutesReport>(name)) {
        plan_dead_routes(service, routes->notes);
      }
      return;
    }
    if (service.is_proxy) warn_about_private_proxy(name);
    const auto label = action != keep     ? to_text(action)
                       : line->unfinished ? "finish the last update"
                                          : "wait until healthy";
    UpdateService update{&service};
    update.stops = is_running && (line->unfinished || action == Action::replace || action == Action::restart);
    update.is_last = line->leader;
    update.adopts = line->adopts;
    if (service.job && action == Action::add) update.last_success = last_success_elsewhere(name);
    update.is_urgent = line->unfinished || !is_healthy;
    update.lacks_quorum = lacks_quorum_after_repair(service);
    // A member in a crash loop may happen to be between two of its starts.
    const bool is_in_service = is_running || (line->broken && (service.has_builtin_gate || service.is_gated));
    update.is_parallel = !line->unfinished && (action == keep || !is_in_service);
    // A new host would take the address, unless the present holder already sends its advertisements there.
    update.is_last |= action == Action::add && holds_address(scope_.cluster, service);
    add(update, label, line->changes);
  }

  /// Returns whether an ensemble still has no quorum once its members up to this host have been repaired.
  bool lacks_quorum_after_repair(const Deployment::Service& service) const {
    const auto is_down = [&](const std::string& host) {
      const auto* line = draft_.find<ServiceReport>(host, service.name);
      return line != nullptr && !line->image.empty() && !line->is_healthy();
    };
    const auto later_hosts = std::next(std::ranges::find(service.hosts, host_.name));
    const auto still_down = std::count_if(later_hosts, service.hosts.end(), is_down);
    return service.is_ensemble && is_down(host_.name) && 2 * still_down >= std::ssize(service.hosts);
  }

  std::string last_success_elsewhere(const std::string& job) const {
    std::string latest;
    for (const auto& [host, report] : draft_.reports) {
      if (const auto* container = report.find<ContainerReport>(job)) {
        latest = std::max(latest, container->last_success);
      }
    }
    return latest;
  }

  /// Makes the deployment wait for the `dead` backends of an unchanged proxy. The step changes nothing, but
  /// any service step makes the executor check the routes at the end; see `RouteMonitor`.
  void plan_dead_routes(const Deployment::Service& proxy, const Report::Strings& dead) {
    std::vector<std::string> awaited;
    for (const auto& backend : dead) {
      if (draft_.scope.deploys_route(proxy.name, backend)) {
        awaited.push_back(describe_route(backend) + " has no healthy server");
      }
    }
    if (awaited.empty()) return;
    add(UpdateService{.service = &proxy, .is_parallel = true}, "wait for its routes", awaited);
  }

  /// Adds the step that changes the members of an ensemble. It runs once, on the first host that is already a
  /// member. An error in the report only means that this host is not a member.
  void plan_members(const Deployment::Service& service) {
    const auto* line = report_.find<MembersReport>(service.name);
    if (line == nullptr || !line->error.empty() || line->action == keep ||
        std::ranges::count(line->joining, host_.name) > 0) {
      return;
    }
    const auto is_planned = [&](const Step& step) {
      return step.is<ChangeMembers>() && step.name() == service.name;
    };
    if (std::ranges::none_of(draft_.steps, is_planned)) {
      add(ChangeMembers{&service}, "change the members", line->changes);
    }
  }

  /// Moves each virtual IP address away from a host that leaves its proxy, if another host can take it.
  void release_addresses() {
    for (const auto& proxy : scope_.cluster.services) {
      if (!proxy.virtual_address.empty() && !proxy.runs_on(host_.name) && scope_.includes(proxy.name) &&
          report_.find<ContainerReport>(proxy.name) != nullptr &&
          std::ranges::any_of(proxy.hosts,
                              [&](const auto& host) { return draft_.is_healthy(host, proxy.name); })) {
        auto drained = draft_.drained_hosts();
        drained.insert(host_.name);
        add(ExcludeHosts{&proxy, drained}, "release " + proxy.virtual_address);
      }
    }
  }

  void warn_about_private_proxy(const std::string& proxy) {
    const auto* identity = report_.find<IdentityReport>();
    if (!host_.has_private_proxy || identity == nullptr) return;
    const auto is_public = [](const auto& one) {
      return topology::is_ipv4(one) && topology::is_public_address(one);
    };
    if (const auto found = std::ranges::find_if(identity->addresses, is_public);
        found != identity->addresses.end()) {
      draft_.plan.findings.push_back({fmt::format(
          "warning: {}: proxy {} listens only on the private address {}; to accept requests on {}, set the "
          "host's `public_address`\n",
          host_.name, proxy, host_.address, *found)});
    }
  }

  void plan_removals() {
    if (scope_.prune || host_.is_retired) release_addresses();
    Names names;  // a service can have several containers
    for (const auto* line : report_.all<ContainerReport>()) {
      if (!line->error.empty() && !host_.is_agent) {  // an agent may run its tasks without Docker
        draft_.plan.refusals.emplace_back(host_.name, line->error);
      }
      if (!line->service.empty()) names.insert(line->service);
    }
    for (const auto& name : names) {
      const auto* service = scope_.cluster.find_service(name);
      if ((service == nullptr || !service->runs_on(host_.name)) && scope_.includes(name)) {
        add(RemoveService{name, service}, "remove", {"the data is kept"});
      }
    }
  }

  void plan_adopted_containers() {
    if (!scope_.prune || !scope_.only.empty()) return;
    std::vector<std::string> names;
    for (const auto* line : report_.all<AdoptedReport>()) names.push_back(line->resource);
    if (!names.empty()) add(RemoveAdopted{names}, "remove", {join(names, ", "), "the volumes are kept"});
  }

  void plan_agent() {
    if (!host_.is_agent || (!scope_.includes(host_.group) && scope_.agent_secrets_on(host_).empty())) return;
    const auto* line = require<AgentReport>("", "its agent");
    if (line == nullptr) return;
    add_script(ProvisionAgent{host_.group}, *line);
    if (scope_.prune && scope_.only.empty() && !line->removals.empty()) {
      add(PruneAgent{host_.group}, "prune", line->removals);
    }
  }

  const Deployment::Host& host_;
  Draft& draft_;
  const Scope& scope_;
  const HostReport& report_;
  std::vector<std::string> in_sync_;                     ///< the healthy services that match the new release
  std::vector<const Deployment::Service*> need_images_;  ///< those whose image the host lacks
  Names awaiting_data_;
  Names missing_images_;  ///< the references of those images
  std::map<std::string, std::vector<std::string>> missing_by_service_;
  bool replaces_container_ = false;  ///< if so, an old image may become unused
};

}  // namespace

void plan_host(const Deployment::Host& host, Draft& draft) {
  HostPlanner(host, draft).run();
}

void plan_retirement(const Deployment::Host& host, Draft& draft) {
  HostPlanner(host, draft).retire();
}

void choose_surges(Draft& draft) {
  const auto& cluster = draft.scope.cluster;
  const auto drained = draft.drained_hosts();
  // The hosts of the containers that can take requests, by declared service. One with replicas repeats them.
  std::map<std::string, std::multiset<std::string>> serving;
  for (const auto& service : cluster.services) {
    for (const auto& host : service.hosts) {
      if (!drained.contains(host) && draft.is_healthy(host, service.name)) {
        serving[service.declared_name()].insert(host);
      }
    }
  }

  for (auto& step : draft.steps) {
    auto* update = step.as<UpdateService>();
    if (update == nullptr || !update->stops) continue;
    const auto& service = *update->service;
    const auto& peers = serving[service.declared_name()];
    // A surge container is needed if a route would have no server while this batch is stopped.
    const bool is_needed = std::ranges::any_of(service.routes, [&](const auto& route) {
      return route.is_local ? peers.count(step.host) == 1
                            : peers.contains(step.host) && peers.size() <= service.batch_size;
    });
    if (!is_needed) continue;
    update->surges = service.overlap_blocker.empty();
    step.details.push_back(update->surges ? "the new container starts first"
                                          : "it stops first, because " + service.overlap_blocker);
  }
}

}  // namespace herdc::deploy
