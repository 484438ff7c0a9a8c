#pragma once

#include <string>
#include <vector>

#include "compiler/support/base/byte_stream.h"
#include "compiler/support/platform/disk.h"

/// Input that is too large for memory. Every failure of these streams has a nonzero `error_number`.
namespace herdc::platform {

/// Opens a file or a named pipe, or standard input if `path` is "-". Fails with EISDIR for a directory.
Result<ByteStream> open_stream(const std::string& path);

/// Reads all of `open_stream(path)`.
Result<std::string> read_file(const std::string& path);

/// Opens the regular file at the relative `path`, without following symbolic links.
Result<ByteStream> open_stream(const Directory& directory, const std::string& path);

/// Starts a program from PATH without a shell, and returns its standard output.
///
/// If the program fails, the stream ends in a failure with the last line of its standard error. Destroying
/// the stream before its end terminates the program.
Result<ByteStream> program_stream(const std::vector<std::string>& words);

}  // namespace herdc::platform
