#include "tools/ssh/ssh.h"

#include <fmt/format.h>
#include <herdc/embedded_become_script.h>
#include <herdc/embedded_become_with_password_script.h>
#include <herdc/embedded_skip_login_script.h>
#include <herdc/embedded_start_script.h>
#include <herdc/embedded_start_session_script.h>

#include <filesystem>
#include <fstream>

#include "compiler/formats/artifact/advice.h"
#include "compiler/formats/artifact/shell_words.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/streams.h"

namespace herdc::remote {
namespace {

using Words = std::vector<std::string>;
namespace fs = std::filesystem;

/// The exit status of ssh for its own errors. Source: OpenSSH 9.2, ssh(1).
constexpr int ssh_failed = 255;
/// A server, such as a jump host, starts to drop connections once 10 are logging in. Source: sshd_config(5),
/// `MaxStartups`.
constexpr int safe_logins = 8;
/// The line that follows the standard error of a command that has succeeded. The exit status alone does not
/// prove that, because it passes through sudo and the login shell.
constexpr std::string_view success_marker = "herd:succeeded";
/// A session takes three descriptors, and a process may usually have 1,024. Beyond this number, the session
/// that was used least recently is closed, and opened again when it is needed.
constexpr std::size_t max_sessions = 250;

const std::string& sudo_password(const SshSettings& settings) {
  HERDC_ASSERT(settings.sudo_password.has_value(), "a password is sent only if the user has given one");
  return *settings.sudo_password;
}

/// Returns the parent for the temporary directory of the control sockets. A socket's path is limited to 90
/// bytes, and ssh expands `%` and `$` in it.
std::string socket_parent() {
  const auto preferred = fs::temp_directory_path().string();
  return Regex(R"([\w/.-]{1,55})").matches(preferred) ? preferred : "/tmp";
}

/// Returns an ssh command without its remote part. ssh uses the first value of each option, so the user can
/// override all but `forced`.
Words ssh_words(const model::SshTarget& target, const SshSettings& settings, const Words& forced) {
  Words words = {"ssh", "-T"};
  words.insert(words.end(), forced.begin(), forced.end());
  words.insert(words.end(), settings.options.begin(), settings.options.end());
  // Unknown host keys are refused, a dead connection is detected within 30 seconds, and a host gets no access
  // to the user's agent, display or forwarded ports.
  words.insert(words.end(), {"-oStrictHostKeyChecking=yes", "-oConnectTimeout=10", "-oServerAliveInterval=10",
                             "-oServerAliveCountMax=3", "-oForwardAgent=no", "-oForwardX11=no",
                             "-oClearAllForwardings=yes", "-oRemoteCommand=none",
                             "-oPasswordAuthentication=no", "-oKbdInteractiveAuthentication=no"});
  if (!target.user.empty()) words.push_back("-oUser=" + target.user);
  if (target.port) words.push_back(fmt::format("-oPort={}", *target.port));
  if (!target.jump_host.empty()) words.push_back("-oProxyJump=" + target.jump_host);
  words.insert(words.end(), {"--", target.host});
  return words;
}

/// Returns a script of scripts/ as one line, because csh, which may be the login shell, accepts no newline in
/// a word. Comments must have their own lines.
std::string on_one_line(std::string_view script) {
  static const Regex continues(R"(.*(; then|else|[{&]))");
  std::string result;
  for (const auto& indented : split(script, "\n")) {
    const std::string line(trim(indented, " "));
    if (!line.empty() && !line.starts_with('#')) result += line + (continues.matches(line) ? " " : "; ");
  }
  return result;
}

/// Returns the script that runs its arguments as `user`.
std::string privilege_script(Command::User user, bool sends_password) {
  if (user == Command::User::any) return R"(exec "$@")";
  if (sends_password) return on_one_line(embedded::become_with_password_script.front().bytes);
  return fmt::format("group={}; {}", user == Command::User::docker ? "docker" : "",
                     on_one_line(embedded::become_script.front().bytes));
}

/// Returns the script that runs the words of a command without a session.
std::string command_script(const Command& command) {
  const auto* mode_without_files = command.on_line ? "stream" : "plain";
  return fmt::format("marker={} success={} mode={} parent={}; {}", start_marker, success_marker,
                     command.files.empty() ? mode_without_files : "files",
                     command.user == Command::User::root ? "/run" : "/dev/shm",
                     on_one_line(embedded::start_script.front().bytes));
}

/// Returns the script that starts a session.
std::string session_script(const SharedFiles& shared) {
  return fmt::format("marker={} parent=/run size={} digest={}; {}", start_marker, shared.archive.size(),
                     shared.digest, on_one_line(embedded::start_session_script.front().bytes));
}

/// Returns whether a command has failed before its start, and not because herdc has given up on it.
bool can_repeat(const Attempt& attempt, const Command& command) {
  return !attempt.has_started && attempt.result.exit_code != platform::exceeded_limit &&
         platform::InterruptCounter::count() <= command.tolerated_interrupts;
}

/// Removes the success marker from `errors`. Returns whether there was one.
bool remove_success_marker(std::string& errors) {
  const auto line = std::string(success_marker) + "\n";
  const auto marker = errors.rfind(line);
  if (marker != std::string::npos) errors.erase(marker, line.size());
  return marker != std::string::npos;
}

std::string exec_line(const Words& words) {
  std::string line = "exec";
  for (const auto& word : words) line += " " + artifact::posix_word(word);
  return line;
}

std::string last_line(std::string_view text) {
  text = trim(text, " \r\n");
  return std::string(text.substr(text.rfind('\n') + 1));
}

/// Explains an error of ssh, which has one exit status for all of them.
Failure explain_ssh_error(const backend::Deployment::Host& host, const std::string& errors) {
  const auto says = [&](std::string_view text) { return errors.find(text) != std::string::npos; };
  const auto address = host.ssh.host + (host.ssh.jump_host.empty() ? "" : " (or its jump host)");
  if (says("HOST IDENTIFICATION HAS CHANGED")) {
    return {artifact::advice(
        "the host key of {} has changed; find out why, and pass `--accept-new-host {}` if the host was "
        "reinstalled",
        address, host.name)};
  }
  if (says("Host key verification failed")) {
    return {artifact::advice(
        "the host key of {} is unknown; pass `--accept-new-host {}` to `herdc deploy`, or connect once with "
        "ssh",
        address, host.name)};
  }
  if (says("Permission denied")) {
    return {address + " rejected the SSH key; check `ssh.user`, and use ssh-add or --identity-file"};
  }
  return {"unreachable: " + (errors.empty() ? "the connection was lost" : last_line(errors)), EHOSTUNREACH};
}

}  // namespace

SshTransport::SshTransport(SshSettings settings)
    : settings_(std::move(settings)), sockets_(socket_parent()), retries_(safe_logins) {}

SshTransport::~SshTransport() {
  std::vector open(std::move_iterator(sessions_.begin()), std::move_iterator(sessions_.end()));
  platform::for_each_concurrently(open.size(), open.size(), [&](std::size_t i) { open[i].session.reset(); });

  Words paths;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(sockets_.path(), ignored)) paths.push_back(entry.path());
  const int interrupts = platform::InterruptCounter::count();
  platform::for_each_concurrently(paths.size(), safe_logins, [&](std::size_t i) {
    platform::run({.words = {"ssh", "-F", "/dev/null", "-S", paths[i], "-O", "exit", "unused"},
                   .tolerated_interrupts = interrupts});
  });
}

