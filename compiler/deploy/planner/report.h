#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/support/base/result.h"

namespace herdc::deploy {

/// The exit statuses of the host script that are not plain failures.
inline constexpr int status_waiting = 3, status_locked = 4;

/// One line of a script's report. docs/reference/host-reports.md describes the members and the kinds that
/// have them. Hosts are not trusted, so each string may contain anything.
struct Report {
  enum class Kind {
    host,
    lock,
    files,
    setup,
    service,
    container,
    members,
    certificates,
    routes,
    image,
    agent,
    launcher,
    app,
    job,
    os,
    usage
  };
  enum class Action {
    keep,
    add,
    update,
    update_in_place,
    reload,
    restart,
    replace,
    run,
    remove,
    provision,
    take_over
  };
  using Strings = std::vector<std::string>;

  Kind kind;
  std::string resource = {};
  Action action = Action::keep;
  Strings changes = {}, notes = {};
  std::string health = {}, waiting = {}, error = {};

  bool running = false, unfinished = false, needs_image = false, needs_docker = false;
  bool claimable = false, has_data = false, is_new = false, leader = false, is_drained = false;
  std::string service = {}, image = {}, record = {}, last_run = {}, next_run = {};
  std::string restart_count = {}, last_success = {}, architecture = {};
  std::string scheduler = {}, id = {}, summary = {};
  std::string token = {}, user = {}, machine = {}, pid = {}, since = {};
  Strings linked = {}, drained = {}, abandons = {}, volumes = {}, joining = {}, leaving = {};
  Strings removals = {}, restarts = {}, drift = {}, admits = {};
  Strings endpoints = {}, addresses = {}, hosts = {};

  /// Returns whether the resource works. A job does unless its last run has failed.
  bool is_healthy() const;
  /// Returns the number of an app's tasks on an agent. A scheduler may know it by another name.
  std::size_t tasks_on(const std::string& name, const std::string& address) const;
};

/// Everything that one host has reported.
struct HostReport {
  std::vector<Report> lines;

  /// Returns the last line of `kind`, about `resource` unless that is empty. Returns null if there is none.
  const Report* find(Report::Kind kind, std::string_view resource = {}) const;
  /// Returns the lines about the apps and jobs on a scheduler.
  std::vector<const Report*> workloads_on(std::string_view scheduler) const;
};

/// The reports by the name of their host.
using HostReports = std::map<std::string, HostReport>;

/// Returns the name of an action, such as "update in place".
std::string_view to_text(Report::Action action);

/// Parses JSON lines. Fails on anything that it cannot interpret, so that no change is overlooked, and on
/// more than 100,000 lines and list items. Shortens each string to 8 KiB.
Result<HostReport> parse_report(std::string_view text);

}  // namespace herdc::deploy
