#pragma once

#include <chrono>
#include <condition_variable>
#include <iosfwd>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <thread>

#include "compiler/deploy/executor/events.h"
#include "compiler/deploy/planner/history.h"
#include "compiler/deploy/planner/status.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {

/// Writes all output of the commands that contact hosts, and escapes the control characters in it.
///
/// If a command is silent for two seconds and shows no work in progress, a line on `err` says what it waits
/// for.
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

  /// Prints an event. Consecutive changes and notes are held back, so that each is listed once for all hosts.
  void print(const Event& event);
  /// Prints what was held back and removes the live lines. Others can then use the terminal until the next
  /// event or wait.
  void flush();
  /// Notes that a wait for a host begins or ends.
  void note_wait(const std::string& host, bool is_waiting);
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
  void explain_silence();
  void write(std::ostream& stream, std::string_view text, std::string_view color = {},
             std::string_view indent = {});
  void erase_live_lines();
  void draw_live_lines();

  std::ostream &out_, &err_;
  const Style style_;
  std::mutex mutex_;
  std::vector<Event> changes_;
  std::vector<std::string> notes_;
  std::map<std::pair<std::string, std::string>, Work> work_;  ///< in progress, by host and resource
  std::size_t live_lines_ = 0;
  Event::Type previous_ = Event::Type::phase;
  std::multiset<std::string, NaturalLess> awaited_;  ///< the hosts whose answers are outstanding
  /// The start of the present silence. Unset while others use the terminal, or the user reads a stream.
  std::optional<Clock::time_point> silent_since_ = Clock::now();
  std::string silence_line_;  ///< the last line about that silence
  std::jthread ticker_;       ///< last, because it uses the other members
};

/// Escapes the control characters of a line, except for tabs, and removes carriage returns at its end.
std::string printable_line(std::string_view line);

/// Formats a size: "12.3 MB".
std::string format_size(std::uint64_t bytes);

/// Formats hosts as "ops1, ops2", or as "ops1 and 199 more hosts".
std::string list_hosts(const std::vector<std::string>& hosts);

}  // namespace herdc::deploy
