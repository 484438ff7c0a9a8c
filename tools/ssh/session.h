#pragma once

#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "compiler/support/platform/coprocess.h"
#include "tools/ssh/transport.h"

namespace herdc::remote {

/// The line that precedes the output of a command in each stream. The login may print anything before it.
inline constexpr std::string_view start_marker = "herd:started";

/// Removes everything up to the end of the start marker from `text`. Returns whether there was one.
bool skip_login(std::string& text);

/// How far a command has got.
struct Attempt {
  platform::ProgramResult result;  ///< that of the connection, unless the command has an answer
  bool has_logged_in = false;      ///< SSH and sudo have worked
  bool has_started = false;        ///< the command may have run, so it must not be repeated
  bool has_answer = false;         ///< the host has confirmed the exit status
};

/// One root shell on a host, which runs any number of commands, also at once. Each has its own files, streams
/// and limits, and goes on if the connection is lost. scripts/session.pl is the host's side.
///
/// Both sides send frames: a line "TYPE ID SIZE", and then SIZE bytes. ID numbers the command.
///
///   To the host                                        From the host
///   ping                                               missing   send the archive of the shared files
///   file   PATH, MODE and the bytes, separated by NUL  ready     the session has started
///   link   an existing PATH and a new one, likewise    pong
///   run    the arguments, each followed by NUL         output, errors
///   input  bytes, or none at the end                   exit      the status
///
/// A PATH is relative to the session's directory, in which the directory ID has the files of a command.
class Session {
 public:
  /// Starts `words`, which must run scripts/start_session.sh. It first receives `password_line`.
  Session(const std::vector<std::string>& words, std::string password_line,
          std::shared_ptr<const SharedFiles> shared);
  ~Session();

  /// Runs a command and waits for it. Several threads may call this at once. The exit status is as for
  /// `platform::run`. A command that has not started can be repeated in another session.
  Attempt run(const Command& command);

  /// Returns whether this session can run `command`. One that has given up on a command takes no others, so
  /// that it ends soon, and that command notices.
  bool accepts(const Command& command) const;

 private:
  using Clock = std::chrono::steady_clock;
  class Call;

  /// What has arrived for a command, and has not been passed on yet.
  struct Inbox {
    bool has_pong = false;
    std::string output;
    std::string errors;
    std::optional<int> status;
  };

  void receive(bool is_stderr, std::string_view bytes);
  /// Handles the complete frames of `received_`.
  void read_frames(std::unique_lock<std::mutex>& lock);
  void end(platform::ProgramResult reason);

  const std::shared_ptr<const SharedFiles> shared_;

  std::timed_mutex write_mutex_;  ///< held while frames are written; guards the members below
  std::string password_line_;     ///< empty once it has been sent
  bool has_sent_shared_ = false;
  std::set<std::string> stored_;  ///< the paths at which the host keeps files for further commands

  mutable std::mutex mutex_;  ///< guards the members below
  std::condition_variable changed_;
  std::string received_;  ///< incomplete frames
  std::string errors_;    ///< of ssh, sudo and the session itself
  bool has_marker_ = false;
  bool lacks_shared_ = false;
  bool is_ready_ = false;
  bool is_retired_ = false;
  std::optional<platform::ProgramResult> ending_;
  int last_id_ = 0;
  std::map<int, Inbox> inboxes_;  ///< of the commands that are awaited

  std::optional<platform::Coprocess> process_;  ///< last, because its thread uses the other members
};

}  // namespace herdc::remote
