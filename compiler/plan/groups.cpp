#include "compiler/plan/groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <tuple>

#include "compiler/base/text.h"
#include "compiler/plan/excerpts.h"

namespace herdc::plan {
namespace {

constexpr std::size_t most_named = 6;     ///< machines; more are counted
constexpr std::ptrdiff_t most_lines = 8;  ///< of a file that are shown

std::string values_of(const Step& step) {
  auto values = step.contents + "\n";
  for (const auto& c : step.changes)
    values += fmt::format("{}\n{}\n{}\n", c.before, c.after, join(c.lines, "\n"));
  return values;
}

/// The same for steps that stand together.
std::string key_of(const Step& step) {
  auto key = fmt::format("{}\n{}\n{}\n", static_cast<int>(step.action), step.gated, step.kind);
  key += step.host.empty() ? values_of(step) : step.name;
  key += step.because + join(step.by_hand, "\n");
  for (const auto& c : step.changes) key += fmt::format("\n{}\n{}\n{}", c.name, c.place, c.because);
  return key;
}

/// The same for what one line of the source does, whatever the values are that it leads to.
std::string cause_of(const Step& step) {
  auto key = fmt::format("{}\n{}\n{}\n", static_cast<int>(step.action), step.gated, step.kind);
  key += step.because + join(step.by_hand, "\n") + step.place;
  for (const auto& c : step.changes)
    key += fmt::format("\n{}\n{}", c.name, c.because.empty() ? c.place : c.because);
  return key;
}

/// What each step stands with. Of a few things each is shown with its own values.
std::vector<std::string> keys_of(const std::vector<Step>& steps) {
  std::map<std::string, std::set<std::string>> things;  // by their cause
  for (const auto& step : steps) things[cause_of(step)].insert(key_of(step));
  std::vector<std::string> keys;
  for (const auto& step : steps) {
    auto cause = cause_of(step);
    keys.push_back(things[cause].size() > most_named ? std::move(cause) : key_of(step));
  }
  return keys;
}

template <class T>
void add_once(std::vector<T>& all, const T& one) {
  if (std::find(all.begin(), all.end(), one) == all.end()) all.push_back(one);
}

struct Noun {
  std::string_view kind, one, many;
};
constexpr std::array nouns = {Noun{"service", "container", "containers"},
                              Noun{"slaves", "slave", "slaves"},
                              Noun{"app", "app", "apps"},
                              Noun{"image", "image", "images"},
                              Noun{"machines", "machine", "machines"},
                              Noun{"members of", "ensemble", "ensembles"}};

/// "3 machines are updated in place"
std::string is_done(Action action, std::size_t count) {
  constexpr std::array done = {"refused",   "removed",  "replaced",         "drained",
                               "restarted", "reloaded", "updated in place", "added"};
  return fmt::format("{} {}", count == 1 ? "is" : "are", done[static_cast<std::size_t>(action)]);
}

/// What is removed is missed in the group that the machine was in.
const std::string& group_of(const Step& step, Action action) {
  return action == Action::remove ? step.former_group : step.group;
}

/// Of those that will be there; for what is removed, of those that there were.
std::size_t machines_in(const std::string& group, Action action, const std::vector<Step>& steps) {
  const auto absent = action == Action::remove ? Action::add : Action::remove;
  return static_cast<std::size_t>(std::count_if(steps.begin(), steps.end(), [&](const Step& step) {
    return step.kind == "machines" && group_of(step, action) == group && step.action != absent;
  }));
}

/// Services that do the same on the same machines of one group, whatever the reasons are.
struct Turn {
  std::string group;
  Action action;
  bool gated;
  std::vector<std::string> hosts, names;

