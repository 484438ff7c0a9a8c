#include "tools/import/compose_origins.h"

#include <algorithm>
#include <array>

#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::importer {
namespace {

/// The keys of a service whose values name or locate something.
constexpr std::array structural_keys = {"container_name", "domainname", "env_file", "hostname", "image",
                                        "ports",          "restart",    "user",     "volumes"};

/// Services with this many equal variables probably have one environment, such as a YAML anchor.
constexpr std::ptrdiff_t shared_environment_size = 4;

bool is_sensitive_name(const std::string& name) {
  static const Regex names("(?i)(.*_)?(key|salt|pepper|pin|seed|secret|pass|hash|signature)s?");
  return names.matches(name);
}

/// Returns whether the environment file `text` has a line that sets `name` to `value`.
bool has_assignment(const std::string& text, const std::string& name, const std::string& value) {
  return std::ranges::any_of(split(text, "\n"), [&](const std::string& line) {
    const auto start = line.find(name);
    const auto sign = start == std::string::npos ? start : line.find_first_not_of(" \t", start + name.size());
    if (sign == std::string::npos || (line[sign] != '=' && line[sign] != ':')) return false;
    const auto written = line.substr(sign + 1);
    const auto equals_value = [&](std::string_view part) { return trim(part, " \t\r\"'") == value; };
    return equals_value(written) || equals_value(written.substr(0, written.find(" #")));
  });
}

/// Returns whether a value has a form that a generated key or a password does not have.
bool is_plainly_harmless(const std::string& name, const std::string& value) {
  static const Regex switches("(?i)|true|false|yes|no|on|off|none|null|enabled|disabled|[01*]");
  static const Regex quantity(R"(-?\d{1,7}(\.\d{1,3})? ?[A-Za-z]{0,3})");
  static const Regex version_or_address(R"(v?\d{1,4}(\.\d{1,4}){1,3}([:/]\d{1,5})?)");
  static const Regex common_word(
      "(?i)trace|debug|info|notice|warn(ing)?|error|critical|fatal|prod(uction)?|staging|dev(elopment)?|test|"
      "latest|stable|release|default|auto|local(host)?|https?|tcp|udp|tls|ssl|starttls|smtp|json|text|file|"
      "stdout|stderr|sqlite3?|mysql|mariadb|pgsql|postgres(ql)?|redis|utf-?8|utc");
  static const Regex zone_or_locale(
      "(Africa|America|Asia|Atlantic|Australia|Etc|Europe|Indian|Pacific|US)(/[A-Za-z_]{2,15}){1,2}|"
      R"([a-z]{2}([_-][A-Z]{2}(\.UTF-8)?)?)");
  static const Regex domain_or_site(
      R"((https?://)?(([a-z]{1,15}\d{0,4}[.-]){1,5}[a-z]{2,6}|localhost)(:\d{1,5})?/?)");
  static const Regex path(R"(\.{0,2}/([a-z]{1,15}\d?[/._-]){0,8}([a-z]{1,15}\d?)?)");
  if (switches.matches(value)) return true;
  if (is_sensitive_name(name)) return false;
  static const Regex account_name("(?i).*(user|username|db|database|(db|database)_name)");
  static const Regex identifier(R"([a-z]{1,12}([_-][a-z]{1,12}){0,2}\d{0,4})");
  if (account_name.matches(name) && identifier.matches(value)) return true;
  // A hyphen alone does not make a domain, and passphrases have several.
  const bool is_site = domain_or_site.matches(value) && value.find_first_of("./:") != std::string::npos;
  return is_site || quantity.matches(value) || version_or_address.matches(value) ||
         common_word.matches(value) || zone_or_locale.matches(value) || path.matches(value);
}

/// Removes the scheme and the port from an address such as "redis://cache:6379/0".
std::string host_of(const std::string& address) {
  static const Regex form(R"(([a-z+]{2,12}://)?[\w.-]+(:\d{1,5})?(/\d{0,2})?)");
  if (!form.matches(address)) return address;
  const auto rest = split(address, "://").back();
  return rest.substr(0, rest.find_first_of(":/"));
}

/// A literal part of a template, or a reference.
struct Piece {
  std::string text;           ///< for a reference, its default
  std::string variable = {};  ///< empty for a literal part
};

/// Splits a template. A reference in a default becomes a further piece, after the one that has it.
std::vector<Piece> pieces_of(std::string_view text) {
  std::vector<Piece> pieces;
  while (!text.empty()) {
    if (!text.starts_with('$') || text.starts_with("$$")) {
      pieces.push_back({std::string(1, text.front())});
      text.remove_prefix(text.starts_with("$$") ? 2 : 1);
      continue;
    }
    const bool has_braces = text.starts_with("${");
    text.remove_prefix(has_braces ? 2 : 1);
    Piece piece{""};
    for (; !text.empty() && (is_letter(text[0]) || is_digit(text[0]) || text[0] == '_');
         text.remove_prefix(1)) {
      piece.variable += text[0];
    }
    if (has_braces) {
      const auto rest = text.substr(0, text.find_first_of("$}"));
      if (rest.starts_with('-') || rest.starts_with(":-")) piece.text = rest.substr(rest.find('-') + 1);
      text.remove_prefix(rest.size() + (text.substr(rest.size()).starts_with('}') ? 1 : 0));
    }
    if (!piece.variable.empty() && !is_digit(piece.variable.front())) pieces.push_back(piece);
  }
  return pieces;
}

/// Returns the names in each `$NAME` and `${NAME…}` of `templates`, at any depth.
std::set<std::string> referenced_variables(const Input& templates) {
  std::set<std::string> names;
  for (const auto& piece : pieces_of(templates.peek())) {
    if (!piece.variable.empty()) names.insert(piece.variable);
  }
  if (templates.is_map() || templates.is_list()) {
    for (const auto& item : templates.items()) names.merge(referenced_variables(item));
  }
  return names;
}

/// Returns the words of `text` that look generated.
std::vector<std::string> generated_words(const std::string& text) {
  std::vector<std::string> words(1);
  for (const char c : text) {
    if (is_letter(c) || is_digit(c)) {
      words.back() += c;
    } else {
      words.emplace_back();
    }
  }
  static const Regex plain(R"(.{0,9}|([A-Z]?[a-z]{2,15}){1,2}\d{0,4}|[A-Z]{1,20})");
  std::erase_if(words, [](const auto& word) { return plain.matches(word); });
  return words;
}

}  // namespace

