#include "tools/import/draft.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "compiler/formats/artifact/tree.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/model/validation/declared_names.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "tools/import/printer.h"
#include "tools/secrets/secrets.h"

namespace herdc::importer {
namespace {

constexpr std::size_t longest_name = 52;

/// Returns whether a value is unlikely to occur in another string by chance, unlike "postgres".
bool is_distinctive(const std::string& value) {
  static const Regex word("[a-z_-]{0,15}|.{0,7}");
  return !word.matches(value);
}

/// Returns whether `text` contains `secret` at byte `at`. One that is not distinctive counts only as the
/// password of a URL, or as the value after a final `=`.
bool has_secret_at(const std::string& text, std::size_t at, const std::string& secret) {
  if (text.compare(at, secret.size(), secret) != 0) return false;
  if (is_distinctive(secret)) return true;
  const auto end = at + secret.size();
  return at > 0 && ((text[at - 1] == ':' && text[end] == '@') || (text[at - 1] == '=' && end == text.size()));
}

/// Returns whether `text`, the value of the variable or the option `name`, has something like a password.
bool looks_secret(std::string_view name, const std::string& text) {
  static const Regex redis_password(R"((?s).*-cli\b.* -a +["']?[^$"' ].*)");
  return dockerfile::find_secret(name, text, "a value") || redis_password.matches(text);
}

}  // namespace

std::string with_tag(const std::string& image) {
  return image.find(':', image.rfind('/') + 1) == std::string::npos ? image + ":latest" : image;
}

Expression scalar_of(const Input& value) {
  const auto text = value.text();
  if (value.is_string()) return text;
  if (text == "true" || text == "false") return text == "true";
  if (const auto number = Number::parse(text)) return *number;
  return text;
}

std::vector<std::string> strings_of(const Input& list) {
  std::vector<std::string> strings;
  for (const auto& item : list.items()) strings.push_back(item.text());
  return strings;
}

