// The operations of `HostClient` that change the tunnel.

#include <fmt/format.h>

#include "tools/deploy/executor/host_client.h"

namespace herdc::deploy {
namespace {

/// Returns whether a string is 32 bytes in Base64, as `wg pubkey` prints them.
bool is_public_key(std::string_view text) {
  constexpr std::string_view digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  constexpr std::size_t length = 43;
  return text.find_first_not_of(digits) == length && text.substr(length) == "=";
}

}  // namespace

TextAnswer HostClient::read_public_key() const {
  const auto answer = call(Duration::query, {{"tunnel"}});
  const auto* tunnel = answer.report.find<TunnelReport>();
  if (!answer.ok() || tunnel == nullptr) return {answer};
  if (!is_public_key(tunnel->key)) return {Answer::failure("the host has reported an invalid public key")};
  return {answer, tunnel->key};
}

Answer HostClient::set_peers(const std::map<std::string, std::string>& keys) const {
  Words words = {"set_peers"};
  for (const auto& [peer, key] : keys) {
    words.push_back(fmt::format("{} {}{}{}", peer, hosts_[peer].address, key.empty() ? "" : " ", key));
  }
  return call(Duration::change, {words});
}

Answer HostClient::await_handshakes(const Names& peers) const {
  return call(Duration::query, {concat({{"await_handshakes"}, {peers.begin(), peers.end()}})});
}

Answer HostClient::route_peers() const {
  return call(Duration::change, {{"route_peers"}});
}

Answer HostClient::drop_cleartext() const {
  return call(Duration::change, {{"drop_cleartext"}});
}

Answer HostClient::accept_cleartext() const {
  return call(Duration::change, {{"accept_cleartext"}});
}

Answer HostClient::unroute_peers() const {
  return call(Duration::change, {{"unroute_peers"}});
}

Answer HostClient::delete_tunnel() const {
  return call(Duration::change, {{"delete_tunnel"}});
}

}  // namespace herdc::deploy
