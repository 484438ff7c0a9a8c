// The answer files of the installers. Neither names a disk: install.sh decides about disks, and an installer
// that cannot download it stops before it writes.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/pxe/install_settings.h"
#include "compiler/formats/artifact/document.h"
#include "compiler/support/base/text.h"

namespace herdc::pxe {
namespace {

using artifact::Document;

/// Downloads and starts install.sh. The URL is a kernel argument, because all servers serve the same file.
constexpr std::string_view start_command =
    "for word in $(cat /proc/cmdline); do case $word in herd_url=*) url=${word#*=};; esac; done; "
    "mkdir -p /run/herd-install && wget -q -O /run/herd-install/install.sh $url/install.sh && "
    "sh /run/herd-install/install.sh start $url";

// Source: the example preseed file of the Debian 12 installation guide, and the templates of each component.
constexpr std::string_view common_answers = R"(d-i debian-installer/locale string en_US.UTF-8
d-i keyboard-configuration/xkb-keymap select us
d-i netcfg/choose_interface select auto
d-i hw-detect/load_firmware boolean false
d-i passwd/root-login boolean true
d-i passwd/root-password-crypted password *
d-i passwd/make-user boolean false
d-i clock-setup/utc boolean true
d-i time/zone string Etc/UTC
d-i base-installer/install-recommends boolean false
d-i apt-setup/cdrom/set-first boolean false
d-i pkgsel/run_tasksel boolean false
popularity-contest popularity-contest/participate boolean false
kexec-tools kexec-tools/load_kexec boolean false
d-i grub-installer/skip boolean true
d-i nobootloader/confirmation_common note
d-i finish-install/reboot_in_progress note
d-i mirror/country string manual
d-i mirror/suite string bookworm)";

/// Returns the packages that install.sh, first_boot.sh and `herdc deploy` need, and those of the source.
std::vector<std::string> packages_of(const InstallSettings& settings, std::vector<Span>& origins) {
  std::vector<std::string> packages = {
      "ca-certificates", "curl", "jq", "kexec-tools", "openssh-server", "sudo", "systemd-timesyncd"};
  const auto add = [&](const std::string& name) {
    if (std::ranges::count(packages, name) == 0) packages.push_back(name);
  };
  origins.push_back(settings.installer.packages().span());
  for (const auto package : settings.installer.packages()) {
    add(*package);
    origins.push_back(package.span());
  }
  for (const auto& [mount, disk] : settings.disks) {
    if (disk.filesystem() == "xfs") add("xfsprogs");
    origins.push_back(disk.filesystem().span());
  }
  // Debian allows one NTP client.
  for (const auto* client : {"chrony", "ntp", "ntpsec", "openntpd"})
    if (std::ranges::count(packages, client) > 0) std::erase(packages, "systemd-timesyncd");
  return packages;
}

void add_mirror(model::InstallerView installer, artifact::Lines& lines) {
  const auto url = installer.mirror().value_or("http://deb.debian.org/debian");
  const auto protocol = url.substr(0, url.find(':')), rest = url.substr(protocol.size() + 3);
  const auto slash = std::min(rest.find('/'), rest.size());
  lines.add(fmt::format("d-i mirror/protocol string {0}\nd-i mirror/{0}/hostname string {1}\n"
                        "d-i mirror/{0}/directory string {2}",
                        protocol, rest.substr(0, slash), slash == rest.size() ? "/" : rest.substr(slash)),
            installer.mirror().span());
  const auto proxy = installer.http_proxy();
  lines.add(fmt::format("d-i mirror/{}/proxy string{}", protocol, proxy ? " " + *proxy : ""),
            {proxy.span(), installer.mirror().span()});
}

/// Converts a value that `check_installations` has accepted.
Document raw_document(model::AnyView value) {
  if (const auto flag = value.as<bool>(); flag.exists()) return Document::boolean(*flag, value.span());
  if (const auto integer = value.as<std::int64_t>()) return Document::integer(*integer, value.span());
  if (const auto number = value.as<Decimal>()) return Document::number(*number, value.span());
  if (const auto text = value.as_string()) return Document::string(*text, value.span());
  if (const auto list = value.as_list()) {
    auto result = Document::array(value.span());
    for (const auto item : list) result.add(raw_document(item));
    return result;
  }
  if (!value.as_map()) return Document::null(value.span());
  auto result = Document::object(value.span());
  for (const auto& [key, member] : value.as_map())
    result.put(key, raw_document(member)).extra_origins = {member.key_span()};
  return result;
}

}  // namespace

artifact::Lines preseed_file(const model::Declaration& group) {
  const InstallSettings settings(group);
  artifact::Lines lines(group.span);
  lines.add(image::banner).add(common_answers);
  add_mirror(settings.installer, lines);
  std::vector<Span> origins;
  const auto packages = packages_of(settings, origins);
  lines.add("d-i pkgsel/include string " + join(packages, " "), origins);
  lines.add(fmt::format("d-i preseed/early_command string {}", start_command));
  for (const auto line : settings.installer.preseed())
    lines.add(*line, {line.span(), settings.installer.preseed().span()});
  return lines;
}

// Source: subiquity, doc/reference/autoinstall-reference.rst.
artifact::Lines autoinstall_file(const model::Declaration& group) {
  const InstallSettings settings(group);
  const auto span = group.span;
  const auto installer = settings.installer;
  auto root = Document::object(span);
  auto& config = root.object_at("autoinstall", span);
  config.put("version", Document::integer(1, span));
  config.object_at("refresh-installer", span).put("update", Document::boolean(false, span));
  config.put("early-commands", Document::array(span)).add(Document::string(std::string(start_command), span));

  auto& storage = config.object_at("storage", span);
  storage.put("config", Document::string("herd-undecided", span));
  storage.object_at("swap", span).put("size", Document::integer(0, span));
  // By default, the network would stay first in the boot order.
  storage.object_at("grub", span).put("reorder_uefi", Document::boolean(false, span));

  auto& ssh = config.object_at("ssh", span);
  ssh.put("install-server", Document::boolean(true, span));
  ssh.put("allow-pw", Document::boolean(false, span));
  // `user-data` replaces `identity`, which requires a password. install.sh creates the user.
  auto& user_data = config.object_at("user-data", span);
  auto only_root = Document::object(span);  // instead of the default user `ubuntu`
  only_root.put("name", Document::string("root", span));
  user_data.put("users", Document::array(span)).add(std::move(only_root));
  user_data.put("disable_root", Document::boolean(false, span));
  user_data.put("preserve_hostname", Document::boolean(true, span));

  auto& packages = config.put("packages", Document::array(span));
  for (const auto& name : packages_of(settings, packages.extra_origins))
    packages.add(Document::string(name, span));
  if (const auto proxy = installer.http_proxy()) config.put("proxy", Document::string(*proxy, proxy.span()));
  if (const auto mirror = installer.mirror()) {
    auto entry = Document::object(mirror.span());
    entry.put("uri", Document::string(*mirror, mirror.span()));
    auto& selection = config.object_at("apt", mirror.span()).object_at("mirror-selection", mirror.span());
    selection.put("primary", Document::array(mirror.span())).add(std::move(entry));
  }
  for (const auto& [key, value] : installer.autoinstall())
    if (value.exists()) config.put(key, raw_document(value)).extra_origins = {value.key_span()};
  config.as_object()
      ->try_emplace("late-commands", Document::array(span))
      .first->second.add(Document::string("sh /run/herd-install/install.sh finish", span));
  return artifact::Lines(span).add("#cloud-config").add(image::banner).append(artifact::print_yaml(root));
}

}  // namespace herdc::pxe
