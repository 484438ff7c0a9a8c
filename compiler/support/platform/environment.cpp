#include "compiler/support/platform/environment.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <iterator>

#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/subprocess.h"
#include "compiler/support/platform/system.h"

namespace herdc::platform {
namespace {

ProgramResult run_program(const std::vector<std::string>& words) {
  return run({words});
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
  std::error_code error;
  const auto here = std::filesystem::current_path(error).string();
  const auto executable = std::filesystem::canonical(own_executable(), error);
  Entry entry;
  if (here.empty() || error || !stat_entry(AT_FDCWD, executable.c_str(), entry)) return {};
  return {fmt::format("{} {} {} {}", entry.device, entry.inode, entry.size, entry.changed), here};
}

}  // namespace

Environment real_environment() {
  return {std::cout,   std::cerr, ::isatty(STDERR_FILENO) == 1, variable, open,
          run_program, seconds,   process_identity(),           input};
}

}  // namespace herdc::platform
