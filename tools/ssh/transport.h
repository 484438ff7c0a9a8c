#pragma once

#include <cerrno>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "compiler/backend/api/deployment.h"
#include "compiler/support/platform/subprocess.h"

namespace herdc::remote {

struct File {
  std::string bytes;
  bool is_executable = false;

  bool operator==(const File&) const = default;
};
/// Files by their relative path.
using Files = std::map<std::string, File>;

/// The files with which a session starts. They are packed once, and sent only to a host that lacks them. They
/// must have no secrets.
struct SharedFiles {
  explicit SharedFiles(Files contents);

  const Files files;
  const std::string archive;  ///< see `pack`; it also has the host's side of the session
  const std::string digest;   ///< of the archive
};

/// A program to run on a host.
struct Command {
  enum class User {
    root,
    docker,  ///< root, or a member of the group `docker`
    any,
  };

  /// The program and its arguments. If there are `files`, the program is the Bash script among them with this
  /// path.
  std::vector<std::string> words;
  /// These exist in a private directory in memory while the program runs. HERD_SECRETS names its `secrets/`.
  Files files = {};
  ByteStream input = {};
  /// If set, receives the output as it arrives. A program without `files` then also ends with its connection.
  platform::LineHandler on_line = {};
  User user = User::root;
  int tolerated_interrupts = 0;  ///< see `platform::Subprocess`
  /// A host must not make herdc wait forever or fill its memory. Only output that is streamed to the user
  /// needs no limits.
  platform::ProgramLimits limits = {.time = std::chrono::minutes(2), .output_bytes = 8u << 20};
  /// If set, the command runs in the host's `Session`, as root, and the program is a script among these
  /// files. Only such a command can have `input`.
  std::shared_ptr<const SharedFiles> shared = {};
};

/// Returns whether a failure of `Transport::run` means that no connection to the host can be made.
inline bool is_unreachable(const Failure& failure) {
  return failure.error_number == EHOSTUNREACH;
}

/// Runs commands on hosts. Tests substitute a fake.
class Transport {
 public:
  virtual ~Transport() = default;

  /// Runs a command and waits for it. Several threads may call this at once.
  ///
  /// Fails if the host cannot be reached, the user cannot become root, the connection is lost or
  /// interrupted, or the answer is incomplete or exceeds its limits. In the last four cases, the program may
  /// still be running.
  virtual Result<platform::ProgramResult> run(const backend::Deployment::Host& host,
                                              const Command& command) = 0;

  /// Returns a Bash command that runs `words` as root on a host that has been reached, with the standard
  /// streams of its caller. It may contain the sudo password.
  virtual std::string shell_command(const backend::Deployment::Host& host,
                                    const std::vector<std::string>& words) = 0;
};

/// Returns the permission bits of a file on a host. Those in `secrets/` are readable only by their owner.
unsigned mode_of(const std::string& path, const File& file);

/// Returns `files` as a gzip-compressed tar archive.
std::string pack(const Files& files);

}  // namespace herdc::remote
