#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "compiler/backend/api/backend.h"
#include "compiler/model/views.h"

namespace herdc::local {

/// A service, run-once job, proxy or app that runs locally.
struct Unit {
  model::DeclId id;
  model::Workload view;                 ///< A job appears as a service.
  std::vector<model::HostId> hosts;     ///< The hosts in production; empty if a scheduler runs it.
  std::vector<std::string> containers;  ///< Their names in Compose, which are also their DNS names.
  std::vector<model::DeclId> after;     ///< The units that start first.
  std::set<model::DeclId> references;   ///< The declarations that it reads.
  bool has_peers = false;               ///< Its instances replicate their state, so all of them run.
  model::ProxyView proxy = {};
  model::JobView job = {};
  std::map<std::string, std::int64_t> ports = {};  ///< The numbers on which its containers listen, by name.

  /// Returns the host that the container `index` represents; invalid if a scheduler runs it.
  model::HostId host(std::size_t index) const { return hosts.empty() ? model::HostId{} : hosts[index]; }
};

/// The part of a cluster that runs locally.
class Selection {
 public:
  explicit Selection(const backend::Input& input);

  const model::Model& model;
  const backend::Engines& engines;
  std::vector<Unit> units;  ///< In start order.
  bool lacks_pins = false;  ///< Something is left out because herd.lock has no pin for it.
  /// The differences from production: for each sentence, the names that it applies to.
  std::map<std::string, std::set<std::string>> differences;

  /// Returns the unit of a declaration, or null if it is left out.
  const Unit* find(model::DeclId id) const;
  void note(const std::string& sentence, const std::string& subject) {
    differences[sentence].insert(subject);
  }

  /// Replaces the names and addresses of hosts in `text` with the containers that represent them, and notes
  /// each replacement and each host that has none. docs/how-to/local.md describes the rules.
  ///
  /// `setting` names the variable, the preceding argument or the file. `own` is the host of the container if
  /// the text differs between hosts, and invalid otherwise.
  std::string localize(const Unit& unit, const std::string& setting, const std::string& text,
                       model::HostId own = {});

 private:
  std::string reason_to_omit(model::DeclId id, model::JobView job) const;
  void omit_infrastructure();
  void add(model::DeclId id);
  void add_sockets(const Unit& unit);
  void add_app_addresses();
  const Unit* unit_on(const Unit& client, model::HostId host, bool is_own, std::string_view text) const;

  const backend::Input& input_;
  std::multimap<model::DeclId, const model::Edge*> edges_;  ///< By dependent.
  std::set<model::DeclId> infrastructure_, visited_;
  std::deque<model::Declaration> job_services_;     ///< The views of the jobs on schedulers refer to them.
  std::set<std::string, std::less<>> route_names_;  ///< The host names that the proxies serve in production.
  std::map<model::DeclId, std::size_t> positions_;
  std::map<std::string, model::HostId, std::less<>> hosts_;               ///< By name and by address.
  std::map<std::pair<model::HostId, std::string>, std::string> sockets_;  ///< "CONTAINER:PORT" by host port.
  std::map<std::string, std::string, std::less<>> app_addresses_;         ///< The same, by an `AppAddress`.
};

}  // namespace herdc::local