std::map<std::string, std::optional<std::string>> assignments_of(const Input& variables) {
  std::map<std::string, std::optional<std::string>> assignments;
  for (const auto& item : variables.items()) {
    const auto text = item.text();
    if (variables.is_map()) {
      assignments[item.key()] = item ? std::optional(text) : std::nullopt;
    } else if (const auto equals = text.find('='); equals != std::string::npos) {
      assignments[text.substr(0, equals)] = text.substr(equals + 1);
    } else {
      assignments[text] = std::nullopt;
    }
  }
  return assignments;
}

std::string substitute(const std::string& text, const std::map<std::string, std::string>& variables) {
  std::string result;
  for (const auto& piece : pieces_of(text)) {
    result += variables.contains(piece.variable) ? variables.at(piece.variable) : piece.text;
  }
  return result;
}

std::set<std::string> used_variables(const Input& model, const Input& templates) {
  static const Regex variable_name(R"([A-Za-z_]\w*)");
  auto names = referenced_variables(templates);
  for (const auto& service : model["services"].items()) {
    for (const auto& [name, text] : assignments_of(templates["services"][service.key()]["environment"])) {
      if (!text) names.insert(name);
    }
    // The templates lack the build arguments that have no value.
    for (const auto& argument : service["build"]["args"].items()) names.insert(argument.key());
  }
  std::erase_if(names, [](const auto& name) { return !variable_name.matches(name); });
  return names;
}

ProjectSecrets::ProjectSecrets(Draft& draft, const ComposeProject& project)
    : draft_(draft), project_(project), origins_(project.origins) {
  const auto& model = project.model;
  names_.insert(model["name"].text());
  for (const auto* section : {"services", "volumes", "networks"}) {
    for (const auto& item : model[section].items()) names_.insert(item.key());
  }
  for (const auto& service : origins_.templates["services"].items()) {
    for (const auto* key : structural_keys) structural_.merge(referenced_variables(service[key]));
  }
  for (const auto& name : used_variables(model, origins_.templates)) secret_of_variable(name);
  for (const auto& service : model["services"].items()) {
    for (const auto& variable : service["environment"].items()) in_environment(service, variable);
  }
  // A command or a label has no name, and cannot be a secret as a whole.
  for (const auto& text : origins_.private_strings) {
    for (const auto& word : generated_words(text)) {
      if (!draft_.has_secret("", word)) draft_.add_secret({.name = "value", .value = word, .origin = word});
    }
  }
}

std::vector<Secret> ProjectSecrets::in(const Input& templates) const {
  std::vector<Secret> secrets;
  for (const auto& name : referenced_variables(templates)) {
    if (const auto secret = secret_of_variable(name)) secrets.push_back(*secret);
  }
  return secrets;
}

