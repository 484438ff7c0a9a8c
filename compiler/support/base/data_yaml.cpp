#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <array>
#include <istream>
#include <iterator>
#include <map>
#include <optional>
#include <streambuf>

#include "compiler/support/base/data.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

/// Builds nodes from the events of yaml-cpp, and assigns types to unquoted scalars.
namespace herdc::data {
namespace {

struct Stop {};

/// Adapts a string view to a stream without copying it.
struct ViewBuffer : std::streambuf {
  explicit ViewBuffer(std::string_view text) {
    auto* begin = const_cast<char*>(text.data());  // NOLINT: setg needs char*, but nothing is written
    setg(begin, begin, begin + text.size());
  }
};

bool is_integer(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  return !text.empty() && std::all_of(text.begin(), text.end(), is_digit) &&
         (text.size() == 1 || text.front() != '0');
}

bool is_decimal(std::string_view text) {
  const auto dot = text.find('.');
  if (dot == std::string_view::npos || dot + 1 == text.size()) return false;
  return is_integer(text.substr(0, dot)) &&
         std::all_of(text.begin() + static_cast<std::ptrdiff_t>(dot) + 1, text.end(), is_digit);
}

/// Returns whether `text` has the only form of an exponent that YAML 1.1 and 1.2 share, as in `5.0e-1`.
bool is_scientific(std::string_view text) {
  const auto mark = text.find_first_of("eE");
  if (mark == std::string_view::npos || !is_decimal(text.substr(0, mark))) return false;
  const auto power = text.substr(mark + 1);
  return power.size() > 1 && (power[0] == '+' || power[0] == '-') &&
         std::ranges::all_of(power.substr(1), is_digit);
}

bool starts_like_number(std::string_view text) {
  return !text.empty() &&
         (is_digit(text.front()) || std::string_view("+-.").find(text.front()) != std::string_view::npos);
}

// Matches scalars that only some parsers read as numbers, times or dates (YAML 1.1), such as 012, 0x1F,
// 1_000, 12:30, 1e3, .5, +1 and 2026-01-31.
bool is_ambiguous_number(std::string_view text) {
  if (!starts_like_number(text) || text.size() > 40) return false;
  static const Regex ambiguous_number(
      R"([-+]?0[0-7_]+|[-+]?0[0-9]+|[-+]?0x[0-9a-fA-F_]+|[-+]?0o[0-7_]+|[-+]?0b[01_]+|[-+]?[0-9][0-9_]*|)"
      R"([-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?|[-+]?([0-9][0-9_]*)?\.?[0-9_]*([eE][-+]?[0-9]+)?|)"
      R"([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN)|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([Tt ].*)?)");
  return text != "-" && text != "+" && text != "." && ambiguous_number.matches(text);
}

bool is_ambiguous_word(std::string_view text) {
  constexpr std::array<std::string_view, 8> words = {"y", "yes", "n", "no", "on", "off", "true", "false"};
  return text.size() <= 5 && std::find(words.begin(), words.end(), to_lower(text)) != words.end();
}

std::uint32_t quoted_end(std::string_view text, std::size_t begin) {
  const char quote = text[begin];
  auto at = begin + 1;
  for (; at < text.size(); ++at) {
    if (quote == '"' && text[at] == '\\') {
      ++at;
    } else if (text[at] == quote) {
      if (quote == '"' || at + 1 >= text.size() || text[at + 1] != quote) break;
      ++at;
    }
  }
  return static_cast<std::uint32_t>(std::min(at + 1, text.size()));
}

/// Returns the offset of `mark`. yaml-cpp does not count a byte order mark.
std::size_t offset_of(const YAML::Mark& mark, std::string_view text) {
  const std::size_t start = text.starts_with("\xEF\xBB\xBF") ? 3 : 0;
  return std::min(start + static_cast<std::size_t>(std::max(mark.pos, 0)), text.size());
}

/// Returns the cost of a copy of `node`: one for each value, and one for each KiB of a string or a key.
std::size_t count(const Node& node) {
  constexpr std::size_t kib = 1024;
  std::size_t total = 1;
  if (const auto* text = std::get_if<std::string>(&node.data)) total += text->size() / kib;
  if (const auto* number = std::get_if<Node::Number>(&node.data)) total += number->digits.size() / kib;
  if (const auto* list = std::get_if<Node::List>(&node.data)) {
    for (const auto& item : *list) total += count(item);
  }
  if (const auto* map = std::get_if<Node::Map>(&node.data)) {
    for (const auto& entry : *map) total += count(entry.value) + entry.key.size() / kib;
  }
  return total;
}

class YamlBuilder : public YAML::EventHandler {
 public:
  explicit YamlBuilder(std::string_view text, Document& document) : text_(text), document_(document) {}

