#include "compiler/support/platform/environment.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <spawn.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <iterator>

#include "compiler/support/platform/disk.h"

extern char** environ;

namespace herdc::platform {
namespace {

constexpr std::size_t max_output = 16u << 20;

struct Pipe {
  int read = -1, write = -1;
  Pipe() {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) == 0) read = ends[0], write = ends[1];
  }
  Pipe(const Pipe&) = delete;
  Pipe& operator=(const Pipe&) = delete;
  ~Pipe() {
    if (read >= 0) ::close(read);
    close_write();
  }
  void close_write() {
    if (write >= 0) ::close(write);
    write = -1;
  }
};

/// Appends available input to `text`. Returns false at the end of the stream.
bool read_some(int fd, std::string& text) {
  char buffer[65536];
  const auto count = ::read(fd, buffer, sizeof buffer);
  if (count < 0) return errno == EINTR;
  if (text.size() < max_output) text.append(buffer, static_cast<std::size_t>(count));
  return count > 0;
}

void read_both(int out, int err, ProgramResult& result) {
  std::array<pollfd, 2> ends = {pollfd{out, POLLIN, 0}, pollfd{err, POLLIN, 0}};
  while (ends[0].fd >= 0 || ends[1].fd >= 0) {
    if (::poll(ends.data(), ends.size(), -1) < 0 && errno != EINTR) return;
    for (std::size_t i = 0; i < ends.size(); ++i)
      if (ends[i].fd >= 0 && ends[i].revents != 0 &&
          !read_some(ends[i].fd, i == 0 ? result.output : result.errors))
        ends[i].fd = -1;
  }
}

int wait_for(pid_t child) {
  int status = 0;
  while (::waitpid(child, &status, 0) < 0)
    if (errno != EINTR) return 127;
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/// Runs a program from PATH without a shell and without input, and waits for it. Truncates output at 16 MiB.
ProgramResult run_program(const std::vector<std::string>& words) {
  std::vector<char*> arguments;
  for (const auto& word : words) arguments.push_back(const_cast<char*>(word.c_str()));
  arguments.push_back(nullptr);
  Pipe out, err;
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawn_file_actions_adddup2(&actions, out.write, STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&actions, err.write, STDERR_FILENO);
  pid_t child = 0;
  const int error = ::posix_spawnp(&child, arguments[0], &actions, nullptr, arguments.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  ProgramResult result;
  if (error != 0) return {127, "", "the program could not be started"};
  out.close_write();
  err.close_write();
  read_both(out.read, err.read, result);
  result.exit_code = wait_for(child);
  return result;
}

std::optional<std::string> variable(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

Result<std::unique_ptr<FileSystem>> open(const std::string& root) {
  auto disk = DiskFileSystem::open(root);
  if (!disk) return disk.failure();
  return std::unique_ptr<FileSystem>(std::make_unique<DiskFileSystem>(std::move(*disk)));
}

double seconds() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

std::string input() {
  return {std::istreambuf_iterator<char>(std::cin), std::istreambuf_iterator<char>()};
}

/// Identifies the executable by inode, size and ctime, and adds the working directory.
std::vector<std::string> process_identity() {
  struct stat st {};
  std::error_code error;
  const auto here = std::filesystem::current_path(error).string();
  if (error || ::stat("/proc/self/exe", &st) != 0) return {};
  const auto changed = st.st_ctim;
  return {fmt::format("{} {} {} {}.{:09}", st.st_dev, st.st_ino, st.st_size, changed.tv_sec, changed.tv_nsec),
          here};
}

}  // namespace

Environment real_environment() {
  return {std::cout,   std::cerr, ::isatty(STDERR_FILENO) == 1, variable, open,
          run_program, seconds,   process_identity(),           input};
}

}  // namespace herdc::platform
