#include "compiler/checks/server_list.h"

#include <algorithm>

#include "compiler/base/text.h"

namespace herdc::checks {
namespace {

bool is_endpoint(std::string_view word) {
  const auto colon = word.rfind(':');
  return colon != std::string_view::npos && colon > 0 && colon + 1 < word.size() &&
         word.find_first_of("/ @=") == std::string_view::npos &&
         std::all_of(word.begin() + static_cast<std::ptrdiff_t>(colon) + 1, word.end(), is_digit);
}

}  // namespace

ServerList servers_in(const std::string& text) {
  constexpr std::string_view scheme = "zk://";
  const auto begin = text.find(scheme);
  const bool bare = begin == std::string::npos;
  // Also `--servers=ops1:2181,ops2:2181`, or in a line for a shell.
  auto first = bare ? text.find_last_of(" =", text.find(':')) + 1 : begin + scheme.size();
  auto end = first;
  while (end < text.size() && text[end] != '/' && (text[end] != ' ' || text[end - 1] == ',')) ++end;
  if (const auto at = text.substr(0, end).find('@', first); !bare && at != std::string::npos) first = at + 1;
  auto words = split(std::string_view(text).substr(first, end - first), ",");
  for (auto& word : words) word.erase(0, word.find_first_not_of(' '));
  if (bare && words.size() < 2) return {};
  if (!std::all_of(words.begin(), words.end(), is_endpoint)) return {};
  return {text.substr(0, first), std::move(words), text.substr(end)};
}

std::vector<Server> servers_of(std::string_view text) {
  const auto is_part = [](char c) { return is_letter(c) || is_digit(c) || c == '-' || c == '.'; };
  std::vector<Server> found;
  for (auto colon = text.find(':'); colon != std::string_view::npos; colon = text.find(':', colon + 1)) {
    auto begin = colon, end = colon + 1;
    while (begin > 0 && is_part(text[begin - 1])) --begin;
    while (end < text.size() && is_digit(text[end])) ++end;
    if (const auto port = parse_integer(text.substr(colon + 1, end - colon - 1)))
      found.push_back({text.substr(begin, end - begin), text.substr(begin, colon - begin), *port});
  }
  return found;
}

}  // namespace herdc::checks
