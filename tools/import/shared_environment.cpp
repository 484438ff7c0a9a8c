// Shortens the environments: lists secret variables, and writes those that several services have in common
// only once.

#include <algorithm>

#include "compiler/model/stored_secrets.h"
#include "tools/import/import.h"

namespace herdc::importer {
namespace {

/// A map is worth its name only if it has this many entries, and saves this many lines.
constexpr std::size_t fewest_entries = 2;
constexpr std::size_t fewest_saved_lines = 4;
/// Fewer secrets keep their blocks, which show where to add a source.
constexpr std::size_t fewest_listed_secrets = 3;

using Users = std::vector<std::size_t>;  ///< indices of `Draft::blocks`

bool is_variable(const Field& field) {
  return field.group == "env";
}

/// A reference to a service orders the start of the block that has it, so it stays there.
bool can_be_shared(Draft& draft, const Field& field) {
  return std::ranges::all_of(field.value.uses(),
                             [&](const auto& name) { return draft.find(name)->kind == "secret"; });
}

/// Groups the variables by the blocks that have them.
std::map<Users, Map> common_variables(Draft& draft) {
  std::map<std::string, std::pair<Entry, Users>> variables;  // by their source text
  for (std::size_t i = 0; i < draft.blocks.size(); ++i) {
    for (const auto& field : draft.blocks[i].fields) {
      if (!is_variable(field) || !can_be_shared(draft, field)) continue;
      const Entry entry{*field.key, field.value};
      const auto text = entry.key + "=" + to_source(entry.value);
      variables.try_emplace(text, entry, Users{}).first->second.second.push_back(i);
    }
  }
  std::map<Users, Map> groups;
  for (const auto& [text, variable] : variables) groups[variable.second].push_back(variable.first);
  std::erase_if(groups, [](const auto& group) {
    const auto& [users, entries] = group;
    return entries.size() < fewest_entries || entries.size() * (users.size() - 1) < fewest_saved_lines;
  });
  return groups;
}

/// Replaces the variables of `block` with the shared `maps` and the variables that remain.
void merge_environment(Block& block, List maps) {
  Map own;
  for (const auto& field : block.fields) {
    if (is_variable(field)) own.push_back({*field.key, field.value});
  }
  std::erase_if(block.fields, is_variable);
  if (!own.empty()) maps.emplace_back(own);
  block.set("env", maps.size() == 1 ? maps.front() : Merge{maps});
}

/// Returns whether `field` is the long form of an entry of `secret_env` for `secret`.
bool is_variable_of(const Field& field, const Block& secret) {
  return is_variable(field) && field.value == Expression(secret.name) &&
         model::secret_of_variable(*field.key) == secret.name.text();
}

/// Returns whether `block` is a secret without fields, all of whose uses are such variables.
bool can_be_implied(const Draft& draft, const Block& block) {
  if (block.kind != "secret" || !block.fields.empty() || !block.comment.empty()) return false;
  bool is_used = false;
  for (const auto& user : draft.blocks) {
    for (const auto& field : user.fields) {
      if (std::ranges::count(field.value.uses(), block.name.text()) == 0) continue;
      if (!is_variable_of(field, block)) return false;
      is_used = true;
    }
  }
  return is_used;
}

}  // namespace

void list_secret_variables(Draft& draft) {
  std::vector<Block*> secrets;
  for (auto& block : draft.blocks) {
    if (can_be_implied(draft, block)) secrets.push_back(&block);
  }
  if (secrets.size() < fewest_listed_secrets) return;
  for (auto* secret : secrets) {
    secret->is_implied = true;
    for (auto& user : draft.blocks) {
      for (auto& field : user.fields) {
        if (!is_variable_of(field, *secret)) continue;
        field = Field{.group = Name("secret_env"), .value = *field.key, .source = field.source};
      }
    }
  }
}

void share_environments(Draft& draft) {
  const auto groups = common_variables(draft);
  std::map<std::size_t, List> maps;  // by user
  for (const auto& [users, entries] : groups) {
    const auto prefix = groups.size() == 1 ? "shared" : draft.blocks[users.front()].name.text();
    auto& variable = draft.add("variable", prefix + "_env");
    variable.set("value", entries);
    for (const auto user : users) {
      maps[user].emplace_back(variable.name);
      std::erase_if(draft.blocks[user].fields, [&](const Field& field) {
        return is_variable(field) && std::ranges::count(entries, *field.key, &Entry::key) > 0;
      });
    }
  }
  for (const auto& [user, shared] : maps) merge_environment(draft.blocks[user], shared);
}

}  // namespace herdc::importer
