#include "tools/plan/groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <tuple>

#include "compiler/support/base/text.h"
#include "tools/plan/excerpts.h"

namespace herdc::diff {
namespace {

using backend::max_listed_names;

constexpr std::ptrdiff_t max_shown_lines = 8;

std::string values_of(const ResourceChange& planned) {
  auto values = planned.description + "\n" + planned.stops_first + "\n";
  for (const auto& c : planned.changes) {
    values += fmt::format("{}\n{}\n{}\n", c.before, c.after, join(c.lines, "\n"));
  }
  return values;
}

/// Returns a key that is equal for resource changes with the same changes.
std::string exact_key(const ResourceChange& planned) {
  auto key = fmt::format("{}\n{}\n{}\n", static_cast<int>(planned.action), planned.gated, planned.kind->name);
  key += planned.host.empty() ? values_of(planned) : planned.name;
  key += planned.because + join(planned.manual_steps, "\n");
  for (const auto& c : planned.changes) key += fmt::format("\n{}\n{}\n{}", c.name, c.location, c.because);
  return key;
}

/// Returns a key that is equal for resource changes with the same cause, regardless of their values.
std::string cause_key(const ResourceChange& planned) {
  auto key = fmt::format("{}\n{}\n{}\n", static_cast<int>(planned.action), planned.gated, planned.kind->name);
  key += planned.because + join(planned.manual_steps, "\n") + planned.location;
  for (const auto& c : planned.changes) {
    key += fmt::format("\n{}\n{}", c.name, c.because.empty() ? c.location : c.because);
  }
  return key;
}

/// Returns the group key of each resource change. Resource changes are grouped by cause only if there would
/// be too many groups otherwise.
std::vector<std::string> group_keys(const std::vector<ResourceChange>& resource_changes) {
  std::map<std::string, std::set<std::string>> variants;  // exact keys by cause key
  for (const auto& planned : resource_changes) variants[cause_key(planned)].insert(exact_key(planned));
  std::vector<std::string> keys;
  for (const auto& planned : resource_changes) {
    auto cause = cause_key(planned);
    keys.push_back(variants[cause].size() > max_listed_names ? std::move(cause) : exact_key(planned));
  }
  return keys;
}

/// Returns "will be restarted".
std::string future_passive(Action action) {
  constexpr std::array participles = {"refused",  "removed",          "replaced", "drained", "restarted",
                                      "reloaded", "updated in place", "run",      "added"};
  return fmt::format("will be {}", participles[static_cast<std::size_t>(action)]);
}

/// Returns the machine group of a resource change. A removal counts towards the host's old group.
const std::string& group_of(const ResourceChange& planned, Action action) {
  return action == Action::remove ? planned.old_group : planned.group;
}

/// Returns the size of a machine group: its old size for a removal, and otherwise its new size.
std::size_t hosts_in(const std::string& group, Action action,
                     const std::vector<ResourceChange>& resource_changes) {
  const auto absent = action == Action::remove ? Action::add : Action::remove;
  return static_cast<std::size_t>(
      std::count_if(resource_changes.begin(), resource_changes.end(), [&](const ResourceChange& planned) {
        return planned.kind->represents(schema::BlockType::machines) && group_of(planned, action) == group &&
               planned.action != absent;
      }));
}

/// Services that have the same action on the same hosts of one machine group.
struct ServiceAction {
  std::string group;
  Action action;
  bool gated;
  std::vector<std::string> hosts, names;