  bool is_like(const Turn& other) const {
    return std::tie(group, action, gated) == std::tie(other.group, other.action, other.gated);
  }
};

/// Adds what `added` has and a turn like it lacks, or the turn itself.
template <class Same>
void add_turn(std::vector<Turn>& turns, const Turn& added, std::vector<std::string> Turn::*more, Same same) {
  const auto found = std::find_if(turns.rbegin(), turns.rend(),
                                  [&](const Turn& turn) { return turn.is_like(added) && same(turn); });
  if (found == turns.rend())
    turns.push_back(added);
  else
    ((*found).*more).push_back((added.*more).front());
}

std::vector<Turn> turns_of_services(const std::vector<Step>& steps) {
  std::vector<Turn> of_one, joined;
  for (const auto& step : steps)
    if (step.kind == "service" && step.action != Action::keep)
      add_turn(of_one, {group_of(step, step.action), step.action, step.gated, {step.host}, {step.name}},
               &Turn::hosts, [&](const Turn& turn) { return turn.names.front() == step.name; });
  for (const auto& turn : of_one)
    add_turn(joined, turn, &Turn::names, [&](const Turn& other) { return other.hosts == turn.hosts; });
  return joined;
}

/// "2 of 3 ops machines replace zookeeper, one at a time"
std::vector<std::string> service_sentences(const std::vector<Step>& steps) {
  std::vector<std::string> texts;
  for (const auto& turn : turns_of_services(steps)) {
    const auto all = machines_in(turn.group, turn.action, steps);
    const bool one_at_a_time = turn.gated && turn.hosts.size() > 1 &&
                               (turn.action == Action::replace || turn.action == Action::restart);
    texts.push_back(fmt::format("{} of {} {} {} {}{} {}{}", turn.hosts.size(), all, turn.group,
                                all == 1 ? "machine" : "machines", to_text(turn.action),
                                turn.hosts.size() == 1 ? "s" : "", some_of(turn.names),
                                one_at_a_time ? ", one at a time" : ""));
  }
  return texts;
}

std::size_t count_of(const std::vector<Step>& steps, const Noun& noun, Action action) {
  return static_cast<std::size_t>(std::count_if(steps.begin(), steps.end(), [&](const Step& step) {
    return step.kind == noun.kind && step.action == action;
  }));
}

/// "200 slaves are restarted"; services have sentences of their own.
std::vector<std::string> counted_sentences(const std::vector<Step>& steps) {
  std::vector<std::string> texts;
  for (const auto& noun : nouns)
    for (int i = 0; i < static_cast<int>(Action::keep); ++i) {
      const auto action = static_cast<Action>(i);
      const auto count = noun.kind == "service" ? 0 : count_of(steps, noun, action);
      if (count > 0)
        texts.push_back(fmt::format("{} {}", count_noun(count, noun.one, noun.many), is_done(action, count)));
    }
  return texts;
}

/// "200 slaves, 1 app"
std::string kept_things(const std::vector<Step>& steps, bool all) {
  std::vector<std::string> texts;
  for (const auto& noun : nouns) {
    const auto count = noun.kind == "members of" ? 0 : count_of(steps, noun, Action::keep);
    if (count > 0 && (all || noun.kind == "slaves" || noun.kind == "app"))
      texts.push_back(count_noun(count, noun.one, noun.many));
  }
  return join(texts, ", ");
}

bool is_file(const Step& step) {
  return step.kind == "file";
}

/// "only RUNBOOK.md and the scripts of service web change": what runs keeps running, and its script does
/// something else from now on. "" when none does.
std::string sentence_of_texts(const std::vector<Step>& steps) {
  std::vector<std::string> files, names;
  for (const auto& step : steps) {
    if (step.action != Action::keep || step.changes.empty()) continue;
    if (is_file(step))
      files.push_back(step.name);
    else
      add_once(names, step.kind + " " + step.name);
  }
  if (files.empty() && names.empty()) return "";
  const bool is_one = files.size() == 1 && names.empty();
  if (!names.empty()) files.push_back("the scripts of " + some_of(names));
  return fmt::format("only {} {}", enumerate(files), is_one ? "changes" : "change");
}

/// Lines with one of these signs.
std::ptrdiff_t count(const std::vector<std::string>& lines, std::string_view signs) {
  return std::count_if(lines.begin(), lines.end(),
                       [&](const auto& line) { return signs.find(line.front()) != std::string_view::npos; });
}

/// What is said of a change, as far as it is not said of the same one on another host.
std::vector<std::string> differences(const Change& change, const Change& shown) {
  std::vector<std::string> texts;
  if (change_text(change) != change_text(shown)) texts.push_back(change_text(change));
  const auto said = first_lines(shown);
  for (const auto& line : first_lines(change))
    if (std::ranges::count(said, line) == 0) texts.push_back(printable(change.name + ": " + line));
  return texts;
}

bool leaves_something(const Step& step) {
  return std::any_of(step.changes.begin(), step.changes.end(),
                     [](const Change& change) { return change.after == left_behind; });
}

}  // namespace

std::string some_of(const std::vector<std::string>& names) {
  if (names.size() <= most_named) return enumerate(names);
  return fmt::format("{}, …", fmt::join(names.begin(), names.begin() + 3, ", "));
}

std::vector<Group> group_steps(const std::vector<Step>& steps) {
  std::vector<Group> groups;
  const auto keys = keys_of(steps);
  std::map<std::string, std::size_t> places;
  std::set<std::pair<std::size_t, std::string>> hosts;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const auto& step = steps[i];
    const auto [place, is_new] = places.emplace(keys[i], groups.size());
    if (is_new) groups.push_back({&step, {}, {}});
    auto& group = groups[place->second];
    if (values_of(step) != values_of(*group.first)) group.others.push_back(&step);
    if (group.names.empty() || group.names.back() != step.name) group.names.push_back(step.name);
    if (!step.host.empty() && hosts.emplace(place->second, step.host).second)
      group.hosts.push_back(step.host);
    if (!step.place.empty()) add_once(group.places, step.place);
  }
  return groups;
}

