#include "tools/deploy/executor/host_history.h"

#include <fmt/format.h>

#include "compiler/support/platform/process.h"
#include "tools/deploy/executor/identities.h"

namespace herdc::deploy {
namespace {

Names record_keepers(const Hosts& hosts) {
  auto names = hosts.scope.hosts;
  std::erase_if(names, [&](const auto& name) { return !hosts.keeps_records(name); });
  return names;
}

}  // namespace

HistoryEntry start_entry(std::string command) {
  const auto self = platform::this_process();
  return {platform::utc_now(), self.user, self.machine, std::move(command)};
}

HistoryEntry end_entry(HistoryEntry entry, bool succeeded) {
  entry.result = succeeded ? "succeeded" : platform::InterruptCounter::count() > 0 ? "interrupted" : "failed";
  return entry;
}

void append_entry(const Hosts& hosts, const std::string& preferred, const HistoryEntry& entry,
                  const EventSink& emit) {
  constexpr std::size_t max_copies = 3;
  Words candidates;
  if (hosts.keeps_records(preferred)) candidates.push_back(preferred);
  for (const auto& host : hosts.scope.cluster.hosts) {
    if (candidates.size() < max_copies && host.name != preferred && hosts.keeps_records(host.name)) {
      candidates.push_back(host.name);
    }
  }
  const auto append = [&](const HostClient& host) {
    return host.tolerating(platform::InterruptCounter::count()).append_to_history(entry);
  };
  // The start goes to one host, so that a host that is down does not delay the command.
  if (entry.result.empty() && !candidates.empty() && append({hosts, candidates.front()}).ok()) return;
  const auto answers = on_each(hosts, {candidates.begin(), candidates.end()}, append);
  if (!answers.empty() && std::ranges::none_of(answers, [](const auto& one) { return one.second.ok(); })) {
    emit(Event::warning("cannot write to the history", answers.begin()->second.reason()));
  }
}

Result<History> read_history(const Hosts& hosts, const EventSink& emit) {
  const auto keepers = record_keepers(hosts);
  if (keepers.empty()) {
    return Failure{
        "only `machines` keep a history, and none is selected; use `git log` and `herdc rollback --to "
        "COMMIT`"};
  }
  std::vector<std::string> logs;
  for (const auto& [host, answer] : on_each(hosts, keepers, &HostClient::read_history)) {
    if (answer.ok()) {
      logs.push_back(answer.text);
    } else {
      emit(warning_about(host, "cannot read the history of " + host, answer));
    }
  }
  if (logs.empty()) return Failure{"the history cannot be read from any host"};
  return merge_logs(logs);
}

}  // namespace herdc::deploy
