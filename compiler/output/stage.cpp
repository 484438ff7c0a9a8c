#include "compiler/output/stage.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <thread>

#include "compiler/output/paths.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/random.h"
#include "compiler/support/platform/system.h"

namespace herdc::output {
namespace {

Status lock(const Directory& directory, int how, LockWait wait) {
  for (int attempt = 1;; ++attempt) {
    if (platform::uninterrupted([&] { return ::flock(directory.fd(), how | LOCK_NB); }) == 0) {
      return success();
    }
    if (errno != EWOULDBLOCK) return platform::system_failure("lock the directory", directory.display_path());
    if (attempt >= wait.attempts) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(wait.milliseconds));
  }
  const auto holder = platform::lock_holder(directory.self());
  return Failure{fmt::format(
      "cannot write to `{}`: it is locked by another process{}; try again when that process has finished",
      directory.display_path(), holder.empty() ? "" : " (" + holder + ")")};
}

/// Gives a clear message for a symbolic link, for which O_DIRECTORY reports only ENOTDIR.
Result<Directory> open_output(const std::string& path) {
  struct stat st{};
  if (::lstat(path.c_str(), &st) == 0 && S_ISLNK(st.st_mode)) {
    return Failure{
        fmt::format(
            "cannot write to `{}`: it is a symbolic link; pass the directory that it points to instead",
            path),
        ELOOP};
  }
  return Directory::open(path);
}

/// Returns false if a failing build removed the directory between our open and flock.
bool still_there(const Directory& directory, const std::string& path) {
  struct stat st{};
  return ::lstat(path.c_str(), &st) == 0 && st.st_ino == directory.self().inode;
}

std::string without_trailing_slashes(std::string path) {
  while (path.size() > 1 && path.back() == '/') path.pop_back();
  return path.empty() ? "." : path;
}

}  // namespace

CreatedDirectories::~CreatedDirectories() {
  for (auto path = paths_.rbegin(); path != paths_.rend(); ++path) ::rmdir(path->c_str());
}

Status CreatedDirectories::create(const std::string& path) {
  auto directories = directories_above(path);
  directories.insert(path);
  for (const auto& directory : directories) {
    if (directory.empty()) continue;  // the root of an absolute path
    if (::mkdir(directory.c_str(), 0755) == 0) {
      paths_.push_back(directory);
    } else if (errno != EEXIST) {
      return platform::system_failure("create the directory", directory);
    }
  }
  return success();
}

Result<LockedOutput> LockedOutput::for_writing(const std::string& named, LockWait wait) {
  const auto path = without_trailing_slashes(named);
  for (;;) {
    CreatedDirectories created;
    if (const auto status = created.create(path); !status) return status.failure();
    auto directory = open_output(path);
    if (!directory) return directory.failure();
    if (const auto status = lock(*directory, LOCK_EX, wait); !status) return status.failure();
    if (still_there(*directory, path)) return LockedOutput(std::move(*directory), std::move(created));
  }
}

Result<LockedOutput> LockedOutput::for_reading(const std::string& named, LockWait wait) {
  auto directory = open_output(without_trailing_slashes(named));
  if (!directory) return directory.failure();
  if (const auto status = lock(*directory, LOCK_SH, wait); !status) return status.failure();
  return LockedOutput(std::move(*directory), {});
}

namespace {

std::string random_name() {
  return ".herdc-" + platform::random_hex(6);
}

bool is_left_over(const std::string& name, const Entry& entry) {
  return is_stage_name(name) && entry.kind == FileKind::directory && entry.mode == 0700 &&
         entry.owner == ::geteuid();
}

}  // namespace

Result<Stage> Stage::create(const Directory& parent) {
  for (;;) {
    const auto name = random_name();
    if (const auto status = parent.create_directory(name, 0700); !status) {
      if (status.failure().error_number == EEXIST) continue;
      (void)parent.remove_directory(name);  // it may have been created before opening it failed
      return status.failure();
    }
    auto directory = parent.open_below(name);
    if (directory) return Stage(parent, name, std::move(*directory));
    (void)parent.remove_directory(name);
    return directory.failure();
  }
}

Stage::Stage(Stage&& other) noexcept
    : parent_(other.parent_),
      name_(std::move(other.name_)),
      directory_(std::move(other.directory_)),
      owned_(std::exchange(other.owned_, false)) {}

Stage::~Stage() {
  if (owned_) (void)parent_->remove_all(name_);  // the next build retries on failure
}

Result<std::vector<std::string>> stale_stages(const Directory& parent) {
  auto names = parent.names();
  if (!names) return names;
  std::vector<std::string> stale;
  for (const auto& name : *names) {
    if (!is_stage_name(name)) continue;
    const auto entry = parent.entry(name);
    if (!entry) return entry.failure();
    if (is_left_over(name, *entry)) stale.push_back(name);
  }
  return stale;
}

ScopedZeroUmask::ScopedZeroUmask() : saved_(::umask(0)) {}
ScopedZeroUmask::~ScopedZeroUmask() {
  ::umask(saved_);
}

}  // namespace herdc::output