std::vector<Secret> ProjectSecrets::in_environment(const Input& service, const Input& variable) const {
  const auto& name = variable.key();
  const auto value = variable.text();
  const bool looks_secret = dockerfile::looks_like_secret(name, value);
  const auto definition = origins_.templates["services"][service.key()];
  const auto text = assignments_of(definition["environment"])[name];
  if (!text) {
    const bool is_passed_on = origins_.variables.contains(name) && origins_.variables.at(name) == value;
    const bool must_hide = is_passed_on ? secret_of_variable(name).has_value()
                                        : !is_committed(name, value) && note_private(name, value);
    if (!must_hide && !looks_secret) return {};
    // Services that read the same variable from different files have different secrets.
    const auto files = definition["env_file"].items();
    const auto origin = is_passed_on    ? ""
                        : files.empty() ? first_user_of(service, variable)
                                        : files.back()["path"].text(files.back().text());
    return {draft_.add_secret({.name = name, .value = value, .origin = project_.directory + origin})};
  }

  std::vector<Secret> secrets;
  for (const auto& piece : pieces_of(*text)) {
    const auto known = origins_.variables.find(piece.variable);
    if (known != origins_.variables.end() && looks_secret && known->second == value) {
      return {draft_.add_secret({.name = piece.variable, .value = value, .origin = project_.directory})};
    }
    if (const auto secret = secret_of_variable(piece.variable)) secrets.push_back(*secret);
  }
  const bool is_private =
      origins_.private_strings.contains(*text) || origins_.private_strings.contains(name + "=" + *text);
  if ((is_private && note_private(name, value)) || (looks_secret && secrets.empty())) {
    const auto origin = project_.directory + first_user_of(service, variable);
    return {draft_.add_secret({.name = name, .value = value, .origin = origin})};
  }
  return secrets;
}

std::optional<Expression> ProjectSecrets::as_written(const Input& service, const Input& variable) const {
  const auto& environment = origins_.templates["services"][service.key()]["environment"];
  const auto text = assignments_of(environment)[variable.key()];
  if (!text || substitute(*text, origins_.variables) != variable.text()) return std::nullopt;
  const auto secrets = in_environment(service, variable);
  const auto is_whole = [&](const Secret& secret) { return secret.variable.value == variable.text(); };
  if (secrets.empty() || std::ranges::any_of(secrets, is_whole)) return std::nullopt;

  Interpolation result{{std::string()}};
  std::string rest;  // the value with a variable in place of each secret
  for (const auto& piece : pieces_of(*text)) {
    if (const auto secret = secret_of_variable(piece.variable)) {
      result.parts.insert(result.parts.end(), {secret->block, std::string()});
      rest += "${SECRET}";
      continue;
    }
    const auto known = origins_.variables.find(piece.variable);
    const auto& literal = known == origins_.variables.end() ? piece.text : known->second;
    std::get<std::string>(result.parts.back()) += literal;
    rest += literal;
  }
  if (draft_.has_secret(variable.key(), rest)) return std::nullopt;
  return result;
}

std::optional<Secret> ProjectSecrets::secret_of_variable(const std::string& name) const {
  const auto known = origins_.variables.find(name);
  if (known == origins_.variables.end()) return std::nullopt;
  const auto& value = known->second;
  const bool must_hide =
      !is_committed(name, value) && note_private(name, value) && !structural_.contains(name);
  if (!must_hide && !dockerfile::looks_like_secret(name, value)) return std::nullopt;
  return draft_.add_secret({.name = name, .value = value, .origin = project_.directory});
}

bool ProjectSecrets::is_committed(const std::string& name, const std::string& value) const {
  return has_assignment(origins_.committed_text, name, value) ||
         (has_assignment(origins_.example_text, name, value) && !is_sensitive_name(name));
}

bool ProjectSecrets::note_private(const std::string& name, const std::string& value) const {
  if (value.empty()) return false;
  draft_.private_values.emplace(name, value);
  return !names_.contains(host_of(value)) && !is_plainly_harmless(name, value);
}

std::string ProjectSecrets::first_user_of(const Input& service, const Input& variable) const {
  for (const auto& other : project_.model["services"].items()) {
    const auto is_in_other = [&](const Input& one) {
      return other["environment"][one.key()] && other["environment"][one.key()].text() == one.text();
    };
    if (is_in_other(variable) &&
        std::ranges::count_if(service["environment"].items(), is_in_other) >= shared_environment_size) {
      return other.key();
    }
  }
  return service.key();
}

}  // namespace herdc::importer
