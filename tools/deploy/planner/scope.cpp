#include "tools/deploy/planner/scope.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>

#include <algorithm>
#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

/// A host, and the other names that select it.
struct Selectable {
  std::string name;
  std::vector<std::string> aliases;  ///< "all", its group or scheduler, and other spellings of that
};

std::vector<Selectable> selectable_hosts(const Deployment& cluster) {
  std::vector<Selectable> all;
  for (const auto& host : cluster.hosts) {  // the inventory spells a group with underscores
    all.push_back({host.name, {"all", host.group, replace_all(host.group, "-", "_")}});
  }
  for (const auto& launcher : cluster.launchers) {
    if (launcher.is_local) all.push_back({launcher.hosts.front(), {"all", launcher.name}});
  }
  return all;
}

/// Splits at each colon that is outside brackets and parentheses.
void split_pattern(std::string_view pattern, std::vector<std::string>& terms) {
  terms.emplace_back();
  int depth = 0;
  for (const char c : pattern) {
    depth += (c == '[' || c == '(') - (c == ']' || c == ')');
    if (c == ':' && depth == 0) {
      terms.emplace_back();
    } else if (c != ' ') {
      terms.back() += c;
    }
  }
}

/// Applies a subscript such as "0", "-1" or "1:3", whose end is included.
std::vector<std::string> slice(const std::vector<std::string>& hosts, const std::string& subscript) {
  const auto ends = split(subscript, ":");
  const auto position = [&](const std::string& text, std::int64_t otherwise) {
    const std::int64_t number = text.empty() ? otherwise : std::stoi(text);
    return number < 0 ? number + std::ssize(hosts) : number;
  };
  std::vector<std::string> selected;
  for (std::int64_t i = 0; i < std::ssize(hosts); ++i) {
    if (i >= position(ends.front(), 0) && i <= position(ends.back(), -1)) selected.push_back(hosts[i]);
  }
  return selected;
}

Result<std::vector<std::string>> match_term(const std::vector<Selectable>& all, const std::string& term) {
  if (Regex(R"([^~].*\[(-?\d{1,9}|\d{0,9}:\d{0,9})\])").matches(term)) {
    const auto bracket = term.rfind('[');
    const auto hosts = match_term(all, term.substr(0, bracket));
    return hosts ? slice(*hosts, term.substr(bracket + 1, term.size() - bracket - 2)) : hosts;
  }
  if (std::ranges::count(all, term, &Selectable::name) > 0) return std::vector{term};
  const bool is_regex = term.starts_with('~');
  const Regex regex(is_regex ? "(?:" + term.substr(1) + ").*" : "");
  if (!regex.valid()) return Failure{fmt::format("invalid regular expression `{}`", term)};
  const auto matches = [&](const std::string& name) {
    if (name == "all") return term == name;  // `a*` must not select everything
    return is_regex ? regex.matches(name) : ::fnmatch(term.c_str(), name.c_str(), 0) == 0;
  };
  std::vector<std::string> selected;
  Names known;
  for (const auto& [name, aliases] : all) {
    if (matches(name) || name.starts_with(term + ".") || std::ranges::any_of(aliases, matches)) {
      selected.push_back(name);
    }
    known.insert({name, aliases[1]});
  }
  if (!selected.empty() || term.find_first_of("~*?[") != std::string::npos) return selected;
  const std::vector<std::string> names(known.begin(), known.end());
  return Failure{
      fmt::format("unknown host or group `{}`; {}", term, suggest(term, names, "possible values are").text)};
}

}  // namespace

const Deployment::Service& Scope::service(const std::string& name) const {
  const auto* found = cluster.find_service(name);
  HERDC_ASSERT(found != nullptr, "the cluster must have the service " + name);
  return *found;
}

bool Scope::is_limited() const {
  const auto is_left_out = [&](const auto& host) { return !host.is_retired && !hosts.contains(host.name); };
  return std::ranges::any_of(cluster.hosts, is_left_out) ||
         std::ranges::any_of(cluster.launchers, [&](const auto& launcher) {
           return launcher.is_local && !hosts.contains(launcher.hosts.front());
         });
}

