#include "compiler/support/platform/system.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <climits>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <sstream>

#if defined(__linux__)
#include <linux/openat2.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#elif defined(__APPLE__)
#include <mach-o/dyld.h>
#endif

#include "compiler/support/base/text.h"

extern char** environ;

namespace herdc::platform {
namespace {

FileKind kind_of(unsigned mode) {
  if (S_ISREG(mode)) return FileKind::regular;
  if (S_ISDIR(mode)) return FileKind::directory;
  return S_ISLNK(mode) ? FileKind::symlink : FileKind::other;
}

/// Does what `open_beneath` does, one component at a time. Rejects all absolute paths and each `..`.
Descriptor open_by_components(int directory, const std::string& path, int flags, unsigned mode) {
  const auto slash = path.find('/');
  const auto name = path.substr(0, slash);
  if (slash == 0 || name == "..") {
    errno = EXDEV;
    return Descriptor(-1);
  }
  const bool is_last = slash == std::string::npos;
  const int own_flags = (is_last ? flags : O_RDONLY | O_DIRECTORY) | O_NOFOLLOW | O_CLOEXEC;
  Descriptor fd(uninterrupted([&] { return ::openat(directory, name.c_str(), own_flags, mode); }));
  if (fd.get() >= 0) {
    return is_last ? std::move(fd) : open_by_components(fd.get(), path.substr(slash + 1), flags, mode);
  }
  // With O_DIRECTORY, a link is reported like any other file.
  if (struct stat status{}; errno == ENOTDIR) {
    if (::fstatat(directory, name.c_str(), &status, AT_SYMLINK_NOFOLLOW) == 0 && S_ISLNK(status.st_mode)) {
      errno = ELOOP;
    }
  }
  return fd;
}

/// Calls fsync(2) for each file and directory below `directory`, and then for itself. Skips unreadable
/// entries, which herdc cannot have written.
bool fsync_tree(const Directory& directory) {
  const auto names = directory.names();
  if (!names) return false;
  for (const auto& name : *names) {
    Entry entry;
    if (!stat_entry(directory.fd(), name.c_str(), entry)) return false;
    if (entry.kind == FileKind::directory) {
      const auto below = directory.open_below(name);
      if (below ? !fsync_tree(*below) : errno != EACCES) return false;
    } else if (entry.kind == FileKind::regular) {
      const auto file = directory.open_regular(name);
      if (file ? uninterrupted([&] { return ::fsync(file->get()); }) != 0 : errno != EACCES) return false;
    }
  }
  return uninterrupted([&] { return ::fsync(directory.fd()); }) == 0;
}

/// Held from the creation of a descriptor until it has FD_CLOEXEC, and while a subprocess is started.
std::mutex inheritance;

Result<pid_t> start(std::vector<std::string> words, const posix_spawn_file_actions_t* actions,
                    const posix_spawnattr_t* attributes) {
  std::vector<char*> arguments;
  for (auto& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  pid_t pid = 0;
  const std::lock_guard lock(inheritance);
  errno = ::posix_spawnp(&pid, arguments[0], actions, attributes, arguments.data(), environ);
  if (errno != 0) return system_failure("run", words.front());
  return pid;
}

/// macOS has Bash 3.2, which lacks associative arrays among much else.
bool is_bash_too_old() {
  const auto pid = start({"bash", "-c", "((BASH_VERSINFO[0] >= 5))"}, nullptr, nullptr);
  int status = 0;
  return pid && uninterrupted([&] { return ::waitpid(*pid, &status, 0); }) == *pid && WIFEXITED(status) &&
         WEXITSTATUS(status) == 1;
}

}  // namespace

bool uses_linux_calls() {
#ifdef __linux__
  static const bool is_forced = std::getenv("HERDC_POSIX") != nullptr;
  return !is_forced;
#else
  return false;
#endif
}

Descriptor open_beneath(int directory, const std::string& path, int flags, unsigned mode) {
#ifdef __linux__
  if (uses_linux_calls()) {
    open_how how{};
    how.flags = static_cast<std::uint64_t>(flags | O_CLOEXEC);
    how.mode = mode;
    how.resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS;
    const auto fd =
        uninterrupted([&] { return ::syscall(SYS_openat2, directory, path.c_str(), &how, sizeof how); });
    // Linux before 5.6, QEMU 7.2 and some sandboxes lack the call.
    if (fd >= 0 || errno != ENOSYS) return Descriptor(static_cast<int>(fd));
  }
#endif
  return open_by_components(directory, path, flags, mode);
}

Descriptor open_for_lookup(int directory, const std::string& path) {
#ifdef __linux__
  if (uses_linux_calls()) return open_beneath(directory, path, O_PATH | O_DIRECTORY);
#endif
  return open_beneath(directory, path, O_RDONLY | O_DIRECTORY);
}

bool stat_entry(int fd, const char* name, Entry& entry) {
  constexpr std::int64_t nanoseconds = 1'000'000'000;
#ifdef __linux__
  if (uses_linux_calls()) {
    struct statx st{};
    constexpr int flags = AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH | AT_NO_AUTOMOUNT;
    if (uninterrupted([&] { return ::statx(fd, name, flags, STATX_BASIC_STATS, &st); }) != 0) return false;
    entry = {kind_of(st.stx_mode),
             st.stx_mode & 07777u,
             st.stx_uid,
             st.stx_size,
             st.stx_ino,
             makedev(st.stx_dev_major, st.stx_dev_minor),
             (st.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0,
             st.stx_ctime.tv_sec * nanoseconds + st.stx_ctime.tv_nsec};
    return true;
  }
#endif
  struct stat st{};
  struct stat parent{};
  if (uninterrupted([&] {
        return *name == '\0' ? ::fstat(fd, &st) : ::fstatat(fd, name, &st, AT_SYMLINK_NOFOLLOW);
      }) != 0) {
    return false;
  }
#ifdef __APPLE__
  const auto changed = st.st_ctimespec;
#else
  const auto changed = st.st_ctim;
#endif
  // Without bind mounts, a mount point is a directory on another device than its parent.
  const bool is_mount_point = S_ISDIR(st.st_mode) &&
                              ::fstatat(fd, *name == '\0' ? ".." : ".", &parent, 0) == 0 &&
                              parent.st_dev != st.st_dev;
  entry = {kind_of(st.st_mode), st.st_mode & 07777u,
           st.st_uid,           static_cast<std::uint64_t>(st.st_size),
           st.st_ino,           static_cast<std::uint64_t>(st.st_dev),
           is_mount_point,      changed.tv_sec * nanoseconds + changed.tv_nsec};
  return true;
}

int flush_file(int fd) {
#ifdef __APPLE__
  // Only this empties the cache of the drive, and not all file systems have it. Source: fsync(2) of macOS.
  if (::fcntl(fd, F_FULLFSYNC) == 0) return 0;
#endif
  return uninterrupted([&] { return ::fsync(fd); });
}

bool flush_tree(const Directory& directory) {
#ifdef __linux__
  if (uses_linux_calls()) return uninterrupted([&] { return ::syncfs(directory.fd()); }) == 0;
#endif
  // The name of the directory is stored in its parent.
  const auto parent = Descriptor(::openat(directory.fd(), "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return parent.get() >= 0 && fsync_tree(directory) && flush_file(parent.get()) == 0;
}

std::optional<std::array<Descriptor, 2>> open_pipe() {
  int ends[2];
  const std::lock_guard lock(inheritance);
  if (::pipe(ends) != 0) return std::nullopt;
  for (const int end : ends) ::fcntl(end, F_SETFD, FD_CLOEXEC);
  return std::array{Descriptor(ends[0]), Descriptor(ends[1])};
}

Descriptor open_anonymous_file() {
#ifdef __linux__
  if (uses_linux_calls()) return Descriptor(::memfd_create("herdc", MFD_CLOEXEC));
#endif
  std::error_code ignored;
  auto path = (std::filesystem::temp_directory_path(ignored) / "herdc-XXXXXX").string();
  Descriptor file(::mkostemp(path.data(), O_CLOEXEC));
  if (file.get() >= 0) ::unlink(path.c_str());
  return file;
}

Result<pid_t> spawn(const std::vector<std::string>& words, const posix_spawn_file_actions_t* actions,
                    const posix_spawnattr_t* attributes) {
  if (words.front() == "bash" && !uses_linux_calls()) {
    if (static const bool is_too_old = is_bash_too_old(); is_too_old) {
      return Failure{
          "this command needs Bash 5 or later as `bash` in PATH; on macOS, run `brew install bash`, or use "
          "herdc's container image",
          ENOEXEC};
    }
  }
  return start(words, actions, attributes);
}

bool is_sent_by_process(const siginfo_t& signal) {
#ifdef __linux__
  if (uses_linux_calls()) {
    return signal.si_code != SI_KERNEL;  // a process outside the PID namespace has no ID
  }
#endif
  return signal.si_pid != 0;
}

std::string own_executable() {
#ifdef __APPLE__
  char path[PATH_MAX];
  std::uint32_t size = sizeof path;
  return ::_NSGetExecutablePath(path, &size) == 0 ? path : "";
#else
  return "/proc/self/exe";
#endif
}

std::string boot_id() {
  std::string id;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> id;
  return id;
}

// Source: proc(5), /proc/locks.
std::string lock_holder(const Entry& entry) {
  std::ifstream locks("/proc/locks");
  const auto suffix = fmt::format(":{}", entry.inode);
  for (std::string line; std::getline(locks, line);) {
    std::istringstream words(line);  // "1: FLOCK  ADVISORY  WRITE 4711 fe:00:131073 0 EOF"
    std::string number, kind, advisory, access, process, file;
    words >> number >> kind >> advisory >> access >> process >> file;
    if (kind != "FLOCK" || !file.ends_with(suffix)) continue;
    std::string name = "?";
    std::ifstream(fmt::format("/proc/{}/comm", process)) >> name;
    return fmt::format("process {}, `{}`", process, printable(name));
  }
  return "";
}

}  // namespace herdc::platform
