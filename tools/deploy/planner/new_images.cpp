#include "tools/deploy/planner/new_images.h"

#include <algorithm>
#include <functional>
#include <ranges>

namespace herdc::deploy {
namespace {

bool already_has_image(const Deployment::Service& service, const Deployment::Image& image,
                       const HostReport& report) {
  using Action = Report::Action;
  const auto* line = report.find<ServiceReport>(service.name);
  const bool is_of_gate = image.name != service.image;  // which no report describes
  if (line == nullptr || is_of_gate) return false;
  if (line->action == Action::keep || line->action == Action::reload ||
      line->action == Action::update_in_place || line->action == Action::restart) {
    return true;
  }

  // The image of a container that is about to be adopted has never been checked.
  const bool is_managed =
      std::ranges::count(report.all<ContainerReport>(), service.name, &ContainerReport::service) > 0;
  return is_managed && !line->image.empty() && line->image == image.id;
}

bool already_has_images(const WorkloadReport& line) {
  return line.action == Report::Action::keep || (line.action == Report::Action::update && line.keeps_images);
}

class ImageList {
 public:
  /// Selects an image by the name of the step that would start it, and by whether its user already has it.
  using Filter = std::function<bool(const std::string& step_name, bool is_present)>;

  ImageList(const Scope& scope, const HostReports& reports, Filter selects)
      : scope_(scope), reports_(reports), selects_(std::move(selects)) {}

  NewImages take() { return std::move(images_); }

  void add_scope() {
    for (const auto& host : scope_.hosts) {
      for (const auto* service : scope_.services_on(host)) add_service(*service, host);
    }
    for (const auto& launcher : scope_.cluster.launchers) {
      if (!scope_.host_of(launcher).empty()) add_workloads(launcher);
    }
  }

  /// The jobs that restore volumes run even if --only excludes them.
  void add_restorers(const DataMove& move) {
    for (const auto& volume : move.volumes) {
      if (volume.restorer != nullptr) add_service(*volume.restorer, move.to);
    }
  }

 private:
  const HostReport& report_of(const std::string& host) const {
    static const HostReport none;
    return reports_.contains(host) ? reports_.at(host) : none;
  }

  NewImage& add(const Deployment::Image& image, const std::string& user) {
    auto& entry = images_[image::build_key(image.name, image.architecture)];
    entry.image = image;
    entry.users.insert(user);
    return entry;
  }

  void add_service(const Deployment::Service& service, const std::string& name) {
    const auto host = std::ranges::find(scope_.cluster.hosts, name, &Deployment::Host::name);
    for (const auto& image : service.images) {
      if (image.architecture != host->architecture) continue;
      if (selects_(service.name, already_has_image(service, image, report_of(name)))) {
        add(image, service.declared_name());
      }
    }
  }

  void add_workloads(const Deployment::Launcher& launcher) {
    Names unchanged;
    for (const auto* line : report_of(scope_.host_of(launcher)).workloads_on(launcher.name)) {
      if (already_has_images(*line)) unchanged.insert(line->resource);
    }
    for (const auto& name : scope_.workloads_of(launcher)) {
      if (!selects_(launcher.name, unchanged.contains(name))) continue;
      for (const auto& image : launcher.workloads.at(name).images) add(image, name).is_scheduled = true;
    }
  }

  const Scope& scope_;
  const HostReports& reports_;
  const Filter selects_;
  NewImages images_;
};

}  // namespace

NewImages new_images_of_deployment(const Plan& plan, const Scope& scope, const HostReports& reports) {
  if (plan.stages.empty()) return {};
  ImageList list(scope, reports, [](const std::string&, bool is_present) { return !is_present; });
  list.add_scope();
  for (const auto& step : plan.stages | std::views::join) {
    if (const auto* change = step.as<SwitchData>()) list.add_restorers(change->move);
  }
  return list.take();
}

Names images_in_service(const Plan& plan, const Scope& scope, const HostReports& reports) {
  Names started;
  for (const auto& step : plan.stages | std::views::join) {
    if (step.is<UpdateService, Launch>() && (step.is_done || step.is_partly_done)) {
      started.insert(step.name());
    }
  }
  ImageList list(scope, reports, [&](const std::string& name, bool is_present) {
    return is_present || started.contains(name);
  });
  list.add_scope();
  Names keys;
  for (const auto& [key, image] : list.take()) keys.insert(key);
  return keys;
}

NewImages new_images_of_maintenance(const Plan& plan, const Scope& scope) {
  Scope erased{.cluster = scope.cluster, .hosts = {}};
  for (const auto& step : plan.stages | std::views::join) {
    if (step.is<Redeploy>()) erased.hosts.insert(step.host);
  }
  return erased.hosts.empty() ? NewImages{} : new_images_of_deployment(plan, erased, {});
}

}  // namespace herdc::deploy
