#include "compiler/model/topology/task_names.h"

#include <algorithm>
#include <map>
#include <set>
#include <unordered_map>

#include "compiler/model/schedulers.h"
#include "compiler/model/tables.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/mentions.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/regex.h"

namespace herdc::topology {
namespace {

using HostsByName = std::unordered_map<std::string_view, model::HostId>;

/// Returns the hosts that a word in a setting can name. The cluster's own take precedence over those of other
/// clusters, and on Kubernetes the name of an app leads to that app.
HostsByName nameable_hosts(const model::Model& model) {
  HostsByName hosts;
  for (model::HostId id{0}; id.index < model.hosts.size(); ++id.index) {
    const auto& host = model.hosts[id];
    if (!hosts.contains(host.name) || model[host.machines].in_use) hosts[host.name] = id;
  }
  for (const auto app : model::all<model::AppView>(model)) {
    if (model::engine_with(model, *app, &schema::EngineTraits::has_task_network) != nullptr) {
      hosts.erase(app->name);
    }
  }
  return hosts;
}

model::Typed<std::string> network_of_tasks(const model::Declaration& workload) {
  const auto job = model::as<model::JobView>(workload);
  return job ? job.network() : model::AppView(workload).network();
}

/// Returns the edges to services that are not jobs, by their reader.
std::multimap<model::DeclId, const model::Edge*> edges_to_services(const model::Model& model) {
  std::multimap<model::DeclId, const model::Edge*> edges;
  for (const auto& edge : model.edges) {
    const auto& target = model[edge.to];
    if (target.kind == schema::BlockType::service && target.in_use && !model.jobs.contains(edge.to)) {
      edges.emplace(edge.from, &edge);
    }
  }
  return edges;
}

/// The edges to services from a workload, and from its images.
struct ServiceReads {
  std::vector<const model::Edge*> own, of_images;
};

ServiceReads service_reads_of(const model::Model& model, const model::Declaration& workload) {
  const auto all = model::derived(model, &edges_to_services);
  const auto add = [&](model::DeclId reader, std::vector<const model::Edge*>& edges) {
    for (auto [edge, end] = all->equal_range(reader); edge != end; ++edge) edges.push_back(edge->second);
  };
  ServiceReads reads;
  add(model.id_of(workload), reads.own);
  for (const auto image : model::image_lineage(model, workload)) {
    add(image, reads.of_images);
  }
  return reads;
}

/// Returns whether `settings` have `name` only as a part of longer words, such as `db.example.com` or
/// `db-jobs`, which an entry for `name` does not resolve. `-hdb` is an option with the name as its value.
bool is_only_in_longer_words(const std::string& name, const std::vector<Setting>& settings) {
  bool is_found = false;
  for (const auto& setting : settings) {
    if (setting.text.find(name) == std::string::npos) continue;
    is_found = true;
    for (const auto word : words_in(setting.text)) {
      if (word == name || (word.starts_with('-') && word.ends_with(name))) return false;
    }
  }
  return is_found;
}

std::vector<Link> find_task_links(const model::Model& model, const ServiceReads& reads,
                                  const std::vector<Setting>& settings) {
  auto edges = reads.own;
  std::erase_if(edges, [&](const model::Edge* edge) {
    return is_only_in_longer_words(model[edge->to].name, settings);
  });
  std::ranges::copy(reads.of_images, std::back_inserter(edges));
  std::vector<Link> links;
  std::set<model::DeclId> linked;
  for (const auto* edge : edges) {
    const model::ServiceView target(model[edge->to]);
    const auto use = find_name_use(*edge, target, settings);
    if (use.known() && !is_reached_by_host_name(model, target) && linked.insert(edge->to).second) {
      links.push_back({target, use, true});
    }
  }
  return links;
}

/// Returns the names that the source resolves itself: with `extra_hosts`, or with "NAME:ADDRESS" in a raw
/// block.
std::set<std::string> names_with_own_entry(const model::Declaration& workload,
                                           const std::vector<Setting>& settings) {
  static const Regex entry(R"([^:]+:(\d+\.\d+\.\d+\.\d+|host-gateway))");
  std::set<std::string> names;
  for (const auto& [name, address] : model::as<model::JobView>(workload).extra_hosts()) names.insert(name);
  for (const auto& setting : settings) {
    const bool is_entry = setting.name == "value" || setting.name.empty();
    if (is_entry && entry.matches(setting.text)) names.insert(setting.text.substr(0, setting.text.find(':')));
  }
  return names;
}

/// With the host's network, Docker copies the agent's /etc/hosts, in which prepare.sh lists the cluster.
bool inherits_cluster_hosts(const model::Model& model, const model::Declaration& workload,
                            std::string_view engine) {
  if (network_of_tasks(workload) != "host") return false;
  const auto engine_of_pools = schema::traits_of(engine).uses_mesos ? schema::default_engine : engine;
  return !model::of_kind_on(model, schema::BlockType::slaves, engine_of_pools).empty();
}

}  // namespace

bool has_tasks(const model::Declaration& declaration) {
  return declaration.kind == schema::BlockType::app || model::scheduler_of(declaration).valid();
}

bool accepts_host_entries(const model::Declaration& workload) {
  const auto app = model::as<model::AppView>(workload);
  return (!app || runs_in_docker(app)) && network_of_tasks(workload) != "none";
}

std::vector<Link> task_links_of(const model::Model& model, const model::Declaration& workload) {
  const auto reads = service_reads_of(model, workload);
  if ((reads.own.empty() && reads.of_images.empty()) || !accepts_host_entries(workload)) return {};
  const auto settings = task_settings_of(model, workload);
  auto links = find_task_links(model, reads, settings);
  if (links.empty()) return links;
  const auto own = names_with_own_entry(workload, settings);
  std::erase_if(links, [&](const Link& link) { return own.contains(link.target->name); });
  return links;
}

std::vector<HostEntry> task_host_entries(const model::Model& model, const model::Declaration& workload,
                                         std::string_view engine) {
  if (!accepts_host_entries(workload)) return {};
  const auto settings = task_settings_of(model, workload);
  std::map<std::string, std::vector<HostEntry>> by_name;
  const auto add = [&](const std::string& name, const model::Host& host, Span use) {
    if (!host.address.empty()) by_name[name].push_back({name, host.address, {use, host.span}});
  };

  const auto reads = service_reads_of(model, workload);
  for (const auto& link : find_task_links(model, reads, settings)) {
    for (const auto id : link.target.on()) add(link.target->name, model.hosts[*id], link.span);
  }

  const bool has_own_hosts = inherits_cluster_hosts(model, workload, engine);
  const auto add_host = [&](model::HostId id, Span use) {
    const auto& host = model.hosts[id];
    const bool is_inherited = has_own_hosts && model[host.machines].in_use;
    if (!is_inherited && !by_name.contains(host.name)) add(host.name, host, use);
  };
  const auto hosts = model::derived(model, &nameable_hosts);
  for (const auto& setting : settings) {
    for (const auto word : words_in(setting.text)) {
      if (const auto host = hosts->find(word); host != hosts->end()) add_host(host->second, setting.span);
    }
  }
  for (const auto* edge : reads.of_images) {
    for (const auto id : model.hosts_of(edge->to)) add_host(id, edge->span);
  }

  if (by_name.empty()) return {};
  for (const auto& name : names_with_own_entry(workload, settings)) by_name.erase(name);
  std::vector<HostEntry> entries;
  for (auto& [name, own] : by_name) std::ranges::move(own, std::back_inserter(entries));
  return entries;
}

}  // namespace herdc::topology
