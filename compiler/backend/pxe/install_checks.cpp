// The validation of disks, SSH keys and the settings of installers.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/backend/pxe/install_settings.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/model/instances.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/catalog_pxe.h"
#include "compiler/support/diagnostics/catalog_rules.h"

namespace herdc::pxe {
namespace {

constexpr std::int64_t mebibyte = 1 << 20;
constexpr std::int64_t max_generation = 999'999'999;  // so that the marker fits into the name of a partition
constexpr std::string_view disk_hint = "remove it: only the `disk` blocks decide which disks are written";

// Source: subiquity, autoinstall-schema.json.
constexpr std::string_view free_autoinstall_keys =
    "apt codecs debconf-selections drivers error-commands kernel kernel-crash-dumps keyboard late-commands "
    "locale oem refresh-installer reporting shutdown snaps source timezone updates";
constexpr auto managed_autoinstall_keys = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"storage early-commands interactive-sections user-data version", disk_hint},
    {"identity ssh", "set `ssh_keys` and `ssh.user`; an installed host has no passwords"},
    {"network", "set `address`, and declare a `network`"},
    {"packages", "set `packages` in `installer`"},
    {"proxy", "set `http_proxy` in `installer`"},
});

bool is_listed(std::string_view words, const std::string& word) {
  return std::ranges::count(split(words, " "), word) > 0;
}

bool has_control_character(std::string_view text) {
  return std::ranges::any_of(text, [](unsigned char c) { return c < 0x20 || c == 0x7f; });
}

/// Decodes base64 that has only valid characters.
std::string decode_base64(std::string_view text) {
  constexpr std::string_view digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string bytes;
  std::uint32_t buffer = 0, bits = 0;
  for (const char c : text.substr(0, text.find('='))) {
    buffer = buffer << 6 | static_cast<std::uint32_t>(digits.find(c));
    if ((bits += 6) >= 8) bytes += static_cast<char>(buffer >> (bits -= 8));
  }
  return bytes;
}

/// Returns whether `blob` is a key of this type: its name and further fields, each after its length. Source:
/// RFC 4253, section 6.6.
bool is_key_of_type(std::string_view blob, std::string_view type) {
  std::vector<std::string_view> fields;
  while (blob.size() >= 4) {
    std::size_t size = 0;
    for (const char c : blob.substr(0, 4)) size = size << 8 | static_cast<unsigned char>(c);
    if (size > blob.size() - 4) return false;
    fields.push_back(blob.substr(4, size));
    blob.remove_prefix(4 + size);
  }
  return blob.empty() && fields.size() >= 2 && fields.front() == type;
}

class RoleCheck {
 public:
  RoleCheck(const model::Model& model, const Role& role, DiagnosticSink& sink)
      : model_(model), role_(role), group_(model[role.group]), settings_(group_), sink_(sink) {}

  void run() {
    if (!settings_.disks.contains("/"))
      sink_.report(catalog::incomplete_installation, role_.distribution.span(), group_.name, "`disk \"/\"`")
          .with_hint("name the disk for the operating system: `disk \"/\" { device = \"/dev/sda\" }`");
    if (settings_.ssh_keys.empty())
      sink_.report(catalog::incomplete_installation, role_.distribution.span(), group_.name, "`ssh_keys`")
          .with_hint("list at least one public key; an installed host has no passwords");
    for (const auto key : settings_.ssh_keys) check_key(key);
    for (const auto& [mount, disk] : settings_.disks) check_disk(mount, disk);
    if (failed_disks_.empty())
      for (const auto host : role_.hosts) check_layout(host);
    for (const auto generation : settings_.generation.variants())
      if (*generation < 1 || *generation > max_generation) {
        reject(generation.span(), "install_generation",
               fmt::format("is not between 1 and {}", max_generation),
               "start with 1, and add 1 for each reinstallation");
        break;
      }
    check_installer();
  }

 private:
  void reject(Span span, std::string_view name, std::string reason, std::string_view hint) {
    sink_.report(catalog::invalid_installer_setting, span, std::string(name), std::move(reason))
        .with_hint(std::string(hint));
  }

  /// Reports only the first error of each disk, because the hosts usually share its cause.
  void reject_disk(Span span, const std::string& mount, std::string reason, std::string hint) {
    if (failed_disks_.insert(mount).second)
      sink_.report(catalog::invalid_disk, span, mount, std::move(reason)).with_hint(std::move(hint));
  }

  void check_key(model::Typed<std::string> key) {
    static const Regex grammar(
        "(ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp(256|384|521)|sk-(ssh-ed25519|ecdsa-sha2-nistp256)@openssh\\."
        "com)"
        " [A-Za-z0-9+/]+={0,2}( .*)?");
    const auto words = split(*key, " ");
    const char* reason = key->find("PRIVATE KEY") != std::string::npos ? "it is a private key"
                         : has_control_character(*key) ? "it contains a line break or a control character"
                         : !grammar.matches(*key)      ? "it does not have the form TYPE BASE64 [COMMENT]"
                         : !is_key_of_type(decode_base64(words[1]), words[0])
                             ? "it is truncated or has another type"
                             : nullptr;
    if (reason != nullptr)
      sink_.report(catalog::invalid_login_key, key.span(), reason)
          .with_hint("copy the line from a file such as ~/.ssh/id_ed25519.pub, without its line break");
  }