Words SshTransport::on_host(const backend::Deployment::Host& host, Command::User user, bool sends_password,
                            Words words) const {
  words.insert(words.begin(), {"sh", "-c", privilege_script(user, sends_password), "herd"});
  if (host.ssh.is_local) return words;
  // The socket is named after the host, because two hosts behind different jump hosts can have one address.
  auto ssh = ssh_words(host.ssh, settings_,
                       {"-oControlMaster=auto", "-oControlPersist=300",
                        fmt::format("-oControlPath={}/{:.16}", sockets_.path(), sha256(host.name))});
  ssh.push_back(exec_line(words));
  return ssh;
}

Words SshTransport::attached_on_host(const backend::Deployment::Host& host, Command::User user,
                                     bool sends_password, Words words, bool has_terminal) const {
  if (host.ssh.is_local) return on_host(host, user, sends_password, std::move(words));
  // A terminal joins both streams, so it gets only one marker.
  const auto announce = fmt::format(R"(echo {0}; [ -t 1 ] || echo {0} >&2; exec "$@")", start_marker);
  words.insert(words.begin(), {"sh", "-c", announce, "herd"});
  auto ssh = on_host(host, user, sends_password, std::move(words));
  // These options follow "ssh -T", which they override.
  if (has_terminal) ssh.insert(ssh.begin() + 2, {"-tt", "-q", "-e", "none"});
  const auto filter = fmt::format("marker={}\n{}", start_marker, embedded::skip_login_script.front().bytes);
  ssh.insert(ssh.begin(), {"bash", "-c", filter, "herd"});
  return ssh;
}

