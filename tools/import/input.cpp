#include "tools/import/input.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::importer {

using data::Node;

namespace {

Failure failure_of(const data::ParseError& error, std::string_view text, std::ptrdiff_t first_line = 1) {
  return Failure{
      fmt::format("line {}: {}{}", first_line + std::ranges::count(text.substr(0, error.range.begin), '\n'),
                  error.kind == data::ParseError::Kind::duplicate_key ? "duplicate key " : "", error.what)};
}

/// Splits YAML before each `---`. At the start of a line, it cannot be a part of a scalar.
std::vector<std::string> yaml_documents(std::string_view text) {
  static const Regex marker("---([ \t].*)?");
  std::vector<std::string> documents(1);
  for (const auto& line : split(replace_all(replace_all(text, "\r\n", "\n"), "\r", "\n"), "\n")) {
    if (marker.matches(line)) documents.emplace_back();
    documents.back() += line + "\n";
  }
  return documents;
}

}  // namespace

Result<Input> Input::parse(std::string_view text, std::string name) {
  if (utf8::first_invalid(text)) return Failure{"it is not UTF-8"};
  auto parsed = data::parse_json(text);
  if (!parsed.errors.empty()) return failure_of(parsed.errors.front(), text);
  const auto document = std::make_shared<Document>(std::move(parsed.root));
  return Input(document, &document->root, "", std::move(name));
}

Result<std::vector<Input>> Input::parse_yaml(std::string_view text) {
  if (utf8::first_invalid(text)) return Failure{"it is not UTF-8"};
  std::vector<Input> inputs;
  std::ptrdiff_t line = 1;
  for (const auto& part : yaml_documents(text)) {
    auto parsed = data::parse_yaml(part);
    const auto document = std::make_shared<Document>(std::move(parsed.root));
    inputs.push_back(Input(document, &document->root, "", ""));
    if (!inputs.back() && !parsed.errors.empty()) return failure_of(parsed.errors.back(), part, line);
    line += std::ranges::count(part, '\n');
  }
  return inputs;
}

Input::operator bool() const {
  return node_ != nullptr && get<std::monostate>() == nullptr;
}

bool Input::is_map() const {
  return get<Node::Map>() != nullptr;
}

bool Input::is_list() const {
  return get<Node::List>() != nullptr;
}

bool Input::is_string() const {
  return get<std::string>() != nullptr;
}

bool Input::is_number() const {
  return get<Node::Number>() != nullptr;
}

Input Input::member(const Node* node, std::string key) const {
  auto path = path_.empty() ? key : path_ + "." + key;
  return {document_, node, std::move(key), std::move(path)};
}

Input Input::operator[](std::string_view key) const {
  if (const auto* map = get<Node::Map>()) {
    for (const auto& entry : *map) {
      if (entry.key == key) return member(&entry.value, entry.key);
    }
  }
  return member(nullptr, std::string(key));
}

std::vector<Input> Input::items() const {
  std::vector<Input> items;
  if (const auto* map = get<Node::Map>()) {
    for (const auto& entry : *map) items.push_back(member(&entry.value, entry.key));
  } else if (const auto* list = get<Node::List>()) {
    for (const auto& item : *list) {
      items.push_back({document_, &item, "", fmt::format("{}[{}]", path_, items.size())});
    }
  } else if (*this) {
    items.push_back(*this);
  }
  return items;
}

std::string Input::text(std::string_view fallback) const {
  if (!*this || is_map() || is_list()) return std::string(fallback);
  accept();
  if (const auto* flag = get<bool>()) return *flag ? "true" : "false";
  return is_string() ? *get<std::string>() : get<Node::Number>()->digits;
}

void Input::accept() const {
  if (node_ != nullptr) document_->read.insert(node_);
}

bool Input::is_touched() const {
  return document_->read.contains(node_) ||
         ((is_map() || is_list()) && std::ranges::any_of(items(), &Input::is_touched));
}

std::vector<Input> Input::unread() const {
  if (!*this || document_->read.contains(node_) || key_.starts_with("x-")) return {};
  if (const auto* flag = get<bool>(); flag != nullptr && !*flag) return {};
  if (is_string() && get<std::string>()->empty()) return {};
  if (!is_map() && !is_list()) return {*this};
  std::vector<Input> parts;
  for (const auto& item : items()) std::ranges::move(item.unread(), std::back_inserter(parts));
  return parts.size() < 2 || is_touched() ? parts : std::vector{*this};
}

}  // namespace herdc::importer
