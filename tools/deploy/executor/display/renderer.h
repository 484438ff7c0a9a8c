#pragma once

#include <chrono>
#include <condition_variable>
#include <iosfwd>
#include <map>
#include <mutex>
#include <thread>

#include "compiler/support/base/text.h"
#include "tools/deploy/executor/display/causes.h"
#include "tools/deploy/executor/display/wait_list.h"
#include "tools/deploy/executor/events.h"
#include "tools/deploy/planner/history.h"
#include "tools/deploy/planner/status.h"

namespace herdc::deploy {

/// Writes all output of the commands that contact hosts, and escapes the control characters in it.
///
/// A slow `Wait` gets a live line, or else lines on `err`. The text output has the cause of several errors
/// once.
class Renderer {
 public:
  struct Style {
    bool is_json = false;  ///< one JSON object per event
    bool is_verbose = false;
    bool has_color = false;
    bool is_live = false;  ///< `out` is a terminal, on which work in progress has a line that is updated
  };

  Renderer(std::ostream& out, std::ostream& err, Style style);
  ~Renderer();

  /// Sets the hosts that errors can be about.
  void set_hosts(const std::vector<Deployment::Host>& hosts);

  /// Prints an event. Consecutive changes, notes and repeated errors are held back, so that each is listed
  /// once for all hosts.
  void print(const Event& event);
  /// Prints what was held back and removes the live lines. Others can then use the terminal until the next
  /// event or wait.
  void flush();
  /// Prints the table of `herdc status`, or its JSON document.
  void print_status(const std::vector<StatusRow>& rows);
  /// Prints the table of `herdc history`, or its JSON document.
  void print_history(const History& history);

 private:
  using Clock = std::chrono::steady_clock;
  struct Work {
    Event latest;
    Clock::time_point start;
  };

  void print_text(const Event& event);
  void print_work(const Event& event);
  void print_held_events();
  void print_changes();
  void print_notes();
  void print_repeats();
  void print_slow_waits();
  void write(std::ostream& stream, std::string_view text, std::string_view color = {},
             std::string_view indent = {});
  void erase_live_lines();
  void draw_live_lines();

  std::ostream &out_, &err_;
  const Style style_;
  std::mutex mutex_;
  std::vector<Event> changes_;
  Remarks notes_;
  std::map<std::pair<std::string, std::string>, Work> work_;  ///< in progress, by host and resource
  std::size_t live_lines_ = 0;
  Event::Type previous_ = Event::Type::phase;
  WaitList waits_;
  HostAddresses addresses_;
  RepeatFilter repeats_{addresses_};
  std::jthread ticker_;  ///< last, because it uses the other members
};

/// Escapes the control characters of a line, except for tabs, and removes carriage returns at its end.
std::string printable_line(std::string_view line);

/// Formats a size: "12.3 MB".
std::string format_size(std::uint64_t bytes);

/// Formats hosts as "ops1, ops2", or as "ops1 and 199 more hosts". Each host counts once.
std::string list_hosts(const std::vector<std::string>& hosts);

}  // namespace herdc::deploy
