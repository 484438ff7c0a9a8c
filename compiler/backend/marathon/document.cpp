#include "compiler/backend/marathon/document.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "compiler/base/text.h"

namespace herdc::marathon {
namespace {

/// Of the first three letters, so that it is the same for a name and a path that begins with it.
std::size_t mark_of(std::string_view path) {
  std::size_t mark = 0;
  for (std::size_t i = 0; i < 3 && i < path.size() && path[i] != '.'; ++i)
    mark = mark * 29 + static_cast<unsigned char>(path[i]);
  return mark % decltype(Json::marks)().size();
}

}  // namespace

double Number::approximately() const {
  double value = HUGE_VAL;  // stays when there are too many digits
  std::from_chars(digits.data(), digits.data() + digits.size(), value);
  return value;
}

Json& Json::put(std::string_view name, Json value) {
  marks.set(mark_of(name));
  const auto place = members()->lower_bound(name);
  if (place != members()->end() && place->first == name) return place->second = std::move(value);
  return members()->emplace_hint(place, name, std::move(value))->second;
}

Json& Json::object_at(const std::string& name, Span span) {
  const auto found = members()->find(name);
  return found != members()->end() ? found->second : put(name, object(span));
}

const Json* Json::find(std::string_view path) const {
  const Json* found = this;
  while (true) {
    const auto* inside = found->members();
    if (inside == nullptr || !found->marks[mark_of(path)]) return nullptr;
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
