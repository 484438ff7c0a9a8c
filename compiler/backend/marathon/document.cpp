#include "compiler/backend/marathon/document.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "compiler/base/text.h"

namespace herdc::marathon {

double Number::approximately() const {
  double value = HUGE_VAL;  // stays when there are too many digits
  std::from_chars(digits.data(), digits.data() + digits.size(), value);
  return value;
}

Json& Json::put(std::string name, Json value) {
  return members()->insert_or_assign(std::move(name), std::move(value)).first->second;
}

Json& Json::object_at(const std::string& name, Span span) {
  return members()->try_emplace(name, object(span)).first->second;
}

const Json* Json::find(std::string_view path) const {
  const Json* found = this;
  while (true) {
    const auto* inside = found->members();
    if (inside == nullptr) return nullptr;
    const auto dot = static_cast<std::size_t>(std::ranges::find(path, '.') - path.begin());
    const auto member = inside->find(path.substr(0, dot));
    if (member == inside->end()) return nullptr;
    found = &member->second;
    if (dot == path.size()) return found;
    path.remove_prefix(dot + 1);
  }
}

const Json::Items& Json::list_at(std::string_view path) const {
  static const Items none;
  const auto* found = find(path);
  return found == nullptr || found->items() == nullptr ? none : *found->items();
}

const std::string& Json::text_at(std::string_view path) const {
  static const std::string none;
  const auto* found = find(path);
  return found == nullptr || found->string() == nullptr ? none : *found->string();
}

std::int64_t integer_of(const Json& value) {
  std::int64_t result = 0;
  if (const auto* number = value.numeric(); number != nullptr && number->is_integer())
    std::from_chars(number->digits.data(), number->digits.data() + number->digits.size(), result);
  return result;
}

}  // namespace herdc::marathon
