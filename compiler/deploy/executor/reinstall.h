#pragma once

#include "compiler/deploy/executor/image_archives.h"

/// The calls of `herdc reinstall`. Each `host` must have an `os`.
namespace herdc::deploy {

/// Returns the call of the operation `check_reinstall` or `reinstall`, with the files that it needs.
Command reinstall_command(const Hosts& hosts, const std::string& host, const std::string& operation);

/// Exports the images of a host's services, because the host may have their only copies. Fails if one cannot
/// be exported, unless a registry elsewhere can provide it.
Status export_images(const Hosts& hosts, const std::string& host, ImageArchives& archives);

/// Lets a host download its image from the first boot server that has the build in herd.lock. The checksums
/// travel over SSH, so the network between the two is not trusted.
Answer fetch_os(const Hosts& hosts, const std::string& host);

}  // namespace herdc::deploy
