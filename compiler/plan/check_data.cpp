#include "compiler/plan/check_data.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>

#include "compiler/base/text.h"
#include "compiler/diagnostics/catalog_plan.h"
#include "compiler/model/mounts.h"
#include "compiler/plan/groups.h"
#include "compiler/plan/machine_names.h"
#include "compiler/plan/service_names.h"
#include "compiler/plan/turnover.h"

namespace herdc::plan {
namespace {

using model::Mounted;

/// Where services write, by the name of the machine.
using Written = std::map<std::string, std::vector<Mounted>>;

/// Not what is in a directory that nobody asked for: herdc's own programs make that anew.
bool has_data(const model::Model& model, const Mounted& mounted) {
  return !mounted.read_only && !mounted.path.empty() &&
         model[mounted.volume].is_set(schema::field::volume::host_path);
}

Written written_in(const model::Model& model) {
  Written written;
  auto by_host = model::mounted_by_host(model);
  for (std::uint32_t i = 0; i < by_host.size(); ++i) {
    auto& mounts = by_host[i];
    std::erase_if(mounts, [&](const Mounted& mounted) { return !has_data(model, mounted); });
    if (!mounts.empty()) written.emplace(model.hosts[model::HostId{i}].name, std::move(mounts));
  }
  return written;
}

/// One machine before and after, and one service that writes into a directory of it now.
struct Place {
  const Side& before;
  const Side& after;
  const std::vector<Mounted>& old;
  const Mounted& now;

  const std::string& service() const { return after.model[now.service].name; }
  bool is_same_service(const Mounted& other) const { return before.model[other.service].name == service(); }
};

/// The directory was another service's, and none of those that wrote there does so now. Whether it is
/// reported.
bool check_owner(const Place& place, const std::vector<Mounted>& all, DiagnosticSink& sink) {
  std::set<std::string> owners;
  for (const auto& other : place.old)
    if (other.path == place.now.path) owners.insert(place.before.model[other.service].name);
  const bool shared = std::any_of(all.begin(), all.end(), [&](const Mounted& other) {
    return other.path == place.now.path && owners.contains(place.after.model[other.service].name);
  });
  if (owners.empty() || shared) return false;
  sink.report(catalog::data_of_another, place.after.origins.plain(place.after.model[place.now.service].span),
              place.service(), place.now.path, enumerate({owners.begin(), owners.end()}))
      .with_hint(
          "keep the name; or, if the data is meant for the new one, remove the mark that the script "
          "names, on each host");
  return true;
}

std::string an_empty(const std::string& directory) {
  return fmt::format("an empty `{}`", directory);
}

/// The same place in the container of the same service, and a directory that it never wrote into. Whether it
/// is reported.
bool check_moved(const Place& place, DiagnosticSink& sink) {
  const Mounted* left = nullptr;
  for (const auto& other : place.old)
    if (place.is_same_service(other) && other.container == place.now.container) left = &other;
  if (left == nullptr || left->path == place.now.path) return false;
  const auto& volume = place.after.model[place.now.volume];
  const auto who = std::find_if(place.old.begin(), place.old.end(),
                                [&](const Mounted& other) { return other.path == place.now.path; });
  sink.report(
          catalog::left_data,
          place.after.origins.plain(model::place(volume, schema::field::volume::host_path)), place.service(),
          who == place.old.end()
              ? an_empty(place.now.path)
              : fmt::format("what `{}` has in `{}`", place.before.model[who->service].name, place.now.path),
          fmt::format("in `{}`", left->path))
      .with_hint(
          "to take the data along, stop the service on each host and move the directory before its "
          "script runs");
  return true;
}

/// Services that run on a machine, by name.
std::map<std::string, model::DeclId> services_on(const model::Model& model, model::HostId host) {
  std::map<std::string, model::DeclId> services;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto hosts = model.hosts_of(id);
    if (std::find(hosts.begin(), hosts.end(), host) != hosts.end()) services.emplace(model[id].name, id);
  }
  return services;
}

/// Directories of services that go on running, and have neither them any more nor others in their place.
class Unmounted {
 public:
  Unmounted(const Side& before, const Side& after, DiagnosticSink& sink)
      : before_(before), after_(after), sink_(sink), now_(model::mounted_by_host(after.model)) {}

  void check(model::HostId host, const std::vector<Mounted>& old) {
    const auto services = services_on(after_.model, host);
    for (const auto& left : old) {
      const auto service = services.find(before_.model[left.service].name);
      if (service == services.end() || is_mounted(left, service->second, now_[host.index])) continue;
      if (!told_.emplace(service->second, left.container).second) continue;  // once for all machines
      sink_
          .report(catalog::left_data, after_.origins.plain(after_.model[service->second].span),
                  service->first, an_empty(left.container), fmt::format("in `{}`", left.path))
          .with_hint(fmt::format("mount it again: `mounts {{ \"{}\" = … }}`; or, if nothing of it is needed, "
                                 "remove the directory on each host",
                                 left.container));
    }
  }

 private:
  static bool is_mounted(const Mounted& left, model::DeclId service, const std::vector<Mounted>& now) {
    return std::any_of(now.begin(), now.end(), [&](const Mounted& other) {
      return other.service == service && (other.container == left.container || other.path == left.path);
    });
  }

