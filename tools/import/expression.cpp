#include "tools/import/expression.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/frontend/syntax/tokens.h"
#include "compiler/frontend/syntax/units.h"
#include "compiler/model/units.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/decimal.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::importer {

Name::Name(const char* literal) : text_(literal) {
  for (const auto& word : words()) HERDC_ASSERT(parse(word), "a literal name must consist of identifiers");
}

std::optional<Name> Name::parse(std::string_view word) {
  static const Regex identifier(R"([A-Za-z]\w*(-\w+)*)"), reserved("step|override|environment|test");
  const bool is_keyword = syntax::word_kind(word) != syntax::TokenKind::identifier;
  if (!identifier.matches(word) || is_keyword || reserved.matches(word)) return std::nullopt;
  Name name;
  name.text_ = word;
  return name;
}

Name Name::member(const Name& name) const {
  auto path = *this;
  path.text_ += "." + name.text_;
  return path;
}

Name Name::item(std::size_t index) const {
  auto path = *this;
  path.text_ += fmt::format("[{}]", index);
  return path;
}

std::vector<std::string> Name::words() const {
  return split(text_, ".");
}

Number::Number(std::int64_t integer) : text_(std::to_string(integer)) {}
Number::Number(model::Bytes size) : text_(size.count == 0 ? "0B" : model::to_text(size)) {}
Number::Number(model::Duration duration)
    : text_(duration.milliseconds == 0 ? "0s" : model::to_text(duration)) {}

std::optional<Number> Number::parse(std::string_view digits, std::string_view unit) {
  static const Regex decimal(R"(-?(0|[1-9]\d*)(\.\d+)?)");
  Number number;
  number.text_ = digits;
  if (!decimal.matches(number.text_) || !(unit.empty() || syntax::is_unit(unit))) return std::nullopt;
  number.text_ += unit;
  return number;
}

Expression::Expression(bool value) : data(value) {}
Expression::Expression(int integer) : data(Number(integer)) {}
Expression::Expression(std::int64_t integer) : data(Number(integer)) {}
Expression::Expression(model::Bytes size) : data(Number(size)) {}
Expression::Expression(model::Duration duration) : data(Number(duration)) {}
Expression::Expression(Number number) : data(std::move(number)) {}
Expression::Expression(std::string text) : data(std::move(text)) {}
Expression::Expression(const char* text) : data(std::string(text)) {}
Expression::Expression(Name reference) : data(std::move(reference)) {}
Expression::Expression(Interpolation text) : data(std::move(text)) {}
Expression::Expression(List items) : data(std::move(items)) {}
Expression::Expression(const std::vector<std::string>& items) : data(List(items.begin(), items.end())) {}
Expression::Expression(Map entries) : data(std::move(entries)) {}
Expression::Expression(Merge call) : data(std::move(call)) {}

bool Merge::operator==(const Merge&) const = default;
bool Expression::operator==(const Expression&) const = default;

std::vector<std::string> Expression::uses() const {
  std::vector<std::string> names;
  const auto add = [&](const Expression& part) { std::ranges::move(part.uses(), std::back_inserter(names)); };
  if (const auto* reference = std::get_if<Name>(&data)) {
    names.push_back(reference->words().front());
  } else if (const auto* text = std::get_if<Interpolation>(&data)) {
    for (const auto& part : text->parts) std::visit(add, part);
  } else if (const auto* items = std::get_if<List>(&data)) {
    for (const auto& item : *items) add(item);
  } else if (const auto* entries = std::get_if<Map>(&data)) {
    for (const auto& entry : *entries) add(entry.value);
  } else if (const auto* call = std::get_if<Merge>(&data)) {
    for (const auto& map : call->maps) add(map);
  }
  return names;
}

bool Expression::has_text(const std::string& part) const {
  const auto has = [&](const Expression& inner) { return inner.has_text(part); };
  if (const auto* text = std::get_if<std::string>(&data)) return text->find(part) != std::string::npos;
  if (const auto* text = std::get_if<Interpolation>(&data)) {
    return std::ranges::any_of(text->parts, [&](const auto& one) { return std::visit(has, one); });
  }
  if (const auto* items = std::get_if<List>(&data)) return std::ranges::any_of(*items, has);
  if (const auto* call = std::get_if<Merge>(&data)) return std::ranges::any_of(call->maps, has);
  const auto* entries = std::get_if<Map>(&data);
  return entries != nullptr && std::ranges::any_of(*entries, [&](const Entry& entry) {
           return has(entry.key) || has(entry.value);
         });
}

std::string plain_digits(const std::string& text) {
  const auto number = Decimal::parse_scientific(text);
  const bool is_plain = !number || text.find_first_of(".eE") == std::string::npos;
  return is_plain ? text : Decimal::from_millionths(number->millionths()).to_text();
}

Expression number_of(const std::string& digits, std::string_view unit) {
  if (const auto number = Number::parse(plain_digits(digits), unit)) return *number;
  return digits;
}

}  // namespace herdc::importer