bool Overrides::skips_check(const diagnostics::Code& code, const std::vector<std::string>& subjects) const {
  return std::ranges::any_of(
      subjects, [&](const auto& name) { return skipped_checks.contains({name, code_text(code)}); });
}

bool Scope::waives(const diagnostics::Code& code, const std::vector<std::string>& subjects) const {
  return overrides.skips_check(code, subjects) ||
         std::ranges::any_of(intent.suppressions, [&](const auto& one) {
           return one.code == code_text(code) && std::ranges::count(subjects, one.declaration) > 0;
         });
}

bool Scope::may_restore(const std::string& volume) const {
  return restored_volumes.contains(volume) || std::ranges::any_of(intent.relocations, [&](const auto& one) {
           return one.volume == volume && one.action == model::Relocation::Action::restore;
         });
}

model::DataLocations Scope::previous_locations(model::Relocation::Action action) const {
  model::DataLocations locations;
  for (const auto& relocation : intent.relocations) {
    if (relocation.action == action) locations.insert(relocation.from.begin(), relocation.from.end());
  }
  return locations;
}

bool Scope::is_among(const std::string& service, const Names& names) const {
  const auto* declared = cluster.find_service(service);
  return names.contains(service) || (declared != nullptr && names.contains(declared->declared_name()));
}

Names Scope::skipped_without_pins() const {
  if (!only.empty()) return {};  // the planner refuses an unpinned name
  const auto is_selected = [&](const std::string& host) { return hosts.contains(host); };
  Names skipped;
  for (const auto& host : cluster.hosts) {
    if (is_selected(host.name)) skipped.insert(host.group);
  }
  for (const auto& service : cluster.services) {
    if (std::ranges::any_of(service.hosts, is_selected)) skipped.insert(service.name);
  }
  for (const auto& launcher : cluster.launchers) {
    if (!launcher.hosts.empty() && std::ranges::none_of(launcher.hosts, is_selected)) continue;
    for (const auto& [name, workload] : launcher.workloads) skipped.insert(name);
  }
  std::erase_if(skipped, [&](const auto& name) { return !cluster.unpinned.contains(name); });
  return skipped;
}

bool Scope::includes(const std::string& name) const {
  if (cluster.unpinned.contains(name)) return false;
  return only.empty() || is_among(name, only) ||
         std::ranges::any_of(waiting_for(cluster, name),
                             [&](const auto& later) { return only.contains(later); });
}

bool Scope::includes_all(const Deployment::Launcher& launcher) const {
  return only.empty() && std::ranges::none_of(cluster.unpinned, [&](const auto& entry) {
           return launcher.workloads.contains(entry.first);
         });
}

std::vector<std::string> Scope::workloads_of(const Deployment::Launcher& launcher) const {
  std::vector<std::string> names;
  for (const auto& [name, workload] : launcher.workloads) {
    if (includes(name)) names.push_back(name);
  }
  return names;
}

std::string Scope::host_of(const Deployment::Launcher& launcher) const {
  if (cluster.unpinned.contains(launcher.name) ||
      (!includes_all(launcher) && workloads_of(launcher).empty())) {
    return "";
  }
  const auto found =
      std::ranges::find_if(launcher.hosts, [&](const auto& host) { return hosts.contains(host); });
  return found == launcher.hosts.end() ? "" : *found;
}

bool Scope::deploys_route(const std::string& proxy, const std::string& backend) const {
  const auto found = cluster.backends.find({proxy, backend});
  return found != cluster.backends.end() && std::ranges::any_of(found->second, [&](const auto& name) {
           if (!includes(name)) return false;
           if (const auto* service = cluster.find_service(name)) {
             return std::ranges::any_of(service->hosts,
                                        [&](const auto& host) { return hosts.contains(host); });
           }
           return std::ranges::any_of(cluster.launchers, [&](const auto& launcher) {
             return launcher.workloads.contains(name) && !host_of(launcher).empty();
           });
         });
}