  const Side& before_;
  const Side& after_;
  DiagnosticSink& sink_;
  const std::vector<std::vector<Mounted>> now_;  ///< by host
  std::set<std::pair<model::DeclId, std::string>> told_;
};

/// Members of an ensemble get the data from the others, while most of these stay. Of those that have numbers
/// HERD7031 and HERD7041 say when it is not so, of Mesos masters HERD7042.
bool is_given_data(const model::Model& model, const model::Declaration& service, const Turnover& hosts) {
  if (hosts.loses_majority() && is_told_quorum(model, service)) return true;
  const bool is_asked = model::record(service, schema::field::service::roll) != nullptr;
  return model.ordinals.contains(service.name) || (is_asked && hosts.stays.size() > hosts.goes.size());
}

/// Both sides, by the name of the machine.
struct Writes {
  const Written &old, &now;
};

std::span<const Mounted> on_machine(const Written& written, const std::string& name) {
  const auto found = written.find(name);
  return found == written.end() ? std::span<const Mounted>() : found->second;
}

/// What a service has in its container, on the machine that it leaves and on the one where it goes.
struct Moved {
  std::string from, to;
};

/// A service, and the name that it had.
struct DataNames {
  const std::string &now, &former;
};

/// Of a service that leaves one machine for another: where it wrote there, and nobody did here.
std::vector<Moved> moved_directories(const Side& before, const Side& after, const Writes& writes,
                                     const DataNames& service, const Turnover& hosts) {
  std::map<std::string, std::string> left;  // by the place in the container
  std::set<std::string> taken;
  for (const auto& mounted : on_machine(writes.old, hosts.goes.front()))
    if (before.model[mounted.service].name == service.former) left.emplace(mounted.container, mounted.path);
  for (const auto& mounted : on_machine(writes.old, hosts.comes.front())) taken.insert(mounted.path);
  std::vector<Moved> directories;
  for (const auto& mounted : on_machine(writes.now, hosts.comes.front()))
    if (const auto old = left.find(mounted.container); after.model[mounted.service].name == service.now &&
                                                       old != left.end() && !taken.contains(mounted.path))
      directories.push_back({old->second, mounted.path});
  return directories;
}

/// No script takes data from one machine to another.
void check_moves(const Side& before, const Side& after, const Writes& writes, DiagnosticSink& sink) {
  const auto renamed = renamed_machines(before.model, after.model);
  const FormerNames names(before.model, after.model);
  for (const auto id : after.model.of_kind(schema::BlockType::service)) {
    const auto& service = after.model[id];
    const auto& former = names.of(service.name);
    if (model::map(service, schema::field::service::mounts).empty()) continue;
    const auto hosts = turnover(before.model, after.model, renamed, service.name, former);
    if (hosts.comes.empty() || hosts.goes.empty() || is_given_data(after.model, service, hosts)) continue;
    const auto directories = moved_directories(before, after, writes, {service.name, former}, hosts);
    if (directories.empty()) continue;
    std::vector<std::string> empty, copies;
    for (const auto& [from, to] : directories) {
      empty.push_back(an_empty(to));
      copies.push_back(fmt::format("`{}` to `{}`", from, to));
    }
    const auto comes = hosts_text(hosts.comes), goes = hosts_text(hosts.goes);
    sink.report(catalog::left_data, after.origins.plain(model::place(service, schema::field::service::on)),
                service.name, fmt::format("{} on {}", enumerate(empty), comes), "on " + goes)
        .with_hint(fmt::format("to take the data along, stop `{}` on {} and copy {} on {} before "
                               "`core/{}.sh` runs there",
                               former, goes, enumerate(copies), comes, service.name));
  }
}

}  // namespace

void check_data(const Side& before, const Side& after, DiagnosticSink& sink) {
  const auto old = written_in(before.model);
  std::set<model::DeclId> misplaced;  // once for all machines
  std::set<std::pair<model::DeclId, std::string>> moved;
  Unmounted unmounted(before, after, sink);
  for (std::uint32_t i = 0; i < after.model.hosts.size(); ++i)
    if (const auto known = old.find(after.model.hosts[model::HostId{i}].name); known != old.end())
      unmounted.check(model::HostId{i}, known->second);
  const auto written = written_in(after.model);
  check_moves(before, after, {old, written}, sink);
  for (const auto& [host, mounts] : written) {
    const auto known = old.find(host);
    if (known == old.end()) continue;
    for (const auto& now : mounts) {
      const Place place{before, after, known->second, now};
      if (!misplaced.contains(now.service) && check_owner(place, mounts, sink)) misplaced.insert(now.service);
      const std::pair mount(now.service, now.container);
      if (!moved.contains(mount) && check_moved(place, sink)) moved.insert(mount);
    }
  }
}

void check_successor(const Side& gone, const Side& now, DiagnosticSink& sink) {
  std::set<std::string> machines;
  for (const auto& host : gone.model.hosts) machines.insert(host.name + " " + host.address);
  const auto& hosts = now.model.hosts;
  if (std::none_of(hosts.begin(), hosts.end(),
                   [&](const auto& host) { return machines.contains(host.name + " " + host.address); }))
    return;
  const auto& cluster = now.model[now.model.cluster];
  sink.report(catalog::cluster_of_another_name, now.origins.plain(cluster.span), cluster.name,
              gone.model[gone.model.cluster].name)
      .with_hint(
          "keep the name; with another one, containers and marks of data have to be removed by hand, and "
          "the scripts say which");
}

}  // namespace herdc::plan
