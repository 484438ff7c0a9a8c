#include <sstream>

#include "tests/unit/catch.h"
#include "tests/unit/fake_cluster.h"
#include "tools/deploy/executor/display/renderer.h"
#include "tools/deploy/executor/display/summary.h"
#include "tools/deploy/executor/session.h"
#include "tools/deploy/executor/waits/wait.h"

namespace herdc::deploy {
namespace {

/// A list of waits with a clock that the test sets.
struct ClockedWaits {
  WaitList list;
  WaitList::Clock::time_point now = {};
  const EventSink emit = [this](const Event& event) { list.update(event, now); };

  void set_clock(int seconds) { now = WaitList::Clock::time_point(std::chrono::seconds(seconds)); }
  std::string log_at(int seconds) {
    set_clock(seconds);
    return join(list.take_log_lines(now), "\n");
  }
};

TEST_CASE("a log names each slow wait, and repeats that less and less often") {
  ClockedWaits waits;
  const Wait first(waits.emit, "h10", "examining");
  std::optional<Wait> second(std::in_place, waits.emit, "h9", "examining");
  CHECK(waits.log_at(1) == "");
  CHECK(waits.log_at(2) == "  h9, h10: examining (2 s)...");
  second.reset();
  CHECK(waits.log_at(12) == "  h10: examining (12 s)...");

  std::vector<int> times;
  for (int time = 13; time < 220; ++time) {
    if (!waits.log_at(time).empty()) times.push_back(time);
  }
  CHECK(times == std::vector{24, 48, 96, 156, 216});
}

TEST_CASE("a transfer shows its bytes, and a new activity gets a new line") {
  ClockedWaits waits;
  Wait wait(waits.emit, "h1", "sending");
  const std::string bytes(1'500'000, 'x');
  CHECK(drain(wait.counting(stream_of(bytes), 4'000'000)).ok());
  CHECK(waits.list.live_lines(waits.now, false) == Words{"  h1: sending: 1.5 MB of 4.0 MB (0 s)"});
  CHECK(waits.log_at(2) == "  h1: sending: 1.5 MB of 4.0 MB (2 s)...");
  wait.set_bytes(2'000'000);
  CHECK(waits.log_at(4) == "");
  wait.set_activity("loading\033");
  CHECK(waits.log_at(5) == "  h1: loading\\u{1b} (5 s)...");
}

TEST_CASE("on a terminal, a wait that may be a prompt is printed once") {
  ClockedWaits waits;
  const Wait wait(waits.emit, "", "connecting");
  waits.set_clock(3);
  CHECK(waits.list.live_lines(waits.now, true) == Words{"  connecting (3 s)"});
  CHECK(waits.list.take_terminal_lines(waits.now, true).empty());
  CHECK(waits.list.live_lines(waits.now, false).empty());
  CHECK(waits.list.take_terminal_lines(waits.now, false) == Words{"  connecting (3 s)..."});
  waits.set_clock(300);
  CHECK(waits.list.take_terminal_lines(waits.now, false).empty());
}

TEST_CASE("each call of a deployment has a wait with a description") {
  const auto source = FakeCluster::source();
  const Scope scope{.cluster = source, .hosts = {"h1", "h2", "h3"}, .prune = true};
  artifact::Tree tree;
  tree.artifacts["haproxy/edge.routes"] = {};
  FakeCluster cluster;
  std::map<std::size_t, std::string> activities;  // by the index of the call that follows
  const auto record = [&](const Event& event) {
    if (!event.message.empty()) activities[cluster.calls.size()] = event.host + ": " + event.message;
  };
  const Settings settings{.parallel = 1, .on_wait = record};
  const Hosts hosts(scope, tree, settings, cluster);
  const platform::InterruptCounter interrupts;
  std::string summaries;
  const EventSink emit = [&](const Event& event) {
    if (event.type == Event::Type::summary) summaries += event.message;
  };
  REQUIRE(deploy(hosts, {.identities = *identify_hosts(hosts, emit), .elapsed_seconds = [] { return 123.0; }},
                 emit));

  Names all;
  for (std::size_t i = 0; i < cluster.calls.size(); ++i) {
    CAPTURE(cluster.calls[i]);
    REQUIRE(activities.contains(i));
    CHECK_THAT(activities.at(i), !Catch::ContainsSubstring(": running "));  // see operation_wait.cpp
    all.insert(activities.at(i));
  }
  for (const auto* expected :
       {"h1: updating web", "h3: removing web", "h3: starting the new container of api",
        "h2: waiting for the scheduler new", "h2: checking whether its member of zk is healthy",
        "h2: taking the lock, and examining the host and its services"}) {
    CAPTURE(expected);
    CHECK(all.contains(expected));
  }
  CHECK(summaries == "Deployed to 3 hosts in 123 s.");
}

/// Returns the standard error of a command that emits `events`.
std::string errors_printed_for(const std::vector<Event>& events) {
  std::ostringstream out, err;
  Renderer renderer(out, err, {});
  renderer.set_hosts(FakeCluster::source().hosts);
  for (const auto& event : events) renderer.print(event);
  renderer.flush();
  return err.str();
}

TEST_CASE("a step that fails on several hosts has its log once") {
  const auto failure = [](const std::string& host, const std::string& reason) {
    return Event::error("replace failed", {host + " web: " + reason}).on(host).about("web");
  };
  CHECK(
      errors_printed_for({failure("h1", "no space"), failure("h2", "no image"), failure("h3", "no space")}) ==
      "error: h1: web: replace failed\n"
      "    h1 web: no space\n"
      "error: h2: web: replace failed\n"
      "    h2 web: no image\n"
      "error: h3: web: same as on h1\n");
}

TEST_CASE("a judgement has each cause once, but keeps the symptoms of different services") {
  const auto failures = Event::failure_list(
      "new:", {{"h1", "web: it cannot be examined: web: Docker is not responding: refused", "web"},
               {"h1", "api: it cannot be examined: api: Docker is not responding: timed out", "api"},
               {"h2", "web: its state is `exited`", "web"},
               {"h2", "api: its state is `exited`", "api"},
               {"h3", "api: its state is `exited`", "api"}});
  CHECK(errors_printed_for({failures}) ==
        "error: new:\n"
        "    h1: web: it cannot be examined: web: Docker is not responding: refused\n"
        "    h2: web: its state is `exited`\n"
        "    h2: api: its state is `exited`\n"
        "    h1: api: same as for web on h1\n"
        "    h3: api: same as on h2\n");
}

TEST_CASE("warnings say once why a host is unreachable") {
  const auto warning = [](const std::string& consequence, const std::string& host) {
    return warning_about(host, consequence + " " + host, Answer::lost({"no route", EHOSTUNREACH}));
  };
  CHECK(errors_printed_for(
            {warning("skipping", "h1"), warning("skipping", "h2"), warning("no data of", "h1")}) ==
        "warning: skipping h1: no route\n"
        "warning: no data of h1: it is unreachable\n"
        "warning: h2: same as on h1\n");
}

TEST_CASE("manual steps are merged by their host, and not by their first word") {
  std::ostringstream out, err;
  Renderer renderer(out, err, {});
  for (const auto& note : Remarks{Remark("h1", "reboot"), Remark("h2", "reboot"), Remark("hint: reboot")}) {
    renderer.print(Event::note(note));
  }
  renderer.flush();
  CHECK(out.str() == "\nManual steps:\n  h1, h2: reboot\n  hint: reboot\n");
}

/// Fails each command in the same way.
struct BrokenTransport : remote::Transport {
  Failure failure;

