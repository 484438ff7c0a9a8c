#include "compiler/model/validation/declared_names.h"

#include <algorithm>
#include <array>

#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

constexpr std::array<std::string_view, 5> roots = {"std", "self", "host", "cluster", "environment"};

bool is_name_character(char c) {
  return is_lower(c) || is_digit(c);
}

std::string_view without_underscore(std::string_view name) {
  return name.starts_with('_') ? name.substr(1) : name;
}

}  // namespace

std::span<const std::string_view> root_names() {
  return roots;
}

bool is_root(std::string_view name) {
  return std::find(roots.begin(), roots.end(), name) != roots.end();
}

std::string validate_declared_name(std::string_view name) {
  const auto emitted = without_underscore(name);
  if (emitted.size() < 2) return "it must be at least two characters long";
  if (emitted.size() > 63) return "it is longer than 63 characters, the limit of a DNS label";
  const bool characters =
      std::all_of(emitted.begin(), emitted.end(), [](char c) { return is_name_character(c) || c == '-'; });
  if (!characters) return "only lowercase letters, digits and dashes are allowed";
  if (!is_lower(emitted.front())) return "it must start with a lowercase letter";
  if (!is_name_character(emitted.back())) return "it must not end with a dash";
  return "";
}

std::string validate_block_name(schema::BlockType kind, std::string_view name) {
  return validate_declared_name(kind == schema::BlockType::secret
                                    ? replace_all(without_underscore(name), "_", "-")
                                    : std::string(name));
}

std::string suggest_declared_name(std::string_view name) {
  auto good = to_lower(replace_all(name, "_", "-"));
  return good != name && validate_declared_name(good).empty() ? good : "";
}

std::string validate_variable_name(std::string_view name) {
  const auto rest = without_underscore(name);
  const bool characters =
      std::all_of(rest.begin(), rest.end(), [](char c) { return is_name_character(c) || c == '_'; });
  if (rest.empty() || !characters) return "only lowercase letters, digits and `_` are allowed";
  if (!is_lower(rest.front())) return "it must start with a lowercase letter";
  return "";
}

std::vector<std::string> computed_attributes(schema::BlockType kind) {
  std::vector<std::string> names;
  if (!schema::find_field(kind, "name")) names.emplace_back("name");
  if (schema::hosts_field(kind) && !schema::defines_hosts(kind)) names.emplace_back("hosts");
  return names;
}

}  // namespace herdc::sema