std::string SshTransport::shell_command(const backend::Deployment::Host& host, const Words& words) {
  const std::lock_guard lock(mutex_);
  const bool sends_password = need_password_.contains(host.name);
  const auto line = exec_line(attached_on_host(host, Command::User::root, sends_password, words));
  if (!sends_password) return line;
  return fmt::format("{} < <(printf '%s\\n' {}; exec cat)", line,
                     artifact::posix_word(sudo_password(settings_)));
}

Result<int> SshTransport::attach(const backend::Deployment::Host& host, const Words& words,
                                 bool has_terminal) {
  auto command = words;
  command.insert(command.begin(), {"env", "HERD_CALLER=herdc"});
  const bool needs_password = need_password_.contains(host.name);
  if (needs_password && !has_terminal) {  // the password must not be an argument
    const platform::TemporaryDirectory directory(platform::memory_directory());
    const auto script = directory.path() + "/attach";
    if (auto written = platform::replace_cache_file(script, shell_command(host, command)); !written) {
      return written.failure();
    }
    return platform::run_attached({"bash", script});
  }
  if (needs_password) command.insert(command.begin(), "sudo");  // it asks on the terminal
  const auto user = needs_password ? Command::User::any : Command::User::root;
  return platform::run_attached(attached_on_host(host, user, false, command, has_terminal));
}

Attempt SshTransport::run_alone(const backend::Deployment::Host& host, const Command& command,
                                bool sends_password) {
  HERDC_ASSERT(!command.input, "only a session carries input");
  const auto password = sends_password ? sudo_password(settings_) + "\n" : "";
  const auto archive = command.files.empty() ? "" : pack(command.files);
  Words words = {"sh", "-c", command_script(command), "herd"};
  words.insert(words.end(), command.words.begin(), command.words.end());
  platform::Subprocess program{.words = on_host(host, command.user, sends_password, words),
                               .input = {stream_of(password), stream_of(archive)},
                               .keeps_input_open = command.on_line && command.files.empty(),
                               .blocks_sigint = command.user != Command::User::any,
                               .tolerated_interrupts = command.tolerated_interrupts,
                               .limits = command.limits};

  Attempt attempt;
  std::string early_errors;
  bool has_log_started = false;
  bool has_succeeded = false;
  if (command.on_line) {
    program.on_line = [&](bool is_stderr, std::string_view line) {
      auto& has_started = is_stderr ? has_log_started : attempt.has_started;
      if (is_stderr && has_started && line.ends_with(success_marker)) {
        has_succeeded = true;
        line.remove_suffix(success_marker.size());
        if (line.empty()) return;
      }
      if (has_started) return command.on_line(is_stderr, line);
      has_started = line.ends_with(start_marker);
      if (is_stderr && early_errors.size() < 65536) early_errors.append(line).append("\n");
    };
  }
  attempt.result = platform::run(std::move(program));
  const int status = attempt.result.exit_code;
  if (status == platform::exceeded_limit) return attempt;

  if (!has_log_started) attempt.result.errors += early_errors;
  attempt.has_started |= skip_login(attempt.result.output);
  skip_login(attempt.result.errors);
  has_succeeded |= remove_success_marker(attempt.result.errors);
  attempt.has_logged_in = attempt.has_started;
  attempt.has_answer = attempt.has_started && status != ssh_failed && (status != 0 || has_succeeded);
  return attempt;
}

