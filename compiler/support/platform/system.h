#pragma once

#include <signal.h>
#include <spawn.h>

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "compiler/support/platform/disk.h"

/// The operations for which Linux has calls of its own. Each has a POSIX fallback with the same guarantees,
/// and system.cpp is the only file that depends on the operating system. Failures are reported in errno.
namespace herdc::platform {

/// Returns whether the calls of Linux are used. Setting HERDC_POSIX forces the fallbacks, so that tests run
/// them.
bool uses_linux_calls();

/// Opens the relative `path` below `directory`, without following a symbolic link or leaving the directory.
Descriptor open_beneath(int directory, const std::string& path, int flags, unsigned mode = 0);
/// Opens a directory like `open_beneath`, only to look up names in it.
Descriptor open_for_lookup(int directory, const std::string& path);

/// Describes the entry `name` of the directory `fd`, or `fd` itself if `name` is empty. Returns false on
/// failure.
bool stat_entry(int fd, const char* name, Entry& entry);

/// Writes a file or a directory to permanent storage. Returns 0 or -1, as fsync(2) does.
int flush_file(int fd);
/// Writes at least everything below `directory` to permanent storage. Returns false on failure.
bool flush_tree(const Directory& directory);

/// Returns the ends of a pipe, for reading and for writing, which no subprocess inherits.
std::optional<std::array<Descriptor, 2>> open_pipe();
/// Opens an empty file that has no name.
Descriptor open_anonymous_file();

/// Starts a program from PATH, as posix_spawnp(3) does. Fails for a Bash that is too old for herdc's scripts.
Result<pid_t> spawn(const std::vector<std::string>& words,
                    const posix_spawn_file_actions_t* actions = nullptr,
                    const posix_spawnattr_t* attributes = nullptr);

/// Returns whether a process has sent the signal, and not the terminal.
bool is_sent_by_process(const siginfo_t& signal);

/// Returns the path of this program, or "" if it is unknown.
std::string own_executable();
/// Returns an identifier that changes with each boot, or "".
std::string boot_id();
/// Describes the process that holds a flock on `entry`, as "process 4711, `herdc`". Returns "" if it is
/// unknown.
std::string lock_holder(const Entry& entry);

}  // namespace herdc::platform
