// Rules about the order in which services and apps start.

#include <fmt/format.h>

#include <map>
#include <set>

#include "compiler/checks/addresses.h"
#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/start_order.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/topology/links.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/topology/servers.h"
#include "compiler/model/workloads.h"

namespace herdc::checks {
namespace {

// Cycles through host names

/// A dependency that the graph does not show, because it is a host name inside a string.
struct NameDependency {
  DeclId from;
  DeclId to;
  std::string name;  ///< "git.example.com"
  Span span;
  bool certain = true;    ///< false if `from` may use the name only after it has started
  bool is_image = false;  ///< `from` pulls its own image from this name
};

/// Returns whether a variable such as `ROOT_URL` or `ALLOWED_ORIGINS` describes inbound connections.
bool describes_inbound_traffic(std::string_view variable) {
  constexpr std::string_view words[] = {"allowed",   "base",   "callback", "cors",   "external",
                                        "home",      "origin", "origins",  "public", "redirect",
                                        "redirects", "root",   "site",     "trusted"};
  return name_has_word(variable, words);
}

bool is_dns_server(Workload workload) {
  for (const auto& [name, port] : workload.ports()) {
    if (port.listen() == 53 || port.host_port() == 53) return true;
  }
  return false;
}

/// Returns whether the first occurrence of `name` in `text` is a complete host name.
bool mentions_domain(const std::string& text, const std::string& name) {
  const auto at = text.find(name);
  if (at == std::string::npos) return false;
  const auto end = at + name.size();
  return (at == 0 || !is_host_character(text[at - 1])) &&
         (end == text.size() || !is_host_character(text[end]));
}

/// Returns the host name that `text` starts with, which may be empty.
std::string_view leading_host(std::string_view text) {
  return {text.begin(), std::ranges::find_if_not(text, is_host_character)};
}

class CycleFinder {
 public:
  explicit CycleFinder(const Model& model) : model_(model), cluster_(model[model.cluster]) {
    for (const auto proxy : all<ProxyView>(model)) {
      for (const auto& [name, route] : proxy.route()) {
        if (const auto ports = topology::ports_of(route);
            ports.size() == 1) {  // else another target can answer
          for (const auto& pattern : topology::patterns_of(name, route)) {
            if (pattern.is_exact()) route_targets_[pattern.text] = ports.front()->owner;
          }
        }
      }
    }
    for (const auto& [name, target] : route_targets_) routes_by_host_.emplace(leading_host(name), name);
    for (const auto workload : all<Workload>(model)) {
      if (is_dns_server(workload)) dns_server_ = model.id_of(*workload);
    }
  }

  void run(DiagnosticSink& sink) {
    if (route_targets_.empty() && !dns_server_.valid()) return;
    for (const auto workload : all<Workload>(model_)) add_name_dependencies(workload);
    add_registry_dependency();
    if (dependencies_.empty()) return;
    add_edges();
    const Digraph<DeclId> waits_for(arcs_);
    for (const auto& dependency : dependencies_) {
      const auto path = waits_for.shortest_path(dependency.to, dependency.from);
      if (!path.empty() && blocks_startup(dependency, path)) report(dependency, path, sink);
    }
  }

 private:
  /// Returns the routes whose host name is in `text`.
  std::set<std::string> routes_near(std::string_view text) const {
    std::set<std::string> names;
    for (std::size_t at = 0; at < text.size();) {
      const auto host = leading_host(text.substr(at));
      for (auto [route, end] = routes_by_host_.equal_range(host); route != end; ++route) {
        names.insert(route->second);
      }
      at += host.size() + 1;
    }
    return names;
  }

  void add_name_dependencies(Workload workload) {
    const auto id = model_.id_of(*workload);
    if (model_.jobs.contains(id)) return;  // nothing waits for a job at boot
    const auto zone = cluster_.domain();
    for (const auto& string : process_strings(workload)) {
      if (string.text.find('.') == std::string::npos || describes_inbound_traffic(string.name)) continue;
      for (const auto& name : routes_near(string.text)) {
        const auto target = route_targets_.at(name);
        if ((target != id || is_fetched_at_startup(string)) && mentions_domain(string.text, name)) {
          dependencies_.push_back({id, target, name, string.span, target == id});
        }
      }
      if (zone && dns_server_.valid() && dns_server_ != id &&
          string.text.find("." + *zone) != std::string::npos) {
        dependencies_.push_back({id, dns_server_, "*." + *zone, string.span});
      }
    }
  }