  Result<platform::ProgramResult> run(const Deployment::Host& /*host*/,
                                      const remote::Command& /*command*/) override {
    return failure;
  }
  std::string shell_command(const Deployment::Host& /*host*/, const Words& /*words*/) override { return ""; }
};

TEST_CASE("a lost host is left out only if it is unreachable, whatever the message says") {
  const auto source = FakeCluster::source();
  const Scope scope{.cluster = source, .hosts = {"h1"}};
  const artifact::Tree tree{};
  const Settings settings{};
  const bool is_unreachable = GENERATE(false, true);
  BrokenTransport transport;
  transport.failure = {GENERATE("unreachable: no route", "it does not answer"),
                       is_unreachable ? EHOSTUNREACH : 0};
  const Hosts hosts(scope, tree, settings, transport);
  const platform::InterruptCounter interrupts;
  Event last = Event::phase("");
  const EventSink emit = [&](const Event& event) { last = event; };

  CHECK(identify_hosts(hosts, emit, {}, {"h1"}).has_value() == is_unreachable);
  CHECK(last.is_warning == is_unreachable);
  CHECK(!identify_hosts(hosts, emit).has_value());
  CHECK(last.is_unreachable == is_unreachable);
}

TEST_CASE("the summary of a stopped deployment names each host once") {
  const auto source = FakeCluster::source();
  const Scope scope{.cluster = source, .hosts = {"h1", "h2", "h3"}};
  Plan plan;
  auto& stage = plan.stages.emplace_back();
  for (const auto* host : {"h1", "h1", "h2", "h1", "h2"}) {
    stage.push_back({KeepStopped{&source.services.front()}, host, "stop"});
    stage.back().is_done = stage.size() < 5;
  }
  Words details;
  const EventSink emit = [&](const Event& event) { details = event.details; };
  Summary(scope, plan, {.has_applied = true}, emit).show();
  CHECK(details == Words{"zk: done on h1; not done on h2"});
}

}  // namespace
}  // namespace herdc::deploy
