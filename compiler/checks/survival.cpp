#include "compiler/checks/survival.h"

#include <fmt/format.h>

#include <iterator>
#include <map>
#include <set>

#include "compiler/checks/addresses.h"
#include "compiler/checks/queries.h"
#include "compiler/model/jobs.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/engines/candidates.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/topology/placement.h"
#include "compiler/model/topology/servers.h"
#include "compiler/support/base/numbered_name.h"

namespace herdc::checks {
namespace {

constexpr std::size_t max_losses = 200'000;

using HostSet = std::set<HostId>;

/// Something that fails as a whole: one host, or all hosts of a rack.
struct FailureDomain {
  std::string name;
  bool is_rack;
  std::vector<HostId> hosts;
};

/// The number of an outage's hosts that are in one failure domain.
struct Contribution {
  std::size_t outage;
  std::size_t hosts;
};

/// Returns the run-time dependencies, including those from other clusters. `after` only sets a start order.
std::vector<model::Edge> runtime_dependencies(const Model& model) {
  const auto is_dependency = [](const model::Edge& edge) {
    return (edge.kind == model::EdgeKind::starts || edge.kind == model::EdgeKind::reads) &&
           !edge.named_in_after;
  };
  std::vector<model::Edge> edges;
  std::ranges::copy_if(model.edges, std::back_inserter(edges),
                       [&](const auto& edge) { return is_dependency(edge) && model[edge.from].in_use; });
  std::ranges::copy_if(model.outside_edges, std::back_inserter(edges), is_dependency);
  std::erase_if(edges, [&](const auto& edge) {
    const bool is_monitor = model::as<ServiceView>(model[edge.from]).alerts().exists();
    return is_monitor || topology::is_server(model, edge.from) ||
           model::keyword_of(model, model[edge.from]) == "job" ||
           model::keyword_of(model, model[edge.to]) == "job";
  });
  return edges;
}

/// Returns the `candidates` that each setting of `client` mentions. Numbered variables (`SERVER_1`) form one
/// setting. A string that mentions only the client's own host is ignored.
std::map<std::string, HostSet> configured_hosts(const Model& model, Workload client,
                                                const HostSet& candidates) {
  std::map<std::string, HostSet> settings;
  for (const auto own : client.is_app() ? std::vector{HostId{}} : ServiceView(*client).on().to_vector()) {
    for (const auto& string : process_strings(client, own)) {
      HostSet mentioned;
      for (const auto host : candidates) {
        if (mentions_host(string.text, model.hosts[host])) mentioned.insert(host);
      }
      if (!mentioned.empty() && mentioned != HostSet{own}) {
        settings[std::string(strip_trailing_digits(string.name))].merge(mentioned);
      }
    }
  }
  return settings;
}

/// Returns the settings of `client` that name only some hosts of a server, as `endpoints[0]` does. `servers`
/// has the hosts of each service that the client depends on.
std::set<HostSet> partial_host_lists(const Model& model, Workload client,
                                     const std::vector<HostSet>& servers) {
  HostSet candidates;
  for (const auto& hosts : servers) candidates.insert(hosts.begin(), hosts.end());
  std::set<HostSet> lists;
  for (const auto& [name, known] : configured_hosts(model, client, candidates)) {
    if (!contains(servers, known) && std::ranges::any_of(servers, [&](const HostSet& hosts) {
          return std::ranges::includes(hosts, known);
        })) {
      lists.insert(known);
    }
  }
  return lists;
}

/// Returns the hosts and then the racks, each sorted by name.
std::vector<FailureDomain> failure_domains(const Model& model) {
  std::vector<FailureDomain> domains;
  std::map<std::string, std::vector<HostId>, NaturalLess> racks;
  for (HostId id{0}; id.index < model.hosts.size(); ++id.index) {
    const auto& host = model.hosts[id];
    if (!model[host.machines].in_use) continue;
    domains.push_back({host.name, false, {id}});
    if (!host.rack.empty()) racks[host.rack].push_back(id);
  }
  std::ranges::stable_sort(domains, NaturalLess{}, &FailureDomain::name);
  for (auto& [name, hosts] : racks) domains.push_back({name, true, std::move(hosts)});
  return domains;
}

/// A depth-first search over the combinations of failure domains. Domains and outages are used by index.
class FailureSearch {
 public:
  FailureSearch(const Model& model, std::size_t max_failures)
      : model_(model), max_failures_(max_failures), domains_(failure_domains(model)) {
    add_workload_outages();
    add_client_outages();
    for (const auto& failing : domains_) contributions_.push_back(contributions_of(failing));
    prune();
    failed_hosts_.resize(outages_.size());
  }

  /// Returns the losses. It stops early once there are more than `max_losses`.
  std::vector<Loss> run() && {
    search(0);
    return std::move(losses_);
  }

  FailureModel failure_model() const {
    FailureModel result{outages_, {}};
    for (const auto id : dependents_.nodes()) {
      if (auto found = dependents_of({id}); !found.empty()) result.dependents[id] = std::move(found);
    }
    return result;
  }

 private:
  using Effect = Outage::Effect;

