#pragma once

#include <atomic>
#include <list>
#include <mutex>
#include <optional>
#include <semaphore>
#include <set>

#include "tools/ssh/session.h"
#include "tools/ssh/transport.h"

namespace herdc::remote {

struct SshSettings {
  std::vector<std::string> options = {};  ///< for ssh; they take precedence over herdc's and the source's
  std::optional<std::string> sudo_password = {};
};

/// Runs commands through the system's OpenSSH, with the user's configuration, or directly if the host is this
/// machine. Each host has one connection and one `Session`, which no other host or run shares, and which end
/// with this object.
class SshTransport : public Transport {
 public:
  explicit SshTransport(SshSettings settings);
  ~SshTransport() override;

  Result<platform::ProgramResult> run(const backend::Deployment::Host& host, const Command& command) override;
  std::string shell_command(const backend::Deployment::Host& host,
                            const std::vector<std::string>& words) override;
  /// Runs `words` as root on a host that has been reached, with the standard streams of this process. Returns
  /// the exit status. With `has_terminal`, the program gets one too.
  Result<int> attach(const backend::Deployment::Host& host, const std::vector<std::string>& words,
                     bool has_terminal);

 private:
  struct OpenSession {
    std::string host;
    bool has_sent_password = false;
    std::shared_ptr<Session> session;
  };

  /// Returns the command that runs `words` on a host as `user`. With `sends_password`, the first line of its
  /// input must be the sudo password.
  std::vector<std::string> on_host(const backend::Deployment::Host& host, Command::User user,
                                   bool sends_password, std::vector<std::string> words) const;
  /// Works like `on_host`, for a program that gets the standard streams of its caller. The command drops what
  /// the login prints. With `has_terminal`, the program gets one too.
  std::vector<std::string> attached_on_host(const backend::Deployment::Host& host, Command::User user,
                                            bool sends_password, std::vector<std::string> words,
                                            bool has_terminal = false) const;
  /// Runs a command that needs no session, with an SSH command of its own.
  Attempt run_alone(const backend::Deployment::Host& host, const Command& command, bool sends_password);
  /// Returns the host's session, and whether it is new. Opens one unless there is one that accepts `command`.
  std::pair<std::shared_ptr<Session>, bool> session_for(const backend::Deployment::Host& host,
                                                        const Command& command, bool sends_password);
  /// Runs a command in the host's session, or in a new one if that turns out to have ended.
  Attempt run_in_session(const backend::Deployment::Host& host, const Command& command, bool sends_password);
  Attempt attempt(const backend::Deployment::Host& host, const Command& command, bool sends_password);
  /// Works like `attempt`, but repeats a login that a server may have dropped because of concurrent ones.
  Attempt attempt_with_retries(const backend::Deployment::Host& host, const Command& command,
                               bool sends_password);

  SshSettings settings_;
  platform::TemporaryDirectory sockets_;
  std::atomic<int> running_ = 0;         ///< the number of first attempts in progress
  std::counting_semaphore<> retries_;    ///< limits the number of concurrent retries
  std::mutex mutex_;                     ///< guards the members below
  std::set<std::string> need_password_;  ///< the hosts whose sudo needs it; no other receives it
  std::list<OpenSession> sessions_;      ///< the one that was used last comes first
};

/// The values of the keywords of ssh_config(5), by their lowercase names.
using SshConfig = std::map<std::string, std::string>;

/// Returns the settings with which ssh would connect. `hostkeyalias` is the name in known_hosts.
SshConfig effective_ssh_config(const model::SshTarget& target, const SshSettings& settings);
/// Returns the name that a host has in known_hosts unless it has an alias.
std::string default_host_key_name(SshConfig config);

/// The key that a host presents.
struct HostKey {
  std::string entries;      ///< in the format of known_hosts
  std::string fingerprint;  ///< "SHA256:…"
  std::string type;         ///< "ED25519"
};

/// Fetches the key of a host, without logging in and without changing known_hosts.
Result<HostKey> fetch_host_key(const model::SshTarget& target, const SshSettings& settings);

/// Replaces the entries of a host in the user's known_hosts with `key`.
Status trust_host_key(const model::SshTarget& target, const SshSettings& settings, const HostKey& key);

}  // namespace herdc::remote
