#include "compiler/support/platform/subprocess.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>

#include <atomic>
#include <filesystem>
#include <future>
#include <iostream>
#include <thread>

#include "compiler/support/platform/coprocess.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/system.h"

namespace herdc::platform {
namespace {

constexpr std::size_t max_line_bytes = 1u << 20, max_log_bytes = 1u << 20, max_collected_bytes = 256u << 20;
constexpr int could_not_run = 127;
/// A signal wakes only one thread, so the others look for interrupts at this interval.
constexpr std::chrono::milliseconds tick{50};

std::atomic<int> interrupts;

class PipedChild {
 public:
  explicit PipedChild(Subprocess program) : program_(std::move(program)) {}

  ProgramResult run() && {
    auto status = is_interrupted() ? success() : start();
    if (status && pid_ != 0) status = communicate();
    if (pid_ != 0) terminate();
    for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) pass_lines(stream, true);
    if (!status) {
      result_ = {has_exceeded_limit_ ? exceeded_limit : could_not_run, "", status.failure().message};
    }
    if (is_interrupted()) result_.exit_code = interrupted_status;
    return std::move(result_);
  }

 private:
  using Clock = std::chrono::steady_clock;

  bool is_interrupted() const { return interrupts > program_.tolerated_interrupts; }
  std::string& buffer_of(int stream) { return stream == STDOUT_FILENO ? result_.output : result_.errors; }

  Status start() {
    auto child = spawn_with_pipes(program_);
    if (!child) return child.failure();
    pid_ = child->pid;
    pipes_ = std::move(child->pipes);
    return success();
  }

  /// Transfers data until the program has exited. A daemon that it has started may keep the pipes open.
  Status communicate() {
    while (!is_interrupted()) {
      const bool has_exited = reap();  // first, so that the poll sees all that the program wrote
      const bool has_output = pipes_[1].get() >= 0 || pipes_[2].get() >= 0;
      pollfd ends[] = {{has_input_ && !has_exited ? pipes_[0].get() : -1, POLLOUT, 0},
                       {pipes_[1].get(), POLLIN, 0},
                       {pipes_[2].get(), POLLIN, 0}};
      // A program that has closed its output is probably about to exit.
      const int timeout_ms = has_exited ? 0 : has_output ? tick.count() : 1;
      const int ready = ::poll(ends, 3, timeout_ms);
      if (ready == 0 && has_exited) break;
      if (ends[0].revents != 0) {
        if (auto sent = send(); !sent) return sent;
      }
      for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) {
        if (ends[stream].revents != 0) receive(stream);
      }
      if (result_.output.size() > max_collected_bytes) return Failure{"the output is too large"};
      if (auto within = check_limits(); !within) {
        has_exceeded_limit_ = true;
        return within;
      }
    }
    return success();
  }

  Status check_limits() const {
    const auto& [time, bytes] = program_.limits;
    if (time && Clock::now() - last_input_ > *time) {
      return Failure{fmt::format("no complete answer within {} s", time->count())};
    }
    if (bytes && output_bytes_ > *bytes) {
      return Failure{fmt::format("the answer is larger than {} MiB", *bytes >> 20)};
    }
    return success();
  }

  Status send() {
    while (unsent_.empty() && next_input_ < program_.input.size()) {
      const auto chunk = program_.input[next_input_]();
      if (!chunk) return chunk.failure();
      unsent_ = *chunk;
      if (unsent_.empty()) ++next_input_;
    }
    const auto size = unsent_.empty() ? 0 : ::write(pipes_[0].get(), unsent_.data(), unsent_.size());
    if (size > 0) {
      unsent_.remove_prefix(size);
      last_input_ = Clock::now();
    }
    has_input_ = size > 0 || (size < 0 && errno != EPIPE);
    if (!has_input_ && !program_.keeps_input_open) pipes_[0] = Descriptor(-1);
    return success();
  }

  void receive(int stream) {
    char bytes[65536];
    const auto size = ::read(pipes_[stream].get(), bytes, sizeof bytes);
    if (size == 0) pipes_[stream] = Descriptor(-1);
    if (size > 0) buffer_of(stream).append(bytes, size);
    if (size > 0 && stream == STDOUT_FILENO) output_bytes_ += size;
    pass_lines(stream, buffer_of(stream).size() >= max_line_bytes);
    keep_end_of_log(result_.errors);
  }

  void pass_lines(int stream, bool also_incomplete) {
    if (!program_.on_line) return;
    std::string_view rest = buffer_of(stream);
    for (auto end = rest.find('\n'); end != rest.npos; rest.remove_prefix(end + 1), end = rest.find('\n')) {
      program_.on_line(stream == STDERR_FILENO, rest.substr(0, end));
    }
    if (also_incomplete && !rest.empty()) program_.on_line(stream == STDERR_FILENO, std::exchange(rest, {}));
    buffer_of(stream) = std::string(rest);
  }

