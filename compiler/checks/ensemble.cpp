// Rules about services and apps with several instances, above all those that declare an `ensemble`.

#include "compiler/model/topology/ensemble.h"

#include <fmt/format.h>

#include <map>
#include <set>

#include "compiler/checks/addresses.h"
#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/instances.h"
#include "compiler/model/jobs.h"
#include "compiler/model/official_images.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/agents.h"
#include "compiler/model/topology/servers.h"
#include "compiler/model/workloads.h"

namespace herdc::checks {
namespace {

/// A service together with its `ensemble`.
struct EnsembleService {
  ServiceView service;
  topology::Ensemble ensemble;
  std::vector<HostId> hosts;

  /// Returns the variable that a field of `ensemble` names. It is absent if undeclared or not set.
  AnyView variable(const std::string& name) const { return env_var(service, name); }

  /// Returns whether the instances run standalone, because the service does not set the list of peers.
  bool is_standalone() const { return !ensemble.peers_env.empty() && !variable(ensemble.peers_env); }
};

std::vector<EnsembleService> all_ensembles(const Model& model) {
  std::vector<EnsembleService> ensembles;
  for (const auto service : all<ServiceView>(model)) {
    if (auto ensemble = topology::ensemble_of(model, *service)) {
      ensembles.push_back({service, std::move(*ensemble), service.on().to_vector()});
    }
  }
  return ensembles;
}

/// Groups the ensembles by their hosts, so that one diagnostic covers a group. Groups are in source order.
std::map<std::vector<HostId>, std::vector<ServiceView>> ensembles_by_hosts(const Model& model) {
  std::map<std::vector<HostId>, std::vector<ServiceView>> groups;
  for (const auto& found : all_ensembles(model)) groups[found.hosts].push_back(found.service);
  for (auto& [hosts, services] : groups) {
    std::ranges::sort(services, [](ServiceView a, ServiceView b) { return a->span < b->span; });
  }
  return groups;
}

std::string quoted_paths(const std::vector<ServiceView>& services) {
  std::vector<std::string> paths;
  for (const auto service : services) paths.push_back(fmt::format("`{}`", service->path));
  return enumerate(paths);
}

void note_ensembles(const std::vector<ServiceView>& services, diagnostics::Diagnostic& finding) {
  for (const auto service : services) finding.with_note(service->span, "this service needs a quorum");
}

// Racks

/// Returns the racks that have a host for services.
std::set<std::string> racks_of_machines(const Model& model) {
  std::set<std::string> racks;
  for (const auto& host : model.hosts) {
    if (model[host.machines].kind == schema::BlockType::machines && !host.rack.empty()) {
      racks.insert(host.rack);
    }
  }
  return racks;
}

/// Returns those racks and the ones of the agents, which stop working too if an ensemble loses its quorum.
std::set<std::string> all_racks(const Model& model) {
  auto racks = racks_of_machines(model);
  if (racks.empty()) return racks;  // no member has a known rack
  for (const auto pool : all<model::SlavesView>(model)) {
    for (const auto host : model.hosts_of(model.id_of(*pool))) {
      const auto attributes = model::host_attributes(model, pool, host);
      if (attributes.contains("rack")) racks.insert(model::scalar_text(attributes.at("rack")).value_or(""));
    }
  }
  for (const auto& agent : topology::agents_of(model)) {  // these may have it in a flag instead
    if (agent.attributes.contains("rack")) racks.insert(agent.attributes.at("rack"));
  }
  racks.erase("");
  return racks;
}

/// Counts the hosts in each rack. The result is empty if the rack of any host is unknown.
std::map<std::string, std::size_t> hosts_per_rack(const Model& model, const std::vector<HostId>& hosts) {
  std::map<std::string, std::size_t> counts;
  for (const auto host : hosts) ++counts[model.hosts[host].rack];
  if (counts.contains("")) counts.clear();
  return counts;
}

// Member lists

std::string_view host_part(std::string_view endpoint) {
  return endpoint.substr(0, endpoint.rfind(':'));
}

/// Returns ":2181" for "ops1:2181".
std::string_view port_part(std::string_view endpoint) {
  return endpoint.substr(endpoint.rfind(':'));
}

std::string describe_missing(const Model& model, const std::vector<HostId>& hosts) {
  return quoted_names(model, hosts) + (hosts.size() == 1 ? " is missing" : " are missing");
}

/// Checks the lists of `HOST:PORT` endpoints that workloads receive or output against the ensembles.
class MemberListCheck {
 public:
  explicit MemberListCheck(const Model& model) : model_(model) {}

