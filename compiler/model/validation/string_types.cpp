#include "compiler/model/validation/string_types.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>

#include "compiler/model/validation/declared_names.h"
#include "compiler/model/validation/host_pattern.h"
#include "compiler/model/validation/http_types.h"
#include "compiler/model/validation/mesos_types.h"
#include "compiler/support/base/cron.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

using schema::Scalar;

bool all_of(std::string_view text, bool (*valid)(char)) {
  return std::all_of(text.begin(), text.end(), valid);
}
bool is_hex(char c) {
  return is_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
}
bool is_word(char c) {
  return is_letter(c) || is_digit(c) || c == '_' || c == '.' || c == '-';
}

bool matches(std::string_view text, const Regex& grammar) {
  return text.size() <= 1024 && grammar.matches(text);
}

/// Returns whether `text` is a decimal number up to `most`, without leading zeros.
bool is_number_up_to(std::string_view text, unsigned most) {
  if (text.empty() || text.size() > 5 || !all_of(text, is_digit) || (text.size() > 1 && text[0] == '0')) {
    return false;
  }
  unsigned value = 0;
  for (const char c : text) value = value * 10 + static_cast<unsigned>(c - '0');
  return value <= most;
}

/// Returns whether `text` contains a shell-style variable such as `${NAME}`.
bool contains_variable(std::string_view text) {
  for (auto at = text.find("${"); at != std::string_view::npos; at = text.find("${", at + 2)) {
    const auto end = text.find('}', at);
    if (end == std::string_view::npos) return false;
    const auto name = text.substr(at + 2, end - at - 2);
    if (!name.empty() &&
        all_of(name, [](char c) { return is_letter(c) || is_digit(c) || c == '_' || c == '.'; })) {
      return true;
    }
  }
  return false;
}

std::string validate_path(std::string_view text) {
  if (!text.starts_with('/')) return "it must start with `/`";
  if (text.size() > 4095) return "it is longer than 4095 bytes";
  if (std::any_of(text.begin(), text.end(),
                  [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7F; })) {
    return "it contains a control character";
  }
  if (text.find("//") != std::string_view::npos) return "it contains an empty component";
  if (contains_variable(text)) return "`${…}` is not interpolated";
  for (const auto& part : split(text, "/")) {
    if (part == "." || part == "..") return fmt::format("it must not contain `{}`", part);
  }
  if (text.size() > 1 && text.ends_with('/')) return "it must not end with `/`";
  return "";
}

std::string validate_address(std::string_view text) {
  if (text.find(':') != std::string_view::npos) return "only IPv4 is supported, such as 10.0.0.1";
  const auto parts = split(text, ".");
  const bool valid = parts.size() == 4 && std::all_of(parts.begin(), parts.end(),
                                                      [](const auto& p) { return is_number_up_to(p, 255); });
  return valid ? "" : "write four numbers from 0 to 255 without leading zeros, such as 10.0.0.1";
}

std::string validate_host_address(std::string_view text) {
  return is_dns_name(text) ? validate_domain(text) : validate_address(text);
}

std::string validate_public_address(std::string_view text) {
  if (text.find(':') == std::string_view::npos) return validate_host_address(text);
  in6_addr parsed;
  const bool is_valid = text.find('\0') == std::string_view::npos &&
                        ::inet_pton(AF_INET6, std::string(text).c_str(), &parsed) == 1;
  return is_valid ? "" : "write an IPv6 address without brackets, such as 2001:db8::1";
}

/// Rejects a network address with host bits set, which is probably not what the user intended.
std::string validate_network(std::string_view address, unsigned bits) {
  std::uint64_t number = 0;
  for (const auto& part : split(address, ".")) number = number * 256 + std::stoul(part);
  const std::uint64_t hosts = std::uint64_t{1} << (32 - bits);
  if (number % hosts == 0) return "";
  const auto network = number - number % hosts;
  return fmt::format("it has host bits set; the network is {}.{}.{}.{}/{}", network >> 24,
                     network >> 16 & 255, network >> 8 & 255, network & 255, bits);
}