  /// Returns whether the program has exited, and records its status.
  bool reap() {
    int status = 0;
    if (pid_ != 0 && ::waitpid(pid_, &status, WNOHANG) == pid_) {
      result_.exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
      pid_ = 0;
    }
    return pid_ == 0;
  }

  /// A program that takes longer than a second to stop is finishing its work, and is left running.
  void terminate() {
    ::kill(pid_, SIGTERM);
    for (auto waited = tick; !reap() && waited < std::chrono::seconds(1); waited += tick) {
      std::this_thread::sleep_for(tick);
    }
  }

  Subprocess program_;
  pid_t pid_ = 0;                  ///< 0 unless the program is running
  std::vector<Descriptor> pipes_;  ///< indexed by the program's descriptor
  bool has_input_ = true;          ///< false once all input is sent, or the program has closed its end
  std::size_t next_input_ = 0;
  std::string_view unsent_;
  Clock::time_point last_input_ = Clock::now();
  std::size_t output_bytes_ = 0;
  bool has_exceeded_limit_ = false;
  ProgramResult result_;
};

}  // namespace

InterruptCounter::InterruptCounter() {
  ::signal(SIGCHLD, SIG_DFL);  // if it were inherited as ignored, the exit statuses would be lost
  struct sigaction action{};
  action.sa_flags = SA_RESTART;
  // SIGPIPE gets a handler too, because subprocesses would inherit SIG_IGN.
  action.sa_handler = [](int signal) { interrupts += signal != SIGPIPE; };
  for (std::size_t i = 0; i < signals.size(); ++i) {
    ::sigaction(signals[i], nullptr, &previous_[i]);
    if (previous_[i].sa_handler != SIG_IGN) ::sigaction(signals[i], &action, nullptr);  // as under nohup
  }
}

InterruptCounter::~InterruptCounter() {
  for (std::size_t i = 0; i < signals.size(); ++i) ::sigaction(signals[i], &previous_[i], nullptr);
  interrupts = 0;
}

int InterruptCounter::count() {
  return interrupts;
}

ProgramResult run(Subprocess program) {
  return PipedChild(std::move(program)).run();
}

void keep_end_of_log(std::string& log) {
  if (log.size() <= max_log_bytes) return;
  // The cut is at the end of a line, so that it leaves no part of a secret that would not be recognized.
  const auto line_end = log.find('\n', log.size() - max_log_bytes / 2);
  log.replace(0, line_end, "[the beginning of the log is omitted]");
}

void for_each_concurrently(std::size_t count, std::size_t limit,
                           const std::function<void(std::size_t)>& body) {
  std::atomic<std::size_t> next = 0;
  const auto work = [&] {
    for (auto i = next++; i < count; i = next++) body(i);
  };
  std::vector<std::future<void>> others;
  while (others.size() + 1 < std::min(count, limit)) others.push_back(std::async(std::launch::async, work));
  work();
  for (auto& other : others) other.get();
}

void pause(std::chrono::milliseconds duration) {
  for (; duration.count() > 0 && interrupts == 0; duration -= tick) std::this_thread::sleep_for(tick);
}

std::string prompt(std::string_view question, bool is_secret) {
  termios original{};
  ::tcgetattr(STDIN_FILENO, &original);
  auto settings = original;
  if (is_secret) settings.c_lflag &= ~ECHO;
  ::tcsetattr(STDIN_FILENO, TCSANOW, &settings);
  std::cerr << question << std::flush;
  std::string answer;
  char last = 0;
  while (interrupts == 0) {
    if (!wait_for_input(tick)) continue;
    if (::read(STDIN_FILENO, &last, 1) != 1 || last == '\n') break;
    answer += last;
  }
  ::tcsetattr(STDIN_FILENO, TCSANOW, &original);
  if (is_secret || last != '\n') std::cerr << '\n';
  return last == '\n' ? answer : "";
}

void discard_terminal_input() {
  ::tcflush(STDIN_FILENO, TCIFLUSH);
}

std::string memory_directory() {
  return ::access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "";
}

TemporaryDirectory::TemporaryDirectory(const std::string& parent)
    : path_((parent.empty() ? std::filesystem::temp_directory_path().string() : parent) + "/herdc-XXXXXX") {
  if (::mkdtemp(path_.data()) == nullptr) {
    throw std::system_error(errno, std::generic_category(), "cannot create " + path_);
  }
}

TemporaryDirectory::~TemporaryDirectory() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

}  // namespace herdc::platform
