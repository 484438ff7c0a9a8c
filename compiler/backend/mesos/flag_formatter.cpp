#include "compiler/backend/mesos/flag_formatter.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/mesos/flag_syntax.h"
#include "compiler/model/topology/engines/agents.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

namespace herdc::mesos {
namespace {

using model::AnyView;

Formatted format_boolean(const FlagFormatter& out, AnyView value) {
  if (const auto on = value.as<bool>(); on.exists()) return *on ? "true" : "false";
  const auto text = out.text(value);
  if (text && (*text == "true" || *text == "false")) {
    return out.invalid(value, "it is a string", fmt::format("write {} without quotes", *text));
  }
  return out.wrong_type(value);
}

/// Formats a string whose syntax `problem` validates.
template <std::string (*problem)(std::string_view)>
Formatted format_string(const FlagFormatter& out, AnyView value) {
  auto text = out.text(value);
  if (!text) return out.wrong_type(value);
  const auto found = validate_argument(*text);
  return out.checked(value, *text, found.empty() ? problem(*text) : found);
}

std::string validate_choice(const Flag& flag, std::string_view word) {
  const auto choices = split(flag.choices, " ");
  if (flag.choices.empty() || std::find(choices.begin(), choices.end(), word) != choices.end()) return "";
  return fmt::format("expected {}, found `{}`", enumerate(choices, "or"), word);
}

Formatted format_choice(const FlagFormatter& out, AnyView value) {
  const auto text = out.text(value);
  return text ? out.checked(value, *text, validate_choice(out.flag(), *text)) : out.wrong_type(value);
}

std::string validate_list_item(const Flag& flag, const std::string& word, char separator) {
  if (word.empty()) return "one of its items is empty";
  if (word.find(separator) != std::string::npos) {
    return fmt::format("an item contains the separator `{}`", separator);
  }
  const auto problem = validate_string(word);
  return problem.empty() ? validate_choice(flag, word) : problem;
}

std::string validate_unique(std::vector<std::string> words) {
  std::sort(words.begin(), words.end());
  const auto duplicate = std::adjacent_find(words.begin(), words.end());
  return duplicate == words.end() ? "" : fmt::format("it lists `{}` twice", *duplicate);
}

/// Formats a list, or a string that already has the separators.
Formatted format_list(const FlagFormatter& out, AnyView value, char separator) {
  model::List items = value.as_list().items();
  if (const auto text = out.text(value)) {
    for (auto& part : split(*text, std::string(1, separator))) items.emplace_back(part, value.span());
  } else if (!value.as_list()) {
    return out.wrong_type(value);
  }
  if (items.empty()) return out.invalid(value, "it is empty", "remove the flag");
  std::vector<std::string> words;
  for (const auto& element : items) {
    const AnyView item(element);
    const auto word = out.text(item);
    if (!word) return out.wrong_type(item);
    if (const auto problem = validate_list_item(out.flag(), *word, separator); !problem.empty()) {
      return out.invalid(item, problem);
    }
    words.push_back(*word);
  }
  return out.checked(value, join(words, std::string(1, separator)), validate_unique(words));
}

Formatted format_words(const FlagFormatter& out, AnyView value) {
  return format_list(out, value, ',');
}
Formatted format_colon_list(const FlagFormatter& out, AnyView value) {
  return format_list(out, value, ':');
}

Formatted format_counts(const FlagFormatter& out, AnyView value) {
  const auto list = value.as_list();
  if (!list) return out.wrong_type(value);
  std::vector<std::string> numbers;
  for (const auto item : list) {
    const auto number = item.as<std::int64_t>();
    if (!number || *number < 0) return out.invalid(item, "it is not a non-negative integer");
    numbers.push_back(std::to_string(*number));
  }
  return out.checked(value, join(numbers, ","), numbers.empty() ? "it is empty" : validate_unique(numbers));
}

template <std::int64_t minimum, std::int64_t maximum>
Formatted format_integer(const FlagFormatter& out, AnyView value) {
  const auto number = value.as<std::int64_t>();
  if (!number) return out.wrong_type(value);
  const bool fits = *number >= minimum && *number <= maximum;
  return out.checked(value, std::to_string(*number),
                     fits ? "" : fmt::format("it must be between {} and {}", minimum, maximum));
}

Formatted format_number(const FlagFormatter& out, AnyView value) {
  const auto number = out.number(value);
  return number ? Formatted(number->to_text()) : out.wrong_type(value);
}

/// Formats `amount` in the largest unit that represents it exactly.
template <class Table>
std::string in_units(std::int64_t amount, const Table& units) {
  const auto unit =
      std::find_if(units.begin(), units.end(), [&](const auto& u) { return amount % u.first == 0; });
  return fmt::format("{}{}", amount / unit->first, unit->second);
}

constexpr auto times = std::to_array<std::pair<std::int64_t, std::string_view>>({{604'800'000, "weeks"},
                                                                                 {86'400'000, "days"},
                                                                                 {3'600'000, "hrs"},
                                                                                 {60'000, "mins"},
                                                                                 {1000, "secs"},
                                                                                 {1, "ms"}});
constexpr auto sizes = std::to_array<std::pair<std::int64_t, std::string_view>>(
    {{std::int64_t{1} << 40, "TB"}, {1 << 30, "GB"}, {1 << 20, "MB"}, {1 << 10, "KB"}, {1, "B"}});

Formatted format_duration(const FlagFormatter& out, AnyView value) {
  if (const auto time = value.as<model::Duration>()) {
    const auto word = time->milliseconds == 0 ? "0secs" : in_units(time->milliseconds, times);
    return out.checked(value, word, validate_duration(word));
  }
  const auto text = out.text(value);
  if (!text) return out.wrong_type(value);
  const auto problem = validate_duration(*text);
  return problem.empty()
             ? text
             : out.invalid(value, problem,
                           "write a duration such as `5min`, or a Mesos string such as \"5mins\"");
}

Formatted format_size(const FlagFormatter& out, AnyView value) {
  if (const auto size = value.as<model::Bytes>()) {
    return size->count == 0 ? "0B" : in_units(size->count, sizes);
  }
  const auto text = out.text(value);
  if (!text) return out.wrong_type(value);
  const auto problem = validate_size(*text);
  return problem.empty()
             ? text
             : out.invalid(value, problem, "write a size such as `2GiB`, or a Mesos string such as \"2GB\"");
}

Formatted format_range(const FlagFormatter& out, AnyView value) {
  const auto text = out.text(value);
  if (!text) return out.wrong_type(value);
  const auto ranges = topology::parse_ranges(*text);
  return out.checked(value, to_text(ranges), ranges.problem);
}

std::string validate_nonempty_directory(std::string_view text) {
  return text.empty() ? "it is empty" : validate_directory(text);
}

std::string validate_role_argument(std::string_view text) {
  const auto problem = validate_string(text);
  return problem.empty() ? validate_role(text) : problem;
}

struct TypeFormat {
  FlagType type;
  std::string_view expected;
  Formatted (*format_flag)(const FlagFormatter&, AnyView);
};
constexpr auto type_formats = std::to_array<TypeFormat>({
    {FlagType::boolean, "a bool", format_boolean},
    {FlagType::text, "a string", format_string<validate_string>},
    {FlagType::directory, "the path of a directory", format_string<validate_nonempty_directory>},
    {FlagType::path, "the path of a file", format_string<validate_file>},
    {FlagType::host, "a host name", format_string<validate_host>},
    {FlagType::address, "an IPv4 address", format_string<validate_ipv4>},
    {FlagType::address6, "an IPv6 address", format_string<validate_ipv6>},
    {FlagType::port, "a port number", format_integer<1, 65535>},
    {FlagType::count, "an integer", format_integer<0, 2147483647>},
    {FlagType::count16, "an integer", format_integer<0, 65535>},
    {FlagType::counts, "a list of integers", format_counts},
    {FlagType::number, "a number", format_number},
    {FlagType::duration, "a duration such as 5min", format_duration},
    {FlagType::bytes, "a size such as 2GiB", format_size},
    {FlagType::words, "a list of strings", format_words},
    {FlagType::colon_list, "a list of strings", format_colon_list},
    {FlagType::choice, "a string", format_choice},
    {FlagType::role, "the name of a role", format_string<validate_role_argument>},
    {FlagType::range, "a range such as \"[1000-2000]\"", format_range},
    {FlagType::json, "a map, or the `file:///…` of a JSON object", format_json},
    {FlagType::attributes, "a map of names to values", format_attributes},
    {FlagType::resources, "a map of names to amounts, or a list of maps", format_resources},
});

const TypeFormat& type_format(const Flag& flag) {
  return *std::find_if(type_formats.begin(), type_formats.end(),
                       [&](const TypeFormat& entry) { return entry.type == flag.type; });
}

}  // namespace

Formatted FlagFormatter::wrong_type(AnyView value) const {
  sink_
      .report(catalog::invalid_raw_value, span(value), flag_.name, "Mesos",
              fmt::format("expected {}, found {}", type_format(flag_).expected, type_name(value)))
      .with_fix(number(value) && type_format(flag_).expected.find("duration") != std::string_view::npos
                    ? diagnostics::replacement_fix({span(value).file, span(value).end, span(value).end}, "s")
                    : diagnostics::Fix{});
  return std::nullopt;
}

Formatted FlagFormatter::invalid(AnyView value, std::string_view problem, std::string_view hint) const {
  sink_.report(catalog::bad_flag_value, span(value), flag_.name, problem).with_hint(std::string(hint));
  return std::nullopt;
}

Formatted FlagFormatter::wrong_separators(AnyView value, std::string_view corrected) const {
  sink_
      .report(catalog::bad_flag_value, span(value), flag_.name,
              "Mesos expects `;` between entries and `:` after a name")
      .with_hint(fmt::format("write \"{}\", or a map: `{} {{ NAME = … }}`", corrected, flag_.name))
      .with_fix(fmt::format("write \"{}\"", corrected), span(value), fmt::format("\"{}\"", corrected));
  return std::nullopt;
}

Formatted FlagFormatter::checked(AnyView value, std::string text, std::string_view problem) const {
  return problem.empty() ? Formatted(std::move(text)) : invalid(value, problem);
}

std::optional<std::string> FlagFormatter::text(AnyView value) const {
  if (const auto host = value.as<model::HostId>()) return model_.hosts[*host].name;
  const auto text = value.as<std::string>();
  if (!text) return std::nullopt;
  return text->substr(0, text->find_last_not_of('\n') + 1);
}

std::optional<Decimal> FlagFormatter::number(AnyView value) const {
  if (const auto integer = value.as<std::int64_t>()) return Decimal::from_integer(*integer);
  const auto decimal = value.as<Decimal>();
  return decimal.optional();
}

Formatted format_flag(const FlagFormatter& formatter, AnyView value) {
  auto word = type_format(formatter.flag()).format_flag(formatter, value);
  constexpr std::size_t max_argument_length = 131071;  // Linux's limit, including `--NAME=` and the final NUL
  if (word && word->size() + formatter.flag().name.size() + 4 > max_argument_length) {
    return formatter.invalid(
        value,
        fmt::format("it is {} bytes long, which is too long for a command-line argument", word->size()));
  }
  return word;
}

std::string type_name(AnyView value) {
  constexpr std::array<std::string_view, 14> names = {
      "none",   "a bool",  "an integer", "a number", "a string", "a size", "a duration",
      "a host", "a block", "a list",     "a map",    "a record", "a file", "a per-host value"};
  return std::string(names[value ? (*value).data.index() : 0]);
}

std::string format_scalar(Decimal number) {
  return number.millionths() % 1000 == 0 ? number.to_text() : "";
}

}  // namespace herdc::mesos
