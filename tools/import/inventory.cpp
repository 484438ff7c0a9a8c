#include <algorithm>

#include "compiler/model/validation/string_types.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "tools/import/import.h"

namespace herdc::importer {
namespace {

using Groups = std::map<std::string, std::vector<std::string>>;

void add_members(const Input& inventory, const std::string& group, std::set<std::string>& visited,
                 std::vector<std::string>& hosts) {
  if (!visited.insert(group).second) return;
  for (const auto& host : strings_of(inventory[group]["hosts"])) {
    if (std::ranges::count(hosts, host) == 0) hosts.push_back(host);
  }
  for (const auto& child : strings_of(inventory[group]["children"])) {
    add_members(inventory, child, visited, hosts);
  }
}

/// Returns the hosts of each group, including those of its children.
Groups groups_of(const Input& inventory) {
  Groups groups;
  for (const auto& group : inventory.items()) {
    std::set<std::string> visited;
    if (group.key() != "_meta") add_members(inventory, group.key(), visited, groups[group.key()]);
  }
  std::erase_if(groups, [](const auto& entry) { return entry.second.empty(); });
  return groups;
}

/// Returns the name of the `machines` block of a host, which is that of its smallest group.
std::string home_of(const Groups& groups, const std::string& host) {
  std::string home = "all";
  for (const auto& [name, hosts] : groups) {
    if (std::ranges::count(hosts, host) > 0 && (home == "all" || hosts.size() < groups.at(home).size())) {
      home = name;
    }
  }
  return home == "all" || home == "ungrouped" ? "servers" : home;
}

std::string host_name(const std::string& name) {
  const bool is_address = sema::validate_string_type(schema::Scalar::address, name).empty();
  return is_address ? "host-" + replace_all(name, ".", "-") : replace_all(to_lower(name), "_", "-");
}

/// Returns whether a column with this name would change how herdc reaches or installs the host.
bool is_setting(const std::string& column) {
  static const Regex facts("architecture|cpus|firmware|mac|memory|public_address");
  return schema::find_field(schema::BlockType::machines, column) && !facts.matches(column);
}

/// Returns the address of a host, and the `wanted` variables as further columns. `ansible-inventory` prints
/// the variables of an encrypted file like any other, so none is imported unasked.
Map facts_of(Draft& draft, const std::string& host, const Input& variables,
             const std::vector<std::string>& wanted) {
  Map facts{{"address", variables["ansible_host"].text(variables["ansible_ssh_host"].text(host))}};
  if (variables["ansible_connection"].text() == "local") {
    facts.push_back({"connection", "local"});
  } else if (variables["ansible_connection"].text("ssh") != "ssh") {
    draft.lose(variables["ansible_connection"].path(), "herdc connects with SSH");
  }
  for (const auto& variable : variables.items()) {
    if (variable.key().starts_with("ansible_")) continue;
    if (std::ranges::count(wanted, variable.key()) == 0) {
      variable.accept();
      draft.remarks[{Remark::Kind::skipped, "import those that are no secrets with `--variables`"}].insert(
          variable.key());
      continue;
    }
    if (variable.is_map() || variable.is_list() || !variable) continue;
    const auto text = variable.text();
    if (text.find("{{") != std::string::npos || draft.has_secret(variable.key(), text)) {
      draft.lose(variable.path(), "a column cannot be a template or a secret");
    } else if (is_setting(variable.key())) {
      draft.lose(variable.path(), "a field of `machines` has this name");
    } else {
      facts.push_back({variable.key(), scalar_of(variable)});
    }
  }
  for (const auto* key : {"ansible_python_interpreter", "ansible_become"}) {
    variables[key].accept();  // herdc needs neither
  }
  return facts;
}

}  // namespace

Status add_inventory(Draft& draft, const Input& inventory, const std::vector<std::string>& wanted) {
  const auto groups = groups_of(inventory);
  if (!groups.contains("all")) return Failure{"it has no hosts"};
  std::map<std::vector<std::string>, Block*> blocks;     // by group, user and port
  std::map<std::string, std::set<std::string>> members;  // the hosts of each block
  for (const auto& host : groups.at("all")) {
    const auto variables = inventory["_meta"]["hostvars"][host];
    const auto home = home_of(groups, host);
    const auto user = variables["ansible_user"].text(variables["ansible_ssh_user"].text());
    const auto port = variables["ansible_port"].text(variables["ansible_ssh_port"].text("22"));
    auto*& block = blocks[{home, user, port}];
    if (block == nullptr) {
      block = &draft.add("machines", home);
      if (!user.empty()) block->put("ssh", "user", user, variables["ansible_user"].path());
      if (port != "22") {
        block->put("ssh", "port", integer_of(port), variables["ansible_port"].path());
      }
    }
    if (host_name(host) != host) draft.approximate(host, "the host is named " + host_name(host));
    const auto facts = facts_of(draft, host, variables, wanted);
    const auto before_ssh =
        block->fields.end() - std::ranges::count(block->fields, Name("ssh"), &Field::group);
    block->fields.insert(before_ssh,
                         {.group = "hosts", .key = host_name(host), .value = facts, .source = host});
    members[block->name.text()].insert(host);
    draft.lose_unread(variables);
  }
  for (const auto& name : wanted) {
    const auto has_it = [&](const Input& variables) { return bool(variables[name]); };
    if (std::ranges::none_of(inventory["_meta"]["hostvars"].items(), has_it)) {
      draft.lose(name, "no host has this variable");
    }
  }
  for (const auto& [name, hosts] : groups) {
    const std::set<std::string> set(hosts.begin(), hosts.end());
    if (name == "all" || name == "ungrouped" || members[replace_all(to_lower(name), "_", "-")] == set) {
      continue;
    }
    std::vector<std::string> names;
    for (const auto& host : hosts) names.push_back(host_name(host));
    auto& list = draft.add("variable", name);
    list.set("value", names);
    list.is_needed = true;
    draft.approximate(name,
                      "the group is a list of hosts, because each host belongs to one `machines` block");
  }
  return success();
}

}  // namespace herdc::importer