std::string validate_cidr(std::string_view text) {
  if (text.find(':') != std::string_view::npos) return "only IPv4 is supported, such as 10.0.0.0/16";
  const auto slash = text.find('/');
  if (slash == std::string_view::npos) return "use CIDR notation, such as 10.0.0.0/16";
  if (!is_number_up_to(text.substr(slash + 1), 32)) return "the prefix length must be from 0 to 32";
  if (auto problem = validate_address(text.substr(0, slash)); !problem.empty()) return problem;
  return validate_network(text.substr(0, slash),
                          static_cast<unsigned>(std::stoul(std::string(text.substr(slash + 1)))));
}

std::string validate_client_network(std::string_view text) {
  return text == "cluster" ? "" : validate_cidr(text);
}

std::string validate_mac(std::string_view text) {
  const auto parts = split(text, ":");
  const bool valid = parts.size() == 6 && std::all_of(parts.begin(), parts.end(), [](const auto& p) {
                       return p.size() == 2 && all_of(p, is_hex);
                     });
  if (!valid) return "write six pairs of hexadecimal digits, separated by colons";
  const auto lower = to_lower(text);
  if (lower == "00:00:00:00:00:00") return "it is all zeros";
  return std::string_view("13579bdf").find(lower[1]) != std::string_view::npos ? "it is a multicast address"
                                                                               : "";
}

std::string validate_registry(std::string_view text) {
  if (text.find("://") != std::string_view::npos) return "remove the scheme: a registry is host[:port]";
  const auto colon = text.find(':');
  if (colon != std::string_view::npos &&
      (!is_number_up_to(text.substr(colon + 1), 65535) || text.substr(colon + 1) == "0")) {
    return "the port must be a number from 1 to 65535";
  }
  return validate_domain(text.substr(0, colon));
}

bool is_repository_component(std::string_view part) {
  static const Regex grammar("[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*");
  return part.size() <= 128 && matches(part, grammar);
}

/// Validates a repository by the grammar of the OCI distribution specification. The registry is required,
/// because Docker would otherwise assume one.
std::string validate_repository(std::string_view text) {
  if (text.find('@') != std::string_view::npos) {
    return "remove the digest; `herdc lock` records it in herd.lock";
  }
  const auto parts = split(text, "/");
  if (parts.size() < 2 || (parts[0].find('.') == std::string::npos &&
                           parts[0].find(':') == std::string::npos && parts[0] != "localhost")) {
    return "include the registry, as in docker.io/library/debian";
  }
  if (auto problem = validate_registry(parts[0]); !problem.empty()) return problem;
  if (text.find(':', parts[0].size()) != std::string_view::npos) return "put the tag in the `tag` field";
  const bool valid =
      text.size() <= 255 && std::all_of(parts.begin() + 1, parts.end(), is_repository_component);
  return valid ? ""
               : "each part must consist of lowercase letters and digits, separated by single dots, dashes "
                 "or underscores";
}

std::string validate_registry_or_namespace(std::string_view text) {
  const bool has_path =
      text.find('/') != std::string_view::npos && text.find("://") == std::string_view::npos;
  return has_path ? validate_repository(text) : validate_registry(text);
}

/// Validates a registry, or a prefix of a repository that ends at a `/`.
std::string validate_publisher(std::string_view text) {
  if (text.find("://") != std::string_view::npos) return validate_registry(text);
  if (text.ends_with('/') || text.ends_with('*')) {
    return "remove the trailing `/` or `*`; a publisher includes all repositories below it";
  }
  const auto registry = text.substr(0, text.find('/'));
  if (registry != "localhost" && registry.find_first_of(".:") == std::string_view::npos) {
    return fmt::format("include the registry, as in docker.io/{}", text);
  }
  if (text.find_first_of(":@", registry.size()) != std::string_view::npos) return "remove the tag or digest";
  return registry == text ? validate_registry(text) : validate_repository(text);
}

std::string validate_tag(std::string_view text) {
  if (text == "latest") return "mutable tags are not allowed; use a specific version";
  const bool valid = !text.empty() && text.size() <= 128 && all_of(text, is_word) && text.front() != '.' &&
                     text.front() != '-';
  return valid ? "" : "a tag consists of up to 128 letters, digits, `_`, `.` and `-`";
}

std::string validate_platform(std::string_view text) {
  const auto parts = split(text, "/");
  const bool valid =
      (parts.size() == 2 || parts.size() == 3) && std::ranges::all_of(parts, [](const auto& part) {
        return !part.empty() && all_of(part, is_word) && part == to_lower(part);
      });
  return valid ? "" : "write OS/ARCHITECTURE or OS/ARCHITECTURE/VARIANT, such as linux/amd64 or linux/arm/v7";
}

