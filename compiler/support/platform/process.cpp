#include "compiler/support/platform/process.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <span>

#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"

namespace herdc::platform {
namespace {

constexpr std::size_t max_line_bytes = 1u << 20;

/// A set of subprocesses that receive the signals of this process. Only one set may exist at a time.
class Children {
 public:
  explicit Children(std::size_t count) : pids_(count) {
    running_ = pids_;
    received_ = 0;
    struct sigaction action {};
    action.sa_sigaction = forward;
    action.sa_flags = SA_SIGINFO | SA_RESTART;
    for (std::size_t i = 0; i < signals.size(); ++i) {
      ::sigaction(signals[i], nullptr, &previous_[i]);
      if (previous_[i].sa_handler != SIG_IGN) ::sigaction(signals[i], &action, nullptr);  // as under nohup
    }
  }
  Children(const Children&) = delete;
  ~Children() {
    for (std::size_t i = 0; i < pids_.size(); ++i)
      if (pids_[i] != 0) ::kill(pids_[i], SIGTERM), wait(i);
    for (std::size_t i = 0; i < signals.size(); ++i) ::sigaction(signals[i], &previous_[i], nullptr);
  }

  Status start(std::size_t index, const std::vector<std::string>& words,
               const posix_spawn_file_actions_t* actions) {
    std::vector<char*> arguments;
    for (const auto& word : words) arguments.push_back(const_cast<char*>(word.c_str()));
    arguments.push_back(nullptr);
    pid_t pid = 0;
    errno = ::posix_spawnp(&pid, arguments[0], actions, nullptr, arguments.data(), ::environ);
    if (errno != 0) return system_failure("run", words.front());
    pids_[index] = pid;
    if (received_ != 0) ::kill(pid, received_);
    return success();
  }

  int wait(std::size_t index) {
    int status = 0;
    uninterrupted([&] { return ::waitpid(pids_[index], &status, 0); });
    pids_[index] = 0;
    if (received_ != 0) return interrupted_status;
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  }

 private:
  static void forward(int signal, siginfo_t* info, void*) {
    const int saved = errno;
    received_ = signal;
    // The terminal sends Ctrl-C to the whole process group, and a second signal would abort their cleanup.
    if (signal != SIGINT || info->si_code != SI_KERNEL)
      for (const auto& entry : running_)
        if (const pid_t pid = entry; pid != 0) ::kill(pid, signal);
    errno = saved;
  }

  static constexpr std::array signals = {SIGINT, SIGTERM, SIGHUP};
  static inline std::span<std::atomic<pid_t>> running_;
  static inline std::atomic<int> received_;
  std::vector<std::atomic<pid_t>> pids_;
  std::array<struct sigaction, signals.size()> previous_{};
};

/// A pipe from a subprocess, and its incomplete last line.
struct LineReader {
  Descriptor pipe;
  std::string pending = "";

  /// Reads once and handles each complete line. Returns false at the end of the stream.
  bool read(const std::function<void(std::string_view)>& handle) {
    char buffer[65536];
    const auto size = uninterrupted([&] { return ::read(pipe.get(), buffer, sizeof buffer); });
    if (size > 0) pending.append(buffer, static_cast<std::size_t>(size));
    auto lines = split(pending, "\n");
    pending = std::move(lines.back());
    lines.pop_back();
    if (!pending.empty() && (size <= 0 || pending.size() >= max_line_bytes))
      lines.push_back(std::exchange(pending, ""));
    for (const auto& line : lines) handle(line);
    return size > 0;
  }
};

/// Starts a program, and appends the readers of its standard output and standard error to `readers`.
Status start_piped(Children& children, std::size_t index, const std::vector<std::string>& words,
                   std::vector<LineReader>& readers) {
  std::vector<Descriptor> write_ends;
  while (write_ends.size() < 2) {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return system_failure("run", words.front());
    readers.push_back({Descriptor(ends[0])});
    write_ends.emplace_back(ends[1]);
  }
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawn_file_actions_adddup2(&actions, write_ends[0].get(), STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&actions, write_ends[1].get(), STDERR_FILENO);
  auto started = children.start(index, words, &actions);
  posix_spawn_file_actions_destroy(&actions);
  return started;
}

}  // namespace

bool input_is_terminal() {
  return ::isatty(STDIN_FILENO) == 1;
}

bool is_installed(const std::string& name, const std::string& path) {
  return std::ranges::any_of(split(path, ":"), [&](const std::string& directory) {
    const auto file = join_path(directory, name);
    struct stat st {};
    return ::stat(file.c_str(), &st) == 0 && S_ISREG(st.st_mode) && ::access(file.c_str(), X_OK) == 0;
  });
}

Result<int> run_attached(const std::vector<std::string>& words) {
  // Ansible refuses to start with non-blocking streams, which some CI runners provide.
  std::vector<int> non_blocking;
  for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    if (const int flags = ::fcntl(fd, F_GETFL); flags >= 0 && (flags & O_NONBLOCK) != 0) {
      ::fcntl(fd, F_SETFL, flags & ~O_NONBLOCK);
      non_blocking.push_back(fd);
    }
  Children children(1);
  const auto started = children.start(0, words, nullptr);
  const auto status = started ? Result<int>(children.wait(0)) : Result<int>(started.failure());
  for (const int fd : non_blocking) ::fcntl(fd, F_SETFL, ::fcntl(fd, F_GETFL) | O_NONBLOCK);
  return status;
}

Result<std::vector<int>> run_concurrently(const std::vector<std::vector<std::string>>& programs,
                                          const LineHandler& handle) {
  Children children(programs.size());
  std::vector<LineReader> readers;
  for (std::size_t i = 0; i < programs.size(); ++i)
    if (const auto started = start_piped(children, i, programs[i], readers); !started)
      return started.failure();
  std::vector<pollfd> ends;
  for (const auto& reader : readers) ends.push_back({reader.pipe.get(), POLLIN, 0});
  for (auto open = ends.size(); open > 0;) {
    if (uninterrupted([&] { return ::poll(ends.data(), ends.size(), -1); }) < 0)
      return system_failure("read the output of", programs.front().front());
    for (std::size_t i = 0; i < ends.size(); ++i)
      if (ends[i].revents != 0 &&
          !readers[i].read([&](std::string_view line) { handle(i / 2, i % 2 == 1, line); }))
        ends[i].fd = -1, --open;
  }
  std::vector<int> statuses;
  for (std::size_t i = 0; i < programs.size(); ++i) statuses.push_back(children.wait(i));
  return statuses;
}

}  // namespace herdc::platform
