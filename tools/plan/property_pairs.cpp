#include "tools/plan/property_pairs.h"

#include <algorithm>
#include <map>

#include "compiler/support/base/line_diff.h"
#include "compiler/support/base/text.h"

namespace herdc::diff {
namespace {

using backend::Property;

/// The properties of one list element, or all properties that are not in a list.
using Element = std::vector<const Property*>;
using List = std::vector<Element>;

/// Groups properties by list: "healthChecks." for "healthChecks.0", and "" for those outside any list.
std::map<std::string, List> lists_of(const std::vector<Property>& properties) {
  std::map<std::string, List> lists;
  for (const auto& property : properties) {
    auto name = property.element;
    while (!name.empty() && is_digit(name.back())) name.pop_back();
    auto& list = lists[name];
    if (list.empty() || list.back().front()->element != property.element) list.emplace_back();
    list.back().push_back(&property);
  }
  return lists;
}

/// Returns ".path" for "healthChecks.0.path".
std::string relative_name(const Property& property) {
  return property.name.substr(property.element.size());
}

/// An id for each distinct element, so that two lists can be compared with a line diff.
using ElementIds = std::map<std::vector<std::string>, std::size_t>;
std::string encode_as_lines(const List& list, ElementIds& ids) {
  std::string lines;
  for (const auto& element : list) {
    std::vector<std::string> key;
    for (const auto* property : element) key.insert(key.end(), {relative_name(*property), property->value});
    lines += std::to_string(ids.emplace(std::move(key), ids.size()).first->second) + "\n";
  }
  return lines;
}

/// Returns a non-owning pointer.
std::shared_ptr<const Property> borrow(const Property* property) {
  return {std::shared_ptr<const Property>(), property};
}

void pair_elements(const Element& before, const Element& after, PropertyPairs& pairs) {
  std::map<std::string, PropertyPairs::value_type> by_name;
  for (const auto* property : before) by_name[relative_name(*property)].first = borrow(property);
  for (const auto* property : after) by_name[relative_name(*property)].second = borrow(property);
  for (const auto& [name, pair] : by_name) pairs.push_back(pair);
}

/// Combines an element into one property, such as "path /ping, timeout 5". Omits default values unless there
/// are no others.
std::shared_ptr<const Property> collapse(Element element) {
  const auto is_default = [](const Property* property) { return property->may_be_unknown; };
  if (!std::all_of(element.begin(), element.end(), is_default)) std::erase_if(element, is_default);
  auto effect = backend::Effect::none;
  std::vector<std::string> parts;
  std::vector<Span> origins;
  for (const auto* property : element) {
    const auto name = relative_name(*property);
    if (name.empty()) return borrow(property);
    parts.push_back(is_digit(name.back()) ? property->value : name.substr(1) + " " + property->value);
    origins.push_back(property->origin);
    effect = std::max(effect, property->effect);
  }
  return std::make_shared<const Property>(
      backend::property(element.front()->element, join(parts, ", "), effect, origins));
}

/// Returns the shortest diff, or a comparison by position if that has fewer rows. For `-a 1 -b 2` and `-a 2
/// -b 1`, the shortest diff would remove `-b` and add it again.
std::vector<LineChange> fewest_changes(const std::string& before, const std::string& after) {
  const auto shortest = line_changes(before, after);
  const auto old = split(before, "\n"), now = split(after, "\n");
  if (old.size() != now.size()) return shortest;
  std::vector<LineChange> in_place;
  for (std::size_t i = 0; i < old.size(); ++i) {
    if (old[i] != now[i]) in_place.push_back({i, i + 1, i, i + 1});
  }
  std::size_t rows = 0;
  for (const auto& [i, old_end, j, end] : shortest) rows += std::max(old_end - i, end - j);
  return in_place.size() < rows ? in_place : shortest;
}

/// Pairs the elements that differ after both lists are aligned.
void pair_lists(const List& before, const List& after, PropertyPairs& pairs) {
  ElementIds ids;
  const auto old = encode_as_lines(before, ids), now = encode_as_lines(after, ids);
  for (auto [i, old_end, j, end] : fewest_changes(old, now)) {
    for (; i < old_end || j < end; ++i, ++j) {
      if (i >= old_end) {
        pairs.emplace_back(nullptr, collapse(after[j]));
      } else if (j >= end) {
        pairs.emplace_back(collapse(before[i]), nullptr);
      } else {
        pair_elements(before[i], after[j], pairs);
      }
    }
  }
}

Element first(const List& list) {
  return list.empty() ? Element() : list.front();
}

const std::string& name_of(const PropertyPairs::value_type& pair) {
  return (pair.second != nullptr ? pair.second : pair.first)->name;
}

}  // namespace

PropertyPairs pair_properties(const std::vector<Property>& before, const std::vector<Property>& after) {
  auto old = lists_of(before), now = lists_of(after);
  for (const auto& [name, list] : old) now.try_emplace(name);
  PropertyPairs pairs;
  for (const auto& [name, list] : now) {
    if (name.empty()) {
      pair_elements(first(old[name]), first(list), pairs);
    } else {
      pair_lists(old[name], list, pairs);
    }
  }
  std::stable_sort(pairs.begin(), pairs.end(),
                   [](const auto& a, const auto& b) { return natural_less(name_of(a), name_of(b)); });
  return pairs;
}

}  // namespace herdc::diff
