// Renders hosts.conf, the one list of the cluster's addresses. runtime/common/cluster_hosts.sh reads it.

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "compiler/backend/docker/backend.h"
#include "compiler/backend/docker/scripts.h"
#include "compiler/linker/runtime.h"

namespace herdc::docker {
namespace {

/// Strings that differ only in one number, which counts up: "node08.dc1", "node09.dc1", "node10.dc1".
struct Sequence {
  std::string prefix;
  std::string suffix;
  std::size_t first = 0;
  std::size_t width = 0;  ///< The number is padded with zeros to this many digits.

  std::string number_at(std::size_t index) const { return fmt::format("{:0{}}", first + index, width); }
  std::string at(std::size_t index) const { return prefix + number_at(index) + suffix; }

  /// Returns whether `text` can be the string at `index`. Bash pads all numbers to the width of the longest
  /// one, so a range ends where the numbers outgrow their padding.
  bool has_at(std::size_t index, const std::string& text) const {
    return text == at(index) && (width == 0 || number_at(index).size() == width);
  }

  /// Returns a brace expansion of Bash for the first `count` strings.
  std::string expansion(std::size_t count) const {
    const auto quoted = [](const std::string& text) { return text.empty() ? text : runtime::literal(text); };
    return fmt::format("{}{{{}..{}}}{}", quoted(prefix), number_at(0), number_at(count - 1), quoted(suffix));
  }
};

/// Returns the sequence that starts with `first`, if the number is where it differs from `second`.
std::optional<Sequence> sequence_of(const std::string& first, const std::string& second) {
  constexpr std::string_view digits = "0123456789";
  constexpr std::size_t max_digits = 9;
  const auto differs_at = static_cast<std::size_t>(std::ranges::mismatch(first, second).in1 - first.begin());
  if (differs_at == first.size() || digits.find(first[differs_at]) == digits.npos) return std::nullopt;

  const auto begin = first.find_last_not_of(digits, differs_at) + 1;  // npos + 1 is 0
  const auto end = std::min(first.find_first_not_of(digits, differs_at), first.size());
  const auto number = first.substr(begin, end - begin);
  if (number.size() > max_digits) return std::nullopt;
  return Sequence{.prefix = first.substr(0, begin),
                  .suffix = first.substr(end),
                  .first = std::stoul(number),
                  .width = number.size() > 1 && number.starts_with('0') ? number.size() : 0};
}

/// The first `count` hosts of a list, as words of Bash. `addresses` is empty if they have none.
struct HostRange {
  std::size_t count;
  std::string names;
  std::string addresses;
};

/// Returns the longest range with which `hosts` starts. That may be a single host.
HostRange first_range(std::span<const HostAddress> hosts) {
  constexpr std::size_t shortest_range = 3;
  const auto& first = hosts.front();
  const bool has_addresses = !first.address.empty();
  const HostRange single = {1, runtime::literal(first.name),
                            has_addresses ? runtime::literal(first.address) : ""};
  if (hosts.size() < shortest_range) return single;

  const auto names = sequence_of(first.name, hosts[1].name);
  const auto addresses = sequence_of(first.address, hosts[1].address);
  if (!names || (has_addresses && !addresses)) return single;

  std::size_t count = 1;
  while (count < hosts.size() && names->has_at(count, hosts[count].name) &&
         (has_addresses ? addresses->has_at(count, hosts[count].address) : hosts[count].address.empty())) {
    ++count;
  }
  if (count < shortest_range) return single;
  return {count, names->expansion(count), has_addresses ? addresses->expansion(count) : ""};
}

void add_group(artifact::Lines& lines, const model::Model& model, model::DeclId id) {
  const auto& group = model[id];
  std::vector<HostAddress> hosts;
  for (const auto host : model.hosts_of(id)) {
    hosts.push_back({model.hosts[host].name, model.hosts[host].address, model.hosts[host].span});
  }

  for (std::span<const HostAddress> rest = hosts; !rest.empty();) {
    const auto range = first_range(rest);
    lines.add(fmt::format("hosts_of {} {} at{}{}", runtime::literal(group.name), range.names,
                          range.addresses.empty() ? "" : " ", range.addresses),
              rest.front().span);
    rest = rest.subspan(range.count);
  }
}

}  // namespace

artifact::Lines hosts_settings(const model::Model& model) {
  const model::ClusterView cluster(model[model.cluster]);
  auto lines = entry_head(cluster->span, "The group, the name and the address of each host of the cluster.");
  if (const auto domain = cluster.domain()) {
    lines.add("cluster_domain=" + runtime::literal(*domain), domain.span());
  }
  for (const auto group : groups(model)) add_group(lines, model, group);
  for (const auto id : model.retired_hosts) {
    const auto& host = model.hosts[id];
    if (host.address.empty()) continue;
    lines.add(fmt::format("retired_addresses+=({})", runtime::literal(host.address)), host.span);
  }
  return lines;
}

}  // namespace herdc::docker