  void add_workload_outages() {
    std::map<std::pair<std::vector<HostId>, bool>, std::vector<DeclId>> groups;
    for (const auto service : all<ServiceView>(model_)) {
      if (model::job_of(model_, service)) continue;
      auto hosts = service.on().to_vector();
      std::sort(hosts.begin(), hosts.end());
      groups[{std::move(hosts), topology::ensemble_of(model_, *service).has_value()}].push_back(
          model_.id_of(*service));
    }
    topology::Candidates candidates(model_);
    for (const auto id : model_.of_kind(schema::BlockType::app)) {
      if (model::engine_with(model_, model_[id], &schema::EngineTraits::has_own_nodes)) continue;
      std::vector<HostId> hosts;
      for (const auto* agent : candidates.agents_for(model_[id])) hosts.push_back(agent->host);
      if (!hosts.empty()) groups[{std::move(hosts), false}].push_back(id);
    }
    for (const auto& [key, workloads] : groups) {
      const auto& [hosts, is_ensemble] = key;
      add_outage({workloads, hosts.size(), Effect::stopped}, hosts);
      if (is_ensemble && hosts.size() > 1) {
        add_outage({workloads, hosts.size() - topology::quorum_of(hosts.size()) + 1, Effect::no_quorum},
                   hosts);
      }
    }
  }

  /// Records the dependencies, and adds an outage for each client that knows only some hosts of a server.
  void add_client_outages() {
    std::map<DeclId, std::vector<HostSet>> servers_of;
    Digraph<DeclId>::Arcs to_clients;
    for (const auto& edge : runtime_dependencies(model_)) {
      if (!Workload::accepts(model_[edge.from].kind)) continue;
      to_clients.emplace_back(edge.to, edge.from);
      if (model_[edge.to].kind != schema::BlockType::service) continue;
      const auto hosts = model_.hosts_of(edge.to);
      servers_of[edge.from].emplace_back(hosts.begin(), hosts.end());
    }
    dependents_ = Digraph<DeclId>(to_clients);
    for (const auto& [client, servers] : servers_of) {
      for (const auto& known : partial_host_lists(model_, Workload(model_[client]), servers)) {
        add_outage({{client}, known.size(), Effect::cut_off}, {known.begin(), known.end()});
      }
    }
  }

  void add_outage(Outage outage, const std::vector<HostId>& hosts) {
    for (const auto host : hosts) outages_on_[host].push_back(outages_.size());
    outage.hosts = hosts;
    outages_.push_back(std::move(outage));
  }

  std::vector<Contribution> contributions_of(const FailureDomain& failing) {
    std::map<std::size_t, std::size_t> counts;
    for (const auto host : failing.hosts) {
      for (const auto outage : outages_on_[host]) ++counts[outage];
    }
    std::vector<Contribution> contributions;
    for (const auto& [outage, hosts] : counts) contributions.push_back({outage, hosts});
    return contributions;
  }

  /// Drops each contribution that cannot reach the threshold even together with the largest other ones. This
  /// removes most agents from the search.
  void prune() {
    std::vector<std::vector<std::size_t>> sizes(outages_.size());
    for (const auto& contributions : contributions_) {
      for (const auto& [outage, hosts] : contributions) sizes[outage].push_back(hosts);
    }
    std::vector<std::size_t> from_others(outages_.size());
    for (std::size_t outage = 0; outage < outages_.size(); ++outage) {
      std::ranges::sort(sizes[outage], std::greater());
      for (std::size_t i = 0; i + 1 < max_failures_ && i < sizes[outage].size(); ++i) {
        from_others[outage] += sizes[outage][i];
      }
    }
    for (std::size_t index = 0; index < domains_.size(); ++index) {
      std::erase_if(contributions_[index], [&](const Contribution& own) {
        return own.hosts + from_others[own.outage] < outages_[own.outage].threshold;
      });
      if (!contributions_[index].empty()) candidates_.push_back(index);
    }
  }

  void search(std::size_t first_candidate) {
    if (losses_.size() > max_losses) return;
    if (!failed_.empty()) record();
    if (failed_.size() == max_failures_) return;
    for (auto i = first_candidate; i < candidates_.size(); ++i) {
      const auto index = candidates_[i];
      if (contains_failed_host(domains_[index])) continue;
      failed_.push_back(index);
      for (const auto& [outage, hosts] : contributions_[index]) failed_hosts_[outage] += hosts;
      search(i + 1);
      for (const auto& [outage, hosts] : contributions_[index]) failed_hosts_[outage] -= hosts;
      failed_.pop_back();
    }
  }

  /// A rack and one of its hosts together are the same failure as the rack alone. Hosts are chosen first.
  bool contains_failed_host(const FailureDomain& rack) const {
    return rack.is_rack && std::ranges::any_of(failed_, [&](std::size_t index) {
             const auto& other = domains_[index];
             return !other.is_rack &&
                    std::binary_search(rack.hosts.begin(), rack.hosts.end(), other.hosts.front());
           });
  }

