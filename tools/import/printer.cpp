#include "tools/import/printer.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "compiler/frontend/syntax/characters.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::importer {
namespace {

constexpr std::size_t longest_inline_group = 76;

/// Escapes everything that could end the line or disguise it, and the invisible characters that a source file
/// may not contain, such as the joiner in an emoji.
std::string visible_text(std::string_view text) {
  const auto shown = printable(text);
  std::string result;
  for (std::size_t at = 0; at < shown.size();) {
    const auto [code_point, size] = utf8::decode(shown, at);
    result += syntax::is_reported_character(code_point)
                  ? fmt::format("\\u{{{:x}}}", static_cast<std::uint32_t>(code_point))
                  : shown.substr(at, size);
    at += size;
  }
  return result;
}

/// Escapes `text` for use inside a string literal.
std::string escaped_text(std::string_view text) {
  const auto escaped = replace_all(replace_all(text, "\\", "\\\\"), "\"", "\\\"");
  return visible_text(replace_all(replace_all(escaped, "\n", "\\n"), "\t", "\\t"));
}

std::string string_literal(std::string_view text) {
  return "\"" + escaped_text(text) + "\"";
}

/// Returns `text` as the key of a map, in quotes unless it is an ordinary word.
std::string key_literal(const std::string& text) {
  static const Regex word(R"(\w+(-[a-z0-9]+)*)");
  return word.matches(text) && Name::parse(text) ? text : string_literal(text);
}

std::string comment_line(std::string_view text) {
  return "# " + visible_text(text);
}

std::string entry_source(const Entry& entry) {
  return key_literal(entry.key) + " = " + to_source(entry.value);
}

struct ExpressionPrinter {
  bool may_break = false;  ///< whether a long map gets a line for each entry

  std::string operator()(bool value) const { return value ? "true" : "false"; }
  std::string operator()(const Number& number) const { return number.text(); }
  std::string operator()(const std::string& text) const { return string_literal(text); }
  std::string operator()(const Name& reference) const { return reference.text(); }

  std::string operator()(const Interpolation& text) const {
    std::string inside;
    for (const auto& part : text.parts) {
      const auto* reference = std::get_if<Name>(&part);
      inside += reference ? "\\(" + reference->text() + ")" : escaped_text(std::get<std::string>(part));
    }
    return "\"" + inside + "\"";
  }

  std::string operator()(const List& items) const {
    std::vector<std::string> parts;
    for (const auto& item : items) parts.push_back(to_source(item));
    return "[" + join(parts, ", ") + "]";
  }

  std::string operator()(const Map& entries) const {
    std::vector<std::string> parts;
    for (const auto& entry : entries) parts.push_back(entry_source(entry));
    if (parts.empty()) return "{}";
    const auto line = "{ " + join(parts, ", ") + " }";
    return may_break && line.size() > longest_inline_group ? "{\n" + join(parts, "\n") + "\n}" : line;
  }

  std::string operator()(const Merge& call) const {
    std::vector<std::string> parts;
    for (const auto& map : call.maps) {
      parts.push_back(std::visit(ExpressionPrinter{.may_break = true}, map.data));
    }
    return "merge(" + join(parts, ", ") + ")";
  }
};

/// Returns the key of `field` as in the source, or "" for an item of a list.
std::string key_of(const Field& field) {
  if (!field.key) return "";
  return field.group == "hosts" ? string_literal(*field.key) : key_literal(*field.key);
}

class Renderer {
 public:
  explicit Renderer(const Draft& draft) : draft_(draft) {}

  Rendering run() && {
    for (const auto& block : draft_.blocks) {
      if (!block.is_auxiliary() || block.is_needed) add_with_uses(block);
      if (block.is_implied) result_.blocks.push_back(&block);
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
      for (const auto& name : field.value.uses()) {
        for (const auto& other : draft_.blocks) {
          if (other.name.text() == name && other.is_auxiliary()) add_with_uses(other);
        }
      }
    }
    add_block(block);
  }