std::pair<std::shared_ptr<Session>, bool> SshTransport::session_for(const backend::Deployment::Host& host,
                                                                    const Command& command,
                                                                    bool sends_password) {
  std::list<OpenSession> closing;  // outlives the lock, because closing a session waits for its host
  const std::lock_guard lock(mutex_);
  const auto found = std::ranges::find(sessions_, host.name, &OpenSession::host);
  if (found != sessions_.end()) {
    const bool is_usable = found->has_sent_password == sends_password && found->session->accepts(command);
    auto& destination = is_usable ? sessions_ : closing;
    destination.splice(destination.begin(), sessions_, found);
    if (is_usable) return {sessions_.front().session, false};
  }
  if (sessions_.size() >= max_sessions) closing.splice(closing.end(), sessions_, std::prev(sessions_.end()));

  const Words words = {"sh", "-c", session_script(*command.shared), "herd", command.words.front()};
  const auto password = sends_password ? sudo_password(settings_) + "\n" : "";
  auto session = std::make_shared<Session>(on_host(host, Command::User::root, sends_password, words),
                                           password, command.shared);
  sessions_.push_front({host.name, sends_password, session});
  return {std::move(session), true};
}

Attempt SshTransport::run_in_session(const backend::Deployment::Host& host, const Command& command,
                                     bool sends_password) {
  while (true) {
    const auto [session, is_new] = session_for(host, command, sends_password);
    auto attempt = session->run(command);
    if (!session->accepts(command)) {
      const std::lock_guard lock(mutex_);
      sessions_.remove_if([&](const OpenSession& open) { return open.session == session; });
    }
    if (is_new || !can_repeat(attempt, command)) return attempt;
  }
}

Attempt SshTransport::attempt(const backend::Deployment::Host& host, const Command& command,
                              bool sends_password) {
  if (command.shared) return run_in_session(host, command, sends_password);
  return run_alone(host, command, sends_password);
}

Attempt SshTransport::attempt_with_retries(const backend::Deployment::Host& host, const Command& command,
                                           bool sends_password) {
  const int running_at_start = ++running_;
  auto last = attempt(host, command, sends_password);
  const int running_at_end = running_--;
  if (running_at_start <= safe_logins && running_at_end <= safe_logins) return last;
  for (int retry = 1; retry <= 2 && can_repeat(last, command) && last.result.exit_code == ssh_failed;
       ++retry) {
    platform::pause(std::chrono::seconds(retry));
    retries_.acquire();
    last = attempt(host, command, sends_password);
    retries_.release();
  }
  return last;
}