  void check_disk(const std::string& mount, model::DiskView disk) {
    static const Regex plain_path("[A-Za-z0-9._/-]+");
    static const Regex reserved(
        "/(bin|boot|dev|etc|lib|lib64|proc|run|sbin|sys|usr|var/(lib|cache)/(apt|debconf|dpkg))(/.*)?");
    static const Regex whole_disk(
        "/dev/((sd|vd|xvd)[a-z]+|nvme[0-9]+n[0-9]+|mmcblk[0-9]+|disk/by-(id|path)/[A-Za-z0-9#+.:=@_-]+)");
    static const Regex partition(".*-part[0-9]+");
    static const Regex serial_number("[A-Za-z0-9][A-Za-z0-9#+.:@_-]*");
    if (!plain_path.matches(mount))
      reject_disk(disk.key_span(), mount, "the mount point contains a special character",
                  "use only letters, digits and . _ - /");
    if (reserved.matches(mount))
      reject_disk(disk.key_span(), mount, "this directory cannot have a file system of its own",
                  "remove the block; the installer creates the boot partitions itself");
    for (const auto device : disk.device().variants())
      if (!whole_disk.matches(*device) || partition.matches(*device))
        reject_disk(device.span(), mount,
                    fmt::format("`{}` is not the name of a whole disk", printable(*device)),
                    "use a name such as /dev/sda or /dev/nvme0n1, or a link in /dev/disk/by-path");
    for (const auto serial : disk.overwrite_serial().variants())
      if (!serial_number.matches(*serial))
        reject_disk(
            serial.span(), mount, fmt::format("`{}` is not a serial number", printable(*serial)),
            "copy the serial number from the installer's message, or from `lsblk --nodeps -o NAME,SERIAL`");
    const std::int64_t least = mount == "/" ? 2048 : 300;  // mkfs.xfs refuses less than 300 MiB
    if (const auto size = disk.size();
        size && (size->count % mebibyte != 0 || size->count < least * mebibyte))
      reject_disk(size.span(), mount,
                  fmt::format("the size must be a whole number of MiB, and at least {}MiB", least),
                  "use a size such as 20GiB, or remove `size` to use the rest of the disk");
  }

  /// Checks how the file systems of one host share its disks.
  void check_layout(model::HostId host) {
    const auto system = settings_.disks["/"].device().at(host);
    std::map<std::string, std::string> unsized, serials;  // by device
    for (const auto& [mount, disk] : settings_.disks) {
      const auto device = disk.device().at(host), serial = disk.overwrite_serial().at(host);
      if (!device) {
        reject_disk(disk.key_span(), mount, fmt::format("it has no device on `{}`", model_.hosts[host].name),
                    "set `device` for every host that has a `mac`");
      } else if (system && is_system_mount(mount) && *device != *system) {
        reject_disk(
            device.span(), mount, "it holds a part of the operating system, but is not on the disk of `/`",
            "use the same device, or mount the disk at a directory for data, such as /var/lib/docker");
      } else if (!disk.size() && !unsized.emplace(*device, mount).second) {
        reject_disk(device.span(), mount,
                    fmt::format("`{}` already takes the rest of `{}`", unsized.at(*device), *device),
                    "set `size` in one of the two blocks, or use another device");
      } else if (serial && serials.emplace(*device, *serial).first->second != *serial) {
        reject_disk(serial.span(), mount, fmt::format("`{}` has two different serial numbers", *device),
                    "set `overwrite_serial` in only one of the blocks of a device");
      }
    }
  }

  void check_installer() {
    static const Regex web_url("https?://[A-Za-z0-9.-]+(:[0-9]+)?(/[A-Za-z0-9._~%+/-]*)?");
    const auto installer = settings_.installer;
    for (const auto& [name, url] :
         {std::pair{"mirror", installer.mirror()}, {"http_proxy", installer.http_proxy()}})
      if (url && !web_url.matches(*url))
        reject(url.span(), name, "is not a plain HTTP or HTTPS URL", "write it as http://HOST[:PORT][/PATH]");
    for (const auto argument : installer.kernel_args())
      for (const auto& word : split(replace_all(*argument, "\"", ""), " "))
        check_kernel_argument(word, argument.span());
    if (settings_.is_debian()) {
      for (const auto line : installer.preseed()) check_preseed_line(line);
      if (!installer.autoinstall().empty())
        reject(installer.autoinstall().span(), "autoinstall", "has no effect on Debian", "use `preseed`");
    } else {
      for (const auto& [key, value] : installer.autoinstall()) check_autoinstall_key(key, value);
      if (!installer.preseed().empty())
        reject(installer.preseed().span(), "preseed", "has no effect on Ubuntu", "use `autoinstall`");
    }
  }

