#include "compiler/tools/import/draft.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <numeric>

#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/model/units.h"
#include "compiler/model/validation/declared_names.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::importer {
namespace {

constexpr std::size_t longest_name = 52, longest_inline_group = 76;

bool is_keyword(const std::string& word) {
  static const Regex keywords(
      "and|or|not|in|if|then|else|for|from|let|param|output|use|allow|require|true|false|none|component|"
      "because|"
      "until|as|step|override|environment|test");
  return keywords.matches(word);
}

/// Returns whether a value is unlikely to occur in another string by chance, unlike "postgres".
bool is_distinctive(const std::string& value) {
  static const Regex word("[a-z_-]{0,15}|.{0,7}");
  return !word.matches(value);
}

/// Escapes `text` for use inside a string literal.
std::string escaped_text(std::string_view text) {
  const auto literal = quote(text);
  return literal.substr(1, literal.size() - 2);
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

class Renderer {
 public:
  explicit Renderer(const Draft& draft) : draft_(draft) {}

  Rendering run() && {
    for (const auto& block : draft_.blocks) {
      if (!block.is_auxiliary()) add_with_uses(block);
    }
    return std::move(result_);
  }

 private:
  using Indices = std::vector<std::size_t>;

  /// A block follows those that it is the first to use.
  void add_with_uses(const Block& block) {
    if (std::ranges::count(result_.blocks, &block) > 0) return;
    result_.blocks.push_back(&block);
    for (const auto& field : block.fields) {
      for (const auto& name : field.value.uses) {
        add_with_uses(*std::ranges::find(draft_.blocks, name, &Block::name));
      }
    }
    add_block(block);
  }

  void add_block(const Block& block) {
    index_ = static_cast<std::size_t>(std::ranges::find(draft_.blocks, block.name, &Block::name) -
                                      draft_.blocks.begin());
    const bool is_one_line = block.fields.size() <= 1 && block.allowed.empty() && block.lines.empty();
    if (!(is_one_line && follows_one_line_) && !text_.empty()) text_ += "\n";
    follows_one_line_ = is_one_line && block.is_auxiliary();
    if (!block.comment.empty()) text_ += "# " + block.comment + "\n";
    const auto begin = text_.size();
    if (block.kind == "let") {
      text_ += fmt::format("let {} = {}\n", block.name, block.fields.front().value.text);
      return;
    }
    text_ += fmt::format("{} {}{}{} {{", block.kind, block.name, block.component.empty() ? "" : " from ",
                         block.component);
    const auto* separator = is_one_line ? " " : "\n";
    for (const auto& line : block.lines) text_ += separator + line;
    Indices all(block.fields.size());
    std::iota(all.begin(), all.end(), 0);
    for (const auto& members : groups_of(block, all, 0)) {
      text_ += separator;
      add_group(block, members, 0);
    }
    for (const auto code : block.allowed) {
      text_ += fmt::format("\nallow HERD{} because \"the imported definition did the same\"", code);
    }
    text_ += fmt::format("{}}}\n", separator);
    result_.regions.push_back({begin, text_.size(), index_, {}});
  }

  /// Returns the name of the list or the sub-block at `depth` that has a field, or "" if there is none.
  static std::string group_at(const Field& field, std::size_t depth) {
    const auto names = split(field.group, ".");
    return depth < names.size() ? names[depth] : "";
  }

  /// Groups the fields with the indices `members`. Plain fields and lists come before sub-blocks.
  static std::vector<Indices> groups_of(const Block& block, const Indices& members, std::size_t depth) {
    std::vector<Indices> groups;
    for (const auto i : members) {
      const auto name = group_at(block.fields[i], depth);
      const auto group = std::ranges::find_if(groups, [&](const auto& other) {
        return !name.empty() && group_at(block.fields[other.front()], depth) == name;
      });
      (group == groups.end() ? groups.emplace_back() : *group).push_back(i);
    }
    std::ranges::stable_partition(groups, [&](const auto& group) {
      const auto& field = block.fields[group.front()];
      return group_at(field, depth).empty() || field.key.empty();
    });
    return groups;
  }

  /// Writes one of the `groups_of` a block: a single field, a list or a sub-block.
  void add_group(const Block& block, const Indices& members, std::size_t depth) {
    const auto& first = block.fields[members.front()];
    const auto name = group_at(first, depth);
    const auto begin = text_.size();
    if (name.empty()) {
      const bool is_route = first.key.starts_with("route \"");  // a labeled sub-block, which has no `=`
      if (!first.key.empty()) text_ += first.key + (is_route ? " " : " = ");
      text_ += first.value.text;
    } else {
      std::size_t width = 0;
      for (const auto i : members) {
        width += block.fields[i].key.size() + block.fields[i].value.text.size() + 5;
      }
      const bool is_list = first.key.empty(),
                 is_inline = members.size() == 1 || width <= longest_inline_group;
      text_ += name + (is_list ? " = [" : name == "hosts" ? " = {" : " {");
      const auto* separator = "";
      for (const auto& group : groups_of(block, members, depth + 1)) {
        text_ += fmt::format("{}{}", separator, is_inline ? " " : "\n");
        separator = is_inline || is_list ? "," : "";
        add_group(block, group, depth + 1);
      }
      text_ += fmt::format("{}{}", is_inline ? "" : "\n", is_list ? "]" : "}");
    }
    result_.regions.push_back({begin, text_.size(), index_, members});
  }

  const Draft& draft_;
  Rendering result_;
  std::string& text_ = result_.text;
  std::size_t index_ = 0;  ///< of the block that is being written
  bool follows_one_line_ = false;
};

}  // namespace

std::string quote(std::string_view text) {
  auto escaped = replace_all(replace_all(text, "\\", "\\\\"), "\"", "\\\"");
  return "\"" + printable(replace_all(replace_all(escaped, "\n", "\\n"), "\t", "\\t")) + "\"";
}

std::string key_literal(const std::string& text) {
  static const Regex word("[A-Za-z][A-Za-z0-9_]*(-[a-z0-9]+)*");
  return word.matches(text) && !is_keyword(text) ? text : quote(text);
}

std::string quote_all(const std::vector<std::string>& strings) {
  std::vector<std::string> literals;
  for (const auto& text : strings) literals.push_back(quote(text));
  return "[" + join(literals, ", ") + "]";
}

std::string image_literal(const std::string& reference) {
  return quote(reference.find(':', reference.rfind('/') + 1) == std::string::npos ? reference + ":latest"
                                                                                  : reference);
}

std::string record(const std::vector<std::string>& entries) {
  return entries.empty() ? "{}" : "{ " + join(entries, ", ") + " }";
}

std::vector<std::string> strings_of(const Input& list) {
  std::vector<std::string> strings;
  for (const auto& item : list.items()) strings.push_back(item.text());
  return strings;
}

std::string size_literal(std::int64_t bytes) {
  return bytes == 0 ? "0B" : model::to_text(model::Bytes{bytes});
}

std::string duration_literal(std::int64_t milliseconds) {
  return milliseconds == 0 ? "0s" : model::to_text(model::Duration{milliseconds});
}

std::int64_t integer_of(std::string_view text) {
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

void Block::set(std::string key, Expression value, std::string from) {
  std::erase_if(fields, [&](const Field& field) { return field.group.empty() && field.key == key; });
  fields.push_back({"", std::move(key), std::move(value), std::move(from)});
}

void Block::put(std::string group, const std::string& key, Expression value, std::string from) {
  fields.push_back({std::move(group), key_literal(key), std::move(value), std::move(from)});
}

void Block::append(std::string list, Expression value, std::string from) {
  if (std::ranges::none_of(fields,
                           [&](const Field& f) { return f.group == list && f.value.text == value.text; })) {
    fields.push_back({std::move(list), "", std::move(value), std::move(from)});
  }
}

Block& Draft::add(std::string kind, std::string_view wanted) {
  const bool is_variable = kind == "let";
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
  const auto suffix = is_variable ? "hosts" : kind;
  if (base.empty() || !is_lower(base.front())) base = base.empty() ? suffix : suffix + separator + base;
  const auto is_usable = [&](const std::string& name) {
    return name.size() > 1 && !is_keyword(name) && !sema::is_root(name) && find(name) == nullptr;
  };
  auto name = is_usable(base) ? base : base + separator + suffix;
  for (int number = 2; !is_usable(name); ++number) name = fmt::format("{}{}{}", base, separator, number);
  return blocks.emplace_back(Block{std::move(kind), std::move(name)});
}

Block* Draft::find(std::string_view name) {
  const auto found = std::ranges::find(blocks, name, &Block::name);
  return found == blocks.end() ? nullptr : &*found;
}

void Draft::approximate(const std::string& path, std::string how) {
  remarks[{Remark::Kind::approximated, std::move(how)}].insert(path);
}

void Draft::lose(const std::string& path, std::string why) {
  remarks[{Remark::Kind::lost, std::move(why)}].insert(path);
}

void Draft::lose_unread(const Input& input) {
  for (const auto& part : input.unread()) lose(part.path(), "herd has no equivalent");
}

std::string Draft::add_skeleton(const std::string& owner, const std::string& path, const std::string& why) {
  auto& image = add("image", owner + (find(owner + "-image") == nullptr ? "-image" : "-skeleton"));
  const auto file = fmt::format("images/{}/Dockerfile", image.name);
  image.set("dockerfile", quote(file));
  image.files[file] = fmt::format(
      "# Describe the image of {} here. It was not imported:\n# {}\nFROM scratch\n"
      "# This step fails, so that nobody deploys an empty image.\nRUN [\"/unfinished\"]\n",
      owner, printable(why));
  lose(path, fmt::format("{}; complete {}", why, file));
  return image.name;
}

std::string Draft::add_secret(const std::string& name, const std::string& value) {
  if (const auto known = secrets.find(value); known != secrets.end()) return known->second;
  auto& block = add("secret", replace_all(name, "_", "-"));
  const auto path = secrets_directory + "/" + block.name;
  block.set("command", quote_all({"cat", path}));
  // A final newline is removed from the output of the command, and another one from a variable.
  block.files = {{path, value + "\n"}, {secrets_directory + "/.gitignore", "*\n"}};
  return secrets[value] = block.name;
}

bool Draft::has_secret(std::string_view name, const std::string& text) const {
  // A secret that is not distinctive counts only in the `-pPASSWORD` of the MySQL client.
  const auto has = [&](const std::string& part) { return text.find(part) != std::string::npos; };
  return looks_secret(name, text) || std::ranges::any_of(secrets, [&](const auto& entry) {
           return has(is_distinctive(entry.first) ? entry.first : " -p" + entry.first);
         });
}

void Draft::drop_exposed_secrets() {
  const auto is_exposed = [&](const Field& field) {
    return !field.source.empty() && field.value.text.find('"') != std::string::npos &&
           std::ranges::any_of(secrets, [&](const auto& entry) {
             return is_distinctive(entry.first) &&
                    field.value.text.find(escaped_text(entry.first)) != std::string::npos;
           });
  };
  for (auto& block : blocks) {
    std::erase_if(block.fields, [&](const Field& field) {
      if (field.key == "image" || !is_exposed(field)) return false;
      lose(field.source, "this field cannot contain a secret");
      return true;
    });
  }
}

Expression Draft::hide_secrets(const std::string& owner, const std::string& name, const std::string& text) {
  if (!has_secret(name, text)) return quote(text);
  Expression result("\"");
  std::string rest;  // the text with a variable in place of each secret
  for (std::size_t at = 0; at < text.size();) {
    const auto is_here = [&](const auto& entry) { return has_secret_at(text, at, entry.first); };
    const auto secret = std::find_if(secrets.rbegin(), secrets.rend(), is_here);  // the longest one
    auto size = secret == secrets.rend() ? 1 : secret->first.size();
    if (secret != secrets.rend()) {
      result.text += "\\(" + secret->second + ")";
      result.uses.push_back(secret->second);
      rest += "${SECRET}";
    } else {
      while ((text[at + size] & 0xc0) == 0x80) ++size;  // the rest of a UTF-8 character
      result.text += escaped_text(text.substr(at, size));
      rest += text.substr(at, size);
    }
    at += size;
  }
  if (rest != "${SECRET}" && !looks_secret(name, rest)) return {result.text + "\"", result.uses};
  const auto whole = add_secret(owner + "-" + (name.empty() ? "argument" : name), text);
  return {whole, {whole}};
}

Rendering render(const Draft& draft) {
  return Renderer(draft).run();
}

}  // namespace herdc::importer