std::vector<const Deployment::Service*> Scope::services_on(const std::string& host) const {
  std::vector<const Deployment::Service*> services;
  for (const auto& service : cluster.services) {
    if (service.runs_on(host) && includes(service.name)) services.push_back(&service);
  }
  return services;
}

std::vector<const Deployment::AgentSecrets*> Scope::agent_secrets_on(const Deployment::Host& host) const {
  std::vector<const Deployment::AgentSecrets*> entries;
  for (const auto& entry : cluster.agent_secrets) {
    if (host.is_agent && !host.is_retired && entry.pool == host.group &&
        (entry.hosts.empty() || entry.hosts.contains(host.name)) &&
        (includes(entry.pool) || (!entry.app.empty() && includes(entry.app)))) {
      entries.push_back(&entry);
    }
  }
  return entries;
}

std::span<const Deployment::Mount> mounts_on(const Deployment::Service& service, const std::string& host) {
  const auto found = service.mounts.find(host);
  return found == service.mounts.end() ? std::span<const Deployment::Mount>() : found->second;
}

bool holds_address(const Deployment& cluster, const Deployment::Service& service) {
  constexpr std::string_view suffix = "-address";
  const auto* proxy = service.name.ends_with(suffix)
                          ? cluster.find_service(service.name.substr(0, service.name.size() - suffix.size()))
                          : nullptr;
  return proxy != nullptr && !proxy->virtual_address.empty();
}

Names waiting_for(const Deployment& cluster, const std::string& name) {
  Names waiting;
  for (const auto& job : cluster.services) {  // the start order puts each job before those that wait for it
    if (job.name == name || waiting.contains(job.name)) waiting.insert(job.before.begin(), job.before.end());
  }
  return waiting;
}

Names with_dependencies(const Deployment& cluster, Names names) {
  for (const auto& service : cluster.services | std::views::reverse) {
    if (names.contains(service.name)) names.insert(service.after.begin(), service.after.end());
  }
  return names;
}

std::string offer_restore(const Deployment& cluster, const std::string& host) {
  Names restorable, volumes;
  for (const auto& job : cluster.services) {
    restorable.insert(job.restores.begin(), job.restores.end());
    if (job.runs_on(host)) volumes.insert(job.restores.begin(), job.restores.end());
  }
  if (restorable.empty()) return "";
  for (const auto& relocation : cluster.intent.relocations) {
    const bool names_host = std::ranges::count(relocation.from, host, &model::DataLocation::host) > 0;
    if (names_host && restorable.contains(relocation.volume)) volumes.insert(relocation.volume);
  }
  // Once the source has another host for a service, only the deployment record knows where its data was.
  return artifact::advice(
      "If {} is lost, give its services another host, and pass `--restore {}`; see "
      "docs/how-to/dead-server.md.",
      host, volumes.empty() ? "VOLUME" : fmt::format("{}", fmt::join(volumes, ",")));
}

Result<Names> select_hosts(const Deployment& cluster, const std::vector<std::string>& patterns) {
  const auto all = selectable_hosts(cluster);
  if (all.empty()) return Failure{"the cluster has no hosts; declare them in a `machines` block"};
  std::vector<std::string> terms;
  for (const auto& pattern : patterns) split_pattern(pattern, terms);
  const auto adds = [](const std::string& term) { return !term.starts_with('!') && !term.starts_with('&'); };
  if (std::ranges::none_of(terms, adds)) terms.emplace_back("all");
  std::ranges::stable_partition(terms, adds);

  Names selected;
  for (const auto& term : terms) {
    const auto hosts = match_term(all, adds(term) ? term : term.substr(1));
    if (!hosts) return hosts.failure();
    Names matched(hosts->begin(), hosts->end());
    if (adds(term)) {
      selected.merge(matched);
    } else if (term.starts_with('!')) {
      std::erase_if(selected, [&](const auto& host) { return matched.contains(host); });
    } else {
      std::erase_if(selected, [&](const auto& host) { return !matched.contains(host); });
    }
  }
  if (selected.empty()) return Failure{fmt::format("`{}` selects no host", join(patterns, ","))};
  return selected;
}

}  // namespace herdc::deploy
