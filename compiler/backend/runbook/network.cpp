#include "compiler/backend/runbook/network.h"

#include <fmt/format.h>

#include "compiler/backend/runbook/markdown.h"
#include "compiler/model/topology/servers.h"

namespace herdc::runbook {
namespace {

using artifact::Lines;

/// Starts the section of `block` with the way in which its configuration changes.
template <class View>
Lines start_section(const model::Model& model, View block, std::string_view title) {
  Lines section(block->span);
  section.add("").add(fmt::format("## {}", title)).add("");
  const auto folder = code(fmt::format("{}/", schema::info(block->kind).name));
  if (const auto source = block.source())
    section.add(
        fmt::format(
            "Each host of {} downloads {} from {}. To change it, rebuild, commit and push; to roll back, "
            "use `git revert`.",
            code(block->name), folder, code(model[*source].name)),
        {source.span(), model[*source].span});
  else
    section.add(fmt::format("`herdc deploy` installs {} on each host of {}.", folder, code(block->name)));
  section.add(fmt::format(
      "A server keeps its last valid configuration. `docker logs {}` shows why it rejected a new one.",
      block->name));
  return section;
}

}  // namespace

void add_network_services(Lines& lines, const model::Model& model) {
  if (const auto dns = topology::server_block<model::DnsView>(model))
    lines.append(start_section(model, dns, "DNS")
                     .add("The servers are independent, so query each of them: `dig @ADDRESS NAME`."),
                 {});
  if (const auto dhcp = topology::server_block<model::DhcpView>(model))
    lines.append(
        start_section(model, dhcp, "DHCP").add("Every server answers for every host that has a `mac`."), {});
  if (const auto pxe = topology::server_block<model::PxeView>(model)) {
    auto section = start_section(model, pxe, "Network installation");
    section.add("")
        .add(
            "`herdc reinstall HOST` replaces the operating system of a running host. To replace a machine, "
            "change "
            "its `mac`. To reinstall one that no longer boots, raise its `install_generation`. Then:")
        .add("");
    section.add("1. Run `herdc plan`, which lists the disks that will be erased, and apply the change.")
        .add("2. Boot the machine from the network. If the installer refuses a disk, its console shows why.")
        .add(
            "3. Run `herdc deploy --accept-new-host NAME`, which delivers the secrets and starts the other "
            "services.");
    lines.append(section, {});
  }
}

}  // namespace herdc::runbook
