// Sends the commands of `HostClient`, and parses their answers. operations/ has the commands.

#include "tools/deploy/executor/host_client.h"

#include <fmt/format.h>

#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/executor/waits/operation_wait.h"

namespace herdc::deploy {
namespace {

ReportAnswer answer_of(int status, HostReport report, std::string log) {
  Answer answer{status, std::move(log)};
  for (const auto& line : report.lines) {
    const auto& common = common_part(line);
    const auto& problem = answer.is_waiting() ? common.waiting : common.error;
    if (!problem.empty()) answer.problem = problem;
    answer.notes.insert(answer.notes.end(), common.notes.begin(), common.notes.end());
  }
  if (const auto* holder = report.find<LockReport>(); holder != nullptr && status == status_locked) {
    answer.lock_holder = *holder;
  }
  if (const auto* owner = report.find<IdentityReport>()) answer.is_claimable = owner->claimable;
  return {std::move(answer), std::move(report)};
}

/// Redacts the members of a report that have free text.
void redact(HostReport& report, const Hosts& hosts) {
  const auto hide = [&](std::string& text) { text = hosts.redact(text); };
  for (auto& line : report.lines) {
    auto& common = common_part(line);
    hide(common.error);
    hide(common.waiting);
    std::ranges::for_each(common.changes, hide);
    std::ranges::for_each(common.notes, hide);
    if (auto* workload = std::get_if<WorkloadReport>(&line)) {
      hide(workload->summary);
      std::ranges::for_each(workload->drift, hide);
    }
  }
}

ReportAnswer parse_answer(const Result<platform::ProgramResult>& result) {
  if (!result) return {Answer::lost(result.failure())};
  auto report = parse_report(result->output);
  if (!report) return {{.log = report.failure().message}};
  return answer_of(result->exit_code, std::move(*report), result->errors);
}

}  // namespace

Answer Answer::lost(const Failure& failure) {
  return {.log = failure.message, .is_unreachable = remote::is_unreachable(failure)};
}

std::string Answer::reason() const {
  if (!problem.empty()) return problem;
  const auto text = trim(log, "\n");
  return text.empty() ? fmt::format("the script exited with status {}", status) : std::string(text);
}

HostClient HostClient::tolerating(int interrupts) const {
  auto client = *this;
  client.tolerated_interrupts_ = interrupts;
  return client;
}

HostClient HostClient::with_options(Words options) const {
  auto client = *this;
  client.script_options_ = std::move(options);
  return client;
}

std::chrono::seconds HostClient::time_limit(Duration duration) const {
  using namespace std::chrono_literals;
  const auto& settings = hosts_.settings;
  if (settings.timeout_seconds) return std::chrono::seconds(*settings.timeout_seconds);

  const auto for_waits = 10 * std::chrono::seconds(settings.wait_seconds);
  auto for_query = 120s + std::chrono::seconds(hosts_.scope.cluster.services.size());
  for (const auto& launcher : hosts_.scope.cluster.launchers) {
    for_query += std::chrono::seconds(launcher.workloads.size());
  }
  for (const auto* service : hosts_.scope.services_on(name())) {
    for_query += std::chrono::seconds(service->check_seconds);  // a check that hangs must not fail the report
  }
  switch (duration) {
    case Duration::hint:
      return 20s;
    case Duration::query:
      return for_query;
    case Duration::locking:
      // A lock is granted once the running step of its last holder has ended. See runtime/deploy/lock.sh.
      return for_query + 15min;
    case Duration::change:
      return 1h + for_waits;
    case Duration::job:
      // A job may have no time limit, and a launcher waits for each of its jobs and tasks.
      return 24h + for_waits;
    case Duration::transfer:
      return 7 * 24h;
  }
  HERDC_UNREACHABLE("each duration has a time limit");
}

remote::Command HostClient::limited(Duration duration, remote::Command command) const {
  command.limits.time = time_limit(duration);
  command.tolerated_interrupts = tolerated_interrupts_;
  return command;
}

Result<platform::ProgramResult> HostClient::send(remote::Command command, const LogHandler& on_log,
                                                 bool is_local) const {
  OperationWait wait(hosts_, name(), command);
  std::string output, log;
  if (on_log) {
    command.on_line = [&](bool is_stderr, std::string_view line) {
      if (is_stderr && wait.read_progress(line)) return;
      (is_stderr ? log : output).append(line).append("\n");
      platform::keep_end_of_log(log);
      if (is_stderr) on_log(hosts_.redact(std::string(line)));
    };
  }
  auto result =
      is_local ? hosts_.run_locally(name(), std::move(command)) : hosts_.run(name(), std::move(command));
  if (result) *result = {result->exit_code, output + result->output, log + without_progress(result->errors)};
  return result;
}

ReportAnswer HostClient::call(Duration duration, remote::Command command) const {
  // Progress arrives only if the answer is read line by line, which limits the length of a report.
  const bool has_progress = duration == Duration::change || duration == Duration::job;
  const auto on_log = has_progress ? LogHandler([](std::string_view) {}) : LogHandler();
  return parse_answer(send(limited(duration, std::move(command)), on_log));
}

TextAnswer HostClient::read(remote::Command command, Duration duration) const {
  auto result = send(limited(duration, std::move(command)), {});
  if (!result) return {Answer::lost(result.failure())};
  if (result->exit_code != 0) return {{result->exit_code, result->errors}};
  return {Answer::success(), std::move(result->output)};
}

ReportAnswer HostClient::in_release(const std::string& operation, const Words& arguments,
                                    remote::Files files) const {
  return call(Duration::change, {concat({{operation, hosts_.release(name())}, arguments}), std::move(files)});
}

ReportAnswer HostClient::call_launcher(const Launcher& launcher, const Words& arguments,
                                       remote::Files secrets, const LogHandler& on_log) const {
  auto command = limited(Duration::job, {.words = {}, .files = std::move(secrets)});
  if (launcher.is_local) {
    command.words = hosts_.launch_command(launcher, concat({{"--json"}, arguments}));
    command.files.merge(hosts_.local_files(launcher));
  } else {
    command.words = concat(
        {{"launch", hosts_.release(name()), launcher.name}, hosts_.launch_command(launcher, arguments)});
  }

  auto answer = parse_answer(send(std::move(command), on_log, launcher.is_local));
  if (!launcher.is_local) return answer;  // the host script has redacted it
  redact(answer.report, hosts_);
  return answer_of(answer.status, std::move(answer.report), hosts_.redact(answer.log));
}

}  // namespace herdc::deploy