  void run(DiagnosticSink& sink) {
    const auto ensembles = all_ensembles(model_);
    if (ensembles.empty()) return;
    for (const auto& found : ensembles) add_members(found.service);
    for (const auto processes = all_processes(model_); const auto& [workload, strings] : *processes) {
      for (const auto& string : strings) inspect(workload, string);
      for (const auto& [name, value] : workload->outputs) {
        if (const auto text = AnyView(value).as_string()) inspect(workload, {name, *text, text.span()});
      }
    }
    for (const auto& mismatch : mismatches_) {
      if (!is_copy(mismatch)) report(mismatch, sink);
    }
    for (const auto& found : ensembles) check_peers(found, sink);
  }

 private:
  struct Member {
    ServiceView service;
    HostId host;
  };

  struct Mismatch {
    DeclId reader;
    ProcessString string;
    ServerList list;
    ServiceView service;
    std::string problem;
  };

  void add_members(ServiceView service) {
    const auto zone = model::ClusterView(model_[model_.cluster]).domain();
    for (const auto& [name, port] : service.ports()) {
      if (const auto number = published_number(port)) {
        for (const auto id : service.on()) {
          const auto& host = model_.hosts[*id];
          const bool is_short = zone && host.name.find('.') == std::string::npos;
          for (const auto& alias :
               {host.name, host.address, is_short ? host.name + "." + *zone : host.name}) {
            members_[fmt::format("{}:{}", alias, *number)] = {service, *id};
          }
        }
      }
    }
  }

  void inspect(Workload reader, const ProcessString& string) {
    if (string.text.find(':') == std::string::npos) return;
    auto list = parse_server_list(string.text);
    const auto* anchor = anchor_of(list.servers);
    if (anchor == nullptr || !names_one_ensemble(list.servers, *anchor)) return;
    const auto service = members_.at(*anchor).service;
    if (auto problem = problem_of(list.servers, *anchor); !problem.empty()) {
      mismatches_.push_back({model_.id_of(*reader), string, std::move(list), service, std::move(problem)});
    }
  }

  /// Returns the member in `servers` whose port is the most common in the list, or null if it has no member.
  const std::string* anchor_of(const std::vector<std::string>& servers) const {
    const std::string* anchor = nullptr;
    std::ptrdiff_t best = 0;
    for (const auto& server : servers) {
      if (const auto count = std::ranges::count(servers, port_part(server), port_part);
          members_.contains(server) && count > best) {
        anchor = &server;
        best = count;
      }
    }
    return anchor;
  }

  /// Returns false for lists that mix ensembles or ports on purpose. An entry with another port still counts
  /// as a mistyped member if its host has a member on the anchor's port and is listed only once.
  bool names_one_ensemble(const std::vector<std::string>& servers, const std::string& anchor) const {
    return std::ranges::all_of(servers, [&](const std::string& server) {
      if (port_part(server) != port_part(anchor)) {
        return members_.contains(fmt::format("{}{}", host_part(server), port_part(anchor))) &&
               std::ranges::count(servers, host_part(server), host_part) == 1;
      }
      return !members_.contains(server) || &*members_.at(server).service == &*members_.at(anchor).service;
    });
  }

