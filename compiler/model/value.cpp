#include "compiler/model/value.h"

#include <algorithm>

#include "compiler/support/base/assert.h"

namespace herdc::model {
namespace {

template <class Pairs>
bool same_pairs(const Pairs& left, const Pairs& right) {
  return std::equal(left.begin(), left.end(), right.begin(), right.end(), [](const auto& l, const auto& r) {
    return l.first == r.first && same(l.second, r.second);
  });
}

struct SameData {
  const Value::Data& right;

  template <class T>
  bool operator()(const T& left) const {
    return left == std::get<T>(right);
  }
  bool operator()(Decimal left) const { return left.as_written() == std::get<Decimal>(right).as_written(); }
  bool operator()(const Value::Shared<List>& left) const {
    const auto& other = *std::get<Value::Shared<List>>(right);
    return std::equal(left->begin(), left->end(), other.begin(), other.end(), same);
  }
  bool operator()(const Value::Shared<Map>& left) const {
    return same_pairs(*left, *std::get<Value::Shared<Map>>(right));
  }
  bool operator()(const Value::Shared<Record>& left) const {
    const auto& other = *std::get<Value::Shared<Record>>(right);
    return left->shape == other.shape && same_pairs(left->fields, other.fields);
  }
  bool operator()(const Value::Shared<Files>& left) const {
    return left->path == std::get<Value::Shared<Files>>(right)->path;
  }
  bool operator()(const Value::Shared<SecretString>& left) const {
    return left->text == std::get<Value::Shared<SecretString>>(right)->text;
  }
  bool operator()(const Value::Shared<PerHost>& left) const {
    return same_pairs(left->values, std::get<Value::Shared<PerHost>>(right)->values);
  }
};

struct ScalarText {
  std::optional<std::string> operator()(bool value) const { return value ? "true" : "false"; }
  std::optional<std::string> operator()(std::int64_t value) const { return std::to_string(value); }
  std::optional<std::string> operator()(Decimal value) const { return value.as_written(); }
  std::optional<std::string> operator()(const std::string& value) const { return value; }
  template <class T>
  std::optional<std::string> operator()(const T&) const {
    return std::nullopt;
  }
};

}  // namespace

const Value* Record::find(schema::FieldId field) const {
  for (const auto& [id, value] : fields) {
    if (id == field) return &value;
  }
  return nullptr;
}

const Value* PerHost::find(HostId host) const {
  // The hosts are usually in ascending order, but need not be.
  for (std::size_t low = 0, high = values.size(); low < high;) {
    const auto middle = low + (high - low) / 2;
    if (values[middle].first == host) return &values[middle].second;
    if (values[middle].first < host) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  for (const auto& [id, value] : values) {
    if (id == host) return &value;
  }
  return nullptr;
}

const Value& PerHost::at(HostId host) const {
  const auto* value = find(host);
  HERDC_ASSERT(value != nullptr, "a per-host value must cover the host that reads it");
  return *value;
}

std::vector<const Map::value_type*> in_written_order(const Map& map) {
  std::vector<const Map::value_type*> entries;
  for (const auto& entry : map) entries.push_back(&entry);
  std::ranges::stable_sort(entries, {}, [](const auto* entry) { return entry->second.position; });
  return entries;
}

std::uint32_t next_position(const Map& map) {
  std::uint32_t next = 0;
  for (const auto& [key, value] : map) next = std::max(next, value.position + 1);
  return next;
}

void set_entry(Map& map, const std::string& key, Value value, std::uint32_t& next) {
  const auto [entry, added] = map.try_emplace(key);
  value.position = added ? next++ : entry->second.position;
  entry->second = std::move(value);
}

bool same(const Value& left, const Value& right) {
  return left.data.index() == right.data.index() && std::visit(SameData{right.data}, left.data);
}

std::optional<std::string> scalar_text(const Value& value) {
  return std::visit(ScalarText{}, value.data);
}

}  // namespace herdc::model
