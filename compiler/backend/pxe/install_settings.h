#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/backend/pxe/installation.h"
#include "compiler/formats/artifact/lines.h"

namespace herdc::pxe {

/// The fields about installation, which `machines` and `slaves` have in common.
struct InstallSettings {
  /// Reads `group`, which must be a `machines` or `slaves` block.
  explicit InstallSettings(const model::Declaration& group);

  model::Typed<std::string> distribution;
  model::MapView<model::DiskView> disks;
  model::ListView<model::Typed<std::string>> ssh_keys;
  model::PerHostView<model::Typed<std::int64_t>> generation;
  model::InstallerView installer;
  model::SshView ssh;
  model::PerHostView<model::Typed<std::string>> address, mac;
  Span hosts_span;

  bool is_debian() const { return distribution == "debian-12"; }
  std::int64_t generation_of(model::HostId host) const { return generation.at(host).value_or(1); }
};

/// Returns whether the installer writes the operating system to `mount`. Any other file system holds data.
bool is_system_mount(std::string_view mount);

/// Returns settings.sh, which gives install.sh the values of a role and of each of its hosts.
artifact::Lines settings_script(const model::Model& model, const Role& role);

/// Return the answer file of Debian's installer and that of Ubuntu's.
artifact::Lines preseed_file(const model::Declaration& group);
artifact::Lines autoinstall_file(const model::Declaration& group);

}  // namespace herdc::pxe
