#include "tools/ssh/session.h"

#include <fmt/format.h>

#include "compiler/support/base/decimal.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"

namespace herdc::remote {
namespace {

constexpr std::size_t max_header_bytes = 64, max_frame_bytes = 1u << 20, max_login_bytes = 1u << 20;
constexpr std::size_t max_line_bytes = 1u << 20;
/// Reading from the host pauses while a command has not taken this much of its output.
constexpr std::size_t max_unread_bytes = 4u << 20;
constexpr std::size_t input_frame_bytes = 65536;
constexpr int cannot_run = 127;
/// A signal wakes only one thread, so the others look for interrupts at this interval.
constexpr std::chrono::milliseconds interrupt_interval{50};

std::string frame(std::string_view type, int id, std::string_view payload = {}) {
  return fmt::format("{} {} {}\n{}", type, id, payload.size(), payload);
}

std::string file_frame(int id, const std::string& path, unsigned mode, const File& file) {
  return frame("file", id, fmt::format("{1}{0}{2:o}{0}{3}", '\0', path, mode, file.bytes));
}

std::string link_frame(int id, const std::string& existing, const std::string& path) {
  return frame("link", id, existing + '\0' + path);
}

struct Header {
  std::string type;
  int id = 0;
  std::size_t size = 0;
};

std::optional<Header> parse_header(std::string_view line) {
  const auto fields = split(line, " ");
  if (line.size() > max_header_bytes || fields.size() != 3) return std::nullopt;
  const auto id = parse_integer(fields[1]), size = parse_integer(fields[2]);
  if (!id || !size || !std::in_range<int>(*id) || *size < 0 || std::cmp_greater(*size, max_frame_bytes)) {
    return std::nullopt;
  }
  return Header{fields[0], static_cast<int>(*id), static_cast<std::size_t>(*size)};
}

/// Anything but an exit status counts as a failure.
int parse_status(std::string_view text) {
  const auto status = parse_integer(text).value_or(1);
  return std::in_range<std::uint8_t>(status) ? static_cast<int>(status) : 1;
}

}  // namespace

/// One command, on the thread of its caller. A step returns false once `attempt_` is final.
class Session::Call {
 public:
  Call(Session& session, const Command& command) : session_(session), command_(command) {
    const std::lock_guard lock(session_.mutex_);
    id_ = ++session_.last_id_;
    inbox_ = &session_.inboxes_[id_];
  }

  ~Call() {
    const std::lock_guard lock(session_.mutex_);
    session_.inboxes_.erase(id_);
    session_.is_retired_ |= !attempt_.has_answer;
    session_.changed_.notify_all();
  }

  Attempt run() {
    if (await_session() && ping() && start() && send_input()) wait_until([] { return false; });
    attempt_.has_logged_in = is_true([&] { return session_.has_marker_; });
    return attempt_;
  }

 private:
  /// The first command sends the password, and the shared files if the host asks for them.
  bool await_session() {
    if (!lock_for_writing()) return false;
    const std::lock_guard lock(session_.write_mutex_, std::adopt_lock);
    if (!write(std::exchange(session_.password_line_, {}))) return false;
    if (!wait_until([&] { return session_.is_ready_ || session_.lacks_shared_; })) return false;
    if (is_true([&] { return session_.lacks_shared_; }) && !std::exchange(session_.has_sent_shared_, true)) {
      if (!write(session_.shared_->archive)) return false;
    }
    return wait_until([&] { return session_.is_ready_; });
  }

  /// A host that has rebooted or dropped the connection fails this, while the command can still be repeated.
  bool ping() {
    return send(frame("ping", id_)) && wait_until([&] { return inbox_->has_pong; });
  }

  bool start() {
    if (!lock_for_writing()) return false;
    const std::lock_guard lock(session_.write_mutex_, std::adopt_lock);
    std::string frames, arguments;
    for (const auto& [path, file] : command_.files) frames += frames_for(path, file);
    for (std::size_t i = 1; i < command_.words.size(); ++i) arguments += command_.words[i] + '\0';
    attempt_.has_started = true;
    return write(frames + frame("run", id_, arguments));
  }