  /// A registry that runs as an app pulls its image from itself. A service can load its image from a bundle.
  void add_registry_dependency() {
    const auto registry = cluster_.registry();
    if (!registry) return;
    const auto route = route_targets_.find(registry->substr(0, registry->find_first_of(":/")));
    if (route != route_targets_.end() && model_[route->second].kind == schema::BlockType::app) {
      dependencies_.push_back({route->second, route->second, *registry, registry.span(), true, true});
    }
  }

  void add_edges() {
    for (const auto& edge : model_.edges) {
      if ((edge.kind == model::EdgeKind::starts || edge.kind == model::EdgeKind::reads) &&
          !topology::is_server(model_, edge.from)) {
        add_edge(edge.from, edge.to, true);
      }
    }
    const auto marathons = topology::marathons_of(model_);
    for (const auto& dependency : dependencies_) {
      add_edge(dependency.from, dependency.to, dependency.certain);
      if (model_[dependency.to].kind != schema::BlockType::app) continue;
      const auto named = model::schedulers_of(model_[dependency.to]);
      for (const auto scheduler : named.empty() ? marathons : named) add_edge(dependency.to, scheduler, true);
    }
  }

  void add_edge(DeclId from, DeclId to, bool certain) {
    arcs_.emplace_back(from, to);
    if (certain) certain_edges_.emplace(from, to);
  }

  /// Two workloads that only know each other's address, such as a shop and its login service, still start.
  bool blocks_startup(const NameDependency& dependency, const std::vector<DeclId>& path) const {
    for (std::size_t i = 1; i < path.size(); ++i) {
      if (certain_edges_.contains({path[i - 1], path[i]})) return true;
    }
    return dependency.certain;
  }

  void report(const NameDependency& dependency, const std::vector<DeclId>& path, DiagnosticSink& sink) const {
    std::vector<std::string> names;
    for (const auto id : path) names.push_back(model_[id].path);
    auto reason = "which waits for its own client: " + join(names, " → ");
    const char* hint =
        "none of them can start after a full outage; use the address of a host here, or run one of them "
        "outside the cluster";
    if (dependency.is_image) {
      reason = "whose own image is pulled from there";
      hint = "run the registry as a service (`std.registry.server`), which can load its image from a bundle";
    } else if (path.size() == 1) {
      reason = "which downloads from there at startup";
      hint = "it cannot start after a full outage; copy the files that it needs into its image";
    }
    sink.report(catalog::startup_cycle, dependency.span, dependency.name, names.front(), reason)
        .with_note(model_[dependency.to].span, "the name is served by this declaration")
        .with_hint(hint);
  }

  const Model& model_;
  model::ClusterView cluster_;
  std::map<std::string, DeclId> route_targets_;                  ///< by the host name of the route
  std::multimap<std::string_view, std::string> routes_by_host_;  ///< the keys of `route_targets_`
  DeclId dns_server_;
  std::vector<NameDependency> dependencies_;
  Digraph<DeclId>::Arcs arcs_;
  std::set<std::pair<DeclId, DeclId>> certain_edges_;
};

// Entries of `after` that have no effect

/// One entry of a service's `after`.
struct AfterEntry {
  DeclId later, earlier;
  Span span;

