#include "compiler/model/validation/http_types.h"

#include <algorithm>

#include "compiler/model/validation/host_pattern.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

bool consists_of(std::string_view text, std::string_view punctuation) {
  return std::ranges::all_of(text, [&](char c) {
    return is_letter(c) || is_digit(c) || punctuation.find(c) != std::string_view::npos;
  });
}

std::string validate_port(std::string_view text) {
  const bool valid = !text.empty() && std::ranges::all_of(text, is_digit) && text.front() != '0' &&
                     (text.size() < 5 || (text.size() == 5 && text <= "65535"));
  return valid ? "" : "the port must be a number from 1 to 65535";
}

std::string validate_host(std::string_view text) {
  if (text == "*") return "";
  if (text.empty()) return "it has no host name; use `*` to match any host";
  if (text.starts_with("*.")) text.remove_prefix(2);
  if (text.find('*') != std::string_view::npos) {
    return "`*` must be the whole first label, as in *.example.com";
  }
  if (text.find(':') != std::string_view::npos) return "write either a host name or a port, such as :5432";
  return validate_domain(text);
}

std::string validate_prefix(std::string_view text) {
  if (text.size() > 255) return "the path is longer than 255 characters";
  if (text.ends_with('/') || text.ends_with('*')) {
    return "remove the trailing `/` or `*`; a route includes all paths below its own";
  }
  if (!consists_of(text, "/-._~@")) {
    return "a path consists of letters, digits, `/`, `-`, `.`, `_`, `~` and `@`";
  }
  for (const auto& segment : split(text.substr(1), "/")) {
    if (segment.empty() || segment == "." || segment == "..") {
      return "the path must not contain `//`, `.` or `..`";
    }
  }
  return "";
}

}  // namespace

std::string validate_route_pattern(std::string_view text) {
  if (text.find("://") != std::string_view::npos) return "remove the scheme";
  if (text.starts_with(':')) return validate_port(text.substr(1));
  const auto slash = text.find('/');
  if (auto problem = validate_host(text.substr(0, slash)); !problem.empty()) return problem;
  return slash == std::string_view::npos ? "" : validate_prefix(text.substr(slash));
}

std::string validate_header_name(std::string_view text) {
  const bool valid =
      !text.empty() && text.size() <= 128 && is_letter(text.front()) && consists_of(text, "-_");
  return valid ? "" : "it must consist of letters, digits, `-` and `_`, and start with a letter";
}

}  // namespace herdc::sema