  /// Returns how `servers` differs from the members of the anchor's ensemble, or "" if it does not.
  std::string problem_of(const std::vector<std::string>& servers, const std::string& anchor) const {
    std::set<HostId> listed;
    for (const auto& server : servers) {
      if (!members_.contains(server) || port_part(server) != port_part(anchor)) {
        return fmt::format("`{}` is not a member", server);
      }
      if (!listed.insert(members_.at(server).host).second) return fmt::format("`{}` is listed twice", server);
    }
    auto missing = members_.at(anchor).service.on().to_vector();
    std::erase_if(missing, [&](HostId host) { return listed.contains(host); });
    return missing.empty() ? "" : describe_missing(model_, missing);
  }

  /// Returns whether the list repeats an earlier one of its reader, or one of a declaration that it reads.
  bool is_copy(const Mismatch& mismatch) const {
    return std::ranges::any_of(mismatches_, [&](const Mismatch& other) {
      if (other.list.servers != mismatch.list.servers) return false;
      if (other.reader == mismatch.reader) return &other < &mismatch;
      return std::ranges::any_of(model_.edges, [&](const model::Edge& edge) {
        return edge.from == mismatch.reader && edge.to == other.reader;
      });
    });
  }

  /// Returns an expression that lists all members, or "" if the service offers none.
  std::string complete_list(const Mismatch& mismatch) const {
    const auto service = mismatch.service;
    if (mismatch.reader == model_.id_of(*service)) {
      for (const auto& [name, port] : service.ports()) {
        if (port.host_port() &&
            port_part(mismatch.list.servers.front()) == fmt::format(":{}", *port.host_port())) {
          return fmt::format("join(self.ports.{}.endpoints, \",\")", name);
        }
      }
    }
    for (const auto& [name, value] : service->outputs) {
      if (AnyView(value).as_string()) return service->path + "." + name;
    }
    return "";
  }

  void report(const Mismatch& mismatch, DiagnosticSink& sink) const {
    const auto span = mismatch.string.span;
    auto& finding = report(mismatch.service, mismatch.string.name, span, mismatch.problem, sink);
    const auto expression = complete_list(mismatch);
    if (expression.empty()) return;
    finding.with_hint(fmt::format("use `{}`, which always lists all members", expression));
    const auto& [prefix, servers, suffix] = mismatch.list;
    if (prefix.empty() && suffix.empty()) {
      finding.with_fix(diagnostics::replacement_fix(span, expression));
    } else if ((prefix + suffix).find_first_of("\"\\\n") == std::string::npos) {  // these would need escapes
      finding.with_fix(
          diagnostics::replacement_fix(span, fmt::format("\"{}\\({}){}\"", prefix, expression, suffix)));
    }
  }

  static diagnostics::Diagnostic& report(ServiceView service, std::string_view name, Span span,
                                         std::string_view problem, DiagnosticSink& sink) {
    return sink.report(catalog::member_list_mismatch, span, name, service->path, problem)
        .with_note(service.on().span(), "the members run on these hosts");
  }

  /// Checks that the variable in `peers_env`, whatever its syntax, mentions every host. A list that mentions
  /// none of them uses other names, which cannot be checked.
  void check_peers(const EnsembleService& found, DiagnosticSink& sink) const {
    const auto peers = found.variable(found.ensemble.peers_env).as_string();
    if (!peers ||
        std::ranges::any_of(mismatches_, [&](const auto& m) { return m.string.span == peers.span(); })) {
      return;
    }
    auto missing = found.hosts;
    std::erase_if(missing, [&](HostId host) { return mentions_host(*peers, model_.hosts[host]); });
    if (!missing.empty() && missing.size() < found.hosts.size()) {
      report(found.service, found.ensemble.peers_env, peers.span(), describe_missing(model_, missing), sink)
          .with_hint("build the list from `self.hosts`");
    }
  }

