#include "compiler/support/base/json.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::json {
namespace {

constexpr std::size_t max_json_depth = 64;
/// A value takes about 30 times as much memory as the two bytes in which it can be written.
constexpr std::size_t max_json_values = 2'000'000;

/// Builds a `Value` from SAX events. The library's own tree hides duplicate keys and overflows the stack on
/// deep nesting (nlohmann/json #5387).
class Builder : public nlohmann::json_sax<nlohmann::json> {
 public:
  Value root;
  std::string problem;

  bool null() override { return put(Value{}); }
  bool boolean(bool value) override { return put(Value{value}); }
  bool number_integer(number_integer_t value) override { return put(Value{std::int64_t{value}}); }
  bool number_unsigned(number_unsigned_t value) override {
    if (value > static_cast<number_unsigned_t>(INT64_MAX)) return fail("a number is too large");
    return put(Value{static_cast<std::int64_t>(value)});
  }
  bool number_float(number_float_t, const string_t& text) override {
    return fail(fmt::format("`{}` is not an integer", text));
  }
  // Copy, so that the parser can reuse its buffer.
  bool string(string_t& value) override { return put(Value{value}); }
  bool binary(binary_t&) override { return fail("binary data"); }
  bool start_object(std::size_t) override { return open(Value{Value::Object{}}); }
  bool start_array(std::size_t) override { return open(Value{Value::Array{}}); }
  bool end_object() override { return close(); }
  bool end_array() override { return close(); }
  bool key(string_t& value) override {
    auto& object = std::get<Value::Object>(open_.back()->data);
    const auto before = object.size();
    member_ = &object.try_emplace(object.end(), value)->second;  // herdc's own files are sorted
    return object.size() > before || fail(fmt::format("duplicate key `{}`", value));
  }
  bool parse_error(std::size_t place, const std::string&, const nlohmann::detail::exception&) override {
    return fail(fmt::format("not valid JSON near byte {}", place));
  }

 private:
  bool fail(std::string why) {
    if (problem.empty()) problem = std::move(why);
    return false;
  }
  Value* place(Value value) {
    if (open_.empty()) return &(root = std::move(value));
    if (auto* array = std::get_if<Value::Array>(&open_.back()->data)) {
      array->push_back(std::move(value));
      return &array->back();
    }
    return &(*member_ = std::move(value));
  }
  bool put(Value value) {
    place(std::move(value));
    return count_value();
  }
  bool open(Value container) {
    if (open_.size() == max_json_depth) return fail("nested too deeply");
    open_.push_back(place(std::move(container)));
    return count_value();
  }
  bool count_value() { return ++values_ <= max_json_values || fail("too many values"); }
  bool close() {
    open_.pop_back();
    return true;
  }

  std::size_t values_ = 0;
  std::vector<Value*> open_;
  Value* member_ = nullptr;  ///< the member whose key was read last
};

/// Formats null, booleans and numbers.
struct Scalar {
  std::string operator()(std::nullptr_t) const { return "null"; }
  std::string operator()(bool value) const { return value ? "true" : "false"; }
  std::string operator()(std::int64_t value) const { return std::to_string(value); }
  /// Prints the nearest double, whose shortest representation is the original decimal.
  std::string operator()(Decimal value) const {
    if (value.is_integer()) return std::to_string(value.floor());
    return nlohmann::json(static_cast<double>(value.millionths()) / static_cast<double>(Decimal::scale))
        .dump();
  }
  template <class Container>
  std::string operator()(const Container&) const {
    return "";  // `Writer` handles strings and containers
  }
};

class Writer {
 public:
  void begin(char bracket);
  void name(std::string_view member);  ///< the key of the next value
  void value(const Value& value);
  void text(std::string_view value);
  void end(char bracket);
  std::string finish() &&;

 private:
  void begin_line();

  std::string text_;
  std::size_t depth_ = 0;
  bool first_ = true;   ///< no element has been written in the innermost container
  bool named_ = false;  ///< a key has just been written
};

}  // namespace

const Value* Value::member(const std::string& key) const {
  const auto* members = object();
  if (members == nullptr) return nullptr;
  const auto found = members->find(key);
  return found == members->end() ? nullptr : &found->second;
}