std::int64_t integer_of(std::string_view text) {
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

void Block::set(const Name& key, Expression value, std::string from) {
  std::erase_if(fields, [&](const Field& field) { return field.is(key); });
  fields.push_back({.key = key.text(), .value = std::move(value), .source = std::move(from)});
}

void Block::put(Name group, std::string key, Expression value, std::string from) {
  fields.push_back({.group = std::move(group),
                    .key = std::move(key),
                    .value = std::move(value),
                    .source = std::move(from)});
}

void Block::append(Name list, Expression value, std::string from) {
  if (has_item(list, value)) return;
  fields.push_back({.group = std::move(list), .value = std::move(value), .source = std::move(from)});
}

bool Block::has_item(const Name& list, const Expression& value) const {
  return std::ranges::any_of(fields, [&](const Field& f) { return f.group == list && f.value == value; });
}

Block& Draft::add(Name kind, std::string_view wanted) {
  const bool is_variable = kind == "variable";
  std::string base;
  for (const char c : to_lower(wanted.substr(0, longest_name))) {
    const char separator = is_variable || (c == '_' && kind == "secret") ? '_' : '-';
    if (is_lower(c) || is_digit(c)) {
      base += c;
    } else if (!base.empty() && base.back() != '-' && base.back() != '_') {
      base += separator;
    }
  }
  base = trim(base, "-_");
  const auto* separator = is_variable ? "_" : "-";
  const auto suffix = is_variable ? "hosts" : kind.text();
  if (base.empty() || !is_lower(base.front())) base = base.empty() ? suffix : suffix + separator + base;
  const auto is_usable = [&](const std::string& name) {
    const bool is_file_name = artifact::validate_path(name).empty();
    return is_file_name && name.size() > 1 && Name::parse(name) && !sema::is_root(name) &&
           find(name) == nullptr;
  };
  // A suffix helps only against a block of another kind.
  const bool is_repeated = find(base) != nullptr && find(base)->kind == kind;
  auto name = is_usable(base) || is_repeated ? base : base + separator + suffix;
  for (int number = 2; !is_usable(name); ++number) name = fmt::format("{}{}{}", base, separator, number);
  return blocks.emplace_back(Block{std::move(kind), *Name::parse(name)});
}

Block* Draft::find(std::string_view name) {
  const auto found =
      std::ranges::find_if(blocks, [&](const Block& block) { return block.name.text() == name; });
  return found == blocks.end() ? nullptr : &*found;
}

bool Draft::is_available(const std::string& name) {
  const bool is_unchanged = add("volume", name).name.text() == name;
  blocks.pop_back();
  return is_unchanged;
}

Block& Draft::add_machines(const std::vector<tools::NewHost>& hosts, bool is_local) {
  auto& block = add("machines", "servers");
  block.is_from_arguments = true;
  for (const auto& host : hosts) block.put("hosts", host.name, Map{{"address", host.address}});
  if (is_local) {
    block.set("connection", "local");
    block.fields.back().comment = "remove this line to deploy over SSH";
#ifdef __aarch64__
    block.set("architecture", "arm64");
#endif
  }
  // The user's known_hosts and SSH configuration refer to such hosts by name.
  if (std::ranges::all_of(hosts, &tools::NewHost::is_resolved)) block.put("ssh", "host", Name("host.name"));
  if (!hosts.front().user.empty()) block.put("ssh", "user", hosts.front().user);
  return block;
}

void Draft::approximate(const std::string& path, std::string how) {
  remarks[{Remark::Kind::approximated, std::move(how)}].insert(path);
}

void Draft::lose(const std::string& path, std::string why) {
  remarks[{Remark::Kind::lost, std::move(why)}].insert(path);
}

void Draft::lose_entry(Field& field, const std::string& key, std::string why) {
  std::erase_if(std::get<Map>(field.value.data), [&](const Entry& entry) { return entry.key == key; });
  lose(fmt::format("{} ({})", field.source, key), std::move(why));
}

void Draft::lose_unread(const Input& input) {
  for (const auto& part : input.unread()) lose(part.path(), "herd has no equivalent");
}

Name Draft::add_skeleton(const Name& owner, const std::string& path, const std::string& why) {
  auto& image =
      add("image", owner.text() + (find(owner.text() + "-image") == nullptr ? "-image" : "-skeleton"));
  const auto file = fmt::format("images/{}/Dockerfile", image.name.text());
  image.set("dockerfile", file);
  image.files[file] = fmt::format(
      "# Describe the image of {} here. It was not imported:\n# {}\nFROM scratch\n"
      "# This step fails, so that nobody deploys an empty image.\nRUN [\"/unfinished\"]\n",
      owner.text(), printable(why));
  lose(path, fmt::format("{}; complete {}", why, file));
  return image.name;
}

Secret Draft::add_secret(const SecretVariable& variable) {
  if (const auto known = std::ranges::find(secrets, variable, &Secret::variable); known != secrets.end()) {
    return *known;
  }
  auto& block = add("secret", replace_all(variable.name, "_", "-"));
  // The scripts remove one final newline from a variable, so a value with several lines gets a spare one.
  block.secret_value = remote::without_line_end(variable.value + "\n");
  return secrets.emplace_back(variable, block.name);
}

bool Draft::has_secret(std::string_view name, const std::string& text) const {
  // A secret that is not distinctive counts only in the `-pPASSWORD` of the MySQL client.
  return looks_secret(name, text) || std::ranges::any_of(secrets, [&](const Secret& secret) {
           const auto& value = secret.variable.value;
           return text.find(is_distinctive(value) ? value : " -p" + value) != std::string::npos;
         });
}

void Draft::drop_exposed_secrets() {
  constexpr const char* why = "this field cannot contain a secret";
  const auto is_exposed = [&](const Field& field) {
    return !field.source.empty() && std::ranges::any_of(secrets, [&](const Secret& secret) {
      const auto& value = secret.variable.value;
      if (!is_distinctive(value)) {
        return (field.group == "build_args" || field.group == "log.options") &&
               field.value == Expression(value);
      }
      return field.value.has_text(value) || field.key.value_or("").find(value) != std::string::npos;
    });
  };
  for (auto& block : blocks) {
    for (auto& field : block.fields) {
      if (!field.keeps_position || !is_exposed(field)) continue;
      for (const auto& entry : Map(std::get<Map>(field.value.data))) {
        if (is_exposed({.value = entry.value, .source = field.source})) lose_entry(field, entry.key, why);
      }
    }
    std::erase_if(block.fields, [&](const Field& field) {
      if (field.is("image") || !is_exposed(field)) return false;
      lose(field.source, why);
      return true;
    });
  }
}

void Draft::report_kept_values() {
  const auto written = render(*this).blocks;
  for (const auto& [name, value] : private_values) {
    const auto has_value = [&](const Field& field) {
      return field.value.has_text(value) || to_source(field.value) == value;
    };
    const bool is_secret = std::ranges::any_of(secrets, [&](const Secret& secret) {
      return secret.variable.name == name && secret.variable.value == value;
    });
    // A value that is no secret is always reported: it may be in the source as a number with another unit.
    if (!is_secret || std::ranges::any_of(written, [&](const Block* block) {
          return std::ranges::any_of(block->fields, has_value);
        })) {
      remarks[{Remark::Kind::kept, ""}].insert(is_secret ? name : name + "=" + value);
    }
  }
}

std::string Draft::without_secrets(std::string text) const {
  for (const auto& secret : secrets) {
    if (is_distinctive(secret.variable.value)) text = replace_all(text, secret.variable.value, "[secret]");
  }
  return text;
}

Expression Draft::hide_secrets(const Name& owner, const std::string& name, const std::string& text,
                               const std::vector<Secret>& parts) {
  // Returns the longest secret at a position. Any but `parts` counts only inside a longer string, and only
  // if no other secret has the same value.
  const auto secret_at = [&](std::size_t at) {
    const Secret* found = nullptr;
    const auto consider = [&](const Secret& secret) {
      if (found == nullptr || secret.variable.value.size() > found->variable.value.size()) found = &secret;
    };
    for (const auto& part : parts) {
      if (std::string_view(text).substr(at).starts_with(part.variable.value)) consider(part);
    }
    for (const auto& secret : secrets) {
      const auto& value = secret.variable.value;
      const auto is_equal = [&](const Secret& other) { return other.variable.value == value; };
      if (has_secret_at(text, at, value) && value != text && std::ranges::count_if(secrets, is_equal) == 1) {
        consider(secret);
      }
    }
    return found;
  };
  if (parts.empty() && !has_secret(name, text)) return text;
  Interpolation result;
  std::string literal;  // the text since the last secret
  std::string rest;     // the text with a variable in place of each secret
  for (std::size_t at = 0; at < text.size();) {
    const auto* secret = secret_at(at);
    if (secret == nullptr) {
      literal += text[at];
      rest += text[at++];
      continue;
    }
    if (secret->variable.value == text) return secret->block;
    result.parts.emplace_back(std::exchange(literal, ""));
    result.parts.emplace_back(secret->block);
    rest += "${SECRET}";
    at += secret->variable.value.size();
  }
  result.parts.emplace_back(literal);
  if (has_secret(name, rest)) {
    const auto wanted = owner.text() + "-" + (name.empty() ? "argument" : name);
    return add_secret({.name = wanted, .value = text, .origin = ""}).block;
  }
  return result.parts.size() == 1 ? Expression(text) : result;
}

}  // namespace herdc::importer