std::string action_words(const Step& step) {
  if (step.action == Action::keep && leaves_something(step)) return "leave behind";
  if (step.action == Action::keep && !step.changes.empty())
    return is_file(step) ? "keep (text)" : "keep (script)";
  const bool asks = step.gated && (step.action == Action::replace || step.action == Action::restart);
  return fmt::format("{}{}", to_text(step.action), asks ? " (gated)" : "");
}

std::string what(const Group& group) {
  const auto& kind = group.first->kind;
  const auto& names = group.names;
  if (names.size() == 1 || kind.ends_with('s') || kind.ends_with(" of")) return kind + " " + some_of(names);
  if (names.size() <= most_named) return fmt::format("{}s {}", kind, enumerate(names));
  return fmt::format("{} {}s: {}", names.size(), kind, some_of(names));
}

std::string places_text(const Group& group) {
  if (group.places.empty()) return "";
  const bool is_gone = group.first->action == Action::remove;
  return some_of(group.places) + std::string(is_gone ? in_earlier_sources : "");
}

std::string about_values(const Group& group) {
  if (group.others.empty()) return "";
  const bool of_one = group.names.size() == 1;
  return fmt::format("the values are those of {}; each {} has its own",
                     of_one ? group.first->host : group.first->name, of_one ? "host" : group.first->kind);
}

std::vector<std::string> other_values(const Group& group) {
  std::vector<std::string> texts;
  if (group.names.size() > 1 || group.hosts.size() > most_named) return texts;
  for (const auto* step : group.others)
    for (auto first = group.first->changes.begin(); const auto& change : step->changes)
      for (const auto& text : differences(change, *first++))
        texts.push_back(fmt::format("on {}: {}", step->host, text));
  return texts;
}

std::string hosts_text(const std::vector<std::string>& hosts) {
  if (hosts.size() > most_named) return fmt::format("{} machines", hosts.size());
  return enumerate(hosts);
}

std::string change_text(const Change& change) {
  if (const auto more = count(change.lines, "+"), less = count(change.lines, "-"); more + less > 0)
    return fmt::format("{}: {} more, {} less{}", change.name, more, less,
                       count(change.lines, "~") > 0 ? ", others in another order" : "");
  if (change.before.empty() && change.after.empty()) return fmt::format("{}: in another order", change.name);
  const auto values = excerpts(change.before, change.after);
  return fmt::format("{}: {} -> {}", printable(change.name), values.before, values.after);
}

std::vector<std::string> first_lines(const Change& change) {
  const auto all = count(change.lines, "+-~");
  if (all <= most_lines + 1) return change.lines;  // "and 1 more" is as long as that one
  std::vector<std::string> lines;
  for (std::ptrdiff_t shown = 0; shown < most_lines; shown += lines.back().front() != ' ')
    lines.push_back(change.lines[lines.size()]);
  lines.push_back(fmt::format("and {} more", all - most_lines));
  return lines;
}

std::vector<std::string> summary(const std::vector<Step>& steps) {
  auto sentences = service_sentences(steps);
  const auto others = counted_sentences(steps);
  sentences.insert(sentences.end(), others.begin(), others.end());
  const auto kept = kept_things(steps, sentences.empty());
  if (sentences.empty()) {
    const auto texts = sentence_of_texts(steps);
    if (texts.empty()) return {"nothing changes: " + kept};
    sentences.push_back(texts);
  }
  if (!kept.empty()) sentences.push_back("unchanged: " + kept);
  return sentences;
}

std::vector<std::string> counts_by_host(const std::vector<Step>& steps) {
  std::map<std::string, std::map<Action, int>, NaturalLess> counts;
  for (const auto& step : steps)
    if (!step.host.empty()) ++counts[step.host][step.action];
  std::map<std::map<Action, int>, std::vector<std::string>> hosts;
  for (const auto& [host, count] : counts) hosts[count].push_back(host);
  std::vector<std::string> lines;
  for (const auto& [count, names] : hosts) {
    std::vector<std::string> parts;
    for (const auto& [action, number] : count) parts.push_back(fmt::format("{} {}", number, to_text(action)));
    lines.push_back(fmt::format("{}: {}", hosts_text(names), join(parts, ", ")));
  }
  return lines;
}

}  // namespace herdc::plan
