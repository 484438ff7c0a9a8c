#include "tools/deploy/executor/alerts.h"

#include <fmt/format.h>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/executor/periodic.h"
#include "tools/deploy/executor/rollout/progress.h"
#include "tools/deploy/planner/silences.h"

namespace herdc::deploy {
namespace {

// In multiples of `interval_seconds`.
constexpr int silence_length = 8, renewal_period = 2, test_length = 4;
constexpr std::chrono::seconds slowest_report(120);

/// Returns the hosts of the notifier. Those outside the scope may be down, so they are the last resort.
Names notifier_hosts(const Scope& scope) {
  const auto& all = scope.service(scope.cluster.alerts.value().notifier).hosts;
  Names selected(all.begin(), all.end());
  std::erase_if(selected, [&](const auto& host) { return !scope.hosts.contains(host); });
  return selected.empty() ? Names(all.begin(), all.end()) : selected;
}

/// Runs the notifier's command on its hosts, of which one is enough. Returns the best answer.
Answer notify(const Hosts& hosts, const Words& arguments) {
  const int interrupts = platform::InterruptCounter::count();
  const auto call = [&](const HostClient& host) { return host.tolerating(interrupts).notify(arguments); };
  std::optional<Answer> best;
  for (const auto& [host, answer] : on_each(hosts, notifier_hosts(hosts.scope), call)) {
    if (!best || answer.ok() || best->is_waiting()) best = answer;
  }
  return best.value();
}

std::string describe_command(const HistoryEntry& entry) {
  return fmt::format("`{}` by {}@{}", "herdc " + entry.command, entry.user, entry.machine);
}

}  // namespace

Silence::Silence(const Hosts& hosts, const Plan& plan, const HistoryEntry& entry, const EventSink& emit)
    : hosts_(hosts), emit_(emit) {
  const auto& alerts = hosts.scope.cluster.alerts;
  const auto subjects = disturbed_by(plan, hosts.scope);
  if (!alerts || subjects.empty()) return;
  arguments_ = concat({{"silence", std::to_string(silence_length * alerts->interval_seconds),
                        fmt::format("{} at {}", describe_command(entry), entry.id)},
                       {subjects.begin(), subjects.end()}});

  // If the notifier has yet to be deployed, a renewal reaches it before its first message.
  call(arguments_, "cannot silence the alerts");
  const std::chrono::seconds period(renewal_period * alerts->interval_seconds);
  renewals_ = repeat_every(period, [this] { notify(hosts_, arguments_); });
}

void Silence::end(bool has_succeeded) {
  if (!renewals_.joinable()) return;
  renewals_.request_stop();
  renewals_.join();
  if (has_succeeded) {
    notify(hosts_, arguments_);
  } else {
    call({"end-silences"}, "cannot end the silence of the alerts");
  }
}

void Silence::call(const Words& arguments, const std::string& warning) const {
  if (const auto answer = notify(hosts_, arguments); !answer.ok() && !answer.is_waiting()) {
    emit_(Event::warning(warning, answer.reason()));
  }
}

void warn_of_unmonitored_hosts(const Scope& scope, const Identities& identities, const EventSink& emit) {
  const auto& alerts = scope.cluster.alerts;
  if (!alerts) return;
  const auto is_deployed = [&](const std::string& name, const std::string& host) {
    return std::ranges::count(scope.services_on(host), name, &Deployment::Service::name) > 0;
  };
  const bool has_evaluator =
      std::ranges::any_of(scope.hosts, std::bind_front(is_deployed, alerts->evaluator));
  for (const auto& [host, identity] : identities) {
    if (!identity.is_new || !scope.hosts.contains(host) || scope.cluster.is_retired(host)) continue;
    if (has_evaluator && is_deployed(alerts->exporter, host)) continue;
    emit(Event::warning(fmt::format("{} is not monitored until you also deploy {} and {}", host,
                                    alerts->exporter, alerts->evaluator)));
  }
}

void post_deployment(const Hosts& hosts, const HistoryEntry& entry, const Summary::Ending& ending,
                     const EventSink& emit) {
  const auto& alerts = hosts.scope.cluster.alerts;
  if (!alerts || !alerts->posts_deployments) return;
  auto text = fmt::format("{} {} after {:.0f} s", describe_command(entry),
                          entry.result == "interrupted" ? "was interrupted" : entry.result, ending.seconds);
  if (ending.is_unhealthy()) text += ", but the cluster is unhealthy";
  if (!entry.commit.empty()) {
    text += fmt::format(" (commit {}{})", entry.commit.substr(0, 12), entry.is_modified ? ", modified" : "");
  }

  if (const auto answer = notify(hosts, {"post", entry.id, text}); !answer.ok()) {
    emit(Event::warning("cannot send the result as a message", answer.reason()));
  }
}

bool test_alerts(const Hosts& hosts, const EventSink& emit) {
  const auto& alerts = hosts.scope.cluster.alerts.value();
  const auto limit = std::chrono::seconds(test_length * alerts.interval_seconds) + slowest_report;
  Answer answer;
  for (const auto& host : notifier_hosts(hosts.scope)) {
    emit(Event::phase(fmt::format("Add a test alert to the report of {}, and wait for its message", host)));
    answer = HostClient(hosts, host).test_alerts(limit);
    if (was_interrupted() || (!answer.is_lost() && !answer.is_waiting())) break;
    emit(Event::warning("skipping " + host, answer.reason()));
  }

  const auto lines = split(answer.reason(), "\n");
  if (answer.ok()) {
    emit(Event::summary("The test message was sent.", lines));
  } else {
    emit(Event::error(artifact::advice("the test has failed; see `herdc logs {}`", alerts.notifier), lines));
  }
  return answer.ok();
}

}  // namespace herdc::deploy
