#include "compiler/support/platform/coprocess.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "compiler/support/platform/system.h"

namespace herdc::platform {
namespace {

constexpr std::chrono::milliseconds coprocess_tick{100};
/// The times from the end of its input until a program is terminated, and until it is left running.
constexpr std::chrono::milliseconds time_to_exit{500}, time_to_terminate{1500};

}  // namespace

Result<PipedProcess> spawn_with_pipes(const Subprocess& program) {
  PipedProcess process;
  std::vector<Descriptor> child_ends;
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    auto ends = open_pipe();
    if (!ends) return system_failure("run", program.words.front());
    // The front end is that of this process, which writes to the input and reads the others.
    if (stream == STDIN_FILENO) std::swap(ends->front(), ends->back());
    ::fcntl(ends->front().get(), F_SETFL, O_NONBLOCK);
    process.pipes.push_back(std::move(ends->front()));
    child_ends.push_back(std::move(ends->back()));
  }
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  for (int stream = 0; stream < 3; ++stream) {
    posix_spawn_file_actions_adddup2(&actions, child_ends[stream].get(), stream);
  }
  if (!program.directory.empty()) posix_spawn_file_actions_addchdir_np(&actions, program.directory.c_str());
  sigset_t blocked;
  sigemptyset(&blocked);
  if (program.blocks_sigint) sigaddset(&blocked, SIGINT);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
  posix_spawnattr_setsigmask(&attributes, &blocked);

  const auto started = spawn(program.words, &actions, &attributes);
  posix_spawn_file_actions_destroy(&actions);
  posix_spawnattr_destroy(&attributes);
  if (!started) return started.failure();
  process.pid = *started;
  return process;
}

Coprocess::Coprocess(PipedProcess process, Handlers handlers)
    : process_(std::move(process)),
      handlers_(std::move(handlers)),
      reader_([this](const std::stop_token& stop) { read_until_exit(stop); }) {}

Coprocess::~Coprocess() {
  process_.pipes[STDIN_FILENO] = Descriptor(-1);
}

Result<std::size_t> Coprocess::write_some(std::string_view bytes) {
  pollfd input = {process_.pipes[STDIN_FILENO].get(), POLLOUT, 0};
  if (::poll(&input, 1, coprocess_tick.count()) <= 0) return std::size_t{0};
  const auto size = ::write(input.fd, bytes.data(), bytes.size());
  if (size < 0 && errno == EPIPE) return Failure{"the program has closed its input"};
  return static_cast<std::size_t>(std::max<ssize_t>(size, 0));
}

bool Coprocess::read_output(std::chrono::milliseconds timeout) {
  pollfd ends[] = {{process_.pipes[STDOUT_FILENO].get(), POLLIN, 0},
                   {process_.pipes[STDERR_FILENO].get(), POLLIN, 0}};
  if (::poll(ends, 2, timeout.count()) <= 0) return false;
  for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) {
    if (ends[stream - 1].revents == 0) continue;
    char bytes[65536];
    const auto size = ::read(process_.pipes[stream].get(), bytes, sizeof bytes);
    if (size == 0) process_.pipes[stream] = Descriptor(-1);
    if (size > 0) handlers_.on_output(stream == STDERR_FILENO, {bytes, static_cast<std::size_t>(size)});
  }
  return true;
}

// A daemon that the program has started may keep the pipes open, so their end is not awaited.
void Coprocess::read_until_exit(const std::stop_token& stop) {
  using Clock = std::chrono::steady_clock;
  using namespace std::chrono_literals;
  auto last_needed = Clock::now();
  int status = 0;
  while (::waitpid(process_.pid, &status, WNOHANG) != process_.pid) {
    if (!stop.stop_requested()) last_needed = Clock::now();
    const auto waited = Clock::now() - last_needed;
    if (waited > time_to_terminate) return;
    if (waited > time_to_exit) ::kill(process_.pid, SIGTERM);
    // A program that has closed its output is probably about to exit.
    const bool may_exit = process_.pipes[STDOUT_FILENO].get() < 0;
    read_output(may_exit ? 5ms : coprocess_tick);
  }
  while (!stop.stop_requested() && read_output(0ms)) continue;
  handlers_.on_exit(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
}

}  // namespace herdc::platform