  /// Generated files are sent once in a session. Others, which may be secrets, exist only during a command.
  std::string frames_for(const std::string& path, const File& file) {
    const auto own_path = fmt::format("{}/{}", id_, path);
    const auto mode = mode_of(path, file);
    if (session_.shared_->files.contains(path)) return link_frame(id_, path, own_path);
    if (!path.starts_with("tree/")) return file_frame(id_, own_path, mode, file);

    const auto stored = "stored/" + sha256(fmt::format("{} {} {}", path, mode, sha256(file.bytes)));
    const bool is_new = session_.stored_.insert(stored).second;
    return (is_new ? file_frame(id_, stored, mode, file) : "") + link_frame(id_, stored, own_path);
  }

  bool send_input() {
    while (command_.input) {
      auto chunk = command_.input();
      if (!chunk) return send(frame("input", id_)) && give_up(cannot_run, chunk.failure().message);
      if (chunk->empty()) break;
      for (std::size_t sent = 0; sent < chunk->size(); sent += input_frame_bytes) {
        if (!send(frame("input", id_, chunk->substr(sent, input_frame_bytes)))) return false;
      }
    }
    return send(frame("input", id_));
  }

  // --- Writing ---

  bool lock_for_writing() {
    while (advance()) {
      if (session_.write_mutex_.try_lock_for(interrupt_interval)) return true;
    }
    return false;
  }

  bool send(std::string_view frames) {
    if (!lock_for_writing()) return false;
    const std::lock_guard lock(session_.write_mutex_, std::adopt_lock);
    return write(frames);
  }

  /// Requires `write_mutex_`. A part of a frame would corrupt all later ones, so it ends the session.
  bool write(std::string_view bytes) {
    while (!bytes.empty()) {
      if (!is_within_limits() || is_true([&] { return session_.ending_.has_value(); })) {
        session_.end({cannot_run, "", "the connection was closed, because another command was given up"});
        return advance();
      }
      const auto size = session_.process_->write_some(bytes);
      if (!size) return wait_until([] { return false; });  // for the exit status of ssh
      if (*size > 0) last_input_ = Clock::now();
      bytes.remove_prefix(*size);
      pass_output();
    }
    return true;
  }

  // --- Waiting ---

  template <class Condition>
  bool is_true(const Condition& condition) const {
    const std::lock_guard lock(session_.mutex_);
    return condition();
  }

  /// `condition` runs under the session's mutex.
  template <class Condition>
  bool wait_until(const Condition& condition) {
    while (advance()) {
      std::unique_lock lock(session_.mutex_);
      if (condition()) return true;
      const bool has_news =
          !inbox_->output.empty() || !inbox_->errors.empty() || inbox_->status || session_.ending_;
      if (!has_news) session_.changed_.wait_for(lock, interrupt_interval);
    }
    return false;
  }

  /// Handles what has arrived, and returns whether the command is still awaited.
  bool advance() {
    std::unique_lock lock(session_.mutex_);
    const auto status = inbox_->status;  // first, so that all output precedes it
    const auto ending = session_.ending_;
    lock.unlock();

    pass_output();
    if (!is_within_limits()) return false;
    if (!status && !ending) return true;
    if (!status || !attempt_.has_started) {
      attempt_.result = ending.value_or(platform::ProgramResult{cannot_run, "", "the answer is malformed"});
      return false;
    }
    for (const bool is_stderr : {false, true}) pass_lines(is_stderr, true);
    attempt_.result.exit_code = *status;
    attempt_.has_answer = true;
    return false;
  }

  bool is_within_limits() {
    const auto& [time, bytes] = command_.limits;
    if (platform::InterruptCounter::count() > command_.tolerated_interrupts) {
      return give_up(platform::interrupted_status, "interrupted");
    }
    if (time && Clock::now() - last_input_ > *time) {
      return give_up(platform::exceeded_limit, fmt::format("no complete answer within {} s", time->count()));
    }
    if (bytes && output_bytes_ > *bytes) {
      return give_up(platform::exceeded_limit, fmt::format("the answer is larger than {} MiB", *bytes >> 20));
    }
    return true;
  }

  bool give_up(int status, std::string reason) {
    attempt_.result = {status, "", std::move(reason)};
    return false;
  }

  void pass_output() {
    std::unique_lock lock(session_.mutex_);
    if (inbox_->output.empty() && inbox_->errors.empty()) return;
    output_bytes_ += inbox_->output.size();
    attempt_.result.output += std::exchange(inbox_->output, {});
    attempt_.result.errors += std::exchange(inbox_->errors, {});
    session_.changed_.notify_all();
    lock.unlock();

    for (const bool is_stderr : {false, true}) pass_lines(is_stderr, false);
    platform::keep_end_of_log(attempt_.result.errors);
  }