  bool matches(const ServiceAction& other) const {
    return std::tie(group, action, gated) == std::tie(other.group, other.action, other.gated);
  }
};

/// Appends the `more` list of `added` to a matching entry for which `same` holds, or else appends `added`.
template <class Same>
void merge_entry(std::vector<ServiceAction>& entries, const ServiceAction& added,
                 std::vector<std::string> ServiceAction::* more, Same same) {
  const auto found = std::find_if(entries.rbegin(), entries.rend(), [&](const ServiceAction& entry) {
    return entry.matches(added) && same(entry);
  });
  if (found == entries.rend()) {
    entries.push_back(added);
  } else {
    ((*found).*more).push_back((added.*more).front());
  }
}

std::vector<ServiceAction> service_actions(const std::vector<ResourceChange>& resource_changes) {
  std::vector<ServiceAction> per_service, joined;
  for (const auto& planned : resource_changes) {
    if (planned.kind->represents(schema::BlockType::service) && planned.action != Action::keep) {
      merge_entry(
          per_service,
          {group_of(planned, planned.action), planned.action, planned.gated, {planned.host}, {planned.name}},
          &ServiceAction::hosts,
          [&](const ServiceAction& entry) { return entry.names.front() == planned.name; });
    }
  }
  for (const auto& entry : per_service) {
    merge_entry(joined, entry, &ServiceAction::names,
                [&](const ServiceAction& other) { return other.hosts == entry.hosts; });
  }
  return joined;
}

/// Returns sentences such as "db will be replaced on 2 of 3 ops hosts, one at a time".
std::vector<std::string> service_sentences(const std::vector<ResourceChange>& resource_changes) {
  std::vector<std::string> sentences;
  for (const auto& entry : service_actions(resource_changes)) {
    const auto all = hosts_in(entry.group, entry.action, resource_changes);
    const bool one_at_a_time = entry.gated && entry.hosts.size() > 1 &&
                               (entry.action == Action::replace || entry.action == Action::restart);
    sentences.push_back(fmt::format("{} {} on {} of {} {} {}{}", backend::abbreviated_list(entry.names),
                                    future_passive(entry.action), entry.hosts.size(), all, entry.group,
                                    all == 1 ? "host" : "hosts", one_at_a_time ? ", one at a time" : ""));
  }
  return sentences;
}

/// Returns sentences such as "2 apps will be moved to k8s".
std::vector<std::string> move_sentences(const std::vector<Move>& moves) {
  std::map<std::pair<std::string, std::string>, std::size_t> counts;
  for (const auto& move : moves) counts[{move.noun, enumerate(move.to)}] += move.names.size();
  std::vector<std::string> sentences;
  for (const auto& [key, count] : counts) {
    sentences.push_back(fmt::format("{} will be moved to {}", count_noun(count, key.first), key.second));
  }
  return sentences;
}

std::size_t count_of(const std::vector<ResourceChange>& resource_changes, const backend::ResourceKind* kind,
                     Action action) {
  return static_cast<std::size_t>(std::count_if(
      resource_changes.begin(), resource_changes.end(),
      [&](const ResourceChange& planned) { return planned.kind == kind && planned.action == action; }));
}

/// Returns sentences such as "200 agents will be restarted" for everything except services.
std::vector<std::string> counted_sentences(const std::vector<ResourceChange>& resource_changes) {
  std::vector<std::string> sentences;
  for (const auto* kind : backend::resource_kinds()) {
    if (kind->represents(schema::BlockType::service)) continue;
    for (int i = 0; i < static_cast<int>(Action::keep); ++i) {
      const auto action = static_cast<Action>(i);
      if (const auto count = count_of(resource_changes, kind, action); count > 0) {
        sentences.push_back(fmt::format("{} {}", count_noun(count, kind->noun), future_passive(action)));
      }
    }
  }
  return sentences;
}

/// Counts the unchanged resources, of `all` kinds or only of those that are always counted: "200 agents, 1
/// app".
std::string unchanged_counts(const std::vector<ResourceChange>& resource_changes, bool all) {
  std::vector<std::string> counts;
  for (const auto* kind : backend::resource_kinds()) {
    const auto count = kind->part_of != nullptr ? 0 : count_of(resource_changes, kind, Action::keep);
    if (count > 0 && (all || kind->always_counted)) counts.push_back(count_noun(count, kind->noun));
  }
  return join(counts, ", ");
}

bool is_file(const ResourceChange& planned) {
  return planned.kind == &file_kind;
}

/// Summarizes changes that affect no running resource: "only ansible/inventory.yml and the scripts of service
/// web change". Returns "" if there are none.
std::string file_changes_sentence(const std::vector<ResourceChange>& resource_changes) {
  std::vector<std::string> files, names;
  for (const auto& planned : resource_changes) {
    if (planned.action != Action::keep || planned.changes.empty()) continue;
    if (is_file(planned)) {
      files.push_back(planned.name);
    } else {
      add_once(names, fmt::format("{} {}", planned.kind->name, planned.name));
    }
  }
  if (files.empty() && names.empty()) return "";
  const bool is_one = files.size() == 1 && names.empty();
  if (!names.empty()) files.push_back("the scripts of " + backend::abbreviated_list(names));
  return fmt::format("only {} {}", enumerate(files), is_one ? "changes" : "change");
}

/// Counts the lines that start with one of `signs`.
std::ptrdiff_t count(const std::vector<std::string>& lines, std::string_view signs) {
  return std::count_if(lines.begin(), lines.end(),
                       [&](const auto& line) { return signs.find(line.front()) != std::string_view::npos; });
}

/// Returns the parts of `change` that differ from the same change on the host that is `shown`.
std::vector<std::string> differences(const Change& change, const Change& shown) {
  std::vector<std::string> lines;
  if (format_change(change) != format_change(shown)) lines.push_back(format_change(change));
  const auto shown_already = shown_lines(shown);
  for (const auto& line : shown_lines(change)) {
    if (std::ranges::count(shown_already, line) == 0) lines.push_back(printable(change.name + ": " + line));
  }
  return lines;
}

bool leaves_something_behind(const ResourceChange& planned) {
  return std::any_of(planned.changes.begin(), planned.changes.end(),
                     [](const Change& change) { return change.after == backend::left_behind; });
}

/// The number of resources on one host, by action and noun.
using HostCounts = std::map<std::pair<Action, std::string_view>, std::size_t>;
/// The noun for the preparation of a host, which exists once and is therefore not counted.
constexpr std::string_view host_setup = "host setup";

/// Returns "1 container to replace, 2 containers unchanged, host setup unchanged".
std::string format_counts(const HostCounts& counts) {
  std::vector<std::string> parts;
  for (const auto& [key, number] : counts) {
    const auto& [action, noun] = key;
    const auto subject = noun == host_setup ? std::string(noun) : count_noun(number, noun);
    parts.push_back(action == Action::keep ? subject + " unchanged"
                                           : fmt::format("{} to {}", subject, to_text(action)));
  }
  return join(parts, ", ");
}

/// Returns "service db", "apps shop and blog" or "40 apps: account, admin, archive, …".
std::string format_resources(const ChangeGroup& group) {
  const auto& kind = *group.first->kind;
  const auto count = group.names.size();
  const auto names = backend::abbreviated_list(group.names);
  if (count == 1 || kind.plural_name == kind.name) return fmt::format("{} {}", kind.name, names);
  if (count <= max_listed_names) return fmt::format("{} {}", kind.plural_name, names);
  return fmt::format("{} {}: {}", count, kind.plural_name, names);
}

/// Returns the locations of added or removed resources, and "" for other groups.
std::string format_locations(const ChangeGroup& group) {
  if (group.locations.empty()) return "";
  const bool is_removed = group.first->action == Action::remove;
  return backend::abbreviated_list(group.locations) + std::string(is_removed ? old_revision_suffix : "");
}

}  // namespace

const backend::ResourceKind file_kind{.name = "file", .plural_name = "files", .noun = "file"};

std::vector<ChangeGroup> group_changes(const std::vector<ResourceChange>& resource_changes) {
  std::vector<ChangeGroup> groups;
  const auto keys = group_keys(resource_changes);
  std::map<std::string, std::size_t> positions;
  std::set<std::pair<std::size_t, std::string>> hosts;
  for (std::size_t i = 0; i < resource_changes.size(); ++i) {
    const auto& planned = resource_changes[i];
    if (planned.action == Action::keep && planned.changes.empty()) continue;
    const auto [position, is_new] = positions.emplace(keys[i], groups.size());
    if (is_new) groups.push_back({&planned, {}, {}});
    auto& group = groups[position->second];
    if (values_of(planned) != values_of(*group.first)) group.others.push_back(&planned);
    if (group.names.empty() || group.names.back() != planned.name) group.names.push_back(planned.name);
    if (!planned.host.empty() && hosts.emplace(position->second, planned.host).second) {
      group.hosts.push_back(planned.host);
    }
    if (!planned.location.empty()) add_once(group.locations, planned.location);
  }
  return groups;
}

std::string action_label(const ResourceChange& planned) {
  if (planned.action == Action::keep && leaves_something_behind(planned)) return "leave behind";
  if (planned.action == Action::keep && !planned.changes.empty()) {
    return is_file(planned) ? "keep (file)" : "keep (script)";
  }
  const bool is_gated =
      planned.gated && (planned.action == Action::replace || planned.action == Action::restart);
  return fmt::format("{}{}", to_text(planned.action), is_gated ? " (rolling)" : "");
}

std::string parenthesized(const std::string& location) {
  return location.empty() ? "" : fmt::format("  ({})", location);
}

std::string format_heading(const ChangeGroup& group) {
  return fmt::format("{:<16} {}{}{}\n", action_label(*group.first), format_resources(group),
                     group.hosts.empty() ? "" : " on " + backend::describe_hosts(group.hosts),
                     parenthesized(format_locations(group)));
}

std::string consequences(const ResourceChange& planned) {
  std::string text;
  if (!planned.stops_first.empty()) {
    text += fmt::format("    stops first, because {}\n", printable(planned.stops_first));
  }
  for (const auto& step : planned.manual_steps) text += fmt::format("    manual step: {}\n", printable(step));
  return text;
}

std::string values_note(const ChangeGroup& group) {
  if (group.others.empty()) return "";
  const bool by_host = group.names.size() == 1;
  return fmt::format("    (values shown for {}; they differ per {})\n",
                     by_host ? group.first->host : group.first->name,
                     by_host ? "host" : group.first->kind->name);
}

std::vector<std::string> per_host_differences(const ChangeGroup& group, const Change& shown) {
  std::vector<std::string> lines;
  if (group.names.size() > 1 || group.hosts.size() > max_listed_names) return lines;
  const auto position = static_cast<std::size_t>(&shown - group.first->changes.data());
  for (const auto* planned : group.others) {
    for (const auto& text : differences(planned->changes[position], shown)) {
      lines.push_back(fmt::format("on {}: {}", planned->host, text));
    }
  }
  return lines;
}

std::string format_change(const Change& change) {
  if (const auto more = count(change.lines, "+"), fewer = count(change.lines, "-"); more + fewer > 0) {
    return fmt::format("{}: {} added, {} removed{}", change.name, more, fewer,
                       count(change.lines, "~") > 0 ? ", others reordered" : "");
  }
  if (change.before.empty() && change.after.empty()) return fmt::format("{}: reordered", change.name);
  const auto values = excerpts(change.before, change.after);
  return fmt::format("{}: {} -> {}", printable(change.name), values.before, values.after);
}

std::vector<std::string> shown_lines(const Change& change) {
  const auto all = count(change.lines, "+-~");
  if (all <= max_shown_lines + 1) return change.lines;  // "and 1 more" would not save a line
  std::vector<std::string> lines;
  for (std::ptrdiff_t shown = 0; shown < max_shown_lines; shown += lines.back().front() != ' ') {
    lines.push_back(change.lines[lines.size()]);
  }
  lines.push_back(fmt::format("and {} more", all - max_shown_lines));
  return lines;
}

std::vector<std::string> summary(const ClusterPreview& cluster_plan, const Preview& plan) {
  const auto& resource_changes = cluster_plan.resource_changes;
  auto sentences = move_sentences(cluster_plan.moves);
  std::ranges::copy(service_sentences(resource_changes), std::back_inserter(sentences));
  const auto others = counted_sentences(resource_changes);
  sentences.insert(sentences.end(), others.begin(), others.end());
  if (cluster_plan.is_baseline_outdated) {  // the hosts may run other files, so anything may change
    sentences.emplace_back("the generated files of the baseline are out of date");
    return sentences;
  }
  const auto kept = unchanged_counts(resource_changes, sentences.empty());
  if (sentences.empty()) {
    const auto sentence = file_changes_sentence(resource_changes);
    if (sentence.empty()) return {(plan.trust.empty() ? "no changes: " : "unchanged: ") + kept};
    sentences.push_back(sentence);
  }
  if (!kept.empty()) sentences.push_back("unchanged: " + kept);
  return sentences;
}

std::string totals(const ClusterPreview& cluster_plan) {
  HostCounts counts;
  for (const auto& planned : cluster_plan.resource_changes) {
    if (planned.action != Action::keep) ++counts[{planned.action, planned.kind->noun}];
  }
  auto parts = move_sentences(cluster_plan.moves);
  if (!counts.empty()) parts.push_back(format_counts(counts));
  return join(parts, "; ");
}

std::vector<std::string> counts_by_host(const std::vector<ResourceChange>& resource_changes) {
  std::map<std::string, HostCounts, NaturalLess> counts;
  for (const auto& planned : resource_changes) {
    if (planned.host.empty()) continue;
    const auto noun = planned.kind->represents(schema::BlockType::machines) ? host_setup : planned.kind->noun;
    ++counts[planned.host][{planned.action, noun}];
  }
  std::map<HostCounts, std::vector<std::string>> hosts;
  for (const auto& [host, count] : counts) hosts[count].push_back(host);
  std::vector<std::string> lines;
  for (const auto& [count, names] : hosts) {
    lines.push_back(fmt::format("{}{}: {}", names.size() > 1 ? "each of " : "",
                                backend::describe_hosts(names), format_counts(count)));
  }
  return lines;
}

}  // namespace herdc::diff
