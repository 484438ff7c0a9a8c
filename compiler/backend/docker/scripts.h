#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/backend/docker/container.h"
#include "compiler/backend/image/contexts.h"
#include "compiler/backend/image/missing_pins.h"
#include "compiler/formats/artifact/lines.h"
#include "compiler/model/views.h"

namespace herdc::docker {

/// The identity under which hosts record a deployment; see scripts/owner.sh.
struct Identity {
  std::string deployment;  ///< The name of the generated directory.
  std::string cluster, environment, project_id;
  Span span;  ///< Of the cluster.
};

/// Renders machines/deploy.sh, which docs/reference/host-reports.md describes.
artifact::Lines deploy_script(const Identity& identity);

/// Renders core/lib.sh, the functions that all service scripts share.
artifact::Lines library(const model::Model& model, const Identity& identity);

/// Renders images/lib.sh, the functions that the image scripts share.
artifact::Lines images_library(const model::Model& model);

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

/// The services that run on one group of machines.
struct GroupServices {
  struct Service {
    std::string name;
    std::vector<std::string> hosts;
    std::vector<Span> origins;
    Span on;                 ///< The service's `on` field.
    bool runs_once = false;  ///< It is a job that a deployment runs.
  };
  std::string cluster;
  Span cluster_span;
  std::string deployment;  ///< The name of the generated directory.
  std::string group;
  Span span;
  std::vector<HostAddress> hosts;
  std::vector<Service> services;  ///< In start order.
  /// A path whose file system must be mounted before the services start.
  struct Disk {
    std::string path;
    std::vector<Span> origins;
  };
  std::vector<Disk> disks;
};
/// Renders core/GROUP-up.sh, which starts all services of a host.
artifact::Lines group_script(const GroupServices& group);

/// Renders the script that removes the deployment from the retired `hosts`.
artifact::Lines retirement_script(const std::vector<HostAddress>& hosts, const Identity& identity);

/// Renders the systemd unit that runs core/GROUP-up.sh at boot.
artifact::Lines boot_unit(const GroupServices& group);
/// Returns the file name of that unit: herd-DEPLOYMENT-GROUP.service.
std::string boot_unit_name(const GroupServices& group);
/// Returns the origins of the group's only service, without which there would be no boot unit.
/// The result is empty if the group has several services.
std::vector<Span> origins_of_only_service(const GroupServices& group);

/// Returns the line of /etc/hosts for each host. Appends `domain`, which may be empty, to short names. A
/// fully qualified name gets its first label as an alias, unless another host has the same one.
std::vector<std::string> hosts_entries(const std::vector<HostAddress>& hosts, const std::string& domain);

/// The one-time setup of a group of machines.
struct HostSetup {
  std::string cluster;
  Span cluster_span;
  std::string domain;  ///< Empty if the cluster has none.
  Span domain_span;
  std::string group;
  Span span;
  std::vector<HostAddress> hosts;     ///< The hosts of the group.
  std::vector<HostAddress> machines;  ///< All hosts of the cluster that have an address.
  struct Directory {
    std::string path;
    Span span;
  };
  std::vector<Directory> directories;
  std::string boot_unit;                ///< The unit's file name; empty if the group runs no services.
  std::vector<Span> boot_origins = {};  ///< The origins of the unit.
  std::optional<AgentRestriction> agent = {};
  std::string architecture = {};
  Span architecture_span = {};
};
/// Renders machines/GROUP/prepare.sh.
artifact::Lines prepare_script(const HostSetup& host_setup, const Identity& identity);

/// The images of a cluster.
struct ImageBuilds {
  struct Image {
    std::string directory;
    std::string reference;
    std::vector<Span> origins;
    const image::Context* context = nullptr;  ///< Null for a base.
    std::vector<std::string> parents = {};    ///< Their directories.
    model::ImageView fields = {};
    std::vector<Span> os_uses = {};  ///< The `os` of each group that installs it.
  };
  std::string cluster;
  std::string registry;  ///< Empty if the cluster has none.
  Span registry_span;
  Span span;
  std::vector<Image> bases;                     ///< `directory` is the architecture that needs it.
  std::vector<Image> images;                    ///< In build order.
  std::vector<image::Blocked> blocked = {};     ///< The images that lack a pin.
  std::vector<Span> architecture_origins = {};  ///< The `architecture` of each group.
};
/// Renders images/build.sh.
artifact::Lines build_script(const ImageBuilds& builds);

/// Renders images/gc.sh, which removes unused images from a host.
artifact::Lines image_removal_script(const ImageBuilds& builds, const Identity& identity);

}  // namespace herdc::docker
