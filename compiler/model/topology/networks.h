#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/views.h"

namespace herdc::topology {

/// Returns whether `text` is a dotted IPv4 address without leading zeros.
bool is_ipv4(std::string_view text);

/// Converts a valid dotted IPv4 address to a number in host byte order, and back.
std::uint32_t address_number(std::string_view address);
std::string address_text(std::uint32_t number);

/// Returns the fewest CIDR blocks that hold exactly these IPv4 addresses, so that a pool of hundreds of
/// agents needs only a few rules.
std::vector<std::string> cidr_blocks(const std::set<std::string>& addresses);

/// A `network` block without errors.
struct Network {
  model::NetworkView block;
  std::uint32_t first;  ///< The network address.
  std::uint32_t last;   ///< The broadcast address.
  int prefix_length;

  bool contains(std::uint32_t address) const { return first <= address && address <= last; }
};

/// Returns the networks without errors, sorted by address. In a cluster without errors they do not overlap.
std::vector<Network> networks(const model::Model& model);

/// Returns the element of `networks` that contains `address`; null if there is none or `address` is empty.
const Network* network_of(const std::vector<Network>& networks, std::string_view address);

}  // namespace herdc::topology
