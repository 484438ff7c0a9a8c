#include "compiler/support/platform/streams.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <memory>

#include "compiler/support/base/text.h"
#include "compiler/support/platform/system.h"

namespace herdc::platform {
namespace {

/// Small enough to stay in the CPU's cache until it is hashed.
constexpr std::size_t stream_buffer_bytes = 128u << 10;

ByteStream descriptor_stream(Descriptor descriptor, std::string name) {
  return [file = std::make_shared<Descriptor>(std::move(descriptor)), name = std::move(name),
          buffer = std::string(stream_buffer_bytes, '\0')]() mutable -> Result<std::string_view> {
    const auto size = uninterrupted([&] { return ::read(file->get(), buffer.data(), buffer.size()); });
    if (size < 0) return system_failure("read", name);
    return std::string_view(buffer.data(), static_cast<std::size_t>(size));
  };
}

/// A subprocess whose standard error goes to a file, so that it never blocks.
class StreamingChild {
 public:
  StreamingChild() = default;
  StreamingChild(const StreamingChild&) = delete;
  ~StreamingChild() {
    if (pid_ == 0) return;
    ::kill(pid_, SIGKILL);
    wait();
  }

  Status start(const std::vector<std::string>& words, const Descriptor& output) {
    name_ = words.front();
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_adddup2(&actions, output.get(), STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, errors_.get(), STDERR_FILENO);
    const auto started = spawn(words, &actions);
    posix_spawn_file_actions_destroy(&actions);
    if (!started) return started.failure();
    pid_ = *started;
    return success();
  }

  Status finish() {
    if (pid_ != 0) wait();
    if (status_ == 0) return success();
    std::string text(4096, '\0');
    const auto size = static_cast<off_t>(text.size());
    const auto offset = std::max(::lseek(errors_.get(), 0, SEEK_END), size) - size;
    text.resize(static_cast<std::size_t>(
        std::max<ssize_t>(0, ::pread(errors_.get(), text.data(), text.size(), offset))));
    return Failure{fmt::format("`{}` failed: {}", name_, split(trim(text, " \n"), "\n").back()), EIO};
  }

 private:
  void wait() {
    uninterrupted([&] { return ::waitpid(pid_, &status_, 0); });
    pid_ = 0;
  }

  std::string name_;
  pid_t pid_ = 0;
  int status_ = 0;
  Descriptor errors_ = open_anonymous_file();
};

}  // namespace

Result<ByteStream> open_stream(const std::string& path) {
  Descriptor file(path == "-" ? ::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0)
                              : ::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat st{};
  if (file.get() < 0 || ::fstat(file.get(), &st) != 0) return system_failure("read", path);
  if (S_ISDIR(st.st_mode)) return Failure{fmt::format("`{}` is a directory", path), EISDIR};
  return descriptor_stream(std::move(file), path);
}

Result<std::string> read_file(const std::string& path) {
  const auto stream = open_stream(path);
  if (!stream) return stream.failure();
  for (std::string bytes;;) {
    const auto chunk = (*stream)();
    if (!chunk) return chunk.failure();
    if (chunk->empty()) return bytes;
    bytes += *chunk;
  }
}

Result<ByteStream> open_stream(const Directory& directory, const std::string& path) {
  auto file = directory.open_regular(path);
  if (!file) return file.failure();
  return descriptor_stream(std::move(*file), directory.display_path(path));
}

Result<ByteStream> program_stream(const std::vector<std::string>& words) {
  auto ends = open_pipe();
  if (!ends) return system_failure("run", words.front());
  auto output = descriptor_stream(std::move(ends->front()), words.front());
  auto child = std::make_shared<StreamingChild>();
  if (const auto started = child->start(words, ends->back()); !started) return started.failure();
  return ByteStream([child, output = std::move(output)]() -> Result<std::string_view> {
    const auto chunk = output();
    if (!chunk || !chunk->empty()) return chunk;
    if (const auto status = child->finish(); !status) return status.failure();
    return chunk;
  });
}

}  // namespace herdc::platform
