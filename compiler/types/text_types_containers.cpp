#include "compiler/types/text_types_containers.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"

namespace herdc::sema {
namespace {

// Those that dockerd 20.10 takes; it was asked for each.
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
bool holds(const Names& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

// What the kernel keeps apart for each container (runc's validator); everything else is the machine's.
constexpr std::array<std::string_view, 8> own_parameters = {
    "kernel.msgmax", "kernel.msgmnb", "kernel.msgmni", "kernel.sem",
    "kernel.shmall", "kernel.shmmax", "kernel.shmmni", "kernel.shm_rmid_forced"};

bool is_parameter_path(std::string_view text) {
  const auto fits = [](char c) {
    return is_letter(c) || is_digit(c) || c == '_' || c == '-' || c == '/' || c == '.';
  };
  return text.size() <= 255 && std::all_of(text.begin(), text.end(), fits) && !text.ends_with('.') &&
         text.find("..") == std::string_view::npos;
}

}  // namespace

std::string capability_problem(std::string_view text) {
  if (holds(linux_capabilities, text)) return "";
  if (holds(newer_capabilities, text)) return "docker 20.10 does not know it";
  auto plain = to_upper(text);
  if (plain.starts_with("CAP_")) plain = plain.substr(4);
  if (holds(linux_capabilities, plain)) return fmt::format("write \"{}\"", plain);
  const auto meant = did_you_mean(plain, {linux_capabilities.begin(), linux_capabilities.end()}).text;
  return meant.empty() ? "capabilities(7) lists them; leave out CAP_" : meant;
}

std::string sysctl_name_problem(std::string_view text) {
  if (!is_parameter_path(text)) return "write it as sysctl does, such as \"net.core.somaxconn\"";
  if (text.starts_with("net.") || text.starts_with("fs.mqueue.") || holds(own_parameters, text)) return "";
  if (text.find('.') == std::string_view::npos)
    return "write it as sysctl does, such as \"net.core.somaxconn\"";
  return "it is one for the whole machine: set it there, in /etc/sysctl.d";
}

}  // namespace herdc::sema
