#pragma once

#include <functional>
#include <string>
#include <vector>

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
  static Event note(std::string text) { return {Type::note, "", "", std::move(text)}; }
  static Event error(std::string message, Details details = {}) {
    return {Type::error, "", "", std::move(message), std::move(details)};
  }
  static Event summary(std::string message, Details details = {}) {
    return {Type::summary, "", "", std::move(message), std::move(details)};
  }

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