  /// Returns whether `outage` would not occur if the domain `index` had not failed.
  bool is_necessary(std::size_t index, std::size_t outage) const {
    const auto own = std::ranges::find(contributions_[index], outage, &Contribution::outage);
    return own != contributions_[index].end() &&
           failed_hosts_[outage] - own->hosts < outages_[outage].threshold;
  }

  /// Records the current combination if each of its domains is necessary for some outage.
  void record() {
    std::set<std::size_t> outages, necessary;
    for (const auto index : failed_) {
      for (const auto& [outage, hosts] : contributions_[index]) {
        if (failed_hosts_[outage] >= outages_[outage].threshold) outages.insert(outage);
      }
    }
    bool has_new_outage = false;
    for (const auto outage : outages) {
      std::size_t count = 0;
      for (const auto index : failed_) {
        if (is_necessary(index, outage)) {
          necessary.insert(index);
          ++count;
        }
      }
      has_new_outage = has_new_outage || count == failed_.size();
    }
    if (necessary.size() < failed_.size()) return;
    const bool repeats_a_host = std::ranges::any_of(failed_, [&](std::size_t index) {
      return domains_[index].is_rack && domains_[index].hosts.size() == 1;
    });
    losses_.push_back(describe(outages));
    losses_.back().is_minimal = has_new_outage && !repeats_a_host;
  }

  Loss describe(const std::set<std::size_t>& outages) const {
    Loss loss;
    for (const auto index : failed_) {
      (domains_[index].is_rack ? loss.racks : loss.machines).push_back(domains_[index].name);
    }
    std::set<DeclId> affected;
    const auto collect = [&](Effect effect, std::vector<std::string>& paths) {
      for (const auto outage : outages) {
        if (outages_[outage].effect == effect) {
          for (const auto id : outages_[outage].workloads) {
            if (affected.insert(id).second) paths.push_back(model_[id].path);
          }
        }
      }
    };
    collect(Effect::stopped, loss.lost);
    collect(Effect::no_quorum, loss.no_majority);
    collect(Effect::cut_off, loss.cut_off);
    for (const auto id : dependents_of(affected)) loss.cut_off.push_back(model_[id].path);
    for (auto* paths : {&loss.lost, &loss.no_majority, &loss.cut_off}) {
      std::ranges::sort(*paths, NaturalLess{});
    }
    return loss;
  }

  /// Returns the other workloads that depend on the `affected` ones, directly or indirectly.
  std::set<DeclId> dependents_of(const std::set<DeclId>& affected) const {
    auto found = dependents_.reachable_from(affected);
    for (const auto id : affected) found.erase(id);
    return found;
  }

  const Model& model_;
  std::size_t max_failures_;
  std::vector<FailureDomain> domains_;
  std::vector<Outage> outages_;
  std::map<HostId, std::vector<std::size_t>> outages_on_;
  std::vector<std::vector<Contribution>> contributions_;  ///< by domain
  std::vector<std::size_t> candidates_;                   ///< the domains that can contribute to an outage
  Digraph<DeclId> dependents_;
  std::vector<std::size_t> failed_;        ///< the domains of the current combination
  std::vector<std::size_t> failed_hosts_;  ///< by outage, for the current combination
  std::vector<Loss> losses_;
};

bool is_spread(AppView app) {
  return std::ranges::any_of(topology::constraints_of(app), [&](const auto& constraint) {
    return constraint.operation == "UNIQUE" || constraint.operation == "GROUP_BY" ||
           (constraint.operation == "MAX_PER" && parse_integer(constraint.value) < *app.instances());
  });
}

}  // namespace

std::vector<Risk> find_risks(const Model& model) {
  std::vector<Risk> risks;
  for (const auto app : all<AppView>(model)) {
    const bool is_one = *app.instances() == 1, has_volume = topology::has_persistent_volume(model, app);
    if (is_one && has_volume && !model::engine_with(model, app, &schema::EngineTraits::has_own_nodes)) {
      risks.push_back({app->path, "its volume is on that host"});
    } else if (is_one && (has_volume || topology::exclusivity_of(model, app).single_writer)) {
      risks.push_back({app->path, "it must not run twice, so it waits for that host"});
    } else if (const auto* engine = model::engine_with(model, app, &schema::EngineTraits::packs_tasks);
               *app.instances() > 1 && engine != nullptr && !is_spread(app) &&
               !topology::has_fixed_port(app)) {
      risks.push_back(
          {app->path,
           fmt::format("{} may place all of its tasks there; set `placement {{ one_per_host = true }}`",
                       engine->title)});
    }
  }
  std::ranges::sort(risks, NaturalLess{}, &Risk::app);
  return risks;
}

FailureModel describe_failures(const Model& model) {
  return FailureSearch(model, 1).failure_model();
}

Result<std::vector<Loss>> find_losses(const Model& model, std::size_t max_failures) {
  auto found = FailureSearch(model, max_failures).run();
  if (found.size() > max_losses) {
    return Failure{
        fmt::format("more than {} combinations of up to {} failures have an effect; pass a smaller number",
                    max_losses, max_failures)};
  }
  std::ranges::stable_sort(found, {},
                           [](const Loss& loss) { return loss.machines.size() + loss.racks.size(); });
  return found;
}

}  // namespace herdc::checks
