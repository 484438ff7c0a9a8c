#include "compiler/support/platform/process.h"

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <ctime>

#include "compiler/support/base/text.h"
#include "compiler/support/platform/system.h"

namespace herdc::platform {
namespace {

std::atomic<pid_t> attached;  ///< the running program of `run_attached`, or 0
std::atomic<int> received;    ///< the last signal during `run_attached`, or 0

void forward_signal(int signal, siginfo_t* info, void*) {
  const int saved = errno;
  received = signal;
  // The terminal sends Ctrl-C to the whole process group, and a second signal would abort the cleanup.
  if (const pid_t pid = attached; pid != 0 && (signal != SIGINT || is_sent_by_process(*info))) {
    ::kill(pid, signal);
  }
  errno = saved;
}

Result<int> spawn_and_wait(const std::vector<std::string>& words) {
  const auto started = spawn(words);
  if (!started) return started.failure();
  const auto pid = *started;
  attached = pid;
  if (received != 0) ::kill(pid, received);  // it arrived while the program was starting
  int status = 0;
  uninterrupted([&] { return ::waitpid(pid, &status, 0); });
  attached = 0;
  if (received.exchange(0) != 0) return interrupted_status;
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

}  // namespace

bool input_is_terminal() {
  return ::isatty(STDIN_FILENO) == 1;
}

bool output_is_terminal() {
  return ::isatty(STDOUT_FILENO) == 1;
}

bool wait_for_input(std::chrono::milliseconds timeout) {
  pollfd input{STDIN_FILENO, POLLIN, 0};
  return ::poll(&input, 1, static_cast<int>(timeout.count())) > 0;
}

TerminalSize terminal_size() {
  winsize size{};
  ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size);
  return size.ws_row > 0 && size.ws_col > 0 ? TerminalSize{size.ws_row, size.ws_col} : TerminalSize{24, 80};
}

bool is_installed(const std::string& name, const std::string& path) {
  return std::ranges::any_of(split(path, ":"), [&](const std::string& directory) {
    const auto file = join_path(directory, name);
    struct stat st{};
    return ::stat(file.c_str(), &st) == 0 && S_ISREG(st.st_mode) && ::access(file.c_str(), X_OK) == 0;
  });
}

Result<int> run_attached(const std::vector<std::string>& words) {
  constexpr std::array signals = {SIGINT, SIGTERM, SIGHUP};
  std::array<struct sigaction, signals.size()> previous{};
  struct sigaction action{};
  action.sa_sigaction = forward_signal;
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  for (std::size_t i = 0; i < signals.size(); ++i) {
    ::sigaction(signals[i], nullptr, &previous[i]);
    if (previous[i].sa_handler != SIG_IGN) ::sigaction(signals[i], &action, nullptr);  // as under nohup
  }
  const auto status = spawn_and_wait(words);
  for (std::size_t i = 0; i < signals.size(); ++i) ::sigaction(signals[i], &previous[i], nullptr);
  return status;
}

// The password database is not used, because the static executable cannot load its modules.
ProcessIdentity this_process() {
  utsname system{};
  ::uname(&system);
  const char* user = std::getenv("USER");
  return {user != nullptr ? user : "uid " + std::to_string(::getuid()), system.nodename, ::getpid()};
}

std::string utc_now() {
  timespec now{};
  std::tm parts{};
  ::clock_gettime(CLOCK_REALTIME, &now);
  std::array<char, 32> text{};
  std::strftime(text.data(), text.size(), "%FT%T", ::gmtime_r(&now.tv_sec, &parts));
  return fmt::format("{}.{:03}Z", text.data(), now.tv_nsec / 1'000'000);
}

bool is_running(std::int64_t pid) {
  return ::kill(static_cast<pid_t>(pid), 0) == 0 || errno != ESRCH;
}

}  // namespace herdc::platform
