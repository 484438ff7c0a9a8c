#include "compiler/model/topology/networks.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/support/base/decimal.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {

std::uint32_t address_number(std::string_view address) {
  std::uint32_t number = 0;
  for (const auto& octet : split(address, ".")) {
    number = number << 8 | static_cast<std::uint32_t>(parse_integer(octet).value_or(0));
  }
  return number;
}

std::string address_text(std::uint32_t number) {
  return fmt::format("{}.{}.{}.{}", number >> 24, number >> 16 & 255, number >> 8 & 255, number & 255);
}

std::vector<Network> networks(const model::Model& model) {
  std::vector<Network> result;
  for (const auto block : model::all<model::NetworkView>(model)) {
    if (!block->valid) continue;
    const auto parts = split(*block.subnet(), "/");
    const auto length = static_cast<int>(parse_integer(parts[1]).value_or(32));
    const auto host_bits = static_cast<std::uint32_t>((std::uint64_t{1} << (32 - length)) - 1);
    const auto address = address_number(parts[0]);
    result.push_back({block, address & ~host_bits, address | host_bits, length});
  }
  std::ranges::stable_sort(result, {}, &Network::first);
  return result;
}

const Network* network_of(const std::vector<Network>& networks, std::string_view address) {
  if (address.empty()) return nullptr;
  const auto number = address_number(address);
  const auto found =
      std::ranges::find_if(networks, [&](const Network& network) { return network.contains(number); });
  return found == networks.end() ? nullptr : &*found;
}

}  // namespace herdc::topology