bool is_account(std::string_view text) {
  const bool name = !text.empty() && text.size() <= 32 && (is_lower(text[0]) || text[0] == '_') &&
                    std::all_of(text.begin(), text.end(),
                                [](char c) { return is_lower(c) || is_digit(c) || c == '_' || c == '-'; });
  return name || (text.size() <= 5 && is_number_up_to(text, 65535));
}

std::string validate_user(std::string_view text) {
  const auto colon = text.find(':');
  const bool valid = is_account(text.substr(0, colon)) &&
                     (colon == std::string_view::npos || is_account(text.substr(colon + 1)));
  return valid ? "" : "write a user name or ID, optionally followed by a group: \"2181:2181\"";
}

std::string validate_owner(std::string_view text) {
  const auto parts = split(text, ":");
  const bool valid = parts.size() == 2 && std::all_of(parts.begin(), parts.end(), [](const auto& part) {
                       return is_number_up_to(part, 65535);
                     });
  return valid ? "" : "write numeric IDs, such as \"2181:2181\", because names differ between hosts";
}

std::string validate_restart(std::string_view text) {
  constexpr std::string_view limited = "on-failure:";
  if (text == "no" || text == "always" || text == "unless-stopped" || text == "on-failure") return "";
  if (text.starts_with(limited) && is_number_up_to(text.substr(limited.size()), 65535)) return "";
  return "expected \"no\", \"always\", \"unless-stopped\", \"on-failure\" or \"on-failure:N\"";
}

// apt-get treats a trailing `-` or `+` as an instruction to remove or install, so those forms are rejected.
std::string validate_package(std::string_view text) {
  static const Regex grammar("[a-z0-9][a-z0-9+.-]*[a-z0-9+.](:[a-z0-9]+)?(=[A-Za-z0-9.+:~-]*[A-Za-z0-9.~])?");
  return matches(text, grammar) ? "" : "write a Debian package name, optionally followed by =VERSION";
}

std::string validate_mode(std::string_view text) {
  const bool valid = text.size() == 4 && text[0] == '0' && text.find_first_not_of("01234567") == text.npos;
  return valid ? "" : "write a zero and three octal digits, such as \"0644\"";
}

/// Accepts the Linux signal names that Docker supports. Source: signal(7).
std::string validate_signal(std::string_view text) {
  constexpr std::array<std::string_view, 31> names = {
      "HUP",  "INT",  "QUIT", "ILL",    "TRAP",   "ABRT",  "BUS",  "FPE",  "KILL", "USR1", "SEGV",
      "USR2", "PIPE", "ALRM", "TERM",   "STKFLT", "CHLD",  "CONT", "STOP", "TSTP", "TTIN", "TTOU",
      "URG",  "XCPU", "XFSZ", "VTALRM", "PROF",   "WINCH", "IO",   "PWR",  "SYS"};
  const bool known =
      text.starts_with("SIG") && std::find(names.begin(), names.end(), text.substr(3)) != names.end();
  static const Regex real_time("SIGRT(MIN([+]([0-9]|1[0-5]))?|MAX(-([0-9]|1[0-4]))?)");
  return known || matches(text, real_time) ? "" : "write a Linux signal name, such as SIGTERM";
}

/// Docker and Marathon accept almost any name. A leading `#` would be a comment in an environment file, and a
/// leading `-` an option of `ENV`. A shell can set fewer names; see `artifact::is_shell_name`.
std::string validate_env_name(std::string_view text) {
  if (text.starts_with('#') || text.starts_with('-')) return "it must not start with `#` or `-`";
  const bool valid =
      !text.empty() && text.find_first_of("= ") == std::string_view::npos && printable(text) == text;
  return valid ? "" : "it must not be empty or contain `=`, spaces or control characters";
}

std::string validate_label_name(std::string_view text) {
  if (text.starts_with("org.herdc.")) return "the prefix `org.herdc.` is reserved";
  static const Regex grammar(R"([A-Za-z0-9][A-Za-z0-9_./:@+\[\]-]*)");  // brackets are Traefik's indices
  constexpr std::size_t max_length = 255;  // in the pattern, it would take a millisecond to compile
  return text.size() <= max_length && matches(text, grammar)
             ? ""
             : "it must consist of letters, digits and `_ . - / : @ + [ ]`, and start with a letter or digit";
}

