// Converts an Ansible inventory. A host can be in many groups, but in only one `machines` block.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/validation/string_types.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "tools/import/import.h"

namespace herdc::importer {
namespace {

using Hosts = std::vector<std::string>;
using Groups = std::map<std::string, Hosts>;

/// Returns a scalar as a string. Ansible wraps the strings that come from a dynamic inventory.
std::string unwrapped_text(const Input& value) {
  return value["__ansible_unsafe"].text(value.text());
}

void add_members(const Input& inventory, const std::string& group, std::set<std::string>& visited,
                 Hosts& hosts) {
  if (!visited.insert(group).second) return;
  for (const auto& item : inventory[group]["hosts"].items()) {
    const auto host = unwrapped_text(item);
    if (std::ranges::count(hosts, host) == 0) hosts.push_back(host);
  }
  for (const auto& child : inventory[group]["children"].items()) {
    add_members(inventory, unwrapped_text(child), visited, hosts);
  }
}

Hosts members_of(const Input& inventory, const std::string& group) {
  std::set<std::string> visited;
  Hosts hosts;
  add_members(inventory, group, visited, hosts);
  return hosts;
}

/// Returns the hosts of each of the user's groups, including those of its children. An empty group appears
/// only as the child of another.
Groups groups_of(const Input& inventory) {
  Groups groups;
  for (const auto& group : inventory.items()) {
    groups[group.key()] = members_of(inventory, group.key());
    for (const auto& child : group["children"].items()) groups.try_emplace(unwrapped_text(child));
  }
  const auto everyone = groups["all"];
  const std::set<std::string> known(everyone.begin(), everyone.end());
  for (auto& [name, hosts] : groups) {
    std::erase_if(hosts, [&](const auto& host) { return !known.contains(host); });
  }
  for (const auto* implicit : {"_meta", "all", "ungrouped"}) groups.erase(implicit);
  return groups;
}

/// Returns the smallest group of a host, or "" if it has none.
std::string home_of(const Groups& groups, const std::string& host) {
  std::string home;
  for (const auto& [name, hosts] : groups) {
    if (std::ranges::count(hosts, host) > 0 && (home.empty() || hosts.size() < groups.at(home).size())) {
      home = name;
    }
  }
  return home;
}

/// Returns the form in which the names that a reader would confuse are equal.
std::string folded_name(const std::string& name) {
  return replace_all(to_lower(name), "_", "-");
}

bool is_ip_address(const std::string& text) {
  return sema::validate_string_type(schema::Scalar::address, text).empty();
}

/// Returns `ansible_ssh_SETTING`, or else `ansible_SETTING`. Ansible's connection prefers the older spelling,
/// even if a group has it and the host has the newer one. Source: Ansible 2.20, `plugins/connection/ssh.py`.
Input connection_setting(const Input& variables, const std::string& setting) {
  auto older = variables["ansible_ssh_" + setting], newer = variables["ansible_" + setting];
  if (!older) return newer;
  newer.accept();
  return older;
}

/// Returns whether a column with this name would change how herdc reaches or installs the host.
bool is_setting(const std::string& column) {
  static const Regex facts("architecture|cpus|firmware|mac|memory|public_address");
  return column == "name" || column == "ssh_host" ||
         (schema::find_field(schema::BlockType::machines, column) && !facts.matches(column));
}

/// The hosts that have the same smallest group, user and port.
struct Batch {
  std::string home, user, port;
  Hosts hosts = {};
};

class InventoryConverter {
 public:
  InventoryConverter(Draft& draft, const Input& inventory, const std::vector<std::string>& wanted)
      : draft_(draft),
        variables_(inventory["_meta"]["hostvars"]),
        wanted_(wanted),
        groups_(groups_of(inventory)) {}

  void run(const Hosts& hosts) {
    name_hosts(hosts);
    for (const auto& batch : batches_of(hosts)) add_machines(batch);
    for (const auto& [group, members] : groups_) {
      if (!declared_groups_.contains(group)) add_list(group, members);
    }
    for (const auto& name : wanted_) {
      const auto has_it = [&](const Input& variables) { return bool(variables[name]); };
      if (std::ranges::none_of(variables_.items(), has_it)) draft_.lose(name, "no host has this variable");
    }
  }

