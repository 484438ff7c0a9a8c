#include "compiler/model/validation/host_pattern.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/support/base/decimal.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

using HostNames = std::vector<std::string>;

std::optional<std::int64_t> integer(std::string_view text) {
  if (text.empty() || text.size() > 12 || !std::all_of(text.begin(), text.end(), is_digit)) {
    return std::nullopt;
  }
  return Decimal::parse(text)->floor();
}

Failure bad(std::string_view part, std::string_view why) {
  return {fmt::format("`[{}]`: {}", part, why)};
}

Result<HostNames> expand_range(std::string_view part, std::size_t limit) {
  const auto dots = part.find("..");
  const auto step_word = part.find(" step ");
  const auto first_text = trim(part.substr(0, dots));
  const auto last_text =
      trim(part.substr(dots + 2, step_word == std::string_view::npos ? step_word : step_word - dots - 2));
  const auto first = integer(first_text), last = integer(last_text);
  const auto step = step_word == std::string_view::npos ? 1 : integer(trim(part.substr(step_word + 6)));
  if (!first || !last) {
    return bad(part, "write a range as `first..last` or `first..last step n`, with digits on both sides");
  }
  if (!step || *step == 0) return bad(part, "the step must be a positive integer");
  if (*last < *first) return bad(part, "the range ends before it begins");
  const auto is_padded = [](std::string_view text) { return text.size() > 1 && text[0] == '0'; };
  const bool padded = is_padded(first_text) || is_padded(last_text);
  if (padded && first_text.size() != last_text.size()) {
    return bad(part, "zero-padded bounds must have the same width");
  }
  HostNames names;
  for (auto i = *first; i <= *last && names.size() <= limit; i += *step) {
    names.push_back(fmt::format("{:0{}}", i, padded ? first_text.size() : 1));
  }
  return names;
}

/// Returns the position of the separator if `part` is a range in another notation: "100-120", "100:120".
std::optional<std::size_t> sign_of_range(std::string_view part) {
  const auto sign = part.find_first_of("-:");
  const bool range = sign != std::string_view::npos && integer(trim(part.substr(0, sign))) &&
                     integer(trim(part.substr(sign + 1)));
  return range ? std::optional(sign) : std::nullopt;
}

Result<HostNames> expand_part(std::string_view part, std::size_t limit) {
  if (part.find("..") != std::string_view::npos) return expand_range(part, limit);
  if (const auto sign = sign_of_range(part)) {
    return bad(part,
               fmt::format("write the range as `{}..{}`", part.substr(0, *sign), part.substr(*sign + 1)));
  }
  HostNames names;
  for (const auto& word : split(part, ",")) names.emplace_back(trim(word));
  if (std::find(names.begin(), names.end(), "") != names.end()) return bad(part, "empty element");
  return names;
}

HostNames combine_names(const HostNames& heads, const HostNames& tails, std::size_t limit) {
  HostNames result;
  for (const auto& head : heads) {
    for (const auto& tail : tails) {
      result.push_back(head + tail);
      if (result.size() > limit) return result;
    }
  }
  return result;
}

std::string validate_label(std::string_view name) {
  if (name.empty()) return "it is empty";
  if (name.size() > 63) return "it is longer than 63 characters";
  const auto fits = [](char c) { return is_lower(c) || is_digit(c) || c == '-'; };
  if (name.find(',') != std::string_view::npos) {
    return "for several hosts, use a list of strings or alternatives in brackets: \"ops[1,2]\"";
  }
  if (name.find("${") != std::string_view::npos) return "`${…}` is not interpolated";
  if (name.find('{') != std::string_view::npos) {
    return "ranges and alternatives use square brackets: \"ops[1..3]\", \"ops[a,b]\"";
  }
  if (!std::all_of(name.begin(), name.end(), fits)) {
    return "a host name may only contain lowercase letters, digits and dashes";
  }
  if (name.front() == '-' || name.back() == '-') return "a host name must not start or end with a dash";
  return "";
}

}  // namespace

bool is_dns_name(std::string_view text) {
  const auto label = text.substr(text.rfind('.') + 1);
  return text.find(':') == std::string_view::npos && !label.empty() && is_letter(label.front());
}

std::string validate_domain(std::string_view text) {
  if (text.size() > 253) return "it is longer than 253 characters";
  if (text.size() > 1 && text.ends_with('.')) return "remove the trailing dot";
  if (text.find("${") != std::string_view::npos) {
    return validate_label(text);  // the variable may contain a dot
  }
  for (const auto& label : split(text, ".")) {
    if (auto problem = validate_label(label); !problem.empty()) {
      return label == text ? problem : fmt::format("in `{}`: {}", label, problem);
    }
  }
  return "";
}

std::string validate_host_name(std::string_view name) {
  if (name.find_first_of(",{") != std::string_view::npos) return validate_label(name);  // such as "ops{1..3}"
  if (auto problem = validate_domain(name); !problem.empty()) return problem;
  const auto dot = name.rfind('.');
  if (dot != std::string_view::npos && std::ranges::all_of(name.substr(dot + 1), is_digit)) {
    return "an IP address belongs in `address`; give the host a name";
  }
  return "";
}

Result<HostNames> expand_hosts(std::string_view pattern, std::size_t limit) {
  HostNames names{""};
  for (std::size_t at = 0; at < pattern.size();) {
    if (pattern[at] != '[') {
      const auto end = std::min(pattern.find('[', at), pattern.size());
      names = combine_names(names, {std::string(pattern.substr(at, end - at))}, limit);
      at = end;
      continue;
    }
    const auto close = pattern.find(']', at);
    if (close == std::string_view::npos) return Failure{"`[` is not closed"};
    const auto part = expand_part(pattern.substr(at + 1, close - at - 1), limit);
    if (!part) return part;
    names = combine_names(names, *part, limit);
    at = close + 1;
  }
  for (const auto& name : names) {
    if (const auto problem = validate_host_name(name); !problem.empty()) {
      return Failure{fmt::format("`{}`: {}", name, problem)};
    }
  }
  return names;
}

}  // namespace herdc::sema