  void pass_lines(bool is_stderr, bool is_last) {
    if (!command_.on_line) return;
    auto& buffer = is_stderr ? attempt_.result.errors : attempt_.result.output;
    std::string_view rest = buffer;
    for (auto end = rest.find('\n'); end != rest.npos; rest.remove_prefix(end + 1), end = rest.find('\n')) {
      command_.on_line(is_stderr, rest.substr(0, end));
    }
    if (!rest.empty() && (is_last || rest.size() >= max_line_bytes)) {
      command_.on_line(is_stderr, std::exchange(rest, {}));
    }
    buffer = std::string(rest);
  }

  Session& session_;
  const Command& command_;
  int id_ = 0;
  Inbox* inbox_ = nullptr;  ///< guarded by the session's mutex
  Attempt attempt_;
  Clock::time_point last_input_ = Clock::now();
  std::size_t output_bytes_ = 0;
};

Session::Session(const std::vector<std::string>& words, std::string password_line,
                 std::shared_ptr<const SharedFiles> shared)
    : shared_(std::move(shared)), password_line_(std::move(password_line)) {
  auto process = platform::spawn_with_pipes({.words = words, .blocks_sigint = true});
  if (!process) {
    end({cannot_run, "", process.failure().message});
    return;
  }
  const auto on_exit = [this](int status) {
    std::unique_lock lock(mutex_);
    auto errors = errors_;
    lock.unlock();
    end({status, "", std::move(errors)});
  };
  process_.emplace(std::move(*process),
                   platform::Coprocess::Handlers{std::bind_front(&Session::receive, this), on_exit});
}

Session::~Session() = default;

Attempt Session::run(const Command& command) {
  return Call(*this, command).run();
}

bool Session::accepts(const Command& command) const {
  const std::lock_guard lock(mutex_);
  return !is_retired_ && !ending_ && command.shared->digest == shared_->digest;
}

void Session::end(platform::ProgramResult reason) {
  const std::lock_guard lock(mutex_);
  if (!ending_) ending_ = std::move(reason);
  changed_.notify_all();
}

void Session::receive(bool is_stderr, std::string_view bytes) {
  std::unique_lock lock(mutex_);
  if (ending_) return;
  if (is_stderr) {
    errors_ += bytes;
    skip_login(errors_);
    platform::keep_end_of_log(errors_);
    return;
  }

  received_ += bytes;
  has_marker_ = has_marker_ || skip_login(received_);
  if (has_marker_) {
    read_frames(lock);
  } else if (received_.size() > max_login_bytes) {
    ending_ = {platform::exceeded_limit, "", "the login prints too much"};
  }
  changed_.notify_all();
}

void Session::read_frames(std::unique_lock<std::mutex>& lock) {
  while (received_.size() > max_header_bytes || received_.find('\n') != std::string::npos) {
    const auto line = std::string_view(received_).substr(0, received_.find('\n'));
    const auto header = parse_header(line);
    if (!header) {
      ending_ = {platform::exceeded_limit, "",
                 "the answer is malformed; check the login scripts of the host"};
      return;
    }
    if (received_.size() < line.size() + 1 + header->size) return;
    const auto payload = received_.substr(line.size() + 1, header->size);
    received_.erase(0, line.size() + 1 + header->size);

    lacks_shared_ |= header->type == "missing";
    is_ready_ |= header->type == "ready";
    const auto has_room = [&] {
      const auto found = inboxes_.find(header->id);
      return found == inboxes_.end() ||
             found->second.output.size() + found->second.errors.size() < max_unread_bytes;
    };
    changed_.notify_all();
    changed_.wait(lock, has_room);
    const auto found = inboxes_.find(header->id);
    if (found == inboxes_.end() || found->second.status) continue;

    auto& inbox = found->second;
    inbox.has_pong |= header->type == "pong";
    if (header->type == "output") inbox.output += payload;
    if (header->type == "errors") inbox.errors += payload;
    if (header->type == "exit") inbox.status = parse_status(payload);
  }
}

bool skip_login(std::string& text) {
  const auto line = std::string(start_marker) + "\n";
  const auto marker = text.find(line);
  if (marker != std::string::npos) text.erase(0, marker + line.size());
  return marker != std::string::npos;
}

}  // namespace herdc::remote
