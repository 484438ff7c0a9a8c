#include "compiler/frontend/eval/per_host.h"

#include <algorithm>
#include <ranges>

#include "compiler/frontend/eval/fields.h"

namespace herdc::sema {
namespace {

using HostValues = std::vector<std::pair<HostId, Value>>;

/// Returns whether each value is a `T` that `matches` the first one.
template <class T, class Matches>
bool all_match(const HostValues& values, const Matches& matches) {
  const auto* first = values.front().second.get<T>();
  return first != nullptr && std::ranges::all_of(values, [&](const auto& entry) {
           const auto* other = entry.second.template get<T>();
           return other != nullptr && matches(*first, *other);
         });
}

bool have_same_size(const model::List& a, const model::List& b) {
  return a.size() == b.size();
}

bool have_same_keys(const model::Map& a, const model::Map& b) {
  return std::ranges::equal(std::views::keys(a), std::views::keys(b));
}

bool have_same_fields(const model::Record& a, const model::Record& b) {
  return a.shape == b.shape && std::ranges::equal(std::views::keys(a.fields), std::views::keys(b.fields));
}

/// A function object that combines the values of several hosts.
struct HostCombiner {
  const ProvenanceRecorder& provenance;
  Span hosts;  ///< the field that lists the hosts; a value that all of them share derives from it

  Value operator()(const HostValues& values) const {
    auto result = combine(values);
    if (!provenance.enabled()) return result;
    std::vector<Span> inputs;
    for (const auto& [host, value] : values) inputs.push_back(value.span);
    if (result.get<model::PerHost>() == nullptr && !is_container(result)) inputs.push_back(hosts);
    result.span = provenance.derive(result.span, inputs);
    return result;
  }

  /// Combines one element of each container.
  template <class Container, class Select>
  Value combine_element(const HostValues& values, const Select& select) const {
    HostValues elements;
    for (const auto& [host, value] : values) {
      elements.emplace_back(host, select(*value.template get<Container>()));
    }
    return (*this)(elements);
  }

  Value combine(const HostValues& values) const {
    const auto& first = values.front().second;
    // With provenance, equal containers are combined too, so that each element derives from all hosts.
    if (!(provenance.enabled() && is_container(first)) &&
        std::ranges::all_of(values, [&](const auto& entry) { return model::same(entry.second, first); })) {
      return first;
    }
    if (all_match<model::List>(values, have_same_size)) {
      model::List list;
      for (std::size_t i = 0; i < first.get<model::List>()->size(); ++i) {
        list.push_back(combine_element<model::List>(values, [&](const model::List& one) { return one[i]; }));
      }
      return model::make_shared_value(std::move(list), first.span);
    }
    if (all_match<model::Map>(values, have_same_keys)) {
      model::Map map;
      for (const auto& entry : *first.get<model::Map>()) {
        auto& combined = map[entry.first];
        combined =
            combine_element<model::Map>(values, [&](const model::Map& one) { return one.at(entry.first); });
        combined.key = entry.second.key;
      }
      return model::make_shared_value(std::move(map), first.span);
    }
    if (all_match<model::Record>(values, have_same_fields)) {
      model::Record record = *first.get<model::Record>();
      for (std::size_t i = 0; i < record.fields.size(); ++i) {
        record.fields[i].second = combine_element<model::Record>(
            values, [&](const model::Record& one) { return one.fields[i].second; });
      }
      return model::make_shared_value(std::move(record), first.span);
    }
    return model::make_shared_value(model::PerHost{values}, first.span);
  }
};

}  // namespace

EvalResult on_each_host(Evaluator& ev, const std::vector<HostId>& hosts, const Evaluator::Compute& compute) {
  if (hosts.empty()) return std::nullopt;
  const ScopedContext scope(ev);
  HostValues values;
  for (const auto host : hosts) {
    ev.context().host = host;
    auto value = compute();
    if (!value) return std::nullopt;
    values.emplace_back(host, std::move(*value));
  }
  const auto domain = ev.context().host_domain;
  HERDC_ASSERT(domain.valid(), "hosts come from a host domain");
  const auto host_list = ev.provenance().enabled()
                             ? evaluate_field(ev, domain, *schema::hosts_field(ev.instance(domain).kind()))
                             : std::nullopt;
  return HostCombiner{ev.provenance(), host_list ? host_list->span : Span{}}(values);
}

}  // namespace herdc::sema
