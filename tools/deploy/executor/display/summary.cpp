#include "tools/deploy/executor/display/summary.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/executor/display/renderer.h"
#include "tools/deploy/executor/rollout/progress.h"

namespace herdc::deploy {
namespace {

/// Returns a line such as "web: done on ops1; not done on ops2", for the steps that have `subject`.
std::string describe_completion(const Stage& stage, const std::string& subject) {
  Words done, pending, parts;
  for (const auto& step : stage) {
    if (subject_of(step) == subject) (step.is_done ? done : pending).push_back(place_of(step));
  }
  // A host can have several steps with one subject, and is done only if all of them are.
  std::erase_if(done, [&](const auto& place) { return std::ranges::count(pending, place) > 0; });
  if (!done.empty()) parts.push_back("done on " + list_hosts(done));
  if (!pending.empty()) parts.push_back("not done on " + list_hosts(pending));
  return fmt::format("{}: {}", subject, fmt::join(parts, "; "));
}

}  // namespace

void show_routes(const Scope& scope, const EventSink& emit) {
  Words urls;
  for (const auto& url : scope.cluster.urls) {
    if (url.host.empty() || scope.hosts.contains(url.host)) urls.push_back(url.text);
  }
  if (!urls.empty()) emit(Event::summary("Routes:", urls));
}

void Summary::show() const {
  std::map<std::string, Remark, NaturalLess> notes;  // by their line
  for (const auto& note : plan_.notes) notes.try_emplace(note.line(), note);
  for (const auto& note : notes | std::views::values) emit_(Event::note(note));
  if (!ending_.has_succeeded && !ending_.has_applied) return say("No host was changed.");
  if (plan_.is_maintenance) return show_maintenance();
  if (!ending_.has_succeeded) return show_stopped_deployment();
  show_deployment();
}

void Summary::say(std::string message, Words details) const {
  emit_(Event::summary(std::move(message), std::move(details)));
}

void Summary::show_maintenance() const {
  if (ending_.is_dry_run) return say("This was a dry run, so no host was changed.");
  if (plan_.stages.empty()) return say("No changes.");
  if (ending_.has_succeeded) {
    say(fmt::format("Finished in {:.0f} s.", ending_.seconds));
    if (ending_.judgement) show_judgement();
    return;
  }

  auto state = describe_state();
  for (const auto& host : drained_hosts()) {
    state.push_back(artifact::advice("{0} stays drained until `herdc undrain {0}`.", host));
  }
  say(was_interrupted() ? "The command was interrupted." : "The command stopped.", state);
}

void Summary::show_stopped_deployment() const {
  say(fmt::format("The deployment {} again; it continues where it left off.",
                  was_interrupted() ? "was interrupted. Run it" : "stopped. Fix the error and run it"),
      describe_state());
}

void Summary::show_deployment() const {
  const auto& cluster = scope_.cluster;
  Words skipped;
  for (const auto& name : scope_.skipped_without_pins()) {
    skipped.push_back(name + ": needs " + cluster.unpinned.at(name));
  }
  if (!skipped.empty()) {
    say("Skipped because of missing pins; run `herdc lock` with internet access, and deploy again:", skipped);
  }

  Names changed;
  for (const auto& step : plan_.stages | std::views::join) changed.insert(step.host);
  if (changed.empty() && scope_.misses_retirement()) {
    say("The hosts that have answered match the source.");
  } else if (changed.empty()) {
    say(fmt::format("No changes. The {} match the source.",
                    is_partial() ? "selected hosts and services" : "hosts"));
  } else if (ending_.is_dry_run) {
    say("This was a dry run, so no host was changed.");
  } else {
    say(fmt::format("Deployed to {} in {:.0f} s.", count_noun(changed.size(), "host"), ending_.seconds));
  }

  if (!ending_.is_dry_run && !ending_.has_shown_routes) show_routes(scope_, emit_);
  if (!ending_.is_dry_run) show_judgement();
  if (scope_.misses_pins()) {
    emit_(Event::error("the deployment is incomplete, because pins are missing",
                       {"Run `herdc lock`, or suppress HERD7001 to deploy without them."}));
  }
  if (!scope_.misses_retirement()) return;
  for (const auto& host : scope_.unretired) {
    emit_(Event::error("this retired host did not answer, so it may still have its containers and secrets",
                       {"Deploy again when it answers."})
              .on(host));
  }
}

void Summary::show_judgement() const {
  if (!ending_.judgement) return say("The result was not checked; run `herdc status`.");
  Remarks new_failures, earlier_failures;
  for (const auto& problem : ending_.judgement->problems) {
    Remark remark(problem.host, problem.service + ": " + problem.message, problem.service);
    if (problem.is_warning) {
      emit_(Event::warning(remark));
    } else {
      (problem.is_new ? new_failures : earlier_failures).push_back(std::move(remark));
    }
  }
  if (!new_failures.empty()) emit_(Event::failure_list("these failures are new:", new_failures));
  if (!earlier_failures.empty()) {
    emit_(Event::failure_list("these failures were there before this deployment:", earlier_failures));
  }
  if (!ending_.is_unhealthy()) return;
  if (plan_.is_maintenance) {
    say("The command is complete, but the cluster is unhealthy; see `herdc status`.");
  } else {
    say("The deployment is complete, but the cluster is unhealthy. Nothing was rolled back; see `herdc "
        "status`.");
  }
}

Words Summary::describe_state() const {
  Words lines;
  for (const auto& stage : plan_.stages) {
    if (stage.front().is_implied || (stage.front().name().empty() && !plan_.is_maintenance)) continue;
    Names described;  // a stage may start several services
    for (const auto& step : stage) {
      const auto subject = subject_of(step);
      if (described.insert(subject).second) lines.push_back(describe_completion(stage, subject));
    }
  }
  if (const auto& hosts = ending_.abandoned; !hosts.empty()) {
    lines.push_back(
        fmt::format("The last step may still be running on {}.", list_hosts({hosts.begin(), hosts.end()})));
  }
  return lines;
}

Names Summary::drained_hosts() const {
  Names drained;
  for (const auto& step : plan_.stages | std::views::join) {
    const auto* mark = step.as<MarkHost>();
    if (mark == nullptr || !step.is_done) continue;
    if (mark->state == HostState::drained) {
      drained.insert(step.host);
    } else {
      drained.erase(step.host);
    }
  }
  return drained;
}

bool Summary::is_partial() const {
  const auto lacks_host = [](const Deployment::Launcher& launcher) {
    return launcher.hosts.empty() && !launcher.workloads.empty();
  };
  const auto is_excluded = [&](const Deployment::Host& host) {
    return host.is_retired && !scope_.hosts.contains(host.name) && !scope_.absent.contains(host.name);
  };
  return scope_.is_limited() || std::ranges::any_of(scope_.cluster.hosts, is_excluded) ||
         !scope_.only.empty() || !scope_.cluster.unpinned.empty() ||
         std::ranges::any_of(scope_.cluster.launchers, lacks_host);
}

}  // namespace herdc::deploy
