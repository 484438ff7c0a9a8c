#include "compiler/backend/image/installers.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/image/missing_pins.h"

namespace herdc::image {
namespace {

// Debian also publishes the kernel and the initrd below dists/, but partial mirrors and caches only have
// packages. Ubuntu's installer runs from the ISO image, and its kernel must come from the same image.
constexpr std::array installer_archives = {
    InstallerArchive{"debian-12", "netboot.deb", "https://deb.debian.org/debian/", "bookworm",
                     "debian-installer-12-netboot-amd64",
                     "usr/lib/debian-installer/images/12/amd64/text/debian-installer/amd64/linux",
                     "usr/lib/debian-installer/images/12/amd64/text/debian-installer/amd64/initrd.gz"},
    InstallerArchive{"ubuntu-24.04", "live-server.iso", "https://releases.ubuntu.com/24.04/", "", "",
                     "casper/vmlinuz", "casper/initrd"},
};

template <class GroupView>
void add_installer_users(const model::Model& model, Installer& installer) {
  const auto has_mac = [&](auto host) { return !model.hosts[*host].mac.empty(); };
  for (const auto group : model::all<GroupView>(model)) {
    const auto hosts = group.hosts();
    if (!group->valid || group.distribution() != installer.archive->distribution ||
        std::none_of(hosts.begin(), hosts.end(), has_mac))
      continue;
    if (installer.settings.empty()) installer.span = group.distribution().span();
    installer.settings.push_back(group.installer());
  }
}

}  // namespace

std::string Installer::key() const {
  return fmt::format("{}/{}", archive->distribution, archive->file);
}

const model::DebPin* Installer::pin(const model::Model& model) const {
  const auto found = model.pins.installers.find(key());
  return found == model.pins.installers.end() ? nullptr : &found->second;
}

std::vector<Installer> installers(const model::Model& model) {
  std::vector<Installer> found;
  if (model.of_kind(schema::BlockType::pxe).empty()) return found;
  for (const auto& archive : installer_archives) {
    Installer installer{&archive, {}, {}};
    add_installer_users<model::MachinesView>(model, installer);
    add_installer_users<model::SlavesView>(model, installer);
    if (!installer.settings.empty()) found.push_back(std::move(installer));
  }
  return found;
}

void check_installer_pins(const model::Model& model, DiagnosticSink& sink) {
  for (const auto& installer : installers(model))
    if (installer.pin(model) == nullptr)
      report_missing_pin(fmt::format("installer `{}`", installer.archive->distribution), installer.span, sink)
          .with_label("herd.lock has no checksum for it")
          .with_note(model::all<model::PxeView>(model).front()->span, "needed by this block");
}

}  // namespace herdc::image