  /// Returns a key that is the same for all services that get the entry from one component.
  std::pair<FileId, std::uint32_t> source() const { return {span.file, span.begin}; }
};

/// Returns the entries of all clusters, because a component may be used in several of them.
std::vector<AfterEntry> after_entries(const Model& model) {
  std::vector<AfterEntry> entries;
  for (const auto& declaration : model.declarations) {
    for (const auto entry : model::order_entries(model::as<ServiceView>(declaration))) {
      // A deployment enforces the order of jobs across hosts.
      if (!model.jobs.contains(model.id_of(declaration)) && !model.jobs.contains(*entry)) {
        entries.push_back({model.id_of(declaration), *entry, entry.span()});
      }
    }
  }
  return entries;
}

/// The transitive start order of services. Each result includes the service itself.
class StartOrder {
 public:
  explicit StartOrder(const Model& model) {
    Digraph<DeclId>::Arcs earlier, later, enforced;
    for (const auto* edges : {&model.edges, &model.outside_edges}) {
      for (const auto& edge : *edges) {
        if (edge.kind != model::EdgeKind::starts) continue;
        earlier.emplace_back(edge.from, edge.to);
        later.emplace_back(edge.to, edge.from);
        if (!edge.named_in_after || model::share_a_host(model, edge.from, edge.to)) {
          enforced.emplace_back(edge.from, edge.to);
        }
      }
    }
    earlier_ = Digraph<DeclId>(earlier);
    later_ = Digraph<DeclId>(later);
    enforced_ = Digraph<DeclId>(enforced);
  }

  std::set<DeclId> predecessors(DeclId service) const { return earlier_.reachable_from({service}); }
  std::set<DeclId> successors(DeclId service) const { return later_.reachable_from({service}); }

  /// Returns the predecessors that remain if every `after` between services without a common host is removed.
  const std::set<DeclId>& enforced_predecessors(DeclId service) {
    if (const auto cached = cache_.find(service); cached != cache_.end()) return cached->second;
    constexpr std::size_t max_cache_size = 1'000'000;  // limits memory only; results do not depend on it
    if (cache_size_ > max_cache_size) {
      cache_.clear();
      cache_size_ = 0;
    }
    const auto& result = cache_[service] = enforced_.reachable_from({service});
    cache_size_ += result.size();
    return result;
  }

 private:
  Digraph<DeclId> earlier_, later_, enforced_;
  std::map<DeclId, std::set<DeclId>> cache_;
  std::size_t cache_size_ = 0;  ///< the total size of the sets in `cache_`
};

/// Returns whether `entry` changes the start order on some host, directly or through other services.
bool has_effect(const Model& model, StartOrder& order, const AfterEntry& entry) {
  if (model::share_a_host(model, entry.later, entry.earlier)) return true;
  std::multimap<HostId, DeclId> earlier_on_host;
  for (const auto id : order.predecessors(entry.earlier)) {
    for (const auto host : model.hosts_of(id)) earlier_on_host.emplace(host, id);
  }
  for (const auto later : order.successors(entry.later)) {
    for (const auto host : model.hosts_of(later)) {
      for (auto [earlier, last] = earlier_on_host.equal_range(host); earlier != last; ++earlier) {
        if (!order.enforced_predecessors(later).contains(earlier->second)) return true;
      }
    }
  }
  return false;
}

}  // namespace

/// Workloads that reach each other through a proxy or the cluster's DNS can deadlock after a full outage.
void check_startup_cycles(const Model& model, DiagnosticSink& sink) {
  CycleFinder(model).run(sink);
}

/// Each host starts its own services in order, but does not wait for services on other hosts.
void check_ineffective_after(const Model& model, DiagnosticSink& sink) {
  const auto entries = after_entries(model);
  if (entries.empty()) return;
  StartOrder order(model);
  std::set<std::pair<FileId, std::uint32_t>> effective;
  for (const auto& entry : entries) {
    if (has_effect(model, order, entry)) effective.insert(entry.source());
  }
  for (const auto& entry : entries) {
    const ServiceView later(model[entry.later]), earlier(model[entry.earlier]);
    if (!later->in_use || effective.contains(entry.source())) continue;
    const auto provides_name = [&](const topology::Link& link) { return &*link.target == &*earlier; };
    if (std::ranges::any_of(topology::links_of(model, later), provides_name)) continue;
    sink.report(catalog::ineffective_after, entry.span, later->path, earlier->path)
        .about(later->span)
        .with_note(later.on().span(), fmt::format("`{}` runs here", later->path))
        .with_note(earlier.on().span(), fmt::format("`{}` runs here", earlier->path))
        .with_hint(
            "`after` orders services only within a host; make the program retry, or run both on one host")
        .with_hint(fmt::format("to make the name resolve across hosts, use `links = [{}]`", earlier->path))
        .with_fix(diagnostics::removal_fix(entry.span));
  }
}

}  // namespace herdc::checks