  const Model& model_;
  std::map<std::string, Member> members_;  ///< by endpoint, such as "ops1:2181"
  std::vector<Mismatch> mismatches_;
};

// Peer ports

/// Returns the number on which the members listen for the peer port `name`.
std::int64_t peer_port_number(const EnsembleService& found, const std::string& name, std::int64_t fallback) {
  if (const auto variable = found.variable(model::port_variable(name))) {
    return model::integer_on(*variable, found.hosts.front()).value_or(fallback);
  }
  return found.service.ports()[name].listen().value_or(fallback);
}

/// Members connect to the same port number on each other's hosts, so the port must not be remapped.
bool is_published_unchanged(ServiceView service, std::int64_t number) {
  for (const auto& [name, port] : service.ports()) {
    if (port.listen() == number) return published_number(port) == number;
  }
  return false;
}

}  // namespace

/// Advises more hosts only if the service is known to support them.
void check_single_host(const Model& model, DiagnosticSink& sink) {
  using enum model::Replication::Mode;
  std::size_t hosts = 0;
  for (const auto kind : {schema::BlockType::machines, schema::BlockType::slaves}) {
    for (const auto group : model.of_kind(kind)) hosts += model.hosts_of(group).size();
  }
  if (hosts == 1) return;
  for (const auto service : all<ServiceView>(model)) {
    const auto mode = model::replication_of(model, *service).mode;
    if (service.on().size() != 1 || mode == single || model::job_of(model, service) ||
        topology::is_publisher(model, model.id_of(service))) {
      continue;
    }
    sink.report(catalog::single_host, service.on().span(), service->name)
        .with_hint(
            mode == stateless || mode == shared || mode == independent
                ? "add a second host, so that the service survives the failure of one"
            : mode == replicated
                ? "it replicates its state, so add hosts; a quorum needs three to survive the loss of one"
                : "set `replication` to \"single\" if only one instance may run, or to \"stateless\" or "
                  "\"replicated\" before you add hosts");
  }
}

/// A workload whose `replication` is "single" must not be scaled.
void check_single_instance(const Model& model, DiagnosticSink& sink) {
  for (const auto workload : all<Workload>(model)) {
    const auto count = instance_count(workload);
    const auto replication = model::replication_of(model, *workload);
    if (count <= 1 || replication.mode != model::Replication::Mode::single) continue;
    const auto span =
        workload.is_app() ? AppView(*workload).instances().span() : ServiceView(*workload).on().span();
    const auto mark = sink.mark();
    auto& error = sink.report(catalog::scaled_single_instance, span, workload->path, count)
                      .about(workload->span)
                      .with_note(replication.span, "its instances do not share their state")
                      .with_hint(workload.is_app() ? "set `instances = 1`" : "list one host in `on`");
    if (model::official_database(model, *workload)) {
      error.with_hint("if you have set up replication, set `replication = \"replicated\"`");
    }
    model::attach_owner(*workload, mark, sink);
  }
}

/// Only a stateless service may be replaced on several hosts at once.
void check_batched_state(const Model& model, DiagnosticSink& sink) {
  using enum model::Replication::Mode;
  for (const auto service : all<ServiceView>(model)) {
    const auto size = service.upgrade().batch_size();
    if (!size || size.text() == "1") continue;  // which is the default, also in a block with other fields
    const auto report = [&](std::string_view reason) -> auto& {
      return sink.report(catalog::stateful_batch, size.span(), service->path, reason)
          .with_hint("remove `batch_size`, so that one host is updated at a time");
    };
    const auto replication = model::replication_of(model, *service);
    bool writes = false;
    for (const auto& [target, mount] : service.mounts()) writes |= !mount.read_only().is_true();
    if (topology::ensemble_of(model, *service)) {
      report("it is an ensemble");
    } else if (model::is_gated(service)) {
      report("it has an `upgrade.gate`");
    } else if (replication.mode != unknown && replication.mode != stateless && replication.mode != shared) {
      report("it is not stateless").with_note(replication.span, "its `replication` is set here");
    } else if (replication.mode == unknown && writes) {
      report("it writes to a volume")
          .with_hint("or set `replication = \"stateless\"` if the data is disposable");
    }
  }
}

/// The hosts of a rack share a switch and a power supply. Reports nothing if there is no other rack.
void check_single_rack(const Model& model, DiagnosticSink& sink) {
  const auto machine_racks = racks_of_machines(model).size(), cluster_racks = all_racks(model).size();
  if (cluster_racks < 2) return;
  std::set<const Declaration*> ensembles;
  for (const auto& found : all_ensembles(model)) ensembles.insert(&*found.service);

  std::set<Span> reported;  // a proxy and its keepalived share one `on`
  for (const auto service : all<ServiceView>(model)) {
    const auto racks = ensembles.contains(&*service) ? cluster_racks : machine_racks;
    if (racks < 2) continue;
    const auto on = service.on();
    const auto counts = hosts_per_rack(model, on.to_vector());
    if (on.size() < 2 || counts.size() != 1 || !reported.insert(on.span()).second) continue;
    sink.report(catalog::single_rack, on.span(), service->path, counts.begin()->first)
        .with_note(service->span, "the service is declared here")
        .with_hint(fmt::format("the cluster has {} racks; add a host from another one", racks));
  }
}

/// An even number of members tolerates no more failures than one member less.
void check_even_ensembles(const Model& model, DiagnosticSink& sink) {
  for (const auto& [hosts, services] : ensembles_by_hosts(model)) {
    if (hosts.size() % 2 != 0) continue;
    const auto tolerated = hosts.size() - topology::quorum_of(hosts.size());
    auto& finding = sink.report(
        catalog::even_ensemble, services.front().on().span(), hosts.size(), quoted_paths(services),
        tolerated == 0 ? "no failure" : "only " + count_noun(tolerated, "failure"), hosts.size() - 1);
    note_ensembles(services, finding);
    finding.with_hint(
        fmt::format("remove `{}` from `on`, or add another host", model.hosts[hosts.back()].name));
  }
}

/// Reports nothing if the cluster has only two racks, because one of them then always holds a majority.
void check_quorum_racks(const Model& model, DiagnosticSink& sink) {
  const auto racks = all_racks(model).size();
  if (racks < 3) return;
  for (const auto& [hosts, services] : ensembles_by_hosts(model)) {
    for (const auto& [rack, count] : hosts_per_rack(model, hosts)) {
      if (count < topology::quorum_of(hosts.size()) || count == hosts.size()) {
        continue;  // see check_single_rack
      }
      auto& finding = sink.report(catalog::majority_in_rack, services.front().on().span(), rack, count,
                                  hosts.size(), quoted_paths(services));
      note_ensembles(services, finding);
      finding.with_hint(
          fmt::format("the cluster has {} racks; spread the members over at least three", racks));
    }
  }
}

/// Members that read the size of the quorum from a variable cannot verify it.
void check_quorum_size(const Model& model, DiagnosticSink& sink) {
  for (const auto& found : all_ensembles(model)) {
    for (const auto value : found.variable(found.ensemble.quorum_env).variants()) {
      const auto members = std::ssize(found.hosts);
      const auto majority = static_cast<std::int64_t>(topology::quorum_of(found.hosts.size()));
      const auto quorum = parse_integer(value.text().value_or("")).value_or(majority);
      if (quorum == majority) continue;
      const auto& path = found.service->path;
      auto& finding = quorum > members
                          ? sink.report(catalog::unreachable_quorum, value.span(), path, quorum, members)
                          : sink.report(catalog::wrong_quorum, value.span(), quorum, members, path,
                                        quorum < majority ? "a network partition can cause a split brain"
                                                          : "they stop even though a majority is healthy");
      finding.as_harm(quorum < majority)
          .with_note(found.service.on().span(), "the members run on these hosts")
          .with_hint(fmt::format("the majority of {} is {}; use `quorum(self.hosts)` to compute it", members,
                                 majority))
          .with_fix(diagnostics::replacement_fix(value.span(), "quorum(self.hosts)"));
    }
  }
}

/// Members with the same ID are mistaken for each other.
void check_unique_ids(const Model& model, DiagnosticSink& sink) {
  for (const auto& found : all_ensembles(model)) {
    // With a different list of peers on each host, the instances may belong to different ensembles.
    if (found.is_standalone() || found.variable(found.ensemble.peers_env).varies()) continue;
    std::map<std::string, HostId> owners;
    for (const auto host : found.hosts) {
      const auto id = found.variable(found.ensemble.id_env).at(host);
      if (!id || id.as<DeclId>()) continue;  // The value of a secret is unknown.
      const auto [owner, inserted] = owners.emplace(model::word(model, *id), host);
      if (inserted) continue;
      sink.report(catalog::duplicate_member_id, id.span(), found.service->path, owner->first,
                  quoted_names(model, {owner->second, host}))
          .about(found.service->span)
          .with_hint(fmt::format("derive `{}` from `host.ordinal` or `host.name`", found.ensemble.id_env));
      break;
    }
  }
}

/// An ID that is stored on disk must not change when hosts are renamed or renumbered.
void check_stable_ids(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    for (const auto& reading : service->host_readings) {
      if (reading.field != schema::field::service::env || !reading.number.known()) continue;
      const auto& name = reading.key;
      const auto ensemble = topology::ensemble_of(model, *service);
      if (!name.ends_with("_ID") && name != "ID" && name != "MYID" &&
          !(ensemble && name == ensemble->id_env)) {
        continue;
      }
      sink.report(catalog::id_from_name, reading.number, name)
          .with_note(service->span, "the variable is set for this service")
          .with_hint(
              "use `host.ordinal`, which numbers the hosts from 1, is stored in herd.lock and is never "
              "reused")
          .with_fix(diagnostics::replacement_fix(service.env()[name].span(), "host.ordinal"));
    }
  }
}

