#include "compiler/plan/property_pairs.h"

#include <algorithm>
#include <map>

#include "compiler/base/line_diff.h"
#include "compiler/base/text.h"

namespace herdc::plan {
namespace {

using backend::Property;

/// The properties of one thing in a list, or all that are in none.
using Element = std::vector<const Property*>;
using List = std::vector<Element>;

/// By what their names begin with: "healthChecks." of "healthChecks.0"; "" for what is in none.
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

/// ".path" of "healthChecks.0.path"
std::string name_inside(const Property& property) {
  return property.name.substr(property.element.size());
}

/// The same number for things that are alike, each on a line.
using Numbers = std::map<std::vector<std::string>, std::size_t>;
std::string in_numbers(const List& list, Numbers& numbers) {
  std::string lines;
  for (const auto& element : list) {
    std::vector<std::string> texts;
    for (const auto* property : element) texts.insert(texts.end(), {name_inside(*property), property->value});
    lines += std::to_string(numbers.emplace(std::move(texts), numbers.size()).first->second) + "\n";
  }
  return lines;
}

/// Which outlives the pairs.
std::shared_ptr<const Property> there(const Property* property) {
  return {std::shared_ptr<const Property>(), property};
}

void pair_elements(const Element& before, const Element& after, PropertyPairs& pairs) {
  std::map<std::string, PropertyPairs::value_type> by_name;
  for (const auto* property : before) by_name[name_inside(*property)].first = there(property);
  for (const auto* property : after) by_name[name_inside(*property)].second = there(property);
  for (const auto& [name, pair] : by_name) pairs.push_back(pair);
}

/// "healthChecks.0" with "path /ping, protocol MESOS_HTTP": without what a program takes when told nothing,
/// unless that is all.
std::shared_ptr<const Property> in_one(Element element) {
  const auto is_plain = [](const Property* property) { return property->may_be_unknown; };
  if (!std::all_of(element.begin(), element.end(), is_plain)) std::erase_if(element, is_plain);
  auto effect = backend::Effect::none;
  std::vector<std::string> texts;
  std::vector<Span> origins;
  for (const auto* property : element) {
    const auto name = name_inside(*property);
    if (name.empty()) return there(property);
    texts.push_back(is_digit(name.back()) ? property->value : name.substr(1) + " " + property->value);
    origins.push_back(property->origin);
    effect = std::max(effect, property->effect);
  }
  return std::make_shared<const Property>(
      backend::property(element.front()->element, join(texts, ", "), effect, origins));
}

/// The shortest diff of `-a 1 -b 2` and `-a 2 -b 1` takes `-b` away and puts it back: it is place by place
/// when that has less to say.
std::vector<LineChange> fewest_changes(const std::string& before, const std::string& after) {
  const auto shortest = line_changes(before, after);
  const auto old = split(before, "\n"), now = split(after, "\n");
  if (old.size() != now.size()) return shortest;
  std::vector<LineChange> in_place;
  for (std::size_t i = 0; i < old.size(); ++i)
    if (old[i] != now[i]) in_place.push_back({i, i + 1, i, i + 1});
  std::size_t rows = 0;
  for (const auto& [i, old_end, j, end] : shortest) rows += std::max(old_end - i, end - j);
  return in_place.size() < rows ? in_place : shortest;
}

/// Those that are not alike, one in the place of the other.
void pair_lists(const List& before, const List& after, PropertyPairs& pairs) {
  Numbers numbers;
  const auto old = in_numbers(before, numbers), now = in_numbers(after, numbers);
  for (auto [i, old_end, j, end] : fewest_changes(old, now))
    for (; i < old_end || j < end; ++i, ++j)
      if (i >= old_end)
        pairs.emplace_back(nullptr, in_one(after[j]));
      else if (j >= end)
        pairs.emplace_back(in_one(before[i]), nullptr);
      else
        pair_elements(before[i], after[j], pairs);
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
  for (const auto& [name, list] : now)
    if (name.empty())
      pair_elements(first(old[name]), first(list), pairs);
    else
      pair_lists(old[name], list, pairs);
  std::stable_sort(pairs.begin(), pairs.end(),
                   [](const auto& a, const auto& b) { return natural_less(name_of(a), name_of(b)); });
  return pairs;
}

}  // namespace herdc::plan
