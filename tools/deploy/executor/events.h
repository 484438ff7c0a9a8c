#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tools/deploy/planner/remark.h"

namespace herdc::deploy {

/// Something that the user should know about. Its strings may come from a host, and may contain anything.
struct Event {
  enum class Type {
    phase,     ///< a heading for the events that follow
    change,    ///< a planned step
    progress,  ///< work on a host or an image has started or advanced
    waiting,   ///< that work was refused for now, and will be repeated
    done,
    log,      ///< output of a script, which is shown only on request
    output,   ///< output that the user has asked for
    finding,  ///< a warning or a remark for the standard error, whose message has its own prefix
    note,     ///< a manual step
    error,
    summary,
    activity,  ///< the state of a `Wait`, which `resource` identifies; an empty message ends it
  };
  using Details = std::vector<std::string>;

  Type type;
  std::string host = {};      ///< or the scheduler; empty for work on this machine
  std::string resource = {};  ///< such as a service or an image
  std::string message = {};   ///< for `change` and `done`, the action
  Details details = {};

  // The facts that `message` and `details` put into words.
  Remark remark = {};           ///< of a note, an error or a warning: its message without label and reason
  Remarks failures = {};        ///< the `details`, if each is a failure on a host
  bool is_warning = false;      ///< of a `finding`
  bool is_unreachable = false;  ///< its reason is that no connection to `host` can be made

  static Event phase(std::string heading) { return {Type::phase, "", "", std::move(heading)}; }
  static Event change(std::string action, Details details) {
    return {Type::change, "", "", std::move(action), std::move(details)};
  }
  static Event progress(std::string activity) { return {Type::progress, "", "", std::move(activity)}; }
  static Event waiting(std::string reason) { return {Type::waiting, "", "", std::move(reason)}; }
  static Event done(std::string action, Details details = {}) {
    return {Type::done, "", "", std::move(action), std::move(details)};
  }
  static Event log(std::string text) { return {Type::log, "", "", std::move(text)}; }
  static Event output(std::string text) { return {Type::output, "", "", std::move(text)}; }
  static Event finding(std::string text) { return {Type::finding, "", "", std::move(text)}; }
  static Event warning(const Remark& remark, const std::string& reason = {}) {
    const auto message = "warning: " + remark.line() + (reason.empty() ? "" : ": " + reason);
    return {.type = Type::finding, .message = message, .remark = remark, .is_warning = true};
  }
  static Event note(const Remark& remark) { return {Type::note, "", "", remark.line(), {}, remark}; }
  static Event error(const Remark& remark, Details details = {}) {
    return {Type::error, "", "", remark.line(), std::move(details), remark};
  }
  static Event failure_list(const std::string& heading, const Remarks& failures) {
    return {Type::error, "", "", heading, lines_of(failures), heading, failures};
  }
  static Event summary(std::string message, Details details = {}) {
    return {Type::summary, "", "", std::move(message), std::move(details)};
  }

  /// Returns the host or the scheduler that the event or its message is about, or "".
  const std::string& concerned_host() const { return host.empty() ? remark.host : host; }

  /// Returns this event with a host or a scheduler.
  Event on(std::string name) && {
    host = std::move(name);
    return std::move(*this);
  }
  /// Returns this event with a resource.
  Event about(std::string name) && {
    resource = std::move(name);
    return std::move(*this);
  }
};

/// The `resource` of the events about the tunnel. No service can have this name.
inline constexpr const char* encryption_subject = "encrypted tunnel";

/// Receives events, possibly from several threads at once.
using EventSink = std::function<void(const Event&)>;

}  // namespace herdc::deploy
