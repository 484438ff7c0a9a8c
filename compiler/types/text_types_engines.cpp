#include "compiler/types/text_types_engines.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/schema/other_words.h"
#include "compiler/types/text_types.h"

namespace herdc::sema {
namespace {

bool consists_of(std::string_view text, bool (*fits)(char)) {
  return std::all_of(text.begin(), text.end(), fits);
}

bool is_digits(std::string_view text) {
  return !text.empty() && text.size() <= 5 && consists_of(text, is_digit) &&
         (text.size() == 1 || text[0] != '0');
}

bool is_name(std::string_view text) {
  return !text.empty() && text.size() <= 128 && is_lower(text[0]) &&
         consists_of(text, [](char c) { return is_lower(c) || is_digit(c) || c == '_'; });
}

/// Checks one segment of an app ID: labels of lowercase letters, digits and inner dashes, joined by dots.
/// Source: Marathon 1.11, `PathId.ID_PATH_SEGMENT_PATTERN`.
bool is_id_segment(std::string_view text) {
  return std::ranges::all_of(split(text, "."), [](const std::string& label) {
    return !label.empty() && label.front() != '-' && label.back() != '-' &&
           consists_of(label, [](char c) { return is_lower(c) || is_digit(c) || c == '-'; });
  });
}

constexpr std::string_view id_segment_rule =
    "lowercase letters and digits, with dashes or single dots between them";

}  // namespace

std::string version_problem(std::string_view text) {
  const auto parts = split(text, ".");
  const bool fits = (parts.size() == 2 || parts.size() == 3) &&
                    std::all_of(parts.begin(), parts.end(), [](const auto& part) { return is_digits(part); });
  return fits ? "" : "write two or three numbers with dots, such as \"1.11\"";
}

std::string word_problem(std::string_view text) {
  const bool fits =
      !text.empty() && text.size() <= 255 && consists_of(text, [](char c) { return c > ' ' && c < 0x7F; });
  if (!fits) return "it is empty, or holds a space or something else that cannot stand in one word";
  return text.find('#') == std::string_view::npos ? "" : "`#` begins a comment for apt";
}

std::string flag_name_problem(std::string_view text) {
  if (text.find('-') != std::string_view::npos) return "flags of Mesos are written with `_`";
  return is_name(text) ? "" : "the name of a flag holds small letters, digits and `_`";
}

std::string marathon_field_problem(std::string_view text) {
  if (is_name(text)) return "";
  const auto snake = schema::snake_case(text);
  const auto instead = schema::instead_of(schema::BlockType::app, text).value_or("");
  if (!instead.empty() && !instead.starts_with("marathon"))
    return fmt::format("the app says it in `{}`, beside `marathon`", instead);
  return fmt::format("fields of Marathon are written in snake_case here: `{}`",
                     is_name(snake) ? snake : "backoff_seconds");
}

std::string app_group_problem(std::string_view text) {
  if (!text.starts_with('/')) return "it begins with `/`, such as /retail";
  const auto labels = split(text.substr(1), "/");
  const bool fits = text.size() <= 1024 && std::all_of(labels.begin(), labels.end(), [](const auto& label) {
                      return is_id_segment(label);
                    });
  return fits ? "" : fmt::format("each part between slashes must consist of {}", id_segment_rule);
}

std::string app_name_problem(std::string_view text) {
  if (text.find('/') != std::string_view::npos) return "the part before the last `/` belongs in `group`";
  return is_id_segment(text) ? "" : fmt::format("Marathon accepts {}", id_segment_rule);
}

std::string app_env_name_problem(std::string_view text) {
  const bool fits =
      !text.empty() && text.find_first_of("= ") == std::string_view::npos && printable(text) == text;
  return fits ? "" : "it must not be empty or contain `=`, spaces or control characters";
}

std::string app_label_name_problem(std::string_view text) {
  if (text.starts_with("org.herdc.")) return text_type_problem(schema::Scalar::label_name, text);
  return !text.empty() && printable(text) == text ? "" : "it must not be empty or contain control characters";
}

std::string port_name_problem(std::string_view text) {
  const bool fits =
      !text.empty() && text.front() != '-' && text.back() != '-' &&
      consists_of(text, [](char c) { return is_lower(c) || is_digit(c) || c == '-' || c == '_'; });
  return fits ? "" : "it must consist of lowercase letters and digits, with dashes between them";
}

std::string url_path_problem(std::string_view text) {
  if (!text.starts_with('/')) return "it does not begin with `/`";
  if (text.size() > 1024) return "it is longer than 1024 bytes";
  constexpr std::string_view others = "/-._~!$&'()*+,;=:@%?";  // RFC 3986: pchar and query
  const bool fits = std::all_of(text.begin(), text.end(), [&](char c) {
    return is_letter(c) || is_digit(c) || others.find(c) != std::string_view::npos;
  });
  return fits ? "" : "it holds a character that a URL writes as %XX";
}

std::string server_address_problem(std::string_view text) {
  const auto colon = text.find(':');
  if (colon == std::string_view::npos) return "write address:port, such as 10.0.0.9:8080";
  if (text.find(':', colon + 1) != std::string_view::npos)
    return "herdc knows IPv4 only: write it as 10.0.0.9:8080";
  const auto port = text.substr(colon + 1);
  if (!is_digits(port) || port == "0" || (port.size() == 5 && port > "65535"))
    return "the port is a number from 1 to 65535";
  return text_type_problem(schema::Scalar::address, text.substr(0, colon));
}

}  // namespace herdc::sema
