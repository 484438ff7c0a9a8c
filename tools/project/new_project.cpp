#include "tools/project/new_project.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <ostream>

#include "compiler/frontend/format/format.h"
#include "compiler/model/validation/host_pattern.h"
#include "compiler/model/validation/string_types.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"

namespace herdc::tools {
namespace {

bool is_ipv4(const std::string& text) {
  return sema::validate_string_type(schema::Scalar::address, text).empty();
}

/// Returns the first word of `text` that is an IPv4 address other than a loopback one, or "".
std::string first_address(std::string_view text) {
  for (const auto& word : split(replace_all(replace_all(text, "/", " "), "\n", " "), " ")) {
    if (is_ipv4(word) && !word.starts_with("127.")) return word;
  }
  return "";
}

std::string local_address(platform::Environment& environment) {
  // This only consults the routing table. 192.0.2.0/24 is reserved for documentation (RFC 5737).
  const auto route = environment.run({"ip", "-4", "-o", "route", "get", "192.0.2.1"}).output;
  if (const auto source = route.find(" src "); source != std::string::npos) {
    return first_address(route.substr(source));
  }
  for (const auto& line : split(environment.run({"ip", "-4", "-o", "address", "show", "up"}).output, "\n")) {
    if (line.find(": docker") == std::string::npos && line.find(": br-") == std::string::npos) {
      if (auto address = first_address(line); !address.empty()) return address;
    }
  }
  return "";
}

Result<NewHost> parse_new_host(const std::string& word, std::size_t number,
                               platform::Environment& environment) {
  const auto at = word.find('@');
  const auto parts = split(at == std::string::npos ? word : word.substr(at + 1), "=");
  if (parts.size() > 2) return Failure{"write NAME, ADDRESS or NAME=ADDRESS"};
  NewHost host{to_lower(parts.front()), parts.back()};
  if (at != std::string::npos) {
    host.user = word.substr(0, at);
    if (auto problem = sema::validate_string_type(schema::Scalar::ssh_user, host.user); !problem.empty()) {
      return Failure{problem};
    }
  }
  if (parts.size() == 1 && is_ipv4(host.address)) host.name = fmt::format("server{}", number);
  if (auto problem = sema::validate_host_name(host.name); !problem.empty()) return Failure{problem};
  if (parts.size() == 1 && !is_ipv4(host.address)) {
    // getent works in a statically linked program, unlike getaddrinfo(3).
    host.address = first_address(environment.run({"getent", "ahostsv4", host.name}).output);
    host.is_resolved = true;
    if (host.address.empty()) {
      return Failure{fmt::format("cannot find its IPv4 address; write `{}=ADDRESS`", host.name)};
    }
  }
  if (auto problem = sema::validate_string_type(schema::Scalar::address, host.address); !problem.empty()) {
    return Failure{problem};
  }
  if (host.address.starts_with("127.")) {
    return Failure{"a host cannot have a loopback address; omit `--hosts` to deploy to this machine"};
  }
  return host;
}

Result<std::vector<NewHost>> this_machine(platform::Environment& environment) {
  NewHost host{to_lower(trim(environment.run({"hostname", "-s"}).output, " \n")), local_address(environment)};
  if (host.name == "localhost" || !sema::validate_host_name(host.name).empty()) host.name = "server1";
  if (!host.address.empty()) return std::vector{host};
  return Failure{"cannot find an IPv4 address of this machine with `ip`; install iproute2, or use `--hosts`"};
}

}  // namespace

Result<std::vector<NewHost>> parse_new_hosts(const std::vector<std::string>& words,
                                             platform::Environment& environment) {
  if (words.empty()) return this_machine(environment);
  std::vector<NewHost> hosts;
  for (const auto& word : words) {
    const auto refuse = [&](std::string_view reason) {
      return Failure{fmt::format("`--hosts`: invalid host `{}`: {}", word, reason)};
    };
    const auto host = parse_new_host(word, hosts.size() + 1, environment);
    if (!host) return refuse(host.failure().message);
    for (const auto& earlier : hosts) {
      if (earlier.name == host->name || earlier.address == host->address) {
        return refuse("its name or address is given twice");
      }
      if (earlier.user != host->user) return refuse("all hosts must have the same user");
    }
    hosts.push_back(*host);
  }
  return hosts;
}

std::string directory_name(const std::string& directory) {
  const auto path = std::filesystem::absolute(directory).lexically_normal();
  return (path.has_filename() ? path : path.parent_path()).filename().string();
}

std::string format_source(const std::string& text) {
  SourceMap sources;
  DiagnosticSink sink;
  syntax::ParseCache cache;
  const auto formatted = format::format(sources, sources.add("new.herd", text), sink, cache);
  return formatted ? formatted->text : text;
}

Status check_new_files(const std::map<std::string, std::string>& files, const std::string& root) {
  for (const auto& [path, contents] : files) {
    if (const auto checked = platform::check_new_file({root, path}); !checked) {
      return Failure{checked.failure().message + "; nothing was written"};
    }
  }
  return success();
}

Status write_new_files(const std::map<std::string, std::string>& files, const std::string& root,
                       platform::Environment& environment) {
  if (auto checked = check_new_files(files, root); !checked) return checked;
  for (const auto& [path, contents] : files) {
    const platform::Destination file{root, path};
    const unsigned mode = contents.starts_with("#!") ? 0755 : 0644;
    if (auto made = platform::create_file(file, contents, mode); !made) return made;
    environment.out << fmt::format("wrote {}\n", printable(file.display_path()));
  }
  return success();
}

}  // namespace herdc::tools