Result<platform::ProgramResult> SshTransport::run(const backend::Deployment::Host& host,
                                                  const Command& command) {
  std::unique_lock lock(mutex_);
  const bool sends_password = need_password_.contains(host.name);
  lock.unlock();

  auto last = attempt_with_retries(host, command, sends_password);
  const bool has_sudo_refused =
      can_repeat(last, command) && !last.has_logged_in && last.result.exit_code != ssh_failed;
  if (has_sudo_refused && !sends_password && settings_.sudo_password) {
    last = attempt(host, command, true);
    lock.lock();
    if (last.has_logged_in) need_password_.insert(host.name);
    lock.unlock();
  }

  const auto& [status, output, errors] = last.result;
  if (platform::InterruptCounter::count() > command.tolerated_interrupts) return Failure{"interrupted"};
  if (last.has_answer) return std::move(last.result);
  if (status == platform::exceeded_limit) return Failure{errors};
  if (status == ssh_failed) {
    return last.has_started ? Failure{"the connection was lost"} : explain_ssh_error(host, errors);
  }
  if (last.has_logged_in && status != 0) {
    return Failure{errors.empty() ? "the connection was lost" : last_line(errors)};
  }
  if (status == 0) {
    return Failure{"the command has ended without its answer; check sudo and the login scripts of the host"};
  }
  return Failure{fmt::format(
      "cannot become root: {}; allow sudo for this user, {}, or set `ssh.user` to \"root\"",
      last_line(errors), settings_.sudo_password ? "check the password" : "pass --ask-sudo-password")};
}

// ssh-keyscan knows neither jump hosts nor the user's configuration. ssh records the key before it logs in.
Result<HostKey> fetch_host_key(const model::SshTarget& target, const SshSettings& settings) {
  const platform::TemporaryDirectory directory(socket_parent());
  const auto path = directory.path() + "/known_hosts";
  auto words = ssh_words(target, settings,
                         {"-oUserKnownHostsFile=" + path, "-oGlobalKnownHostsFile=/dev/null",
                          "-oStrictHostKeyChecking=accept-new", "-oUpdateHostKeys=no", "-oControlPath=none",
                          "-oPreferredAuthentications=none"});
  words.emplace_back("true");
  const auto login = platform::run({.words = words, .limits = Command{}.limits});
  // The output is "BITS FINGERPRINT HOST (TYPE)".
  const auto fields = split(last_line(platform::run({{"ssh-keygen", "-l", "-f", path}}).output), " ");
  if (fields.size() < 4) return Failure{"cannot get the host key: " + last_line(login.errors)};
  std::ifstream file(path);
  return HostKey{
      {std::istreambuf_iterator<char>(file), {}}, fields[1], std::string(trim(fields.back(), "()"))};
}

std::string default_host_key_name(SshConfig config) {
  return config["port"] == "22" ? config["hostname"]
                                : fmt::format("[{}]:{}", config["hostname"], config["port"]);
}

SshConfig effective_ssh_config(const model::SshTarget& target, const SshSettings& settings) {
  SshConfig config;
  for (const auto& line : split(platform::run({ssh_words(target, settings, {"-G"})}).output, "\n")) {
    config[line.substr(0, line.find(' '))] = line.substr(line.find(' ') + 1);
  }
  config.try_emplace("hostkeyalias", default_host_key_name(config));
  return config;
}

Status trust_host_key(const model::SshTarget& target, const SshSettings& settings, const HostKey& key) {
  auto config = effective_ssh_config(target, settings);
  const auto paths = split(config["userknownhostsfile"], " ");
  std::error_code ignored;
  for (const auto& path : paths) {
    if (!fs::is_regular_file(path, ignored)) continue;
    if (const auto removal = platform::run({{"ssh-keygen", "-R", config["hostkeyalias"], "-f", path}});
        removal.exit_code != 0) {
      return Failure{
          fmt::format("cannot remove the old host key from {}: {}", path, last_line(removal.errors))};
    }
  }
  if (const auto parent = fs::path(paths.front()).parent_path(); fs::create_directory(parent, ignored)) {
    fs::permissions(parent, fs::perms::owner_all, ignored);
  }
  const auto known = platform::read_file(paths.front());
  std::ofstream file(paths.front(), std::ios::app);
  if (known && !known->empty() && !known->ends_with('\n')) file << '\n';
  return file << key.entries << std::flush ? success() : platform::system_failure("write", paths.front());
}

}  // namespace herdc::remote