  void add_block(const Block& block) {
    index_ = static_cast<std::size_t>(std::ranges::find(draft_.blocks, block.name, &Block::name) -
                                      draft_.blocks.begin());
    const bool is_one_line = block.fields.size() <= 1 && block.allowed.empty() && !block.is_from_arguments &&
                             block.kind != "variable";
    if (!(is_one_line && follows_one_line_) && !text_.empty()) text_ += "\n";
    follows_one_line_ = is_one_line && block.is_auxiliary();
    if (!block.comment.empty()) text_ += comment_line(block.comment) + "\n";
    const auto begin = text_.size();
    if (block.kind == "variable") {
      const auto value = std::visit(ExpressionPrinter{.may_break = true}, block.fields.front().value.data);
      text_ += fmt::format("let {} = {}\n", block.name.text(), value);
      return;
    }
    text_ += fmt::format("{} {} {{", block.kind.text(), block.name.text());
    const auto* separator = is_one_line ? " " : "\n";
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
    const auto names = field.group ? field.group->words() : std::vector<std::string>{};
    return depth < names.size() ? names[depth] : "";
  }

  /// Groups the fields with the indices `members`. Plain fields and lists come before sub-blocks,
  /// unless the block is from the arguments.
  static std::vector<Indices> groups_of(const Block& block, const Indices& members, std::size_t depth) {
    std::vector<Indices> groups;
    for (const auto i : members) {
      const auto name = group_at(block.fields[i], depth);
      const auto group = std::ranges::find_if(groups, [&](const auto& other) {
        return !name.empty() && group_at(block.fields[other.front()], depth) == name;
      });
      (group == groups.end() ? groups.emplace_back() : *group).push_back(i);
    }
    if (block.is_from_arguments) return groups;
    std::ranges::stable_partition(groups, [&](const auto& group) {
      const auto& field = block.fields[group.front()];
      return group_at(field, depth).empty() || !field.key;
    });
    return groups;
  }

  /// Writes one of the `groups_of` a block: a single field, a list or a sub-block.
  void add_group(const Block& block, const Indices& members, std::size_t depth) {
    const auto& first = block.fields[members.front()];
    const auto name = group_at(first, depth);
    const auto begin = text_.size();
    if (name.empty()) {
      add_field(first, members.front());
    } else {
      std::size_t width = 0;
      for (const auto i : members) {
        width += key_of(block.fields[i]).size() + to_source(block.fields[i].value).size() + 5;
      }
      const bool is_list = !first.key;
      const bool has_host_lines = block.is_from_arguments && name == "hosts";
      const bool is_inline = !has_host_lines && (members.size() == 1 || width <= longest_inline_group);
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

  void add_field(const Field& field, std::size_t index) {
    if (field.key) text_ += key_of(field) + (field.label ? " " + string_literal(*field.label) + " " : " = ");
    if (const auto* entries = std::get_if<Map>(&field.value.data); entries != nullptr && !entries->empty()) {
      for (const auto& entry : *entries) {
        text_ += &entry == &entries->front() ? "{ " : ", ";
        const auto begin = text_.size();
        text_ += entry_source(entry);
        if (field.optional_entries.contains(entry.key)) {
          result_.regions.push_back({begin, text_.size(), index_, {index}, entry.key});
        }
      }
      text_ += " }";
    } else {
      text_ += to_source(field.value);
    }
    if (!field.comment.empty()) text_ += " " + comment_line(field.comment);
  }

  const Draft& draft_;
  Rendering result_;
  std::string& text_ = result_.text;
  std::size_t index_ = 0;  ///< of the block that is being written
  bool follows_one_line_ = false;
};

}  // namespace

std::string to_source(const Expression& value) {
  return std::visit(ExpressionPrinter{}, value.data);
}

Rendering render(const Draft& draft) {
  return Renderer(draft).run();
}

}  // namespace herdc::importer
