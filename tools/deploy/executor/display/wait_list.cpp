#include "tools/deploy/executor/display/wait_list.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/support/base/utf8.h"
#include "tools/deploy/executor/display/renderer.h"

namespace herdc::deploy {
namespace {

constexpr std::chrono::seconds slow_wait(2), first_reminder(10), last_reminder(60);
constexpr std::size_t max_activity_length = 300;  ///< a host can choose the text

std::string limited_activity(const std::string& text) {
  return utf8::shortened(printable(text), max_activity_length);
}

}  // namespace

void WaitList::update(const Event& event, Clock::time_point now) {
  auto entry = std::ranges::find(entries_, event.resource, &Entry::id);
  if (event.message.empty()) {
    if (entry != entries_.end()) entries_.erase(entry);
    return;
  }
  if (entry == entries_.end()) entry = entries_.insert(entry, {event.resource, event.host, "", "", now});
  entry->activity = limited_activity(event.message);
  entry->detail = event.details.empty() ? "" : limited_activity(event.details.front());
}

WaitList::Lines WaitList::take_log_lines(Clock::time_point now) {
  const auto is_due = [&](const Entry& entry) {
    if (now - entry.start < slow_wait) return false;
    const auto last = printed_.find({entry.host, entry.activity});
    if (last == printed_.end()) return true;
    const auto pause = std::clamp<Clock::duration>(last->second - entry.start, first_reminder, last_reminder);
    return now - last->second >= pause;
  };
  return take(select(is_due), now);
}

WaitList::Lines WaitList::take_terminal_lines(Clock::time_point now, bool has_steps) {
  const auto is_due = [&](const Entry& entry) {
    return !has_steps && entry.detail.empty() && now - entry.start >= slow_wait &&
           !printed_.contains({entry.host, entry.activity});
  };
  return take(select(is_due), now);
}

WaitList::Lines WaitList::live_lines(Clock::time_point now, bool has_steps) const {
  const auto is_live = [&](const Entry& entry) {
    return !entry.detail.empty() || (has_steps && now - entry.start >= slow_wait);
  };
  return format(select(is_live), now, "");
}

WaitList::Selection WaitList::select(const std::function<bool(const Entry&)>& is_wanted) const {
  Selection selection;
  for (const auto& entry : entries_) {
    if (is_wanted(entry)) selection.push_back(&entry);
  }
  return selection;
}

// The pause collects the hosts that become slow at about the same time, and limits the lines of each host.
WaitList::Lines WaitList::take(const Selection& selection, Clock::time_point now) {
  if (selection.empty() || now < quiet_until_) return {};
  quiet_until_ = now + slow_wait;
  for (const auto* entry : selection) printed_[{entry->host, entry->activity}] = now;
  return format(selection, now, "...");
}

WaitList::Lines WaitList::format(const Selection& selection, Clock::time_point now, std::string_view ending) {
  struct Group {
    std::string text;
    Clock::time_point start;
    std::vector<std::string> hosts = {};
  };
  std::vector<Group> groups;
  for (const auto* entry : selection) {
    const auto text = entry->detail.empty() ? entry->activity : entry->activity + ": " + entry->detail;
    auto group = std::ranges::find(groups, text, &Group::text);
    if (group == groups.end()) group = groups.insert(group, {text, entry->start});
    if (!entry->host.empty()) group->hosts.push_back(entry->host);
  }

  Lines lines;
  for (auto& [text, start, hosts] : groups) {
    std::ranges::sort(hosts, NaturalLess());
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(now - start).count();
    const auto place = hosts.empty() ? "" : list_hosts(hosts) + ": ";
    lines.push_back(fmt::format("  {}{} ({} s){}", place, text, seconds, ending));
  }
  return lines;
}

}  // namespace herdc::deploy