 private:
  /// Gives each host a valid name that no other host has, or had in the inventory.
  void name_hosts(const Hosts& hosts) {
    std::set<std::string> taken(hosts.begin(), hosts.end());
    for (const auto& host : hosts) {
      const auto base = is_ip_address(host) ? "host-" + replace_all(host, ".", "-") : folded_name(host);
      auto& name = host_names_[host] = base;
      if (name == host) continue;
      for (int number = 2; !taken.insert(name).second; ++number) name = fmt::format("{}-{}", base, number);
      draft_.approximate(host, "the host is named " + name);
    }
  }

  std::vector<Batch> batches_of(const Hosts& hosts) const {
    std::vector<Batch> batches;
    for (const auto& host : hosts) {
      const auto port = unwrapped_text(connection_setting(variables_[host], "port"));
      const Batch own{.home = home_of(groups_, host),
                      .user = unwrapped_text(connection_setting(variables_[host], "user")),
                      .port = port.empty() ? "22" : plain_digits(port)};
      const auto found = std::ranges::find_if(batches, [&](const Batch& other) {
        return other.home == own.home && other.user == own.user && other.port == own.port;
      });
      (found == batches.end() ? batches.emplace_back(own) : *found).hosts.push_back(host);
    }
    return batches;
  }

  /// Returns whether `name` can stand for `hosts`. It cannot if a group with other hosts has a similar name,
  /// unless it is exactly the name of a group with these hosts.
  bool can_name(const std::string& name, const Hosts& hosts) const {
    const auto has_them = [&](const auto& group) { return std::ranges::is_permutation(group.second, hosts); };
    if (const auto same = groups_.find(name); same != groups_.end()) return has_them(*same);
    return std::ranges::all_of(groups_, [&](const auto& group) {
      return folded_name(group.first) != folded_name(name) || has_them(group);
    });
  }

  /// Adds a block for `hosts`, or returns null if its name would mislead.
  Block* try_block(const Name& kind, const std::string& wanted, const Hosts& hosts) {
    auto& block = draft_.add(kind, wanted);
    if (can_name(block.name.text(), hosts)) return &block;
    draft_.blocks.pop_back();
    return nullptr;
  }

  Block& add_block(const Name& kind, const std::string& wanted, const Hosts& hosts) {
    constexpr std::size_t longest_base = 40;  // so that `Draft::add` does not cut off the number
    auto* block = try_block(kind, wanted, hosts);
    for (int number = 2; block == nullptr; ++number) {
      block = try_block(kind, fmt::format("{}-{}", wanted.substr(0, longest_base), number), hosts);
    }
    return *block;
  }

  /// The block gets the name of a group only if it has exactly that group's hosts.
  Block& declare_machines(const Batch& batch) {
    if (batch.home.empty()) return add_block("machines", "servers", batch.hosts);
    const bool is_whole = batch.hosts.size() == groups_.at(batch.home).size();
    if (auto* block = is_whole ? try_block("machines", batch.home, batch.hosts) : nullptr) {
      declared_groups_.insert(batch.home);
      const auto& name = block->name.text();
      if (name != batch.home) draft_.approximate(batch.home, "the group is named " + name);
      return *block;
    }
    return add_block("machines", batch.home + (is_whole ? "-all" : "-part"), batch.hosts);
  }

  /// Returns the name or the address that Ansible passes to `ssh`.
  std::string ssh_host_of(const std::string& host) const {
    const auto target = unwrapped_text(connection_setting(variables_[host], "host"));
    return target.empty() ? host : target;
  }

  /// Returns whether `ssh` would get another name or address than from Ansible. The user's known_hosts and
  /// SSH configuration would then not apply.
  bool needs_ssh_host(const std::string& host) const {
    const auto variables = variables_[host];
    const bool is_public = variables["public_address"] && std::ranges::count(wanted_, "public_address") > 0;
    return unwrapped_text(variables["ansible_connection"]) != "local" &&
           (is_public || !is_ip_address(ssh_host_of(host)));
  }

