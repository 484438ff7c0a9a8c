#include "compiler/cli/old_arguments.h"

#include <fmt/format.h>

#include "compiler/support/base/regex.h"

namespace herdc::cli {
namespace {

using Replacement = std::pair<std::string_view, std::string_view>;

/// Regular expressions for the options of ansible-playbook and ssh.
constexpr Replacement old_options[] = {
    {"-K|--ask-become-pass", "--ask-sudo-password"},
    {"--become-pass(word)?-file", "--sudo-password-file FILE"},
    {"-J|--ask-vault-pass(word)?", "--ask-vault-password"},
    {"--vault-id|--vault-pass(word)?-file", "--vault-password-file FILE"},
    {"-v+|--verbose", "--verbose"},
    {"-C|-D|--check|--diff", "--dry-run"},
    {"--limit", "--limit HOSTS"},
    {"-f|--forks", "--parallel N"},
    {"-u|--user", "--ssh-option User=NAME"},
    {"-i|--private-key|--key-file", "--identity-file FILE"},
    {"-F", "--ssh-config FILE"},
    {"-o.*|-p|--timeout|--ssh-(common|extra)-args", "--ssh-option NAME=VALUE"},
};

constexpr Replacement old_variables[] = {
    {"herd_only", "--only NAME"},
    {"herd_prune", "--prune"},
    {"herd_move_without_data", "--allow-data-change VOLUME"},
    {"herd_confirm", "--yes"},
    {"herd_break_lock", "--break-lock"},
    {"herd_new_hosts", "--accept-new-host HOST"},
    {"herd_wait", "--wait SECONDS"},
    {"herd_project", "--secrets-directory DIR"},
    {"herd_apps_host", "--launch-host HOST"},
    {"herd_service_options", "--service-option=OPTION"},
    {"herd_provision_options", "--provision-option=OPTION"},
    {"herd_launch_options", "--launch-option marathon=OPTION"},
    {"herd_chronos_options", "--launch-option chronos=OPTION"},
    {"herd_nomad_options", "--launch-option nomad=OPTION"},
    {"herd_kubernetes_options", "--launch-option kubernetes=OPTION"},
    {"herd_format", "--format FORMAT"},
    {"herd_job", "herdc run JOB"},
    {"ansible_ssh_private_key_file", "--identity-file FILE"},
    {"ansible_become_pass", "--sudo-password-file FILE"},
    {"ansible_user", "--ssh-option User=NAME"},
};

}  // namespace

std::vector<std::string> replacements_of(std::span<const std::string> arguments) {
  std::vector<std::string> hints;
  const auto add = [&](std::string_view old, std::string_view now) {
    hints.push_back(fmt::format("use `{}` instead of `{}`", now, old));
  };
  for (const auto& argument : arguments) {
    const auto name = argument.substr(0, argument.find('='));
    for (const auto& [pattern, now] : old_options)
      if (Regex(pattern).matches(name)) add("-- " + name, now);
    for (const auto& [variable, now] : old_variables)
      if (argument.find(variable) != std::string::npos) add(variable, now);
  }
  return hints;
}

}  // namespace herdc::cli