Result<Value> parse(std::string_view text) {
  Builder builder;
  if (nlohmann::json::sax_parse(text, &builder)) return std::move(builder.root);
  return Failure{builder.problem.empty() ? "not valid JSON" : builder.problem};
}

/// Starts a new line, except after a key and at the top level.
void Writer::begin_line() {
  if (std::exchange(named_, false) || depth_ == 0) return;
  if (!first_) text_ += ',';
  first_ = false;
  text_ += '\n';
  text_.append(2 * depth_, ' ');
}

void Writer::begin(char bracket) {
  begin_line();
  text_ += bracket;
  ++depth_;
  first_ = true;
}

void Writer::end(char bracket) {
  --depth_;
  if (!first_) text_.append(1, '\n').append(2 * depth_, ' ');
  text_ += bracket;
  first_ = false;
}

void Writer::name(std::string_view member) {
  begin_line();
  append_quoted(text_, member);
  text_ += ':';
  text_ += ' ';
  named_ = true;
}

void Writer::text(std::string_view value) {
  begin_line();
  append_quoted(text_, utf8::first_invalid(value) ? std::string_view(printable(value)) : value);
}

void Writer::value(const Value& value) {
  if (const auto* words = value.text()) return text(*words);
  if (const auto* array = value.array()) {
    begin('[');
    for (const auto& item : *array) this->value(item);
    return end(']');
  }
  if (const auto* object = value.object()) {
    begin('{');
    for (const auto& [key, member] : *object) name(key), this->value(member);
    return end('}');
  }
  begin_line();
  text_ += std::visit(Scalar{}, value.data);
}

std::string Writer::finish() && {
  return std::move(text_) + "\n";
}

std::string write(const Value& value) {
  Writer writer;
  writer.value(value);
  return std::move(writer).finish();
}

std::string write_line(const Value& value) {
  std::string line;
  for (const auto& part : split(write(value), "\n")) line += trim(part);  // strings contain no raw newline
  return line + "\n";
}

std::string Value::text_at(const std::string& key) const {
  const auto* found = member(key);
  return found == nullptr || found->text() == nullptr ? "" : *found->text();
}

const Value::Array& Value::items_at(const std::string& key) const {
  static const Array none;
  const auto* found = member(key);
  return found == nullptr || found->array() == nullptr ? none : *found->array();
}

std::vector<std::string> Value::texts_at(const std::string& key) const {
  std::vector<std::string> texts;
  for (const auto& item : items_at(key)) texts.push_back(item.text() == nullptr ? "" : *item.text());
  return texts;
}

bool Value::is_true_at(const std::string& key) const {
  const auto* found = member(key);
  return found != nullptr && std::holds_alternative<bool>(found->data) && std::get<bool>(found->data);
}

bool is_plain(std::string_view text) {
  static constexpr auto plain = [] {
    std::array<bool, 256> table{};
    for (unsigned char c = ' '; c < 0x7f; ++c) table[c] = c != '"' && c != '\\';
    return table;
  }();
  return std::all_of(text.begin(), text.end(), [](unsigned char c) { return plain[c]; });
}

std::string quoted(const std::string& text) {
  if (is_plain(text)) return '"' + text + '"';
  auto whole = nlohmann::json(text).dump();
  if (std::ranges::all_of(whole, [](char c) { return c >= ' ' && c <= '~'; })) return whole;
  std::string result;
  for (std::size_t at = 0; at < whole.size();) {
    const auto [code_point, size] = utf8::decode(whole, at);
    if (utf8::is_safe_to_show(code_point)) {
      result += whole.substr(at, size);
    } else {
      result += trim(nlohmann::json(whole.substr(at, size)).dump(-1, ' ', true),
                     "\"");  // as \uXXXX, or as a surrogate pair
    }
    at += size;
  }
  return result;
}

void append_quoted(std::string& line, std::string_view text) {
  if (!is_plain(text)) return void(line += json::quoted(std::string(text)));
  line += '"';
  line += text;
  line += '"';
}

}  // namespace herdc::json