  void add_machines(const Batch& batch) {
    auto& block = declare_machines(batch);
    const auto is_own_name = [&](const auto& host) { return ssh_host_of(host) == host_names_.at(host); };
    const bool sets_host = std::ranges::any_of(batch.hosts, [&](auto& host) { return needs_ssh_host(host); });
    const bool has_column =
        sets_host && batch.hosts.size() > 1 && !std::ranges::all_of(batch.hosts, is_own_name);
    for (const auto& host : batch.hosts) add_host(block, host, has_column);

    const auto& first = batch.hosts.front();
    const auto put = [&](const std::string& setting, Expression value) {
      block.put("ssh", setting, std::move(value), connection_setting(variables_[first], setting).path());
    };
    if (has_column) {
      put("host", Name("host.ssh_host"));
    } else if (sets_host) {
      put("host", is_own_name(first) ? Expression(Name("host.name")) : ssh_host_of(first));
    }
    if (!batch.user.empty()) put("user", batch.user);
    if (batch.port != "22") put("port", number_of(batch.port));
  }

  void add_host(Block& block, const std::string& host, bool has_ssh_column) {
    const auto variables = variables_[host];
    Map facts{{"address", to_lower(trim(ssh_host_of(host), "."))}};
    if (has_ssh_column) facts.push_back({"ssh_host", ssh_host_of(host)});
    if (const auto connection = unwrapped_text(variables["ansible_connection"]); connection == "local") {
      facts.push_back({"connection", "local"});
    } else if (!connection.empty() && connection != "ssh") {
      draft_.lose(variables["ansible_connection"].path(), "herdc connects with SSH");
    }
    std::ranges::move(columns_of(variables), std::back_inserter(facts));
    block.put("hosts", host_names_.at(host), facts, host);
    for (const auto& column : wanted_) {
      if (!is_setting(column)) block.fields.back().optional_entries.insert(column);
    }
    for (const auto* key : {"ansible_python_interpreter", "ansible_become"}) {
      variables[key].accept();  // herdc needs neither
    }
    draft_.lose_unread(variables);
  }

  /// Returns the wanted variables. `ansible-inventory` prints the variables of an encrypted file like any
  /// other, so none is imported unasked.
  Map columns_of(const Input& variables) {
    Map columns;
    for (const auto& variable : variables.items()) {
      if (variable.key().starts_with("ansible_")) continue;
      if (std::ranges::count(wanted_, variable.key()) == 0) {
        variable.accept();
        draft_.remarks[{Remark::Kind::skipped, "import those that are no secrets with `--variables`"}].insert(
            variable.key());
        continue;
      }
      const auto value = variable["__ansible_unsafe"] ? variable["__ansible_unsafe"] : variable;
      if (value.is_map() || value.is_list() || !value) continue;
      const auto text = value.text();
      if (text.find("{{") != std::string::npos || draft_.has_secret(variable.key(), text)) {
        draft_.lose(variable.path(), "a column cannot be a template or a secret");
      } else if (is_setting(variable.key())) {
        draft_.lose(variable.path(), "a field of `machines` has this name");
      } else {
        columns.push_back({variable.key(), scalar_of(value)});
      }
    }
    return columns;
  }

  void add_list(const std::string& group, const Hosts& hosts) {
    if (hosts.empty()) return draft_.approximate(group, "the group has no hosts, so it is left out");
    auto& list = add_block("variable", group, hosts);
    std::vector<std::string> names;
    for (const auto& host : hosts) names.push_back(host_names_.at(host));
    list.set("value", names);
    list.is_needed = true;
    draft_.approximate(group,
                       "the group is a list of hosts, because each host belongs to one `machines` block");
    if (list.name.text() != group) draft_.approximate(group, "the group is named " + list.name.text());
  }

  Draft& draft_;
  const Input variables_;  ///< by host
  const std::vector<std::string>& wanted_;
  const Groups groups_;
  std::map<std::string, std::string> host_names_;  ///< by the name in the inventory
  std::set<std::string> declared_groups_;          ///< those that are `machines` blocks
};

}  // namespace

Status add_inventory(Draft& draft, const Input& inventory, const std::vector<std::string>& wanted) {
  const auto hosts = members_of(inventory, "all");
  if (hosts.empty()) return Failure{"it has no hosts"};
  InventoryConverter(draft, inventory, wanted).run(hosts);
  return success();
}

}  // namespace herdc::importer
