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
    log,     ///< output of a script, which is shown only on request
    output,  ///< output that the user has asked for
    finding,
    note,
    error,
    summary,
  };

  Type type;
  std::string host = {};      ///< or the scheduler; empty for work on this machine
  std::string resource = {};  ///< such as a service or an image
  std::string message = {};   ///< for `change` and `done`, the action
  std::vector<std::string> details = {};
};

/// Receives events, possibly from several threads at once.
using EventSink = std::function<void(const Event&)>;

}  // namespace herdc::deploy
