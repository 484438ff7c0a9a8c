#include "compiler/model/topology/networks.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <optional>

#include "compiler/support/base/decimal.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {
namespace {

/// Accepts no leading zeros, which some programs read as octal.
std::optional<std::uint32_t> parse_ipv4(std::string_view text) {
  std::uint32_t number = 0;
  for (int count = 0; count < 4; ++count) {
    const auto end = count < 3 ? text.find('.') : text.size();
    if (end == std::string_view::npos) return std::nullopt;
    std::uint8_t octet = 0;
    const auto [rest, error] = std::from_chars(text.data(), text.data() + end, octet);
    if (error != std::errc() || rest != text.data() + end || (end > 1 && text.front() == '0')) {
      return std::nullopt;
    }
    number = number << 8 | octet;
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return number;
}

}  // namespace

bool is_ipv4(std::string_view text) {
  return parse_ipv4(text).has_value();
}

std::uint32_t address_number(std::string_view address) {
  return parse_ipv4(address).value_or(0);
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

std::vector<std::string> cidr_blocks(const std::set<std::string>& addresses) {
  std::vector<std::uint32_t> numbers;
  for (const auto& address : addresses) numbers.push_back(address_number(address));
  std::ranges::sort(numbers);
  std::vector<std::string> blocks;
  for (std::size_t i = 0, size = 1; i < numbers.size(); i += size) {
    const auto is_block = [&](std::size_t count) {
      return numbers[i] % count == 0 && i + count <= numbers.size() &&
             numbers[i + count - 1] - numbers[i] == count - 1;
    };
    size = 1;
    while (is_block(2 * size)) size *= 2;
    blocks.push_back(fmt::format("{}/{}", address_text(numbers[i]), 32 - std::countr_zero(size)));
  }
  return blocks;
}

}  // namespace herdc::topology
