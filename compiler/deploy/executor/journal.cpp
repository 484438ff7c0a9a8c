#include "compiler/deploy/executor/journal.h"

#include <fmt/format.h>

#include "compiler/support/base/hash.h"
#include "compiler/support/platform/process.h"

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

Files entry_files(const HistoryEntry& entry) {
  return {{"entry", {json::write_line(to_json(entry))}}};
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
  const auto append = [&](const std::string& host) {
    return hosts.call(host, {.words = {"log_command"},
                             .files = entry_files(entry),
                             .tolerated_interrupts = platform::InterruptCounter::count()});
  };
  // The start goes to one host, so that a host that is down does not delay the command.
  if (entry.result.empty() && !candidates.empty() && append(candidates.front()).ok()) return;
  const auto answers = hosts.on_each({candidates.begin(), candidates.end()}, append);
  if (!answers.empty() && std::ranges::none_of(answers, [](const auto& one) { return one.second.ok(); })) {
    emit({Event::Type::finding, "", "",
          "warning: cannot write to the history: " + answers.begin()->second.reason()});
  }
}

Result<History> read_history(const Hosts& hosts, const EventSink& emit) {
  const auto keepers = record_keepers(hosts);
  std::vector<std::string> logs;
  for (const auto& [host, answer] :
       hosts.on_each(keepers, [&](const auto& name) { return hosts.read(name, {{"read_log"}}); })) {
    if (answer.ok()) {
      logs.push_back(answer.log);
    } else {
      emit({Event::Type::finding, host, "",
            fmt::format("warning: cannot read the history of {}: {}", host, answer.reason())});
    }
  }
  if (logs.empty() && !keepers.empty()) return Failure{"the history cannot be read from any host"};
  return merge_logs(logs);
}

Result<Snapshot> read_snapshot(const Hosts& hosts, const HistoryEntry& entry) {
  if (entry.sources.empty()) {
    return Failure{fmt::format("{} is not a deployment, but `{}`", entry.id, entry.command)};
  }
  for (const auto& host : record_keepers(hosts)) {
    if (const auto answer =
            hosts.read(host, {.words = {"read_log", entry.sources}, .limits = limits_for_sources});
        answer.ok() && sha256(answer.log) == entry.sources) {
      return parse_snapshot(answer.log);
    }
  }
  return Failure{fmt::format("no host has the sources of {} any more", entry.id)};
}

}  // namespace herdc::deploy
