// Rules about ZooKeeper's server lists and URLs.

#include <fmt/format.h>

#include <map>
#include <set>

#include "compiler/checks/addresses.h"
#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/topology/engines/agents.h"
#include "compiler/model/topology/ensemble.h"

namespace herdc::checks {
namespace {

// ZooKeeper's server IDs, which stdlib/zookeeper/start.sh checks in the same way

constexpr std::string_view correct_id = "host.ordinal";
constexpr std::string_view correct_hosts =
    R"herd(join([for h in self.hosts: "\(at(host.ordinal, h))@\(h)"], ","))herd";

bool is_server_id(std::int64_t id) {
  return id >= 1 && id <= 255;
}

/// Parses HOSTS, which is "1@ops1,2@ops2" or a list of names that are numbered by position, into `ids`.
/// Returns the first error, or "".
std::string parse_server_ids(const std::string& hosts, std::map<std::string, std::int64_t>& ids) {
  std::map<std::int64_t, std::string> names;
  for (const auto& entry : split(hosts, ",")) {
    const auto at = entry.find('@');
    const auto id = at == std::string::npos ? std::ssize(ids) + 1 : parse_integer(entry.substr(0, at));
    const auto name = entry.substr(at + 1);
    if (!id) return "HOSTS is not a list of ID@HOST entries";
    if (!is_server_id(*id)) {
      return fmt::format("HOSTS gives {} the ID {}, but IDs range from 1 to 255", name, *id);
    }
    if (const auto [other, inserted] = names.emplace(*id, name); !inserted && other->second != name) {
      return fmt::format("HOSTS gives the ID {} to both {} and {}", *id, other->second, name);
    }
    if (!ids.emplace(name, *id).second) return fmt::format("HOSTS lists {} twice", name);
  }
  return "";
}

struct ServerIdError {
  std::string message;
  Span span;
  std::string_view replacement;
};

std::optional<ServerIdError> server_id_error(const Model& model, ServiceView service, HostId host) {
  const auto id_value = env_var(service, "ZK_SERVER_ID").at(host);
  const auto id = parse_integer(id_value.text().value_or(""));
  const auto hosts = env_var(service, "HOSTS").at(host).as_string();
  const auto alias = env_var(service, "HOSTNAME").at(host);
  const auto name = alias ? alias.as_string().optional() : model.hosts[host].name;
  if (!id || !hosts || !name) return std::nullopt;
  if (!is_server_id(*id)) {
    return {
        {fmt::format("ZK_SERVER_ID is {}, but IDs range from 1 to 255", *id), id_value.span(), correct_id}};
  }
  std::map<std::string, std::int64_t> ids;
  if (auto error = parse_server_ids(*hosts, ids); !error.empty()) {
    return {{error, hosts.span(), correct_hosts}};
  }
  if (!ids.contains(*name)) {
    return {{fmt::format("HOSTS does not list {}", *name), hosts.span(), correct_hosts}};
  }
  if (ids[*name] == *id) return std::nullopt;
  return {{fmt::format("ZK_SERVER_ID is {}, but HOSTS gives {} the ID {}", *id, *name, ids[*name]),
           id_value.span(), correct_id}};
}

// The paths in zk:// URLs

std::optional<ServerList> parse_zookeeper_url(const std::string& text) {
  if (!text.starts_with("zk://")) return std::nullopt;
  auto url = parse_server_list(text);
  return url.servers.empty() ? std::nullopt : std::optional(std::move(url));
}

class ZooKeeperPathCheck {
 public:
  ZooKeeperPathCheck(const Model& model, DiagnosticSink& sink) : model_(model), sink_(sink) {
    for (const auto service : all<ServiceView>(model)) {
      if (!topology::is_mesos_master(*service)) continue;
      const auto value = env_var(service, "MESOS_ZK").as_string();
      if (auto url = parse_zookeeper_url(value.value_or("")); url && url->suffix.size() > 1) {
        masters_.push_back({service, value.span(), *std::move(url)});
      }
    }
  }

