#include "compiler/checks/addresses.h"

#include <algorithm>

#include "compiler/support/base/text.h"

namespace herdc::checks {
namespace {

bool is_endpoint(std::string_view word) {
  const auto colon = word.rfind(':');
  return colon != std::string_view::npos && colon > 0 && colon + 1 < word.size() &&
         word.find_first_of("/ @=") == std::string_view::npos &&
         std::ranges::all_of(word.substr(colon + 1), is_digit);
}

bool mentions_name(std::string_view text, const std::string& name) {
  if (name.empty()) return false;
  for (auto at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
    const auto end = at + name.size();
    const bool starts = at == 0 || !is_host_character(text[at - 1]);
    if (starts && (end == text.size() || text[end] == '.' || !is_host_character(text[end]))) return true;
  }
  return false;
}

}  // namespace

bool is_host_character(char c) {
  return is_letter(c) || is_digit(c) || c == '-' || c == '.';
}

bool mentions_host(std::string_view text, const model::Host& host) {
  return mentions_name(text, host.name) || mentions_name(text, host.address);
}

std::vector<Endpoint> find_endpoints(std::string_view text) {
  std::vector<Endpoint> endpoints;
  for (auto colon = text.find(':'); colon != std::string_view::npos; colon = text.find(':', colon + 1)) {
    auto begin = colon, end = colon + 1;
    while (begin > 0 && is_host_character(text[begin - 1])) --begin;
    while (end < text.size() && is_digit(text[end])) ++end;
    if (const auto port = parse_integer(text.substr(colon + 1, end - colon - 1))) {
      endpoints.push_back({text.substr(begin, end - begin), text.substr(begin, colon - begin), *port});
    }
  }
  return endpoints;
}

ServerList parse_server_list(const std::string& text) {
  constexpr std::string_view scheme = "zk://";
  const auto url = text.find(scheme);
  const bool is_url = url != std::string::npos;
  auto begin = is_url ? url + scheme.size() : text.find_last_of(" =", text.find(':')) + 1;
  auto end = begin;
  while (end < text.size() && text[end] != '/' && (text[end] != ' ' || text[end - 1] == ',')) ++end;
  if (const auto at = text.substr(0, end).find('@', begin); is_url && at != std::string::npos) begin = at + 1;
  auto servers = split(std::string_view(text).substr(begin, end - begin), ",");
  for (auto& server : servers) server.erase(0, server.find_first_not_of(' '));
  if ((!is_url && servers.size() < 2) || !std::ranges::all_of(servers, is_endpoint)) return {};
  return {text.substr(0, begin), std::move(servers), text.substr(end)};
}

}  // namespace herdc::checks
