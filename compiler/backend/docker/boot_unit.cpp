#include <fmt/format.h>

#include "compiler/backend/docker/scripts.h"
#include "compiler/base/text.h"
#include "compiler/image/contexts.h"

namespace herdc::docker {
namespace {

/// One word of a list in a unit file, where blanks, `%`, quotes and `\` mean something.
std::string unit_word(const std::string& path) {
  if (path.find_first_of(" \"'\\%;") == std::string::npos) return path;
  const auto escaped = replace_all(replace_all(replace_all(path, "\\", "\\\\"), "\"", "\\\""), "%", "%%");
  return "\"" + escaped + "\"";
}

}  // namespace

std::string boot_unit_name(const GroupUp& group) {
  return fmt::format("herd-{}-{}.service", group.cluster, group.group);
}

std::vector<Span> places_of_only_service(const GroupUp& group) {
  if (group.services.size() != 1) return {};
  const auto& service = group.services.front();
  return {service.origins.front(), service.on};
}

// Its name has the cluster's in it, so all of its lines come from there, too.
artifact::Lines boot_unit(const GroupUp& group) {
  artifact::Lines lines(group.place);
  lines.add(image::banner);
  lines.add("[Unit]");
  lines.add(fmt::format("Description=Services of cluster {} on the machines {}", group.cluster, group.group));
  lines.add("Wants=docker.service network-online.target");
  lines.add("After=docker.service network-online.target");
  lines.add("StartLimitIntervalSec=0");
  for (const auto& [path, origins] : group.disks) lines.add("RequiresMountsFor=" + unit_word(path), origins);
  lines.add("").add("[Service]").add("Type=oneshot");
  lines.add(fmt::format("ExecStart=/var/lib/herd/tree/{}/core/{}-up.sh", group.cluster, group.group));
  lines.add("# 3: it runs, and waits for other hosts.").add("SuccessExitStatus=3");
  // systemd accepts `Restart` in a oneshot unit since version 244.
  lines.add(
      "# Retry while a precondition is missing (2), such as the host's address, but not a failed deployment "
      "(1).");
  lines.add("Restart=on-failure").add("RestartSec=10").add("RestartPreventExitStatus=1");
  lines.add("").add("[Install]").add("WantedBy=multi-user.target");
  auto places = places_of_only_service(group);
  places.insert(places.begin(), group.cluster_place);
  return artifact::Lines(group.place).append(lines, places);
}

}  // namespace herdc::docker
