#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/views.h"
#include "compiler/support/diagnostics/sink.h"

/// The installers of operating systems, which herd.lock pins by checksum and `pxe` servers download.
namespace herdc::image {

/// Where a distribution publishes the archive that contains its installer.
struct InstallerArchive {
  std::string_view distribution;
  std::string_view file;     ///< Its name on a `pxe` server.
  std::string_view site;     ///< The URL of the official repository or directory, with a final slash.
  std::string_view suite;    ///< Empty unless the archive is a Debian package.
  std::string_view package;  ///< Empty unless the archive is a Debian package.
  std::string_view kernel;   ///< The path in the archive.
  std::string_view initrd;   ///< The path in the archive.
};

/// An installer that a cluster needs.
struct Installer {
  const InstallerArchive* archive;
  Span span;  ///< The first `distribution` that selects it.
  /// The `installer` fields of the groups that use it, which may be absent.
  std::vector<model::InstallerView> settings;

  /// Returns its key in herd.lock, such as "debian-12/netboot.deb".
  std::string key() const;
  /// Returns its pin, or null if herd.lock has none.
  const model::DebPin* pin(const model::Model& model) const;
};

/// Lists the installers of the valid groups that have a host with a MAC address, sorted by distribution. The
/// result is empty if the cluster has no `pxe` block.
std::vector<Installer> installers(const model::Model& model);

/// Reports each of those installers that has no pin.
void check_installer_pins(const model::Model& model, DiagnosticSink& sink);

}  // namespace herdc::image
