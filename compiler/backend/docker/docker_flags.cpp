// `docker_flags`, which passes flags to `docker create` unchanged. A flag that has a field is refused, so
// that it cannot bypass the checks of that field. Source of the flags: `docker create --help` of Docker 20.10
// to 28.

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/docker/container_builder.h"
#include "compiler/model/host_paths.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

/// Flags, separated by spaces, that herdc sets from a field or whose effect conflicts with one.
struct FieldFlags {
  std::string_view field;
  std::string_view flags;
};
constexpr auto field_flags = std::to_array<FieldFlags>({
    {"capabilities", "cap-add cap-drop"},
    {"cpus", "cpus cpu-period cpu-quota"},
    {"devices", "device"},
    {"dns", "dns"},
    {"entrypoint", "entrypoint"},
    {"env", "env env-file"},
    {"extra_hosts", "add-host"},
    {"gpus", "gpus"},
    {"health", "health-cmd health-interval health-retries health-start-period health-timeout"},
    {"hostname", "hostname"},
    {"image", "platform disable-content-trust"},
    {"init", "init"},
    {"labels", "label label-file"},
    {"links", "link"},
    {"log", "log-driver log-opt"},
    {"memory", "memory"},
    {"mounts", "mount volume volumes-from volume-driver use-api-socket"},
    {"network", "network net network-alias net-alias ip ip6"},
    {"pids", "pids-limit"},
    {"ports", "publish publish-all"},
    {"privileged", "privileged"},
    {"read_only", "read-only"},
    {"restart", "restart"},
    {"shm_size", "shm-size"},
    {"stop_signal", "stop-signal"},
    {"stop_timeout", "stop-timeout"},
    {"swap", "memory-swap"},
    {"sysctls", "sysctl"},
    {"tmpfs", "tmpfs"},
    {"ulimits", "ulimit"},
    {"user", "user"},
    {"workdir", "workdir"},
});

/// Flags that would interfere with how the scripts create, name and replace containers.
constexpr std::string_view script_flags = "attach cidfile detach help name pull quiet rm";

/// Flags that take no value.
constexpr std::string_view switch_flags = "interactive no-healthcheck oom-kill-disable tty";

bool lists_flag(std::string_view flags, const std::string& name) {
  return std::ranges::count(split(flags, " "), name) > 0;
}

/// Adds one flag, or reports why it cannot be used. Returns false if it was reported and may lack its value.
bool add_docker_flag(ContainerBuilder& builder, model::Typed<std::string> flag) {
  static const Regex long_flag("--[a-z][a-z0-9-]+");
  const auto equals = flag->find('=');
  const auto head = flag->substr(0, equals);  // Diagnostics omit the value, which may be a secret.
  const auto refuse = [&](const std::string& reason, const std::string& hint) {
    builder.sink().report(catalog::unusable_docker_flag, flag.span(), head, reason).with_hint(hint);
  };
  // Docker would take any other word as the image, and a flag without `=` would consume the next argument.
  if (!long_flag.matches(head)) {
    refuse("it is not a long flag", "write each flag as one string with its long name: \"--cpu-shares=512\"");
    return false;
  }
  const auto name = head.substr(2);
  const bool has_value = equals != std::string::npos;
  const auto field =
      std::ranges::find_if(field_flags, [&](const auto& row) { return lists_flag(row.flags, name); });
  if (field != field_flags.end()) {
    refuse("it is controlled by a field", fmt::format("set `{}` instead", field->field));
  } else if (flag->starts_with("--security-opt=no-new-privileges") && !flag->ends_with("false")) {
    refuse("herdc sets `no-new-privileges` for every container", "remove the flag");
  } else if (lists_flag(script_flags, name)) {
    refuse("the generated script manages it", "remove the flag");
  } else if (!has_value && !lists_flag(switch_flags, name)) {
    refuse("it has no value", fmt::format("write the flag and its value as one string: \"{}=VALUE\"", head));
  } else {
    if (!model::is_harmless_flag(*flag)) {
      builder.sink()
          .report(catalog::weakened_isolation, flag.span(), fmt::format("the flag `{}`", head))
          .with_hint("`herdc explain HERD4179` lists the flags that need no suppression");
    }
    builder.flag(name, has_value ? flag->substr(equals + 1) : "true", {flag.span()});
    return true;
  }
  return has_value;
}

}  // namespace

void add_docker_flags(ContainerBuilder& builder) {
  // In `["--volume", "/a:/b"]`, the second string belongs to the error in the first.
  bool may_be_value = false;
  auto& flags = builder.container.flags;
  const auto first = static_cast<std::ptrdiff_t>(flags.size());
  for (const auto flag : builder.service().docker_flags()) {
    may_be_value = !(may_be_value && !flag->starts_with('-')) && !add_docker_flag(builder, flag);
  }
  // The script would replace a container for another order, which `herdc plan` does not compare.
  std::ranges::stable_sort(flags.begin() + first, flags.end(), {}, &Flag::name);
}

}  // namespace herdc::docker
