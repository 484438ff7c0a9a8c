#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "compiler/support/base/memory_file_system.h"

/// Helpers for the test runners. I/O errors abort with exit status 2, so that they are not mistaken for test
/// results.
namespace herdc::testing {

/// Prints `why` and exits with status 2.
[[noreturn]] void stop(const std::string& why);

std::string read_file(const std::string& path);
/// Writes a file atomically, so that concurrent runners never read partial contents.
void write_file(const std::string& path, std::string_view bytes, bool executable = false);
bool is_directory(const std::string& path);

/// Reads all regular files below `directory`, except those in the subdirectory `except`.
std::map<std::string, MemoryFileSystem::File> read_tree(const std::string& directory,
                                                        const std::string& except = "");

/// Returns true if HERDC_UPDATE=1 requests rewriting the expected files.
bool update_wanted();

/// Returns instructions for rerunning the test and for accepting its output.
std::string how_to_go_on(char** argv);

/// Splits `text` into lines without terminators.
std::vector<std::string> split_lines(std::string_view text);

/// Returns a herd.lock that pins everything that the standard library uses. The pins of Mesos, Marathon and
/// Chronos are placeholders.
std::string standard_lock(const std::string& repository);

}  // namespace herdc::testing
