#include "compiler/model/topology/own_names.h"

#include <algorithm>

#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/topology/servers.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {
namespace {

std::string domain_of(const model::Model& model) {
  return model.cluster.valid() ? model::ClusterView(model[model.cluster]).domain().value_or("") : "";
}

/// Returns whether `pattern`, which may start with `*.`, covers `name` in a zone.
bool covers_name(const std::string& pattern, const std::string& name) {
  return pattern.starts_with("*.") ? name.ends_with(pattern.substr(1)) : pattern == name;
}

/// Collects the addresses of one name, and of the names that it is an alias of.
class NameSearch {
 public:
  explicit NameSearch(const model::Model& model) : model_(model), domain_(domain_of(model)) {}

  std::set<std::string> run(const std::string& name) && {
    follow(name);
    return std::move(addresses_);
  }

 private:
  void follow(const std::string& name) {
    if (!visited_.insert(name).second) return;
    // The name of a host or a record takes precedence over the others, and over wildcards.
    if (const auto* host = host_named(model_, name)) return add_host(*host);
    if (add_records(name, false)) return;
    for (const auto group : model::all<model::MachinesView>(model_)) add_named_addresses(group, name);
    for (const auto pool : model::all<model::SlavesView>(model_)) add_named_addresses(pool, name);
    for (const auto service : model::all<model::ServiceView>(model_)) {
      if (name == in_domain(service->name)) add_hosts_of(*service);
    }
    for (const auto proxy : model::all<model::ProxyView>(model_)) {
      if (leads_to(proxy, name)) add_proxy(proxy);
    }
    add_records(name, true);
  }

  std::string in_domain(const std::string& labels) const { return labels + "." + domain_; }

  void add_host(const model::Host& host) {
    addresses_.insert(host.address.empty() ? host.name : host.address);
  }

  void add_hosts_of(const model::Declaration& declaration) {
    for (const auto id : model_.hosts_of(model_.id_of(declaration))) add_host(model_.hosts[id]);
  }

  /// Adds the hosts of a group whose `address` or `public_address` is written as `name`.
  template <class Group>
  void add_named_addresses(Group group, const std::string& name) {
    for (const auto id : model_.hosts_of(model_.id_of(*group))) {
      const auto& host = model_.hosts[id];
      // Mesos-DNS has names for the masters, the agents and the tasks.
      if (group.address().at(id) == name || name.ends_with(".mesos")) add_host(host);
      if (group.public_address().at(id) == name) addresses_.insert(host.public_address);
    }
  }

  bool leads_to(model::ProxyView proxy, const std::string& name) const {
    if (is_name_of_proxy(model_, proxy, name)) return true;
    return std::ranges::any_of(model::all<model::AppView>(model_),
                               [&](auto app) { return name == in_domain(dns_labels(*app)); });
  }

  void add_proxy(model::ProxyView proxy) {
    add_hosts_of(*proxy);
    if (const auto address = proxy.vip().address()) addresses_.insert(*address);
  }

  /// Returns the fully qualified form of a name in a `record`; see backend/dns/extra_records.cpp.
  std::string qualified(const std::string& written) const {
    const auto name = to_lower(written);
    if (name == "@") return domain_;
    if (name.ends_with('.')) return name.substr(0, name.size() - 1);
    return name == domain_ || name.ends_with("." + domain_) ? name : in_domain(name);
  }

  /// Adds the address records for `name`, either the exact ones or the wildcards. Returns whether there are
  /// any.
  bool add_records(const std::string& name, bool wildcards) {
    bool is_found = false;
    for (const auto& [label, record] : server_block<model::DnsView>(model_).record()) {
      if (label.starts_with('*') != wildcards || !covers_name(qualified(label), name)) continue;
      for (const auto address : record.a()) addresses_.insert(*address);
      if (record.cname()) follow(qualified(*record.cname()));
      is_found = is_found || record.a() || record.cname();
    }
    return is_found;
  }

  const model::Model& model_;
  const std::string domain_;
  std::set<std::string> visited_, addresses_;
};

}  // namespace

const model::Host* host_named(const model::Model& model, const std::string& name) {
  const auto suffix = "." + domain_of(model);
  const auto found = std::ranges::find_if(model.hosts, [&](const model::Host& host) {
    return !host.is_retired && model[host.machines].in_use &&
           (name == host.name || name == host.name + suffix);
  });
  return found == model.hosts.end() ? nullptr : &*found;
}

bool is_name_of_proxy(const model::Model& model, model::ProxyView proxy, const std::string& name) {
  const auto covers = [&](const auto& entry) { return covers_name(entry.first, name); };
  return name == proxy->name + "." + domain_of(model) || std::ranges::any_of(host_names(proxy), covers);
}

std::set<std::string> addresses_of_name(const model::Model& model, const std::string& name) {
  return NameSearch(model).run(name);
}

}  // namespace herdc::topology