std::string validate_shell(std::string_view text) {
  if (text.empty()) return "it is empty";
  return text.find('\0') != std::string_view::npos ? "it contains a NUL character" : "";
}

std::string validate_url(std::string_view text) {
  static const Regex grammar("[a-z][a-z0-9+.-]*://[^\\s\\x00-\\x1f\\x7f]+");
  if (!matches(text, grammar)) return "write scheme://host/path";
  const auto rest = text.substr(text.find("://") + 3);
  const auto at = rest.find('@');
  return at != std::string_view::npos && at < rest.find('/')
             ? "it contains credentials before `@`, which must not be committed"
             : "";
}

std::string validate_date(std::string_view text) {
  static const Regex grammar("[0-9]{4}-(0[1-9]|1[0-2])-(0[1-9]|[12][0-9]|3[01])");
  if (!matches(text, grammar)) return "use the format 2026-05-31";
  const auto part = [&](std::size_t at, std::size_t size) {
    return static_cast<unsigned>(std::stoul(std::string(text.substr(at, size))));
  };
  using namespace std::chrono;
  const year_month_day date{year(static_cast<int>(part(0, 4))), month(part(5, 2)), day(part(8, 2))};
  return date.ok() ? "" : "the day is out of range for the month";
}

std::string validate_hosts(std::string_view text) {
  const auto expanded = expand_hosts(text, 100'000);
  return expanded ? "" : expanded.failure().message;
}

std::string validate_regex(std::string_view text) {
  if (text.size() > 1024) return "it is longer than 1024 bytes";
  return text.find('\0') != std::string_view::npos ? "it contains a NUL character" : "";
}

// The capabilities that dockerd 20.10 accepts, determined by trying each one.
constexpr std::array<std::string_view, 39> linux_capabilities = {
    "ALL",          "AUDIT_CONTROL",  "AUDIT_READ", "AUDIT_WRITE",     "BLOCK_SUSPEND",    "CHOWN",
    "FOWNER",       "DAC_OVERRIDE",   "FSETID",     "DAC_READ_SEARCH", "IPC_LOCK",         "IPC_OWNER",
    "KILL",         "LEASE",          "MAC_ADMIN",  "LINUX_IMMUTABLE", "MAC_OVERRIDE",     "MKNOD",
    "NET_ADMIN",    "NET_BROADCAST",  "NET_RAW",    "SETFCAP",         "NET_BIND_SERVICE", "SETGID",
    "SETPCAP",      "SETUID",         "SYSLOG",     "SYS_ADMIN",       "SYS_BOOT",         "SYS_CHROOT",
    "SYS_MODULE",   "SYS_NICE",       "SYS_PACCT",  "SYS_PTRACE",      "SYS_RAWIO",        "SYS_TIME",
    "SYS_RESOURCE", "SYS_TTY_CONFIG", "WAKE_ALARM"};
constexpr std::array<std::string_view, 3> newer_capabilities = {"BPF", "CHECKPOINT_RESTORE", "PERFMON"};

template <class Names>
bool is_listed(const Names& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

// Namespaced kernel parameters, besides `net.*` and `fs.mqueue.*`. Source: runc's configuration validator.
constexpr std::array<std::string_view, 8> namespaced_parameters = {
    "kernel.msgmax", "kernel.msgmnb", "kernel.msgmni", "kernel.sem",
    "kernel.shmall", "kernel.shmmax", "kernel.shmmni", "kernel.shm_rmid_forced"};

bool is_parameter_path(std::string_view text) {
  const auto valid = [](char c) {
    return is_letter(c) || is_digit(c) || c == '_' || c == '-' || c == '/' || c == '.';
  };
  return text.size() <= 255 && std::all_of(text.begin(), text.end(), valid) && !text.ends_with('.') &&
         text.find("..") == std::string_view::npos;
}

std::string validate_capability(std::string_view text) {
  if (is_listed(linux_capabilities, text)) return "";
  if (is_listed(newer_capabilities, text)) return "Docker 20.10 does not support it";
  auto plain = to_upper(text);
  if (plain.starts_with("CAP_")) plain = plain.substr(4);
  if (is_listed(linux_capabilities, plain)) return fmt::format("write \"{}\"", plain);
  const auto suggestion = did_you_mean(plain, {linux_capabilities.begin(), linux_capabilities.end()}).text;
  return suggestion.empty() ? "use a name from capabilities(7), without the CAP_ prefix" : suggestion;
}

std::string validate_sysctl_name(std::string_view text) {
  if (!is_parameter_path(text)) return "use sysctl's dotted notation, such as \"net.core.somaxconn\"";
  if (text.starts_with("net.") || text.starts_with("fs.mqueue.") || is_listed(namespaced_parameters, text)) {
    return "";
  }
  if (text.find('.') == std::string_view::npos) {
    return "use sysctl's dotted notation, such as \"net.core.somaxconn\"";
  }
  return "it applies to the whole host; set it in /etc/sysctl.d";
}

bool is_digits(std::string_view text) {
  return !text.empty() && text.size() <= 5 && all_of(text, is_digit) && (text.size() == 1 || text[0] != '0');
}

std::string validate_version(std::string_view text) {
  const auto parts = split(text, ".");
  const bool valid =
      (parts.size() == 2 || parts.size() == 3) &&
      std::all_of(parts.begin(), parts.end(), [](const auto& part) { return is_digits(part); });
  return valid ? "" : "write two or three numbers separated by dots, such as \"1.11\"";
}

std::string validate_word(std::string_view text) {
  const bool valid =
      !text.empty() && text.size() <= 255 && all_of(text, [](char c) { return c > ' ' && c < 0x7F; });
  if (!valid) return "it must be non-empty printable ASCII without spaces";
  return text.find('#') == std::string_view::npos ? "" : "`#` starts a comment in apt's configuration";
}

std::string validate_app_label_name(std::string_view text) {
  if (text.starts_with("org.herdc.")) return validate_label_name(text);
  return !text.empty() && printable(text) == text ? "" : "it must not be empty or contain control characters";
}

std::string validate_url_path(std::string_view text) {
  if (!text.starts_with('/')) return "it must start with `/`";
  if (text.size() > 1024) return "it is longer than 1024 bytes";
  constexpr std::string_view others = "/-._~!$&'()*+,;=:@%?";  // RFC 3986: pchar and query
  const bool valid = std::all_of(text.begin(), text.end(), [&](char c) {
    return is_letter(c) || is_digit(c) || others.find(c) != std::string_view::npos;
  });
  return valid ? "" : "it contains a character that must be percent-encoded";
}

std::string validate_server_address(std::string_view text) {
  const auto colon = text.find(':');
  if (colon == std::string_view::npos) return "write address:port, such as 10.0.0.9:8080";
  if (text.find(':', colon + 1) != std::string_view::npos) {
    return "only IPv4 is supported, such as 10.0.0.9:8080";
  }
  const auto port = text.substr(colon + 1);
  if (!is_digits(port) || port == "0" || (port.size() == 5 && port > "65535")) {
    return "the port must be a number from 1 to 65535";
  }
  return validate_host_address(text.substr(0, colon));
}

// The next three values become arguments of ssh, so they must not look like options or contain shell syntax.

std::string validate_ssh_host(std::string_view text) {
  static const Regex grammar("[A-Za-z0-9][A-Za-z0-9._-]*");
  return matches(text, grammar) ? "" : "write a host name or an IPv4 address, such as ops1.example.com";
}

std::string validate_ssh_user(std::string_view text) {
  static const Regex grammar("[A-Za-z0-9_][A-Za-z0-9._-]*");
  return matches(text, grammar) ? "" : "a user name may contain only letters, digits and . _ -";
}

std::string validate_ssh_jump(std::string_view text) {
  for (const auto& hop : split(text, ",")) {
    std::string_view rest = hop;
    const auto at = rest.find('@');
    bool valid = at == std::string_view::npos || validate_ssh_user(rest.substr(0, at)).empty();
    rest.remove_prefix(at + 1);
    const auto colon = rest.find(':');
    valid = valid && validate_ssh_host(rest.substr(0, colon)).empty() &&
            (colon == std::string_view::npos || is_number_up_to(rest.substr(colon + 1), 65535));
    if (!valid) return "write [user@]host[:port], and separate several jump hosts with commas";
  }
  return text.empty() ? "the jump host must not be empty" : "";
}

std::string validate_schedule(std::string_view text) {
  const auto schedule = parse_cron(text);
  return schedule || text == "manual" ? "" : schedule.failure().message;
}

std::string validate_time_zone(std::string_view text) {
  static const Regex grammar("UTC|[A-Z][A-Za-z]*(/[A-Z][A-Za-z0-9_+-]*)+");
  return matches(text, grammar) ? "" : "write \"UTC\" or an IANA name, such as \"Europe/Berlin\"";
}

struct StringType {
  Scalar type;
  std::string_view title;
  std::string (*problem)(std::string_view);
};
constexpr std::array string_types = {
    StringType{Scalar::path, "an absolute path", validate_path},
    StringType{Scalar::host, "a host name", validate_host_name},
    StringType{Scalar::hosts, "a host pattern", validate_hosts},
    StringType{Scalar::address, "an IPv4 address", validate_address},
    StringType{Scalar::host_address, "an IPv4 address or a DNS name", validate_host_address},
    StringType{Scalar::public_address, "an IP address or a DNS name", validate_public_address},
    StringType{Scalar::cidr, "a CIDR block", validate_cidr},
    StringType{Scalar::client_network, "a CIDR block or \"cluster\"", validate_client_network},
    StringType{Scalar::mac, "a MAC address", validate_mac},
    StringType{Scalar::domain, "a domain", validate_domain},
    StringType{Scalar::url, "a URL", validate_url},
    StringType{Scalar::regex, "a regular expression", validate_regex},
    StringType{Scalar::date, "a date", validate_date},
    StringType{Scalar::shell, "a shell command", validate_shell},
    StringType{Scalar::name, "a name", validate_declared_name},
    StringType{Scalar::env_name, "an environment variable name", validate_env_name},
    StringType{Scalar::label_name, "a label name", validate_label_name},
    StringType{Scalar::port_name, "a port name", validate_port_name},
    StringType{Scalar::registry, "a registry", validate_registry_or_namespace},
    StringType{Scalar::repository, "a repository", validate_repository},
    StringType{Scalar::publisher, "a publisher", validate_publisher},
    StringType{Scalar::tag, "a tag", validate_tag},
    StringType{Scalar::platform, "a platform", validate_platform},
    StringType{Scalar::user, "a user", validate_user},
    StringType{Scalar::restart, "a restart policy", validate_restart},
    StringType{Scalar::package, "a package", validate_package},
    StringType{Scalar::mode, "a file mode", validate_mode},
    StringType{Scalar::signal, "a signal", validate_signal},
    StringType{Scalar::version, "a version", validate_version},
    StringType{Scalar::word, "a single word", validate_word},
    StringType{Scalar::flag_name, "a flag name", validate_flag_name},
    StringType{Scalar::marathon_field, "a Marathon field", validate_marathon_field},
    StringType{Scalar::app_group, "a Marathon group", validate_app_group},
    StringType{Scalar::app_name, "an app name", validate_app_name},
    StringType{Scalar::app_label_name, "a label name", validate_app_label_name},
    StringType{Scalar::url_path, "a URL path", validate_url_path},
    StringType{Scalar::server_address, "a server address with a port", validate_server_address},
    StringType{Scalar::route_pattern, "a route pattern", validate_route_pattern},
    StringType{Scalar::header_name, "a header name", validate_header_name},
    StringType{Scalar::ssh_host, "an SSH host", validate_ssh_host},
    StringType{Scalar::ssh_user, "an SSH user", validate_ssh_user},
    StringType{Scalar::ssh_jump, "an SSH jump host", validate_ssh_jump},
    StringType{Scalar::schedule, "a schedule", validate_schedule},
    StringType{Scalar::time_zone, "a time zone", validate_time_zone},
    StringType{Scalar::capability, "a capability", validate_capability},
    StringType{Scalar::owner, "an owner", validate_owner},
    StringType{Scalar::sysctl_name, "a namespaced kernel parameter", validate_sysctl_name},
};

const StringType* find(Scalar type) {
  const auto found = std::find_if(string_types.begin(), string_types.end(),
                                  [&](const auto& row) { return row.type == type; });
  return found == string_types.end() ? nullptr : &*found;
}

}  // namespace

bool is_string_type(Scalar type) {
  return find(type) != nullptr;
}

std::string_view string_type_name(Scalar type) {
  return find(type)->title;
}

std::string validate_string_type(Scalar type, std::string_view text) {
  return find(type)->problem(text);
}

}  // namespace herdc::sema
