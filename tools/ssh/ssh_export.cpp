#include "tools/ssh/ssh_export.h"

#include <fmt/format.h>

#include "compiler/support/base/decimal.h"
#include "compiler/support/base/text.h"

namespace herdc::remote {
namespace {

/// Parses one hop of `ProxyJump` as `ssh -G` prints it: "[USER@]HOST[:PORT]". An address is in brackets.
model::SshTarget parse_hop(std::string hop) {
  model::SshTarget target;
  std::erase_if(hop, [](char c) { return c == '[' || c == ']'; });
  if (const auto at = hop.rfind('@'); at != hop.npos) {
    target.user = hop.substr(0, at);
    hop.erase(0, at + 1);
  }
  if (const auto parts = split(hop, ":"); parts.size() == 2) {
    hop = parts.front();
    target.port = parse_integer(parts.back());
  }
  target.host = hop;
  return target;
}

class SshExporter {
 public:
  explicit SshExporter(const SshSettings& settings) : settings_(settings) {}

  void add(const model::SshTarget& target) {
    auto config = effective_ssh_config(target, settings_);
    if (!seen_.insert(target.host + " " + config["hostkeyalias"]).second) return;

    result.config += fmt::format("\nHost {}\n", target.host);
    for (const auto* keyword : {"HostName", "User", "Port", "ProxyJump", "ProxyCommand"}) {
      if (const auto& value = config[to_lower(keyword)]; !value.empty()) {
        result.config += fmt::format("  {} {}\n", keyword, value);
      }
    }
    if (config["hostkeyalias"] != default_host_key_name(config)) {
      result.config += fmt::format("  HostKeyAlias {}\n", config["hostkeyalias"]);
    }
    add_keys(config["hostkeyalias"], config["userknownhostsfile"] + " " + config["globalknownhostsfile"]);

    if (config["proxyjump"].empty()) return;
    for (const auto& hop : split(config["proxyjump"], ",")) add(parse_hop(hop));
  }

  SshExport result;

 private:
  void add_keys(const std::string& name, const std::string& files) {
    std::string entries;
    for (const auto& file : split(files, " ")) {
      for (const auto& line : split(platform::run({{"ssh-keygen", "-F", name, "-f", file}}).output, "\n")) {
        const auto names_end = line.find(' ');
        if (line.starts_with('#') || names_end == line.npos) continue;
        const bool has_marker = line.starts_with('@');  // a certificate authority, or a revoked key
        entries += (has_marker ? line : name + line.substr(names_end)) + "\n";
      }
    }
    if (entries.empty()) result.unknown.push_back(name);
    result.known_hosts += entries;
  }

  const SshSettings& settings_;
  std::set<std::string> seen_;
};

}  // namespace

SshExport export_ssh_settings(const std::vector<model::SshTarget>& targets, const SshSettings& settings) {
  SshExporter exporter(settings);
  for (const auto& target : targets) exporter.add(target);
  return std::move(exporter.result);
}

}  // namespace herdc::remote
