#pragma once

#include "compiler/backend/api/backend.h"
#include "compiler/backend/api/deployment.h"
#include "compiler/formats/artifact/document.h"

namespace herdc::ansible {

/// The group that all hosts join when a step fails. The plays exclude it.
inline constexpr const char* stopped_group = "herd_stopped";

/// A play of site.yml, which runs the role on the hosts of `group`. The playbook fills that group at its
/// beginning.
struct Play {
  std::string title;
  std::string name;  ///< of the service, the agent pool or the scheduler
  std::string group;
  Span span;
  std::string kind = {};          ///< "agent", "launcher" or "login"; empty for a service
  std::string postpones_to = {};  ///< the group for the hosts that have to wait
  bool is_serial = true;
  bool is_retry = false;  ///< its hosts have been postponed once, so they wait a little before they are again
};

/// The Ansible tags that select each service, agent pool and scheduler, by its name.
using Tags = std::map<std::string, backend::Deployment::Names>;
Tags tags_of(const model::Model& model, const backend::Deployment& deployment);

/// Returns the plays in the order of a deployment: services, agent pools, schedulers, running proxies, and
/// the monitoring.
std::vector<Play> plays_of(const model::Model& model, const backend::Deployment& deployment);

/// Prints site.yml, which has `plays` between the fixed begin.yml and end.yml.
artifact::Lines print_playbook(const std::vector<Play>& plays, const Tags& tags, Span cluster);

/// Returns the inventory group of a `machines` block or an agent pool.
std::string group_name(const std::string& declared);

/// Builds the YAML inventory. It has a group for each `machines` block and agent pool, one for the retired
/// hosts, a host for each scheduler whose launcher runs on the deploying machine, and the empty groups of
/// `plays`.
///
/// Ansible evaluates inventory values as templates, so this holds only names and SSH settings, whose types
/// exclude template syntax.
artifact::Document inventory(const backend::Input& input, const std::vector<Play>& plays);

/// Adds `ansible/cluster.json`, and a file in `ansible/cluster.d` for each service. They list what the role
/// and the first boot deploy. `tree` holds the files of the other backends.
/// docs/contributing/internal_formats.md describes the format.
void add_resources(const backend::Input& input, const backend::Deployment& deployment, const Tags& tags,
                   artifact::Tree& tree);

/// The conditions under which a first boot may start the services of a deployment.
class FirstBoot {
 public:
  explicit FirstBoot(const backend::Deployment& deployment);
  /// Adds `awaits_data` or `peer_ports` to `root`, the file of `service` in `ansible/cluster.d`, if a first
  /// boot could otherwise start it without its data.
  void add_conditions(const model::Model& model, const backend::Deployment::Service& service,
                      artifact::Document& root) const;

 private:
  /// Returns whether `service` mounts a volume that it cannot fill by itself.
  bool awaits_data(const backend::Deployment::Service& service) const;

  backend::Deployment::Names relocated_;  ///< the volumes whose data moves or is restored
  backend::Deployment::Names with_data_;  ///< the volumes in which a service keeps data
};

}  // namespace herdc::ansible
