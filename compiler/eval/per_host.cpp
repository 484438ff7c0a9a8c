#include "compiler/eval/per_host.h"

#include <algorithm>

#include "compiler/eval/readings.h"

namespace herdc::sema {

using model::HostId;
using model::Value;
using Values = std::vector<std::pair<HostId, Value>>;

namespace {

/// Whether all values are of one container type and size, so that only their elements need to differ.
template <class T>
bool alike(const std::vector<std::pair<HostId, Value>>& values) {
  const auto* first = values.front().second.get<T>();
  return first != nullptr && std::all_of(values.begin(), values.end(), [&](const auto& v) {
           const auto* other = v.second.template get<T>();
           return other != nullptr && other->size() == first->size();
         });
}

/// `part(value)` of each, zipped.
template <class Part>
Value zip_parts(const Values& values, const Known& known, Part part) {
  std::vector<std::pair<HostId, Value>> parts;
  for (const auto& [host, value] : values) parts.emplace_back(host, part(value));
  return zip(parts, known);
}

Value zip_lists(const Values& values, const Known& known) {
  model::List result;
  for (std::size_t i = 0; i < values.front().second.get<model::List>()->size(); ++i)
    result.push_back(zip_parts(values, known, [&](const Value& v) { return (*v.get<model::List>())[i]; }));
  return model::make_shared_value(std::move(result), values.front().second.span);
}

bool same_keys(const std::vector<std::pair<HostId, Value>>& values) {
  const auto& first = *values.front().second.get<model::Map>();
  return std::all_of(values.begin(), values.end(), [&](const auto& v) {
    return std::equal(first.begin(), first.end(), v.second.template get<model::Map>()->begin(),
                      [](const auto& a, const auto& b) { return a.first == b.first; });
  });
}

Value zip_maps(const Values& values, const Known& known) {
  model::Map result;
  for (const auto& [key, value] : *values.front().second.get<model::Map>()) {
    auto& zipped = result[key] =
        zip_parts(values, known, [&](const Value& v) { return v.get<model::Map>()->at(key); });
    zipped.key = value.key;
  }
  return model::make_shared_value(std::move(result), values.front().second.span);
}

bool have_same_fields(const std::vector<std::pair<HostId, Value>>& values) {
  const auto* first = values.front().second.get<model::Record>();
  return first != nullptr && std::all_of(values.begin(), values.end(), [&](const auto& v) {
           const auto* other = v.second.template get<model::Record>();
           return other != nullptr && other->shape == first->shape &&
                  std::equal(first->fields.begin(), first->fields.end(), other->fields.begin(),
                             other->fields.end(),
                             [](const auto& a, const auto& b) { return a.first == b.first; });
         });
}

Value zip_records(const Values& values, const Known& known) {
  model::Record result = *values.front().second.get<model::Record>();
  for (std::size_t i = 0; i < result.fields.size(); ++i)
    result.fields[i].second =
        zip_parts(values, known, [&](const Value& v) { return v.get<model::Record>()->fields[i].second; });
  return model::make_shared_value(std::move(result), values.front().second.span);
}

Value zip_values(const Values& values, const Known& known) {
  const auto& first = values.front().second;
  const bool parts_know = known.origins != nullptr && is_container(first);  // which hosts they come from
  if (!parts_know &&
      std::all_of(values.begin(), values.end(), [&](const auto& v) { return model::same(v.second, first); }))
    return first;
  if (alike<model::List>(values)) return zip_lists(values, known);
  if (alike<model::Map>(values) && same_keys(values)) return zip_maps(values, known);
  if (have_same_fields(values)) return zip_records(values, known);
  return model::make_shared_value(model::PerHost{values}, first.span);
}

}  // namespace

Value zip(const Values& values, const Known& known) {
  auto result = zip_values(values, known);
  if (known.origins == nullptr) return result;
  std::vector<Span> all;
  for (const auto& [host, value] : values) all.push_back(value.span);
  const bool in_common = result.get<model::PerHost>() == nullptr && !is_container(result);
  if (in_common) all.push_back(known.hosts);
  result.span = known.origins->derive(result.span, all);
  return result;
}

}  // namespace herdc::sema