  void run() {
    // Outputs come first, so that a wrong URL is reported where it is defined and not at each reader.
    for (const auto& masters : masters_) {
      if (const auto output = masters.service->outputs.find("zk"); output != masters.service->outputs.end()) {
        if (const auto text = AnyView(output->second).as_string()) {
          check(masters.service, {"zk", *text, text.span()});
        }
      }
    }
    for (const auto processes = all_processes(model_); const auto& [workload, strings] : *processes) {
      for (const auto& string : strings) check(workload, string);
    }
  }

 private:
  /// A service of Mesos masters, and the URL in MESOS_ZK at which they register.
  struct Masters {
    ServiceView service;
    Span span;
    ServerList url;
  };

  void check(Workload reader, const ProcessString& string) {
    constexpr std::string_view master_variables[] = {"MARATHON_MASTER", "MESOS_MASTER", "MESOS_ZK"};
    const auto url = parse_zookeeper_url(string.text);
    if (!url || reported_.contains(string.text)) return;
    if (url->suffix.size() <= 1) {
      reported_.insert(string.text);
      sink_.report(catalog::zookeeper_path, string.span, string.name, "it has no path")
          .with_note(reader->span, "this container cannot start without the path")
          .with_hint("add a path, as in zk://ops100:2181,ops110:2181,ops120:2181/marathon");
    } else if (string.name == "zk" ||
               (contains(master_variables, string.name) && !topology::is_mesos_master(*reader))) {
      if (const auto* masters = masters_at_other_path(*url)) report(*masters, reader, string, url->suffix);
    }
  }

  /// Returns masters that use the same ZooKeeper but another path. Returns null if any masters use this path.
  const Masters* masters_at_other_path(const ServerList& url) const {
    const Masters* found = nullptr;
    for (const auto& masters : masters_) {
      if (std::ranges::find_first_of(masters.url.servers, url.servers) == masters.url.servers.end()) continue;
      if (masters.url.suffix == url.suffix) return nullptr;
      found = &masters;
    }
    return found;
  }

  void report(const Masters& masters, Workload reader, const ProcessString& string, std::string_view path) {
    reported_.insert(string.text);
    auto& finding = sink_
                        .report(catalog::zookeeper_path, string.span, string.name,
                                fmt::format("no master registers at `{}`", path))
                        .with_note(masters.span, fmt::format("`{}` registers at `{}`", masters.service->path,
                                                             masters.url.suffix));
    const bool is_own = &*masters.service == &*reader;
    if (!is_own && !masters.service->outputs.contains("zk")) return;
    const auto expression = is_own ? "self.env.MESOS_ZK" : masters.service->path + ".zk";
    finding.with_hint(fmt::format("use `{}`, which always matches the masters", expression))
        .with_fix(diagnostics::replacement_fix(string.span, expression));
  }

  const Model& model_;
  DiagnosticSink& sink_;
  std::vector<Masters> masters_;
  std::set<std::string> reported_;  ///< URLs
};

}  // namespace

/// Checks the ensembles that declare the variables of the standard library's ZooKeeper image.
void check_zookeeper_ids(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) {
    const auto ensemble = topology::ensemble_of(model, *service);
    if (!ensemble || ensemble->id_env != "ZK_SERVER_ID" || ensemble->peers_env != "HOSTS") continue;
    for (const auto host : service.on()) {
      const auto error = server_id_error(model, service, *host);
      if (!error) continue;
      sink.report(catalog::inconsistent_member_id, error->span, service->path, model.hosts[*host].name,
                  error->message)
          .with_note(service->span, "the service is declared here")
          .with_hint(fmt::format("use `ZK_SERVER_ID = {}` and `HOSTS = {}`, which always match", correct_id,
                                 correct_hosts))
          .with_fix(diagnostics::replacement_fix(error->span, std::string(error->replacement)));
      break;  // errors on the other hosts have the same cause
    }
  }
}

/// A client that looks for the Mesos masters at the wrong path waits forever, and only its log says why.
void check_zookeeper_paths(const Model& model, DiagnosticSink& sink) {
  ZooKeeperPathCheck(model, sink).run();
}

}  // namespace herdc::checks