  void OnDocumentStart(const YAML::Mark& mark) override {
    if (documents_++ > 0) later_document_ = at(mark);
  }
  void OnDocumentEnd() override {}

  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    if (later_document_) return;
    auto range = scalar_range(mark, "");
    const auto word = text_.substr(range.begin, 4);
    if (word.starts_with('~')) range.end = range.begin + 1;
    if (to_lower(word) == "null") range.end = range.begin + 4;
    finish({{}, range}, anchor);
  }

  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const auto known = anchored_.find(anchor);
    if (known == anchored_.end()) {
      stop(at(mark), "an alias refers to the node that contains it", "replace the alias with its value");
    }
    copy(known->second, mark);
    last_end_ =
        static_cast<std::uint32_t>(std::min(text_.find_first_of(" \t\r\n,]}", at(mark).begin), text_.size()));
    add(known->second);
  }

  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    const auto range = scalar_range(mark, value);
    check_tag(tag, mark);
    check_document();
    finish({tag == "?" ? plain(value, range) : value, range}, anchor);
  }

  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    open({Node::List{}, at(mark)}, tag, anchor, mark);
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    open({Node::Map{}, at(mark)}, tag, anchor, mark);
  }
  void OnMapEnd() override { close(); }

 private:
  struct Open {
    Node node;
    YAML::anchor_t anchor;
    std::optional<Node> key = {};
    std::map<std::string, Range, std::less<>> keys = {};
    bool has_merge_key = false;
    Node::Map merged = {};  ///< The entries that `<<` names. Keys may repeat.
  };

  [[noreturn]] void stop(Range range, std::string what, std::string hint) {
    document_.errors.push_back({ParseError::Kind::malformed, range, std::move(what), std::move(hint)});
    throw Stop{};
  }

  Range at(const YAML::Mark& mark) const {
    const auto begin = static_cast<std::uint32_t>(offset_of(mark, text_));
    return {begin, std::min(begin + 1, static_cast<std::uint32_t>(text_.size()))};
  }

  /// Skips the anchor and tag of a scalar, which is where yaml-cpp places its mark.
  std::size_t skip_properties(std::size_t at) const {
    while (at < text_.size() && (text_[at] == '&' || text_[at] == '!')) {
      at = std::min(text_.find_first_of(" \t\r\n", at), text_.size());
      at = std::min(text_.find_first_not_of(" \t\r\n", at), text_.size());
    }
    return at;
  }

  Range scalar_range(const YAML::Mark& mark, const std::string& value) const {
    const auto begin = skip_properties(at(mark).begin);
    const auto from = static_cast<std::uint32_t>(begin);
    if (begin >= text_.size()) return {from, from};
    if (text_[begin] == '"' || text_[begin] == '\'') return {from, quoted_end(text_, begin)};
    if (text_.substr(begin, value.size()) == value) {
      return {from, static_cast<std::uint32_t>(begin + value.size())};
    }
    return {from, static_cast<std::uint32_t>(std::min(text_.find_first_of("\r\n", begin), text_.size()))};
  }

  /// Refuses content in a later document. A `---` at the end of the file only starts an empty one.
  void check_document() {
    if (!later_document_) return;
    stop(*later_document_, "the file contains more than one document",
         "move each document to its own file and remove the `---` separators");
  }

  void check_tag(const std::string& tag, const YAML::Mark& mark) {
    if (tag != "?" && tag != "!" && !tag.empty()) {
      // Parsing goes on, because the importers read Compose files with `!reset`.
      document_.errors.push_back({ParseError::Kind::malformed, at(mark),
                                  "tags such as `!!int` are not supported",
                                  "remove the tag, and quote the value if it is a string"});
    }
  }

  std::variant<std::monostate, bool, Node::Number, std::string, Node::List, Node::Map> plain(
      const std::string& value, Range range) {
    if (value == "true" || value == "True" || value == "TRUE") return true;
    if (value == "false" || value == "False" || value == "FALSE") return false;
    if (is_integer(value) || is_decimal(value) || is_scientific(value)) return Node::Number{value};
    if (is_ambiguous_word(value) || is_ambiguous_number(value)) {
      document_.errors.push_back(
          {ParseError::Kind::ambiguous, range, value, hint_for(value), {}, likely_meaning(value)});
    }
    return value;
  }

  static std::string hint_for(const std::string& value) {
    const auto quoted = fmt::format("write \"{}\" for a string", value);
    if (!is_ambiguous_word(value)) return quoted + ", or plain decimal digits for a number";
    return fmt::format("{}, or {} for a boolean", quoted, likely_meaning(value));
  }

  static std::string likely_meaning(const std::string& value) {
    if (!is_ambiguous_word(value)) return fmt::format("\"{}\"", value);
    const auto word = to_lower(value);
    return word == "y" || word == "yes" || word == "on" || word == "true" ? "true" : "false";
  }

  void open(Node node, const std::string& tag, YAML::anchor_t anchor, const YAML::Mark& mark) {
    check_tag(tag, mark);
    check_document();
    if (open_.size() == max_depth) stop(node.range, fmt::format("nesting exceeds {} levels", max_depth), "");
    open_.push_back({std::move(node), anchor});
  }

  void close() {
    auto done = std::move(open_.back());
    open_.pop_back();
    done.node.range.end = std::max(last_end_, done.node.range.end);
    if (!done.merged.empty()) merge(std::move(done.merged), std::get<Node::Map>(done.node.data));
    finish(std::move(done.node), done.anchor);
  }

  /// Puts the entries of `<<` below those of `map`. As in the function `merge`, an entry that replaces
  /// another takes its position. Source: yaml.org/type/merge.html.
  static void merge(Node::Map merged, Node::Map& map) {
    Node::Map result;
    std::map<std::string, std::size_t, std::less<>> positions;
    for (auto& entry : merged) {
      if (positions.emplace(entry.key, result.size()).second) result.push_back(std::move(entry));
    }
    for (auto& entry : map) {
      const auto known = positions.find(entry.key);
      (known == positions.end() ? result.emplace_back() : result[known->second]) = std::move(entry);
    }
    map = std::move(result);
  }

  void finish(Node node, YAML::anchor_t anchor) {
    last_end_ = node.range.end;
    if (anchor != YAML::NullAnchor) {
      copies_ += count(node);
      anchored_[anchor] = node;
    }
    add(std::move(node));
  }

  void copy(const Node& node, const YAML::Mark& mark) {
    copies_ += count(node);
    if (copies_ > max_copies) {
      stop(at(mark), fmt::format("aliases expand to more than {} values", max_copies),
           "generate the values with a comprehension in the .herd file instead");
    }
  }

  void add(Node node) {
    if (open_.empty()) {
      document_.root = std::move(node);
      return;
    }
    auto& top = open_.back();
    if (auto* list = std::get_if<Node::List>(&top.node.data)) {
      list->push_back(std::move(node));
    } else if (!top.key) {
      if (!document_.errors.empty()) quote_if_key(document_.errors.back(), node.range);
      top.key = std::move(node);
    } else {
      add_entry(top, std::move(node));
    }
  }

  /// A key must be a string, so `no` cannot become `false` there.
  static void quote_if_key(ParseError& error, Range key) {
    if (error.kind != ParseError::Kind::ambiguous || error.range.begin != key.begin) return;
    error.right = fmt::format("\"{}\"", error.what);
    error.hint = "keys must be strings; write " + error.right;
  }

  void add_entry(Open& top, Node value) {
    const auto key_node = *std::exchange(top.key, std::nullopt);
    if (is_merge_key(key_node)) return add_merged(top, key_node.range, std::move(value));
    auto key = key_text(key_node);
    const auto [first, fresh] = top.keys.emplace(key, key_node.range);
    if (!fresh) {
      document_.errors.push_back({ParseError::Kind::duplicate_key, key_node.range, key, "", first->second});
    } else {
      std::get<Node::Map>(top.node.data).push_back({std::move(key), key_node.range, std::move(value)});
    }
  }

  /// Returns whether `key` is `<<` without quotes.
  bool is_merge_key(const Node& key) const {
    const auto* text = std::get_if<std::string>(&key.data);
    return text != nullptr && *text == "<<" && text_.substr(key.range.begin, 2) == "<<";
  }

  /// Moves the entries out of `value`, so a merge costs no more than the aliases in it, which are counted.
  void add_merged(Open& top, Range key, Node value) {
    if (std::exchange(top.has_merge_key, true)) {
      stop(key, "a map can have only one merge key (`<<`)", "list the maps: `<<: [*first, *second]`");
    }
    Node::List maps;
    if (auto* list = std::get_if<Node::List>(&value.data)) {
      maps = std::move(*list);
    } else {
      maps.push_back(std::move(value));
    }
    for (auto& item : maps) {
      auto* map = std::get_if<Node::Map>(&item.data);
      if (map == nullptr) {
        stop(key, "the value of a merge key (`<<`) must be a map or a list of maps",
             "write `<<: *NAME`, where `&NAME` marks a map");
      }
      std::ranges::move(*map, std::back_inserter(top.merged));
    }
  }

  std::string key_text(const Node& key) {
    if (const auto* number = std::get_if<Node::Number>(&key.data)) return number->digits;
    if (std::holds_alternative<bool>(key.data)) {
      const std::string word(text_.substr(key.range.begin, key.range.end - key.range.begin));
      document_.errors.push_back({ParseError::Kind::ambiguous,
                                  key.range,
                                  word,
                                  fmt::format("keys must be strings; write \"{}\"", word),
                                  {},
                                  fmt::format("\"{}\"", word)});
      return word;
    }
    const auto* text = std::get_if<std::string>(&key.data);
    if (text == nullptr) stop(key.range, "a key must be a string", "quote the key");
    return *text;
  }

  std::string_view text_;
  Document& document_;
  std::vector<Open> open_;
  std::map<YAML::anchor_t, Node> anchored_;
  std::size_t copies_ = 0;
  std::size_t documents_ = 0;
  std::optional<Range> later_document_;  ///< Its start, once the first document has ended.
  std::uint32_t last_end_ = 0;
};

ParseError malformed(std::string_view text, const YAML::Exception& problem) {
  const auto begin = offset_of(problem.mark, text);
  const auto line = begin == 0 ? 0 : text.rfind('\n', begin - 1) + 1;  // npos + 1 is 0
  const auto indentation = text.substr(line, text.find_first_not_of(" \t", line) - line);
  const auto from = static_cast<std::uint32_t>(begin);
  return {ParseError::Kind::malformed,
          {from, std::min(from + 1, static_cast<std::uint32_t>(text.size()))},
          problem.msg,
          indentation.find('\t') != std::string_view::npos
              ? "YAML does not allow tabs in indentation; use spaces"
              : ""};
}

}  // namespace

Document parse_yaml(std::string_view text) {
  Document document;
  ViewBuffer buffer(text);
  std::istream stream(&buffer);
  YamlBuilder builder(text, document);
  try {
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(builder)) {
    }
  } catch (const Stop&) {
    // The builder has recorded the error.
  } catch (const YAML::Exception& problem) {
    document.errors.push_back(malformed(text, problem));
  }
  return document;
}

}  // namespace herdc::data