/// Members that cannot connect to each other never elect a leader.
void check_peer_ports(const Model& model, DiagnosticSink& sink) {
  for (const auto& found : all_ensembles(model)) {
    const auto service = found.service;
    if (found.hosts.size() < 2 || found.is_standalone() || service.network() != "bridge") continue;
    std::vector<std::string> numbers, entries;
    for (const auto& [name, fallback] : found.ensemble.peer_ports) {
      const auto number = peer_port_number(found, name, fallback);
      if (is_published_unchanged(service, number)) continue;
      numbers.push_back(std::to_string(number));
      entries.push_back(fmt::format("{} = {}", name, number));
    }
    if (numbers.empty()) continue;
    sink.report(catalog::unpublished_peer_port, service.ports().span(), service->path,
                (numbers.size() == 1 ? "port " : "ports ") + enumerate(numbers))
        .about(service->span)
        .with_hint(fmt::format("add `ports {{ {} }}` to the service", join(entries, ", ")));
  }
}

/// A client that knows only some members is cut off while those are down, although the ensemble is healthy.
void check_member_lists(const Model& model, DiagnosticSink& sink) {
  MemberListCheck(model).run(sink);
}

/// During a rolling update, some members have the old member list and some the new one. Majorities of the two
/// lists always overlap if the lists differ by one host, but not if they differ by more.
void check_joining_members(const Model& model, DiagnosticSink& sink) {
  for (const auto& [service, ensemble, hosts] : all_ensembles(model)) {
    const auto now = model.ordinals.find(service->name), locked = model.earlier_ordinals.find(service->name);
    const bool is_new = locked == model.earlier_ordinals.end() || locked->second.empty();
    if (ensemble.changes_members_live || now == model.ordinals.end() || is_new) continue;
    std::vector<std::string> joining;
    for (const auto& [host, ordinal] : now->second) {
      if (!locked->second.contains(host)) joining.push_back(host);
    }
    if (joining.size() > 1) {
      sink.report(catalog::members_at_once, service.on().span(), service->name, enumerate(joining))
          .with_hint(
              "add one host at a time and deploy to all members in between, or set "
              "`upgrade { members = … }` to a program that changes the membership at run time")
          .with_hint("if the service is not deployed yet, remove its entries from herd.lock");
    }
  }
}

}  // namespace herdc::checks
