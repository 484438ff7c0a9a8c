#include "tools/deploy/executor/display/causes.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

/// The rest of this message depends on the request that has failed. See runtime/docker/client.sh.
constexpr std::string_view docker_is_down = "Docker is not responding";

/// A shorter message, such as "its state is `exited`", is a symptom that unrelated services can share.
constexpr std::size_t min_shared_cause_length = 48;

bool is_name_character(char c) {
  return is_letter(c) || is_digit(c) || c == '-' || c == '_';
}

/// Replaces each occurrence of `word` that is not part of a longer name.
std::string replace_name(const std::string& text, const std::string& word, std::string_view replacement) {
  if (word.empty()) return text;
  std::string result;
  std::size_t copied = 0;
  for (auto start = text.find(word); start != text.npos; start = text.find(word, start + word.size())) {
    const auto end = start + word.size();
    const bool has_prefix = start > 0 && is_name_character(text[start - 1]);
    const bool has_suffix = is_name_character(word.back()) && is_name_character(text[end]);
    if (has_prefix || has_suffix) continue;
    result.append(text, copied, start - copied).append(replacement);
    copied = end;
  }
  return result.append(text, copied);
}

std::string refer_to(const FailureSite& first, const std::string& subjects) {
  if (first.subject.empty() || first.subject == subjects) return "same as on " + first.host;
  return fmt::format("same as for {} on {}", first.subject, first.host);
}

template <class Value>
void append_unique(std::vector<Value>& values, const Value& value) {
  if (std::ranges::count(values, value) == 0) values.push_back(value);
}

}  // namespace

std::optional<FailureSite> Causes::add(const FailureSite& site, const std::string& message) {
  auto cause = site.subject.empty() ? message : replace_name(message, site.subject + ": ", "");
  if (const auto address = addresses_.find(site.host); address != addresses_.end()) {
    cause = replace_name(cause, address->second, "HOST");
  }
  cause = replace_name(cause, site.host, "HOST");

  // A log that only ends with this message has more to say.
  if (const auto start = cause.find(docker_is_down); start != cause.npos && start < cause.find('\n')) {
    cause = docker_causes_.try_emplace(site.host, cause).first->second;
  } else if (cause.size() < min_shared_cause_length) {
    cause += "\n" + site.subject;
  }
  const auto [entry, is_new] = first_sites_.try_emplace(cause, site);
  return is_new ? std::nullopt : std::optional(entry->second);
}

// --- Errors and warnings ---

std::optional<FailureSite> RepeatFilter::site_of(const std::string& host, const std::string& subject) const {
  if (!addresses_.contains(host)) return std::nullopt;
  return FailureSite{host, subject};
}

std::optional<Event> RepeatFilter::filter(Event event) {
  if (event.type == Event::Type::error) return filter_error(std::move(event));
  if (event.is_warning) return filter_warning(std::move(event));
  return event;
}

std::optional<Event> RepeatFilter::filter_error(Event event) {
  const auto line = event.host.empty() ? event.message : event.host + ": " + event.message;
  const auto site = event.resource.empty() ? site_of(event.concerned_host(), event.remark.subject)
                                           : FailureSite{event.host, event.resource};
  if (!site) {
    if (!event.failures.empty()) event.details = merge_failures(event.failures);
    return event;
  }

  const auto first = errors_.add(*site, line + "\n" + join(event.details, "\n"));
  if (!first) return event;
  repeated_errors_.push_back({*site, *first});
  return std::nullopt;
}

std::optional<Event> RepeatFilter::filter_warning(Event event) {
  const auto site = site_of(event.remark.host, event.remark.subject).value_or(FailureSite{event.host});
  if (site.host.empty()) return event;
  if (const auto first = warnings_.add(site, event.message)) {
    repeated_warnings_.push_back({site, *first});
    return std::nullopt;
  }

  // Each warning has another consequence of the same cause.
  if (event.is_unreachable && !unreachable_.insert(site.host).second) {
    event.message = Event::warning(event.remark, "it is unreachable").message;
  }
  return event;
}

Event::Details RepeatFilter::merge_failures(const Remarks& failures) const {
  Causes causes(addresses_);
  Event::Details merged;
  std::vector<Repeat> repeats;
  for (const auto& failure : failures) {
    const auto site = site_of(failure.host, failure.subject);
    if (const auto first = site ? causes.add(*site, failure.line()) : std::nullopt) {
      repeats.push_back({*site, *first});
    } else {
      merged.push_back(failure.line());
    }
  }
  std::ranges::move(describe(repeats), std::back_inserter(merged));
  return merged;
}

// All hosts and subjects are named, because the user has to repair each.
Event::Details RepeatFilter::describe(const std::vector<Repeat>& repeats) {
  std::vector<FailureSite> firsts;
  for (const auto& repeat : repeats) append_unique(firsts, repeat.first);

  Event::Details lines;
  for (const auto& first : firsts) {
    std::map<std::string, std::vector<std::string>, NaturalLess> subjects_by_host;
    for (const auto& repeat : repeats) {
      if (repeat.first != first || repeat.site == first) continue;
      auto& subjects = subjects_by_host[repeat.site.host];
      if (!repeat.site.subject.empty()) append_unique(subjects, repeat.site.subject);
    }

    std::vector<std::string> lists;  // of subjects
    std::map<std::string, std::vector<std::string>> hosts_by_list;
    for (const auto& [host, subjects] : subjects_by_host) {
      if (host == first.host && subjects.empty()) continue;
      const auto list = join(subjects, ", ");
      append_unique(lists, list);
      hosts_by_list[list].push_back(host);
    }
    for (const auto& list : lists) {
      const auto hosts = join(hosts_by_list.at(list), ", ");
      lines.push_back(fmt::format("{}: {}{}", hosts, list.empty() ? "" : list + ": ", refer_to(first, list)));
    }
  }
  return lines;
}

std::vector<Event> RepeatFilter::take_repeats() {
  std::vector<Event> events;
  for (const auto& line : describe(std::exchange(repeated_warnings_, {}))) {
    events.push_back(Event::warning(line));
  }
  for (const auto& line : describe(std::exchange(repeated_errors_, {}))) events.push_back(Event::error(line));
  return events;
}

// --- The table of `herdc status` ---

std::vector<StatusRow> merge_unexamined(const std::vector<StatusRow>& rows, const HostAddresses& addresses) {
  struct Group {
    FailureSite first;
    std::size_t position;  ///< in `merged`
    std::size_t others = 0;
  };
  Causes causes(addresses);
  std::vector<StatusRow> merged;
  std::map<std::string, std::vector<Group>> groups_by_host;
  for (const auto& row : rows) {
    if ((row.health != "unknown" && row.health != "unreachable") || row.drift.empty()) {
      merged.push_back(row);
      continue;
    }
    const FailureSite site{row.host, row.service};
    const auto first = causes.add(site, join(row.drift, "\n")).value_or(site);
    auto& groups = groups_by_host[row.host];
    if (const auto group = std::ranges::find(groups, first, &Group::first); group != groups.end()) {
      ++group->others;
      continue;
    }
    groups.push_back({first, merged.size()});
    merged.push_back(row);
    if (first != site) merged.back().drift = {refer_to(first, row.service)};
  }

  for (const auto& [host, groups] : groups_by_host) {
    for (const auto& group : groups) {
      if (group.others > 0) merged[group.position].service += fmt::format(" and {} more", group.others);
    }
  }
  return merged;
}

}  // namespace herdc::deploy
