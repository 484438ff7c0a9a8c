#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/backend/docker/container.h"
#include "compiler/formats/artifact/lines.h"
#include "compiler/images/contexts.h"
#include "compiler/images/missing_pins.h"
#include "compiler/model/views.h"

namespace herdc::docker {

/// The identity under which hosts record a deployment; see runtime/host/records.sh.
struct Identity {
  std::string deployment;  ///< The name of the generated directory.
  std::string cluster;
  std::string text;  ///< See `backend::identity_of`.
  Span span;         ///< Of the cluster.
};

/// Renders machines/deploy.sh, which docs/contributing/internal_formats.md describes.
artifact::Lines deploy_script(Span cluster);

/// Renders hosts.conf, which lists the hosts and their addresses, as ranges where possible.
artifact::Lines hosts_settings(const model::Model& model);

/// Renders project.conf, which has the identity of the deployment and its logins.
artifact::Lines project_settings(const model::Model& model, const Identity& identity);

/// Renders core/SERVICE.sh.
artifact::Lines service_script(const Container& container);
/// Renders core/JOB.sh. `settings` is the result of `job_settings`.
artifact::Lines job_script(const Container& container, const artifact::Lines& settings);
/// Renders core/SERVICE-members.sh. The container must have a gate with a `members` command.
artifact::Lines members_script(const Container& container);

/// A host in a script's host table.
struct HostAddress {
  std::string name;
  std::string address;
  Span span;
};

/// Renders the first lines of a file in a `.d` directory, which a script sources. Each entry of a list has
/// its own file, so that git can merge branches that add or change different entries.
artifact::Lines entry_head(Span span, std::string_view about);

/// The services that run on one group of machines.
struct GroupServices {
  struct Service {
    std::string name;
    std::string owner;  ///< See `Artifact::owner`.
    Span span;
    Span on;                 ///< The service's `on` field.
    bool runs_once = false;  ///< It is a job that a deployment runs.
    std::vector<std::string> hosts = {};
    std::set<std::string> after = {};        ///< Its nearest dependencies in the group.
    std::set<std::string> after_start = {};  ///< Those of them that need not be healthy when it starts.
  };
  std::string cluster;
  std::string deployment;  ///< The name of the generated directory.
  std::string group;
  Span span;
  std::vector<Service> services;  ///< In start order.
};
/// Renders core/GROUP-up.sh, which starts all services of a host.
artifact::Lines group_script(const GroupServices& group);
/// Renders core/GROUP-up.d/SERVICE.conf, which that script sources.
artifact::Lines group_entry(const GroupServices::Service& service);

/// Renders the script that removes the deployment from the retired `hosts`.
artifact::Lines retirement_script(const std::vector<HostAddress>& hosts, const Identity& identity);

/// Renders the systemd unit that runs core/GROUP-up.sh at boot.
artifact::Lines boot_unit(const GroupServices& group);
/// Returns the file name of that unit: herd-DEPLOYMENT-GROUP.service.
std::string boot_unit_name(const GroupServices& group);

/// The one-time setup of a group of machines.
struct HostSetup {
  struct Directory {
    std::string path;
    Span span;
  };
  std::string cluster;
  std::string group;
  Span span;
  std::vector<HostAddress> hosts;
  std::string architecture;
  Span architecture_span;
  std::optional<AgentRestriction> agent;
  std::optional<TaskRestriction> tasks;
  std::vector<Directory> directories = {};
  std::string boot_unit = {};  ///< The unit's file name; empty if the group runs no services.
  bool is_isolated = false;    ///< The hosts isolate their containers.
  bool is_encrypted = false;   ///< The cluster has `encryption`.
  /// Absent unless the cluster has alerts.
  model::Typed<model::Duration> report_interval = {};
};
/// Renders machines/GROUP/prepare.sh.
artifact::Lines prepare_script(const HostSetup& host_setup);

/// An image that images/build.sh builds.
struct ImageBuild {
  std::string directory;
  const image::Context* context;
  std::vector<std::string> parents;  ///< Their directories.
  model::ImageView fields;
  bool is_host_image = false;  ///< It is the `os` of a group.
  std::set<std::string> missing_pins = {};
};
/// Renders images/build.d/DIRECTORY.conf, which build.sh and gc.sh source.
artifact::Lines image_entry(const ImageBuild& image);

/// Renders images/bases.d/NAME.conf, which makes build.sh pull a third-party image for these architectures.
artifact::Lines base_entry(const std::string& reference, const std::set<std::string>& architectures,
                           model::BaseView base);

/// Renders images/build.sh. `registry` is empty if the cluster has none. Unless `is_locked`, the script
/// ignores the builds that herd.lock records.
artifact::Lines build_script(const model::Declaration& cluster, const std::string& registry,
                             Span registry_span, bool is_locked = true);

/// Renders images/gc.sh, which removes unused images from a host.
artifact::Lines image_removal_script(const Identity& identity);

}  // namespace herdc::docker