  /// Reports a question of Debian's installer that the source must not answer. Returns whether it is allowed.
  bool check_question(const std::string& question, Span span) {
    static const Regex about_disks("(partman[a-z-]*|preseed|grub-installer|rescue|live-installer)/.*");
    static const Regex about_passwords("(?i).*(password|passphrase).*");
    if (about_disks.matches(question) && question != "preseed/late_command")
      reject(span, question, "could bypass the decision about disks", disk_hint);
    else if (about_passwords.matches(question))
      reject_password(question, span);
    else if (question == "pkgsel/include")
      reject(span, question, "is generated", "set `packages` in `installer`");
    else
      return true;
    return false;
  }

  void reject_password(const std::string& name, Span span) {
    reject(span, name, "is a password, which every machine on the network could download",
           "log in with `ssh_keys`, and deliver secrets with `herdc deploy`");
  }

  // Source of the aliases: /etc/preseed_aliases in Debian's installer, and casper(7).
  void check_kernel_argument(const std::string& word, Span span) {
    static const Regex selects_answers("url|file|ks|ds|cloud-config-url|subiquity\\.autoinstallpath|herd_.*");
    auto name = word.substr(0, word.find_first_of("?="));
    name.erase(0, name.find(':') + 1);  // the owner of a question
    if (selects_answers.matches(name))
      reject(span, name, "could bypass the decision about disks", disk_hint);
    else
      check_question(name, span);
  }

  void check_preseed_line(model::Typed<std::string> line) {
    static const Regex grammar(
        "[a-z0-9][a-z0-9+.-]* +[A-Za-z0-9_+./-]+ +"
        "(boolean|error|multiselect|note|password|seen|select|string|text|title)( .*)?");
    if (has_control_character(*line) || trim(*line).ends_with('\\'))
      return reject(line.span(), "preseed", "has a line with a control character or a final backslash",
                    "write each answer as one string of the list, on one line");
    if (!grammar.matches(*line))
      return reject(line.span(), "preseed", "has a line that is not an answer",
                    "write OWNER QUESTION TYPE VALUE, such as \"d-i time/zone string Europe/Berlin\"");
    auto words = split(*line, " ");
    std::erase(words, "");
    if (words[2] == "password") return reject_password(words[1], line.span());
    if (check_question(words[1], line.span()))
      check_secret(words[1], join({words.begin() + 3, words.end()}, " "), line.span());
  }

  void check_autoinstall_key(const std::string& key, model::AnyView value) {
    for (const auto& [keys, hint] : managed_autoinstall_keys)
      if (is_listed(keys, key)) return reject(value.key_span(), key, "is generated", hint);
    if (!is_listed(free_autoinstall_keys, key))
      reject(value.key_span(), key, "is not a supported key of the autoinstall file",
             suggest(key, split(free_autoinstall_keys, " "), "the supported keys are").text);
    else if (key == "apt" && settings_.installer.mirror())
      reject(value.key_span(), key, "would replace `mirror`", "remove `mirror`, and set it in `apt`");
    else if (key == "late-commands" && !value.as_list())
      reject(value.span(), key, "is not a list", "write it as [\"COMMAND\", …]");
    else
      check_data(key, value);
  }

  void check_data(const std::string& name, model::AnyView value) {
    if (const auto text = value.as_string()) return check_secret(name, *text, text.span());
    for (const auto item : value.as_list()) check_data(name, item);
    for (const auto& [key, member] : value.as_map()) check_data(key, member);
    if (value.exists() && !value.as_list() && !value.as_map() && !value.as<bool>().exists() &&
        !value.as<std::int64_t>() && !value.as<Decimal>())
      reject(value.span(), name, "has a value that YAML cannot represent",
             "use strings, numbers, booleans, lists and maps; secrets are delivered by `herdc deploy`");
  }

  void check_secret(const std::string& name, const std::string& text, Span span) {
    const auto found = dockerfile::find_secret(name, text, name);
    if (!found) return;
    const auto mark = sink_.mark();
    (dockerfile::has_url_password(text) ? sink_.report(catalog::url_password, span, *found)
                                        : sink_.report(catalog::literal_secret, span, *found))
        .about(group_.span)
        .with_hint(
            "every machine on the network can download this file; deliver secrets with `herdc deploy`");
    model::attach_owner(group_, mark, sink_);
  }

  const model::Model& model_;
  const Role& role_;
  const model::Declaration& group_;
  InstallSettings settings_;
  DiagnosticSink& sink_;
  std::set<std::string> failed_disks_;
};

}  // namespace

void check_installations(const model::Model& model, DiagnosticSink& sink) {
  for (const auto& role : roles(model)) RoleCheck(model, role, sink).run();
}

}  // namespace herdc::pxe
